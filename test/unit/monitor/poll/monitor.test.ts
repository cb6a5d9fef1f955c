import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { getFindingMessage } from "../../../../contract/logic/findings";
import { defineEngine, type AnyEngine } from "../../../../main/engines/api/engine";
import { createMonitor, type Monitor } from "../../../../main/monitor/poll/monitor";
import { getMaxPollIntervalMs } from "../../../../main/monitor/poll/failover-readiness";
import type { SshConnectionPool } from "../../../../main/remote/ssh/access";
import { createFakeClock } from "../../../support/fake-clock";
import { fakeCluster, createFakeEngine } from "../../../support/fake-service";

/** Creates a monitor for one cluster, whose polls complete only when the test lets them. */
function createTestMonitor(options: {
  readonly watch: boolean;
  readonly pauseMs?: () => number;
  readonly getMaxPauseMs?: (clusterId: string) => number;
  /** The share of its first long interval that the cluster waits. The default is all of it. */
  readonly random?: number;
  /** Whether the cluster has a critical finding. */
  readonly isLost?: () => boolean;
}): {
  readonly monitor: Monitor;
  readonly clock: ReturnType<typeof createFakeClock>;
  readonly announced: Assessment[];
  /** Completes the pending polls, either normally or with an exception. */
  readonly read: (how?: "throws") => Promise<void>;
  readonly begun: () => number;
  readonly purposes: string[];
} {
  const clock = createFakeClock();
  const announced: Assessment[] = [];
  const waiting: { resolve: (taken: Record<string, never>) => void; reject: (error: Error) => void }[] = [];
  let started = 0;
  const purposes: string[] = [];
  const node = { node: "n1", state: () => ({ state: "idle" }), transport: () => null };
  const monitor = createMonitor({
    clock,
    access: { node: () => node } as unknown as SshConnectionPool,
    take: (_access, _member, _probes, _previous, purpose) =>
      new Promise((resolve, reject) => {
        purposes.push(purpose);
        started += 1;
        waiting.push({ resolve, reject });
      }),
    getEngineForCluster: () => engineThatSees(options.isLost ?? (() => false)),
    host: createFakeEngine([]),
    loadPastMetrics: () => Promise.resolve({ days: new Map(), usual: new Map() }),
    pauseMs: options.pauseMs ?? (() => 3_600_000),
    getMaxPauseMs: options.getMaxPauseMs,
    usedMs: () => 0,
    random: () => options.random ?? 1,
    watch: options.watch,
    announce: (assessment) => announced.push(assessment),
  });
  return {
    monitor,
    clock,
    announced,
    begun: () => started,
    purposes,
    read: async (how) => {
      await turn();
      for (const { resolve, reject } of waiting.splice(0))
        if (how === "throws") reject(new Error("the cluster is gone"));
        else resolve({});
      await turn();
      await turn();
    },
  };
}

function engineThatSees(isLost: () => boolean): AnyEngine {
  return createFakeEngine([]).open((engine) =>
    defineEngine({
      ...engine,
      health: {
        ...engine.health,
        findings: {
          "fake/Lost": {
            level: "critical",
            consequences: [],
            find: () => (isLost() ? [{ subject: { kind: "cluster" }, facts: {}, evidence: [] }] : []),
          },
        },
      },
    }),
  );
}

describe("a routine poll", () => {
  it("is one that is merely due, on a steady cluster", async () => {
    const { monitor, announced, read, purposes } = createTestMonitor({ watch: true, pauseMs: () => 500 });
    const { clusterId } = fakeCluster;
    const members = [{ member: "m", node: "n1", settings: {} }];
    /** `ask` is called before the next poll is due. */
    const isNextPollRoutine = async (ask: () => unknown): Promise<boolean> => {
      const count = announced.length;
      purposes.length = 0;
      ask();
      while (announced.length === count) await read();
      return purposes.includes("routine");
    };
    expect(await isNextPollRoutine(() => monitor.add({ ...fakeCluster, members }))).toBe(false);
    expect(await isNextPollRoutine(() => undefined)).toBe(true);
    expect(await isNextPollRoutine(() => monitor.refresh(clusterId))).toBe(false);
    expect(await isNextPollRoutine(() => monitor.refreshSoon(clusterId))).toBe(false);
    expect(await isNextPollRoutine(() => monitor.expeditePoll(clusterId))).toBe(false);
    expect(await isNextPollRoutine(() => undefined)).toBe(true);
    expect(await isNextPollRoutine(() => monitor.distrust())).toBe(false);
    monitor.close();
  });
});

