import type { IfGone } from "../../../contract/model/tolerance";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { successionIfGone } from "../shared/succession";
import { candidatesOf, mayBeCandidates } from "./candidates";
import { answering, isPaused, lagBytes, memberIn, soleLeader, undetermined } from "./snapshot";
import type { PatroniMember, PatroniSnapshot } from "./snapshot";
import { storeSaid } from "./store";

/** As Patroni would act now; without its store it would not, and that is the greater trouble. */
export function patroniIfGone(snapshot: PatroniSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const leader = soleLeader(snapshot);
  if (leader === null || storeSaid(snapshot).isLost) return [];
  const isLeft = (member: string): boolean => !ended.has(member);
  const heirs = candidatesOf(snapshot).flatMap(({ member }) => (isLeft(member) ? [member] : []));
  const copies = answering(snapshot).flatMap((one) => (one === leader ? [] : [one.member]));
  const { isSynchronous = false, isStrict = false } = snapshot.settings ?? {};
  // Where there is another replica, Patroni makes that one synchronous, and a candidate.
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

/** In synchronous mode a replaced leader acknowledges nothing, for its standby has left it. Without, only a watchdog stops one whose Patroni hangs. */
function ifItHangs({ node, postmaster }: PatroniMember): Sentence {
  const isNone = postmaster.kind === "value" && postmaster.value.kind === "running" && postmaster.value.lacksWatchdog;
  return sentence(isNone ? "patroni/gone.no-watchdog" : "patroni/gone.watchdog-unseen", { node });
}
