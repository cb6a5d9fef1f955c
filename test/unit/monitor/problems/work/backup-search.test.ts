// When Evenkeel looks for a backup on a replica, and what it remembers.
import { setImmediate as turn } from "node:timers/promises";
import { expect, it } from "vitest";
import { createBackupSearch } from "../../../../../main/monitor/problems/work/backup-search";
import { createFakeClock } from "../../../../support/fake-clock";

const dump = JSON.stringify([
  { kind: "transaction", name: "report" },
  { kind: "backup", name: "pg_dump" },
]);

/** `host.answer` is what the host prints, or a promise of it. */
function openSearch({ isPolled = true } = {}) {
  const clock = createFakeClock();
  const host = { answer: dump, readCount: 0 };
  const read = async () => {
    host.readCount += 1;
    return { stdout: await Promise.resolve(host.answer), droppedBytes: 0 };
  };
  const probe = { ask: { kind: "read", script: "list-work" }, parse: (text) => JSON.parse(text) };
  const engine = {
    reading: { snapshot: () => null },
    recovery: { safety: { readWorkInFlight: (_snapshot, { member }, lookUp) => [lookUp(member, probe)] } },
  };
  const search = createBackupSearch({
    ...{ clock, wire: {}, access: { node: (node) => ({ node, read }) } },
    findLastReadings: () => (isPolled ? [] : undefined),
    getEngineForCluster: () => ({ open: (use) => use(engine) }),
  });
  async function pollAfter(seconds, changes = {}) {
    clock.pass(seconds * 1_000);
    const takenAt = clock.monotonicMs();
    const lag = { level: "degraded", subject: { kind: "member", member: "b" }, traits: ["backup-effect"] };
    search.notePoll({ clusterId: "c" }, { takenAt, findings: [{ ...lag, firstSeenAt: takenAt, ...changes }] });
    await turn();
    return search.seen.get("b");
  }
  return { host, pollAfter };
}

it.each([
  ["a new lag", {}, 1],
  ["an old lag that a backup explains", { firstSeenAt: 0, expected: { during: "backup" } }, 1],
  ["an old lag", { firstSeenAt: 0 }, 0],
  ["a lag that a run explains", { expected: { during: "run" } }, 0],
  ["an error of the server", { traits: ["backup-effect", "server-error"] }, 0],
  ["another finding", { traits: [] }, 0],
])("how often a host is searched for %s", async (_, finding, count) => {
  const { host, pollAfter } = openSearch();
  await pollAfter(60, finding);
  expect(host.readCount).toBe(count);
});

it("a host is searched every five seconds, and never while a search is unanswered", async () => {
  const { host, pollAfter } = openSearch();
  for (const seconds of [0, 4, 1]) await pollAfter(seconds);
  expect(host.readCount).toBe(2);
  host.answer = new Promise(() => undefined);
  for (const seconds of [10, 10]) await pollAfter(seconds);
  expect(host.readCount).toBe(3);
});

it("a backup that is not seen for over 30 seconds is followed by a new one", async () => {
  const { pollAfter } = openSearch();
  await pollAfter(0);
  expect(await pollAfter(30)).toEqual({ name: "pg_dump", firstSeenAtMs: 1_000, lastSeenAtMs: 31_000 });
  expect(await pollAfter(31)).toEqual({ name: "pg_dump", firstSeenAtMs: 62_000, lastSeenAtMs: 62_000 });
});

it.each([
  ["has no backup", "[]", true],
  ["gives an unreadable answer", "error", true],
  ["has not been polled", dump, false],
])("nothing is remembered of a server that %s", async (_, answer, isPolled) => {
  const { host, pollAfter } = openSearch({ isPolled });
  host.answer = answer;
  expect(await pollAfter(0)).toBeUndefined();
});
