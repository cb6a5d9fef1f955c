import { describe, expect, it, vi } from "vitest";
import {
  createPollScheduler,
  createPollCpuTimeMeter,
  createPollSpreader,
  computePollIntervalsMs,
} from "../../../../main/monitor/poll/poll-scheduler";

describe("a cluster's poll scheduler", () => {
  it("continues after a poll throws, reports the error, and rejects only the caller that requested that poll", async () => {
    const reported: unknown[] = [];
    let turns = 0;
    let reached: () => void = () => undefined;
    const fourth = new Promise<void>((resolve) => (reached = resolve));
    const pace = createPollScheduler({
      pauseMs: () => 1,
      failed: (error) => reported.push(error),
      turn: () => {
        turns += 1;
        if (turns === 4) reached();
        return turns < 3 ? Promise.reject(new Error(`turn ${turns}`)) : Promise.resolve();
      },
    });
    await expect(pace.now()).rejects.toThrow("turn 1");
    await fourth;
    pace.stop();
    expect(reported.map(String)).toEqual(["Error: turn 2"]);
  });
});

it("polls a thousand servers as often as 10% of one CPU allows, based on the measured cost per reading", () => {
  let usedMs = 0;
  const cost = createPollCpuTimeMeter(() => usedMs);
  const pauseSeconds = (members: number): number =>
    Math.round(computePollIntervalsMs(5_000, { urgent: 0, normal: members }, cost.costMs()).normal / 1_000);
  expect([pauseSeconds(100), pauseSeconds(1_000)]).toEqual([5, 35]);
  for (let turn = 0; turn < 200; turn += 1) {
    usedMs += 6 * 100;
    cost.read(100);
  }
  expect([pauseSeconds(50), pauseSeconds(1_000)]).toEqual([5, 55]);
  // CPU time from a period in which the computer was stalled does not count as polling cost.
  usedMs += 1e9;
  for (let turn = 0; turn < 200; turn += 1) cost.read(100);
  expect(pauseSeconds(100)).toBeLessThanOrEqual(18);
});

it.each([0, 6, 60, 1_000, 1_900, 2_000])(
  "with %i of 2,000 servers polled closely, every cluster is polled within a minute",
  (urgent) => {
    const pauses = computePollIntervalsMs(5_000, { urgent, normal: 2_000 - urgent }, 5);
    expect(pauses.normal).toBe(55_000);
    expect(pauses.urgent).toBeLessThanOrEqual(urgent <= 6 ? 5_000 : pauses.normal);
  },
);

it("a wait in progress can be shortened but never extended", async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let pauseMs = 120_000;
  const turn = vi.fn<() => Promise<void>>().mockResolvedValue();
  const pace = createPollScheduler({ pauseMs: () => pauseMs, turn, failed: () => undefined });
  await pace.now();
  await vi.advanceTimersByTimeAsync(3_000);
  for (pauseMs of [5_000, 120_000]) pace.shorten();
  await vi.advanceTimersByTimeAsync(1_999);
  expect(turn).toHaveBeenCalledTimes(1);
  await vi.advanceTimersByTimeAsync(1);
  expect(turn).toHaveBeenCalledTimes(2);
});

it("reports how long a poll waited for its turn, until a poll is on time again", async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const waitsMs = [30_000, 20_000];
  const delaysMs: number[] = [];
  const pace = createPollScheduler({
    pauseMs: () => 5_000,
    turn: () => Promise.resolve(void delaysMs.push(pace.getDelayMs())),
    failed: (error) => expect.unreachable(String(error)),
    runLimited: (task) =>
      waitsMs.length === 0 ? task() : new Promise((resolve) => setTimeout(resolve, waitsMs.shift())).then(task),
  });
  pace.start();
  await vi.advanceTimersByTimeAsync(61_000);
  expect(delaysMs).toEqual([0, 20_000, 0]);
});

it("shortens only a cluster's first long interval, so that a large fleet is not polled in bursts", () => {
  const spread = createPollSpreader(0.25);
  expect([spread(5_000, 1), spread(800_000, 2), spread(800_000, 2), spread(800_000, 3)]).toEqual([
    5_000, 200_000, 200_000, 800_000,
  ]);
});