it.each(["refresh", "sample"])("has a result after a %s during which the cluster's settings changed", async (name) => {
  const { monitor, read } = createTestMonitor({ watch: false });
  const cluster = { ...fakeCluster, members: [{ member: "m", node: "n1", settings: {} }] };
  monitor.add(cluster);
  let isDone = false;
  const polled = monitor[name](cluster.clusterId, "status").finally(() => (isDone = true));
  await turn();
  monitor.add({ ...cluster, name: "renamed" });
  await vi.waitUntil(() => read().then(() => isDone), { timeout: 10_000 });
  await polled;
  expect(monitor.latest(cluster.clusterId)).not.toBeNull();
  monitor.close();
});

describe("a new critical finding", () => {
  const levels = (announced: readonly Assessment[]): readonly string[] => announced.map(({ level }) => level);

  it("is unconfirmed after one poll, and critical after a second poll that follows immediately", async () => {
    let isLost = false;
    const { monitor, announced, read } = createTestMonitor({ watch: false, isLost: () => isLost });
    monitor.add(fakeCluster);
    const looks = async (count: number): Promise<void> => {
      const reported = announced.length + count;
      const refreshed = monitor.refresh(fakeCluster.clusterId);
      const answered = async (): Promise<void> => {
        await read();
        expect(announced).toHaveLength(reported);
      };
      await vi.waitFor(answered, { timeout: 5_000 });
      await refreshed;
    };
    await looks(1);
    isLost = true;
    await looks(2);
    expect(levels(announced)).toEqual(["ok", "unknown", "critical"]);
    const [first] = announced[1]?.findings ?? [];
    expect(first?.reason?.code).toBe("assess/seen-once.reason");
    expect(first && getFindingMessage(first, () => true)).toEqual({
      code: "assess/seen-once",
      facts: { seenOnce: "fake/Lost" },
    });
    // Once the finding is confirmed, a single poll is enough to keep it critical.
    await looks(1);
    expect(levels(announced)).toEqual(["ok", "unknown", "critical", "critical"]);
    monitor.close();
  });

  it("is never reported as critical if only one poll shows it", async () => {
    let looks = 0;
    const { monitor, announced, read } = createTestMonitor({ watch: false, isLost: () => (looks += 1) === 1 });
    monitor.add(fakeCluster);
    const refreshed = monitor.refresh(fakeCluster.clusterId);
    await read();
    await vi.waitFor(
      async () => {
        await read();
        expect(announced).toHaveLength(2);
      },
      { timeout: 5_000 },
    );
    await refreshed;
    expect(levels(announced)).toEqual(["unknown", "ok"]);
    monitor.close();
  });
});

