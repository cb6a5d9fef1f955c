import type { FailureImpact } from "../../../../../contract/model/tolerance";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { assessFailoverImpact } from "../../../shared/safety/failover-impact";
import { isSynchronousStandby, listCandidatesWithUnknownState } from "./candidates";
import {
  listRespondingMembers,
  isPaused,
  isStreaming,
  getLagBytes,
  findMember,
  findSoleLeader,
  listPossiblyWritableMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";
import { assessDcsAvailability } from "./dcs";
import { listFailoverCandidates } from "../recovery/safety";

/**
 * Predicts what Patroni would do if each member failed. Returns an empty list if the DCS is down, because Patroni
 * cannot fail over without it.
 */
export function assessPatroniFailureImpact(
  snapshot: PatroniSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const leader = findSoleLeader(snapshot);
  if (leader === null || assessDcsAvailability(snapshot).isLost) return [];
  const isSurviving = (member: string): boolean => !failedMembers.has(member);
  const candidates = listFailoverCandidates(snapshot).flatMap(({ member }) => (isSurviving(member) ? [member] : []));
  const copies = listRespondingMembers(snapshot).flatMap((one) => (one === leader ? [] : [one.member]));
  const isSynchronous = snapshot.settings?.isSynchronous === true;
  const mayMiss =
    listPossiblyWritableMembers(snapshot).length > 0 || listCandidatesWithUnknownState(snapshot).length > 0;
  const paused = createMessage("patroni/gone.paused", { heir: candidates[0] ?? "" });
  const getCandidateLagBytes = (candidate: string): number | null => {
    const one = findMember(snapshot, candidate);
    return one === null ? null : getLagBytes(snapshot, one);
  };
  const impacts = assessFailoverImpact(
    "patroni",
    { leader: leader.member, copies, candidates, mayMiss, getCandidateLagBytes, waitedMs: snapshot.settings?.ttlMs },
    isPaused(snapshot) ? { level: "watch", outcome: paused } : null,
  );
  if (!isSynchronous && !isPaused(snapshot))
    return impacts.map((one) =>
      one.notes === undefined ? one : { ...one, notes: [...one.notes, describeHangRisk(leader)] },
    );
  return isSynchronous ? impacts.flatMap((one) => applySynchronousMode(snapshot, one, failedMembers)) : impacts;
}

/**
 * Patroni replaces a lost synchronous standby with another replica that streams and may be one. If none is left, it turns
 * synchronous replication off, or in strict mode lets commits wait.
 */
function applySynchronousMode(
  snapshot: PatroniSnapshot,
  impact: FailureImpact,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { member } = impact;
  const leader = findSoleLeader(snapshot);
  const lost = findMember(snapshot, member);
  if (leader === null || lost === null || impact.level === "critical") return [impact];
  const left = listRespondingMembers(snapshot)
    .filter((one) => one !== leader && one !== lost && !failedMembers.has(one.member))
    .filter((one) => isStreaming(snapshot, one) && one.listed?.tags.includes("nosync") === false);
  const isStrict = snapshot.settings?.isStrict === true;
  const waits: readonly FailureImpact[] =
    listCandidatesWithUnknownState(snapshot).length > 0
      ? []
      : [{ member, level: "critical", outcome: createMessage("patroni/gone.commits-wait") }];
  // The successor needs a standby of its own.
  if (lost === leader) return isStrict && left.length < 2 ? waits : [impact];
  if (!isSynchronousStandby(lost) || failedMembers.has(leader.member) || left.some(isSynchronousStandby))
    return [impact];
  if (isStrict && left.length === 0) return waits;
  if (isPaused(snapshot)) return [];
  const outcome = createMessage(left.length > 0 ? "patroni/gone.next-synchronous" : "prediction/asynchronous");
  return [{ member, level: "ok", outcome }];
}

/**
 * Describes the risk of two primaries if the leader's Patroni process hangs in asynchronous mode. Only a watchdog can
 * then stop the old primary. Synchronous mode has no such risk, because the old primary cannot acknowledge commits
 * without its standby.
 */
function describeHangRisk({ node, postmaster }: PatroniMember): Message {
  const hasNoWatchdog =
    postmaster.kind === "value" && postmaster.value.kind === "running" && postmaster.value.lacksWatchdog;
  return createMessage(hasNoWatchdog ? "patroni/gone.no-watchdog" : "patroni/gone.watchdog-unseen", { node });
}
