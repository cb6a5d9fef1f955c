import { isLongRunning } from "../../../shared/process/process-liveness";
import { findReplicaSilence } from "../model/silent-replica";
import type { PatroniSnapshot } from "../snapshot";

/** Rules out the findings that compare two polls: a crash loop, hung commits, stalled writes and a silent replica. */
export function isSettledByOnePoll(snapshot: PatroniSnapshot): boolean {
  const members = snapshot.members.map((member) => ({
    ...member,
    previousServer: member.server.kind === "value" ? member.server.value : null,
  }));
  const repeated = { ...snapshot, members };
  return members.every((member) => {
    const { previousServer: server, liveness } = member;
    if (server === null || !isLongRunning(liveness)) return false;
    const isWaiting = server.commitWaitCount !== 0 || (server.diskWaitCount ?? 0) > 0 || server.busyPids.length > 0;
    return !isWaiting && findReplicaSilence(repeated, member) === null;
  });
}
