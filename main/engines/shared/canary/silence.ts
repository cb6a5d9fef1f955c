import { canarySilenceMs, type CanaryEvidence } from "../../api/member";

/**
 * An idle leader sends a replica nothing for many seconds. But if the replica's host keeps trying to write on the leader,
 * a leader that it could reach would answer, and replicate the write. So a short silence is then evidence.
 */
export function isSilenceProved(
  canary: CanaryEvidence | undefined,
  leaderNode: string,
  receivedAgoMs: number,
): boolean {
  return Math.min(canary?.unansweredMs[leaderNode] ?? 0, receivedAgoMs) >= canarySilenceMs;
}
