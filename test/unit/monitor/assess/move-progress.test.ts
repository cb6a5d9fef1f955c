import { expect, it } from "vitest";
import type { RunningTransferProgress } from "../../../../contract/model/balance";
import { trackDataTransferProgress } from "../../../../main/monitor/assess/move-progress";

/** Returns the seconds left after each poll, with one poll a second. */
function listSecondsLeft(...readings: (number | null)[]) {
  let moves: RunningTransferProgress[] = [];
  return readings.map((leftBytes, at) => {
    moves = trackDataTransferProgress(
      [{ id: "one", title: { code: "", facts: {} }, leftBytes, pause: null }],
      moves,
      at * 1_000,
    );
    return moves[0]!.leftMs === null ? null : moves[0]!.leftMs / 1_000;
  });
}

it("estimates the time left from the measured rate, and lengthens it while nothing moves", () => {
  expect(listSecondsLeft(100, 90, 80, 80)).toEqual([null, 9, 8, 12]);
});

it("estimates nothing before data has moved, or from a poll that failed", () => {
  expect(listSecondsLeft(100, 100, null, 70)).toEqual([null, null, null, 7]);
});

it("measures a new batch from its own start", () => {
  expect(listSecondsLeft(100, 50, 80, 60)).toEqual([null, 1, null, 3]);
});
