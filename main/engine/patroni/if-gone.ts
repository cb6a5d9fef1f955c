import type { IfGone } from "../../../contract/model/tolerance";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { successionIfGone } from "../shared/succession";
import { candidatesOf, mayBeCandidates } from "./candidates";
import { answering, isPaused, lagBytes, memberIn, soleLeader, undetermined } from "./snapshot";
import type { PatroniMember, PatroniSnapshot } from "./snapshot";
import { storeSaid } from "./store";

/**
 * Predicts what Patroni would do if each member failed. Returns nothing if the DCS is down, because Patroni cannot fail
 * over then and the DCS outage is the bigger problem.
 */
export function patroniIfGone(snapshot: PatroniSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const leader = soleLeader(snapshot);
  if (leader === null || storeSaid(snapshot).isLost) return [];
  const isLeft = (member: string): boolean => !ended.has(member);
  const heirs = candidatesOf(snapshot).flatMap(({ member }) => (isLeft(member) ? [member] : []));
  const copies = answering(snapshot).flatMap((one) => (one === leader ? [] : [one.member]));
  const { isSynchronous = false, isStrict = false } = snapshot.settings ?? {};
  // If another replica is available, Patroni makes it synchronous, which also makes it a failover candidate.
  const mayBecome = isSynchronous && copies.filter(isLeft).length > 1;
  const mayMiss = mayBecome || undetermined(snapshot).length > 0 || mayBeCandidates(snapshot).length > 0;
  const paused = sentence("patroni/gone.paused", { heir: heirs[0] ?? "" });
  const lagBytesOf = (heir: string): number | null => {
    const one = memberIn(snapshot, heir);
    return one === null ? null : lagBytes(snapshot, one);
  };
  const told = successionIfGone(
    "patroni",
    { leader: leader.member, copies, heirs, mayMiss, lagBytesOf, waitedMs: snapshot.settings?.ttlMs },
    isPaused(snapshot) ? { level: "watch", outcome: paused } : null,
  );
  if (!isSynchronous && !isPaused(snapshot))
    return told.map((one) => (one.notes === undefined ? one : { ...one, notes: [...one.notes, ifItHangs(leader)] }));
  if (!isSynchronous || !isStrict || mayMiss) return told;
  const waits = { level: "critical", outcome: sentence("patroni/gone.commits-wait") } as const;
  return told.map((one) => (one.member === leader.member ? one : { member: one.member, ...waits }));
}

/**
 * Describes the risk if Patroni hangs on the leader. In asynchronous mode only a watchdog stops that primary. In
 * synchronous mode it cannot acknowledge commits, because its standby has disconnected.
 */
function ifItHangs({ node, postmaster }: PatroniMember): Sentence {
  const isNone = postmaster.kind === "value" && postmaster.value.kind === "running" && postmaster.value.lacksWatchdog;
  return sentence(isNone ? "patroni/gone.no-watchdog" : "patroni/gone.watchdog-unseen", { node });
}
