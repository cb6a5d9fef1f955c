// The schedules of restore tests, as their cluster and sources change.
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startTestScheduler } from "../../../../main/operations/restore/scheduler";
import { ago, buildStatus, createSite, hourMs, test } from "./site";

const recurrence = { everyMs: 24 * hourMs, anchorMs: ago(1) };
const buildSchedule = (source, change = {}) => ({
  ...{ clusterId: "c", source, approvedBy: "operator", reachedAs: "direct", isOnLeader: false },
  schedule: { ...recurrence, copyNode: "n2", directory: "/var/tmp", approvedAt: ago(48) },
  ...change,
});

/** Keeps the store in memory, where a write finishes within one turn. */
function createScheduledSite(...changes) {
  const site = createSite("postgres");
  let stored = { copies: [], schedules: changes.map((change) => buildSchedule(site.statuses[0].source, change)) };
  const store = { read: () => stored, update: (apply) => Promise.resolve((stored = apply(stored))) };
  site.deps.copies = { getStore: () => store };
  return Object.assign(site, { store });
}

describe("the scheduler", () => {
  function start(site) {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    return startTestScheduler(site.deps);
  }

  /** Each plan takes a minute. */
  function startSlowly() {
    const site = createScheduledSite({});
    site.deps.monitor.refresh = () => new Promise((resolve) => setTimeout(resolve, 60_000));
    return { site, stop: start(site) };
  }

  it.each([
    ["cluster", { clusterId: "removed" }],
    ["source", { source: buildStatus("barman").source }],
  ])("passes over a schedule whose %s has been removed", async (_, change) => {
    const site = createScheduledSite(change, {});
    start(site);
    await vi.advanceTimersByTimeAsync(10_000);
    expect(site.store.read().copies).toMatchObject([{ clusterId: "c", copy: { source: "pgbackrest" } }]);
  });

  it("starts no test before it is due again", async () => {
    const site = createScheduledSite({});
    start(site);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(site.sent).toEqual(["test automatically"]);
  });

  it("starts a test once, however long its plan takes", async () => {
    const { site } = startSlowly();
    await vi.advanceTimersByTimeAsync(120_000);
    expect(site.sent).toEqual(["test automatically"]);
  });

  it("starts nothing and leaves no timer if it is stopped during a plan", async () => {
    const { site, stop } = startSlowly();
    await vi.advanceTimersByTimeAsync(20_000);
    stop();
    await vi.advanceTimersByTimeAsync(60_000);
    expect([site.sent, vi.getTimerCount()]).toEqual([[], 0]);
  });
});

describe("a schedule", () => {
  const { source } = buildStatus("pgbackrest");
  const renamed = { source: { ...source, name: "pgbackrest-2" } };

  it("is ended although its source has been added again under another name", async () => {
    const site = createScheduledSite(renamed);
    await site.ask("unschedule", { source: "pgbackrest" });
    expect(site.store.read().schedules).toEqual([]);
  });

  it("is replaced although its source has been added again under another name", async () => {
    const site = createScheduledSite(renamed);
    await site.start({ ...test, recurrence: { ...recurrence, everyMs: hourMs } });
    expect(site.store.read().schedules).toMatchObject([{ schedule: { everyMs: hourMs } }]);
  });

  it("is not ended for another source that has got its name", async () => {
    const site = createScheduledSite({ source: { ...source, location: "other" } });
    await site.ask("unschedule", { source: "pgbackrest" });
    expect(site.store.read().schedules).toHaveLength(1);
  });

  it("is not ended for another cluster", async () => {
    const site = createScheduledSite({}, { clusterId: "other" });
    await site.ask("unschedule");
    expect(site.store.read().schedules).toMatchObject([{ clusterId: "other" }]);
  });

  it.each([
    [true, ["c"]],
    [false, []],
  ])("that ends is noted as a change, and leads to a poll if the cluster is watched: %s", async (watch, polled) => {
    const site = createScheduledSite({});
    site.deps.core.watch = watch;
    site.deps.monitor.refreshSoon = (clusterId) => site.polled.push(clusterId);
    await site.ask("unschedule");
    expect(site.noted).toEqual([{ name: "restoreTests", before: expect.stringContaining("pgbackrest"), after: "[]" }]);
    expect(site.polled).toEqual(polled);
  });
});
