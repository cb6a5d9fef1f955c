import type { RunningDataTransfer, RunningTransferProgress } from "../../../contract/model/balance";

/**
 * If a data transfer's remaining bytes grow by more than this fraction of the initial amount, it is treated as a new
 * transfer and its rate is measured from scratch.
 */
const newBatchShare = 0.1;

/**
 * Estimates the remaining time of each running data transfer from its measured rate. The configured throttle is not
 * used, because it is only an upper bound.
 */
export function trackDataTransferProgress(
  moves: readonly RunningDataTransfer[],
  previous: readonly RunningTransferProgress[],
  nowMs: number,
): RunningTransferProgress[] {
  return moves.map((move) => {
    const { leftBytes } = move;
    const before = previous.find(({ id }) => id === move.id);
    if (leftBytes === null) return { ...move, first: before?.first ?? null, leftMs: null };
    const first = before?.first;
    if (
      first == null ||
      nowMs <= first.atMs ||
      leftBytes > Math.min(first.leftBytes, (before?.leftBytes ?? Infinity) + newBatchShare * first.leftBytes)
    )
      return { ...move, first: { atMs: nowMs, leftBytes }, leftMs: null };
    const movedBytes = first.leftBytes - leftBytes;
    const leftMs = movedBytes === 0 ? null : Math.round((leftBytes * (nowMs - first.atMs)) / movedBytes);
    return { ...move, first, leftMs };
  });
}
