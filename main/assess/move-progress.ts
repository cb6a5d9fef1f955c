import type { DataMove, MoveProgress } from "../../contract/model/balance";

/** If the remaining bytes rise by more than this share of the first measurement, a new batch has started. */
const newBatchShare = 0.1;

/** Adds the measured progress to each running transfer. The rate is measured, because a throttle is only its upper bound. */
export function trackMoves(
  moves: readonly DataMove[],
  previous: readonly MoveProgress[],
  nowMs: number,
): MoveProgress[] {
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
