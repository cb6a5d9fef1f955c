import type { FailureImpact } from "../../../contract/model/tolerance";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { assessFailoverImpact } from "../shared/failover-impact";
import { listFailoverCandidates, listPossibleCandidates } from "./candidates";
import {
  listRespondingMembers,
  isPaused,
  getLagBytes,
  findMember,
  findSoleLeader,
  listPossiblyWritableMembers,
} from "./snapshot";
import type { PatroniMember, PatroniSnapshot } from "./snapshot";
import { assessDcs } from "./dcs";

/**
 * Predicts what Patroni would do if each member failed. Returns nothing if the DCS is down, because Patroni cannot fail
 * over then and the DCS outage is the bigger problem.
 */
export function assessPatroniFailureImpact(
  snapshot: PatroniSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const leader = findSoleLeader(snapshot);
  if (leader === null || assessDcs(snapshot).isLost) return [];
  const isSurviving = (member: string): boolean => !failedMembers.has(member);
  const heirs = listFailoverCandidates(snapshot).flatMap(({ member }) => (isSurviving(member) ? [member] : []));
  const copies = listRespondingMembers(snapshot).flatMap((one) => (one === leader ? [] : [one.member]));
  const { isSynchronous = false, isStrict = false } = snapshot.settings ?? {};
  // If another replica is available, Patroni makes it synchronous, which also makes it a failover candidate.
  const mayBecomeCandidate = isSynchronous && copies.filter(isSurviving).length > 1;
  const mayMiss =
    mayBecomeCandidate ||
    listPossiblyWritableMembers(snapshot).length > 0 ||
    listPossibleCandidates(snapshot).length > 0;
  const paused = createMessage("patroni/gone.paused", { heir: heirs[0] ?? "" });
  const getCandidateLagBytes = (candidate: string): number | null => {
    const one = findMember(snapshot, candidate);
    return one === null ? null : getLagBytes(snapshot, one);
  };
  const impacts = assessFailoverImpact(
    "patroni",
    { leader: leader.member, copies, heirs, mayMiss, getCandidateLagBytes, waitedMs: snapshot.settings?.ttlMs },
    isPaused(snapshot) ? { level: "watch", outcome: paused } : null,
  );
  if (!isSynchronous && !isPaused(snapshot))
    return impacts.map((one) =>
      one.notes === undefined ? one : { ...one, notes: [...one.notes, describeHangRisk(leader)] },
    );
  if (!isSynchronous || !isStrict || mayMiss) return impacts;
  const waits = { level: "critical", outcome: createMessage("patroni/gone.commits-wait") } as const;
  return impacts.map((one) => (one.member === leader.member ? one : { member: one.member, ...waits }));
}

/**
 * Describes the risk if Patroni hangs on the leader. In asynchronous mode only a watchdog stops that primary. In
 * synchronous mode it cannot acknowledge commits, because its standby has disconnected.
 */
function describeHangRisk({ node, postmaster }: PatroniMember): Message {
  const hasNoWatchdog =
    postmaster.kind === "value" && postmaster.value.kind === "running" && postmaster.value.lacksWatchdog;
  return createMessage(hasNoWatchdog ? "patroni/gone.no-watchdog" : "patroni/gone.watchdog-unseen", { node });
}
