import { sentence, type Code } from "../../../../contract/i18n/message";
import type { Condition, Effect, Step } from "../../engine";
import { processSteps } from "../../shared/member-process";
import { rest } from "../settings";
import { timelineOf, type Answering, type PatroniMember } from "../snapshot";
import { holds } from "./judges";

/** Patroni looks for the outcome itself for twice ten seconds or twice loop_wait before it answers (3.0). */
const changeLeaderMs = 90_000;
/** Each member takes a setting in with its next loop, and the leader makes a replica synchronous one loop later; a loop may take thirty seconds. */
const setForAllMs = 90_000;
const restartMs = 120_000;
const reinitializeMs = 600_000;

/**
 * Of Patroni itself. In an orderly stop it stops its PostgreSQL too, unless it is paused; the PostgreSQL of one that hung and was ended goes on
 * until Patroni is back.
 */
export const patroniSteps = processSteps(
  "patroni",
  { ...holds, runs: holds.answers },
  { stopMs: 100_000, startMs: 90_000 },
);

export function none(code: Code, member: string): Step["undo"] {
  return { kind: "none", reason: sentence(code, { member }) };
}

/** Asked of the leader, which refuses unless it is the one that is named. */
export function switchOver(leader: Answering, candidate: PatroniMember): Step {
  const timeline = timelineOf(leader) ?? 0;
  const ask = (by: PatroniMember, from: PatroniMember, to: PatroniMember): Effect =>
    rest(by.site, "POST", "/switchover", { leader: from.name, candidate: to.name });
  return {
    title: sentence("patroni/step.switchOver", { from: leader.member, to: candidate.member }),
    node: leader.node,
    effect: ask(leader, leader, candidate),
    changes: true,
    deadlineMs: changeLeaderMs,
    preconditions: [
      holds.leads(leader.member),
      holds.candidate(candidate.member),
      holds.streamsFromLeader(candidate.member),
    ],
    postconditions: [holds.leads(candidate.member), holds.timelineAfter({ timeline })],
    undo: {
      kind: "by",
      title: sentence("patroni/step.switchOver", { from: candidate.member, to: leader.member }),
      node: candidate.node,
      effect: ask(candidate, candidate, leader),
      deadlineMs: changeLeaderMs,
      preconditions: [
        holds.leads(candidate.member),
        holds.candidate(leader.member),
        holds.streamsFromLeader(leader.member),
      ],
      postconditions: [holds.leads(leader.member)],
    },
  };
}

export function failOver(candidate: PatroniMember): Step {
  const { member, node, name, site } = candidate;
  return {
    title: sentence("patroni/step.failOver", { member }),
    node,
    effect: rest(site, "POST", "/failover", { candidate: name }),
    changes: true,
    deadlineMs: changeLeaderMs,
    preconditions: [holds.noLeader(), holds.mostAdvanced(member)],
    postconditions: [holds.leads(member)],
    undo: none("patroni/no-undo.promoted", member),
  };
}

export function setPause(by: PatroniMember, paused: boolean): Step {
  const on = { title: sentence("patroni/step.pause"), shown: holds.paused() };
  const off = { title: sentence("patroni/step.resume"), shown: holds.notPaused() };
  return setForAll(by, "pause", { wanted: paused, before: paused ? null : true }, { on, off });
}

/** `before` is the setting as it was read: from Patroni 4 on it may be `quorum`, which its undo must not make a plain `true`. */
export function setSynchronous(by: PatroniMember, synchronous: boolean, before: Value): Step {
  const on = { title: sentence("patroni/step.synchronousOn"), shown: holds.synchronous() };
  const off = { title: sentence("patroni/step.synchronousOff"), shown: holds.asynchronous() };
  return setForAll(by, "synchronous_mode", { wanted: synchronous, before }, { on, off });
}

/** `null` takes a setting out of those that all members share. */
type Value = boolean | string | null;

interface Switched {
  readonly title: Step["title"];
  readonly shown: Condition;
}

/** A switch among the settings that all members share. */
function setForAll(
  by: PatroniMember,
  name: string,
  { wanted, before: valueBefore }: { readonly wanted: boolean; readonly before: Value },
  { on, off }: { readonly on: Switched; readonly off: Switched },
): Step {
  const effect = (value: Value): Effect => rest(by.site, "PATCH", "/config", { [name]: value });
  const [after, before] = wanted ? [on, off] : [off, on];
  return {
    title: after.title,
    node: by.node,
    effect: effect(wanted ? true : null),
    changes: true,
    deadlineMs: setForAllMs,
    preconditions: [before.shown],
    postconditions: [after.shown],
    undo: {
      kind: "by",
      title: before.title,
      node: by.node,
      effect: effect(valueBefore),
      deadlineMs: setForAllMs,
      preconditions: [after.shown],
      postconditions: [before.shown],
    },
  };
}

/** Answered at once; the member then throws its data away and copies the leader's. */
export function reinitialize(target: Answering, leader: PatroniMember): Step {
  const { member, node, site, standing } = target;
  const { startedAt } = standing.status;
  return {
    title: sentence("patroni/step.reinitialize", { member, leader: leader.member }),
    node,
    effect: rest(site, "POST", "/reinitialize", {}),
    changes: true,
    deadlineMs: reinitializeMs,
    preconditions: [holds.leads(leader.member), holds.takesNoWrites(member)],
    postconditions: [holds.follows(member), ...(startedAt === null ? [] : [holds.startedAfter({ member, startedAt })])],
    undo: none("patroni/no-undo.reinitialized", member),
  };
}

/** A replica is restarted as a replica only: Patroni refuses by itself if it was promoted since it was read. */
export function restartServer(target: Answering, postconditions: readonly Condition[]): Step {
  const { member, node, site, standing } = target;
  const { startedAt } = standing.status;
  return {
    title: sentence("patroni/step.restartServer", { member }),
    node,
    effect: rest(site, "POST", "/restart", standing.kind === "replica" ? { role: "replica" } : {}),
    changes: true,
    deadlineMs: restartMs,
    preconditions: [holds.standing({ member, standing: `patroni/role.${standing.kind}` })],
    postconditions: [...(startedAt === null ? [] : [holds.startedAfter({ member, startedAt })]), ...postconditions],
    undo: { kind: "needless", reason: sentence("patroni/no-undo.restarted", { member }) },
  };
}
