// What NameNodes, ResourceManagers and Spark masters have in common: one of them is active, and the others stand by.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ConfirmedOrSuspectedProblem, FindingRule } from "../../api/rules";
import type { ShortfallKind } from "../../api/safety";
import { isMemberStateUnknown } from "../process/member-process";
import type { BaseDaemonStatus } from "./daemon-state";
import type { MasterEngine } from "./messages";

type Master = BaseDaemonStatus<unknown>;

export function joinMemberNames(daemons: readonly Master[]): string {
  return daemons.map(({ member }) => member).join(", ");
}

export function listActiveMasters<M extends Master>(masters: readonly M[]): readonly M[] {
  return masters.filter(({ memberState }) => memberState.kind === "active");
}

/** Returns null if none is active, or more than one. */
export function findActiveMaster<M extends Master>(masters: readonly M[]): M | null {
  const [first = null, second] = listActiveMasters(masters);
  return second === undefined ? first : null;
}

/** Says why a master that is not a standby cannot take over. */
export function classifyNonStandby({ memberState }: Master): ShortfallKind {
  return isMemberStateUnknown(memberState) ? "unread" : "down";
}

/** Returns a blocker if a master was not read or is not monitored, because it may be active. */
export function checkMastersRead(
  engine: MasterEngine,
  masters: readonly Master[],
  unmonitored: readonly string[] = [],
): Message | null {
  const unread = masters.filter(({ memberState }) => isMemberStateUnknown(memberState)).map(({ member }) => member);
  const members = [...unread, ...unmonitored].join(", ");
  return members === "" ? null : createMessage(`${engine}/not-all-seen`, { members });
}

export function checkOnlyActive(engine: MasterEngine, masters: readonly Master[], member: string): Message | null {
  const unread = checkMastersRead(engine, masters);
  if (unread !== null || findActiveMaster(masters)?.member === member) return unread;
  return createMessage(`${engine}/not-the-one-active`, { member, active: joinMemberNames(listActiveMasters(masters)) });
}

export function detectNoActiveMaster(
  engine: MasterEngine,
  masters: readonly Master[],
  listUnmonitored: () => readonly string[],
): readonly ConfirmedOrSuspectedProblem[] {
  if (masters.length === 0 || listActiveMasters(masters).length > 0) return [];
  const unconfirmedReason = checkMastersRead(engine, masters, listUnmonitored());
  return [
    {
      subject: { kind: "cluster" },
      facts: { members: joinMemberNames(masters) },
      evidence: masters.flatMap(({ answer, liveness }) => [answer.evidence.id, liveness.evidence.id]),
      ...(unconfirmedReason !== null && { unconfirmedReason }),
    },
  ];
}

export function createTwoActiveRule<S>(listActive: (snapshot: S) => readonly Master[]): FindingRule<S> {
  return (snapshot: S) => {
    const active = listActive(snapshot);
    if (active.length < 2) return [];
    const evidence = active.map(({ answer }) => answer.evidence.id);
    return [{ subject: { kind: "cluster" } as const, facts: { members: joinMemberNames(active) }, evidence }];
  };
}
