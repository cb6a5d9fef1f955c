import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { systemClock } from "../../../main/base/clock";
import { startDeadConnectionDetector } from "../../../main/remote/ssh/built-in/keepalive";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Returns how many seconds a connection may be unresponsive after it has responded with these gaps. */
function getTimeoutSeconds(gapsSeconds: readonly number[], intervalMs = 5_000): number {
  const giveUp = vi.fn<() => void>();
  const { onActivity, end } = startDeadConnectionDetector({
    getIntervalMs: () => intervalMs,
    clock: systemClock,
    sendKeepalive: () => undefined,
    giveUp,
  });
  for (const gap of gapsSeconds) {
    vi.advanceTimersByTime(gap * 1_000);
    onActivity();
  }
  let seconds = 0;
  for (; giveUp.mock.calls.length === 0 && seconds < 600; seconds += 1) vi.advanceTimersByTime(1_000);
  end();
  return seconds;
}

const times = (count: number, ...gaps: readonly number[]): readonly number[] =>
  Array.from({ length: count }, () => gaps).flat();

it("times out a stable connection after twenty seconds, however busy it was", () => {
  expect([[], times(50, 5), times(5_000, 0.01), [16]].map((gaps) => getTimeoutSeconds(gaps))).toEqual([20, 20, 20, 20]);
});

it("allows more time for a connection that often stalls, until it is stable again", () => {
  const stalling = times(7, 5, 5, 16);
  expect(getTimeoutSeconds(stalling)).toBe(35);
  expect(getTimeoutSeconds([...stalling, ...times(200, 1)])).toBe(20);
});

it("allows fifteen seconds for a keepalive response, regardless of the keepalive interval", () => {
  for (let seconds = 5; seconds <= 30; seconds += 1)
    expect(getTimeoutSeconds([], seconds * 1_000)).toBeGreaterThanOrEqual(seconds + 15);
});

it("sends keepalives only while a connection is silent, and less often once the fleet has grown", () => {
  let [intervalMs, sentCount] = [5_000, 0];
  const { onActivity, end } = startDeadConnectionDetector({
    getIntervalMs: () => intervalMs,
    clock: systemClock,
    sendKeepalive: () => {
      sentCount += 1;
      onActivity();
    },
    giveUp: () => expect.unreachable(),
  });
  const countKeepalives = (gapSeconds: number): number => {
    sentCount = 0;
    for (const gap of times(10, gapSeconds)) {
      vi.advanceTimersByTime(gap * 1_000);
      onActivity();
    }
    return sentCount;
  };
  expect([countKeepalives(4), countKeepalives(9)]).toEqual([0, 10]);
  intervalMs = 30_000;
  expect(countKeepalives(9)).toBe(1);
  end();
});

it("gives up after a minute, however slow the connection has been", () => {
  expect(getTimeoutSeconds([16, 21, 26, 31, 36, 41, 46].flatMap((gap) => times(10, 5, gap)))).toBe(60);
});
