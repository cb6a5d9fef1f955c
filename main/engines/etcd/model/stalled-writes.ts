import { isTimeoutMessage, type Readings } from "../../../remote/probe/probe";
import type { EtcdProbes } from "../reading/probes";

type ProgressReadings = Pick<Readings<EtcdProbes>, "status" | "quorumRead">;

/** etcd fails a write after about 7 seconds, so a shorter stall may only be a slow disk. */
const minStallMs = 10_000;

/**
 * Returns how long a member that claims to lead has made no progress, or null if it is not stalled.
 *
 * One loop saves Raft entries, sends heartbeats and updates the reported leader. While it waits for the disk, the
 * member keeps reporting itself as the leader, and linearizable reads time out. The gauge of pending proposals is of no
 * use, because it falls as clients give up.
 */
export function measureLeaderStallMs(now: ProgressReadings, before: ProgressReadings | undefined): number | null {
  if (now.status.kind !== "value" || before?.status.kind !== "value") return null;
  if (now.quorumRead.kind === "value" || !isTimeoutMessage(now.quorumRead.reason)) return null;
  const [status, earlier] = [now.status.value, before.status.value];
  const keptLeading = [status, earlier].every(({ leaderId, memberId }) => leaderId === memberId);
  // A member that has restarted can lead only in a new term.
  if (!keptLeading || status.term !== earlier.term || status.appliedIndex !== earlier.appliedIndex) return null;
  // The earlier read is the last one that succeeded, or else the first that failed. Measuring up to the previous poll
  // keeps one timeout after a long polling interval from counting as a stall.
  const sinceMs = before.quorumRead.evidence.takenAt;
  return before.status.evidence.takenAt - sinceMs < minStallMs ? null : now.quorumRead.evidence.takenAt - sinceMs;
}