describe("a reading taken before the computer slept", () => {
  it("is stale even if it is published after waking, and the next poll is fresh", async () => {
    const { monitor, clock, announced, read } = createTestMonitor({ watch: true });
    monitor.add(fakeCluster);
    await turn();
    clock.pass(1_000);
    monitor.distrust();
    clock.pass(1_000);
    await read();
    expect(announced.map(({ staleAfterMs }) => staleAfterMs)).toEqual([0]);
    expect(monitor.latest(fakeCluster.clusterId)?.staleAfterMs).toBe(0);
    // The cluster is polled again immediately, without waiting for the interval.
    clock.pass(1_000);
    await read();
    expect(announced.map(({ staleAfterMs }) => staleAfterMs > 0)).toEqual([false, true]);
    monitor.close();
  });

  it("is repeated once the connections have been verified", async () => {
    const { monitor, announced, begun, read } = createTestMonitor({ watch: true });
    monitor.add(fakeCluster);
    await read();
    let prove = (): void => undefined;
    monitor.distrust(new Promise((proven) => (prove = proven)));
    await turn();
    expect([begun(), announced.at(-1)?.staleAfterMs]).toEqual([1, 0]);
    // The window requests a refresh as soon as the displayed data is stale.
    void monitor.refresh(fakeCluster.clusterId);
    monitor.refreshSoon(fakeCluster.clusterId);
    await turn();
    expect(begun()).toBe(1);
    prove();
    await turn();
    expect(begun()).toBe(2);
    monitor.close();
  });

  it("causes no error and no event if the cluster is removed during the repeated poll", async () => {
    const unhandled: unknown[] = [];
    const onRejection = (error: unknown): void => void unhandled.push(error);
    const reported = vi.spyOn(console, "error").mockImplementation(() => undefined);
    process.on("unhandledRejection", onRejection);
    try {
      const { monitor, read } = createTestMonitor({ watch: true });
      monitor.add(fakeCluster);
      await read();
      monitor.distrust();
      monitor.refreshSoon(fakeCluster.clusterId);
      monitor.remove(fakeCluster.clusterId);
      await read("throws");
      await read("throws");
      expect(unhandled).toEqual([]);
      expect(reported).not.toHaveBeenCalled();
    } finally {
      process.off("unhandledRejection", onRejection);
      reported.mockRestore();
    }
  });
});

describe("unreadable preferences", () => {
  it("leave the last known poll interval in effect, and polling continues for every cluster", async () => {
    const reported = vi.spyOn(console, "error").mockImplementation(() => undefined);
    let isReadable = true;
    const { monitor, announced, read, begun } = createTestMonitor({
      watch: true,
      pauseMs: () => {
        if (!isReadable) throw new Error("permission denied");
        return 40;
      },
    });
    monitor.add(fakeCluster);
    await read();
    isReadable = false;
    for (let round = 2; round <= 4; round += 1) {
      await vi.waitFor(() => expect(begun()).toBe(round));
      await read();
    }
    expect(announced).toHaveLength(4);
    expect(new Set(announced.map(({ staleAfterMs }) => staleAfterMs))).toEqual(new Set([10_120]));
    expect(reported).toHaveBeenCalled();
    reported.mockRestore();
    monitor.close();
  });
});

describe("in a fleet of two thousand servers", () => {
  it("a healthy cluster is polled once a minute, and an unhealthy cluster at the normal interval", async () => {
    let isLost = false;
    const { monitor, announced, read } = createTestMonitor({ watch: true, pauseMs: () => 30, isLost: () => isLost });
    const others = Array.from({ length: 2_000 }, (_, at) => ({ member: `m${at}`, node: "n1", settings: {} }));
    monitor.add(fakeCluster);
    monitor.add({ ...fakeCluster, clusterId: "others", members: others });
    await read();
    const healthy = announced.find(({ clusterId }) => clusterId === fakeCluster.clusterId);
    expect(healthy?.staleAfterMs).toBeGreaterThan(120_000);
    isLost = true;
    monitor.refreshSoon(fakeCluster.clusterId);
    await read();
    // The large cluster's assessment may still be in progress.
    const lost = announced.findLast(({ clusterId }) => clusterId === fakeCluster.clusterId);
    expect(lost?.staleAfterMs).toBe(10_090);
    monitor.close();
  });
});

it.each([
  [{ "fail-over": "on" }, 3, 1],
  [{ "power-off": "dry-run" }, 3, 1],
  [{ start: "on" }, 1, 1],
  [{ "fail-over": "on" }, 4, 0.1],
  [{ start: "on" }, 2, 0.1],
])(
  "with %j, a cluster is polled %i times in the ten minutes for which its readiness counts (random number %d)",
  async (allowed, count, random) => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    const { monitor, announced, read } = createTestMonitor({
      watch: true,
      getMaxPauseMs: () => getMaxPollIntervalMs(allowed),
      random,
    });
    try {
      monitor.add(fakeCluster);
      for (let minute = 0; minute < 10; minute += 1) {
        await read();
        await vi.advanceTimersByTimeAsync(60_000);
      }
      expect(announced).toHaveLength(count);
    } finally {
      monitor.close();
      vi.useRealTimers();
    }
  },
);
