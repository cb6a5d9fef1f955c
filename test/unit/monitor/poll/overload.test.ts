// The time is simulated, and a slow host is a probe that takes eight seconds.
import { expect, it, onTestFinished, vi } from "vitest";
import { createMonitor } from "../../../../main/monitor/poll/monitor";
import { pollLimits } from "../../../../main/monitor/poll/poll-queue";
import type { SshConnectionPool } from "../../../../main/remote/ssh/access";
import { createFakeEngine, fakeCluster } from "../../../support/fake-service";

const pauseMs = 5_000;
const timeoutMs = 8_000;

async function watchFleet(size: number, { intervalMs = pauseMs, share = 1, pollMs = 20 } = {}) {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance", "Date"] });
  const names = Array.from({ length: size }, (_, at) => `c${at}`);
  const [slow, recovering, inProgress] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const waiting = new Set<() => void>();
  const polledAt = new Map<string, number>();
  const peak = { count: 0 };
  const engine = createFakeEngine([]);
  const monitor = createMonitor({
    clock: { nowMs: () => Date.now(), monotonicMs: () => performance.now() },
    access: {
      node: (node) => ({ node, state: () => ({ state: "ready", roundTripMs: 1 }), transport: () => null }),
    } as unknown as SshConnectionPool,
    take: async ({ node }) => {
      peak.count = Math.max(peak.count, inProgress.add(node).size);
      await new Promise<void>((resolve) => {
        waiting.add(resolve);
        setTimeout(resolve, slow.has(node) ? timeoutMs : pollMs);
      });
      inProgress.delete(node);
      return {};
    },
    getEngineForCluster: () => engine,
    host: engine,
    loadPastMetrics: () => Promise.resolve({ days: new Map(), usual: new Map() }),
    pauseMs: () => intervalMs,
    getMaxPauseMs: () => intervalMs,
    usedMs: () => 0,
    random: () => share,
    watch: true,
    isRecovering: (clusterId) => recovering.has(clusterId),
    announce: ({ clusterId }) => polledAt.set(clusterId, Date.now()),
  });
  onTestFinished(() => {
    monitor.close();
    vi.useRealTimers();
  });
  for (const node of names) {
    const members = [{ member: node, node, settings: {} }];
    monitor.add({ ...fakeCluster, clusterId: node, nodes: [{ node, login: { host: node } }], members });
  }
  await vi.advanceTimersByTimeAsync(pauseMs - 1_000);
  return {
    ...{ monitor, names, slow, recovering, peak },
    getAgeMs: (name: string) => Date.now() - polledAt.get(name),
    release: () => {
      slow.clear();
      for (const respond of waiting) respond();
    },
  };
}

it("polls slow clusters a few at a time, whoever asks, and all of them soon after they respond again", async () => {
  const { monitor, names, slow, peak, getAgeMs, release } = await watchFleet(300);
  for (const name of names) slow.add(name);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(peak.count).toBeLessThanOrEqual(pollLimits.regular.total + pollLimits.slow.total);

  peak.count = 0;
  for (const name of names) monitor.refreshSoon(name);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(peak.count).toBe(pollLimits.slow.total);

  release();
  await vi.advanceTimersByTimeAsync(2 * pauseMs);
  expect(names.filter((name) => getAgeMs(name) > pauseMs + 1_000)).toEqual([]);
});

it("keeps a healthy cluster, a new problem and a recovery ahead of clusters that have long been slow", async () => {
  const { names, slow, recovering, getAgeMs } = await watchFleet(123);
  const [healthy, newlySlow, recovered, ...others] = names;
  for (const name of [recovered, ...others]) slow.add(name);
  recovering.add(recovered);
  await vi.advanceTimersByTimeAsync(240_000);

  slow.add(newlySlow);
  const oldestMs = { healthy: 0, newlySlow: 0, recovered: 0, other: 0 };
  for (let second = 0; second < 50; second += 1) {
    await vi.advanceTimersByTimeAsync(1_000);
    for (const [kind, name] of Object.entries({ healthy, newlySlow, recovered, other: others[0] }))
      oldestMs[kind] = Math.max(oldestMs[kind], getAgeMs(name));
  }
  expect(oldestMs.healthy).toBeLessThan(pauseMs + 1_000);
  expect(oldestMs.recovered).toBeLessThanOrEqual(pauseMs + timeoutMs);
  expect(oldestMs.newlySlow).toBeLessThanOrEqual(pauseMs + 2 * timeoutMs);
  expect(oldestMs.other).toBeGreaterThan(4 * timeoutMs);
});

it("spreads its polls only once no cluster waits for its first", async () => {
  // The first polls take 20 seconds in all, and a shortened interval is 5 seconds.
  const { names, getAgeMs } = await watchFleet(10 * pollLimits.first.working, {
    intervalMs: 50_000,
    share: 0.1,
    pollMs: 2_000,
  });
  await vi.advanceTimersByTimeAsync(26_000);
  expect(getAgeMs(names[0])).toBeGreaterThan(25_000);
  await vi.advanceTimersByTimeAsync(33_000);
  expect(getAgeMs(names[0])).toBeLessThan(3_000);
});
