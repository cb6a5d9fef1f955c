// Patroni deletes a replica's data before it tries to copy the leader's, so the copy is tested first.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../api/recovery";
import { judgeConnections } from "../../../shared/connections/rule";
import { tryOccasion } from "../../../shared/connections/try";
import { listRefillBlockers } from "../../server/recovery/refill";
import { buildTryCommand, listConnections } from "./safety/connections";
import type { PatroniMember, PatroniSnapshot, RespondingMember } from "../snapshot";

export function listCopyBlockers(
  snapshot: PatroniSnapshot,
  target: PatroniMember,
  leader: RespondingMember,
  lookUp: PlanLookup,
): readonly Message[] {
  const otherSenderCount = leader.memberState.status.replication.filter(({ name }) => name !== target.name).length;
  return [
    ...listProgramBlockers(target, leader, lookUp),
    ...listUntriedBlockers(snapshot, target, leader, lookUp),
    ...listRefillBlockers({ engine: "patroni", source: leader, target, deletesFirst: true, otherSenderCount }, lookUp),
  ];
}

/** The script prints `ready`, or a line such as `no-program /usr/lib/postgresql/15/bin/pg_basebackup`. */
function listProgramBlockers(target: PatroniMember, leader: PatroniMember, lookUp: PlanLookup): readonly Message[] {
  const ask = { kind: "run", command: buildTryCommand(target, leader, "programs") } as const;
  const test = lookUp(target.node, { ask, parse: (text) => text.trim(), deadlineMs: 45_000 });
  if (test === null || (test.kind === "value" && test.value === "ready")) return [];
  const programs = test.kind === "value" ? /^no-program (.*)/.exec(test.value)?.[1] : undefined;
  if (programs === undefined) return [describeUntested(target)];
  return [createMessage("patroni/refill.no-program", { member: target.member, programs })];
}

/** A connection that fails refuses any plan. One that could not be tried refuses only this one. */
function listUntriedBlockers(
  snapshot: PatroniSnapshot,
  target: PatroniMember,
  leader: PatroniMember,
  lookUp: PlanLookup,
): readonly Message[] {
  const occasion = { kind: "join", member: target.member, source: leader.member } as const;
  const { untried } = judgeConnections(tryOccasion({ listConnections }, snapshot, occasion, lookUp));
  return untried.length === 0 ? [] : [describeUntested(target), ...untried];
}

function describeUntested({ member, name, memberConfig }: PatroniMember): Message {
  return createMessage("patroni/refill.untested", { member, name, scope: memberConfig.settings.scope });
}
