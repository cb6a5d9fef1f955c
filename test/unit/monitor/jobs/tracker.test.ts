import { expect, it } from "vitest";
import { createJobTracker } from "../../../../main/monitor/jobs/tracker";

const startMs = Date.parse("2027-01-04T03:00:00Z");
const cluster = { clusterId: "c", importantJobs: [{ name: "job-0" }] };

/** The hosts are faked for their faults: a log that takes seconds, a list that is refused, and a history server that lags. */
function createSite(failureCount, changes = {}) {
  const site = { nowMs: startMs, asked: [], isRefused: false, archived: null, runs: [] };
  site.runs = Array.from({ length: failureCount }, (_, index) => ({
    ...{ id: `run-${index}`, name: `job-${index}`, owner: "etl", queue: "default", outcome: "failed" },
    ...{ submittedAt: startMs - 600_000 - index, startedAt: null, endedAt: startMs - 300_000 },
    ...{ attemptCount: 1, memoryMbSeconds: null, diagnostics: "Task failed", ...changes },
    async *readLogs() {
      site.asked.push("log");
      site.nowMs += 2_000;
      yield await Promise.resolve("KeyError: 7");
    },
  }));
  const source = ({ sinceMs }) => {
    site.asked.push(sinceMs);
    const refusal = { kind: "not-there", reason: { code: "probe/wants-kerberos", facts: {} } };
    return Promise.resolve(site.isRefused ? refusal : { kind: "value", value: site.runs });
  };
  const tracker = createJobTracker({
    clock: { nowMs: () => site.nowMs, monotonicMs: () => site.nowMs },
    isWatching: true,
    ask: expect.unreachable,
    listArchives: () => [() => Promise.resolve(site.archived)],
    listProblemsAt: () => Promise.resolve([]),
    load: () => Promise.resolve([]),
    save: () => Promise.resolve(),
    failed: expect.unreachable,
  });
  const read = () => tracker.notePoll(cluster, source, true);
  return Object.assign(site, {
    read,
    readWholeError: (id) => tracker.readWholeError(cluster, id),
    poll: async () => (await read()).findings,
  });
}

it("slow logs hold up a poll for seconds only, and the newest failure gets its cause", async () => {
  const site = createSite(50);
  const findings = await site.poll();
  expect(site.asked.filter((probe) => probe === "log")).toHaveLength(2);
  expect(findings).toMatchObject([{ diagnosis: { causes: [{ message: { facts: { what: "jobs/sign.code" } } }] } }]);
});

it("a later reading asks only for what has ended since, and reads no log again", async () => {
  const site = createSite(1);
  await site.poll();
  Object.assign(site, { nowMs: site.nowMs + 20_000, asked: [] });
  await site.poll();
  expect(site.asked).toEqual([startMs - 420_000]);
});

it("a list that stays unreadable keeps the failure, and says that the important jobs are not watched", async () => {
  const site = createSite(1);
  await site.poll();
  const listCodesAfter = async (ms) => {
    Object.assign(site, { nowMs: site.nowMs + ms, isRefused: true });
    return (await site.poll()).map(({ code }) => code);
  };
  expect(await listCodesAfter(20_000)).toEqual(["jobs/Failed"]);
  expect(await listCodesAfter(120_000)).toEqual(["jobs/Failed", "jobs/Unread"]);
});

it("the state of an important job is marked as stale while its runs cannot be read", async () => {
  const site = createSite(1, { outcome: "succeeded" });
  await site.poll();
  Object.assign(site, { nowMs: site.nowMs + 140_000, isRefused: true });
  expect((await site.read()).important).toMatchObject([{ state: "succeeded", isStale: true }]);
});

it.each([
  [{ error: "Lost task 0.3 in stage 0.0 (TID 3): java.lang.NullPointerException", profile: {} }, "failed"],
  [{ error: null, profile: {} }, "unknown"],
  [null, "unknown"],
])("a run of unknown outcome waits a minute for its history %j, and is then %s", async (archived, state) => {
  const site = createSite(1, { outcome: "unknown", isArchived: true, endedAt: startMs + 10_000 });
  const { runs } = site;
  const readStateAfter = async (ms, changes) => {
    Object.assign(site, { nowMs: site.nowMs + ms, ...changes });
    return (await site.read()).important[0].state;
  };
  expect(await readStateAfter(0, { runs: [] })).toBe("never-seen");
  expect(await readStateAfter(30_000, { runs })).toBe("running");
  expect(await readStateAfter(60_000, { archived })).toBe(state);
});

it("the whole error of a run is read from its server again, and only its pattern is kept", async () => {
  const site = createSite(1);
  expect(JSON.stringify(await site.read())).toContain("KeyError: <*>");
  expect(await site.readWholeError("run-0")).toBe("Task failed\nKeyError: 7");
  await expect(site.readWholeError("run-9")).rejects.toMatchObject({ sentence: { code: "jobs/none-found" } });
  site.runs = [];
  await expect(site.readWholeError("run-0")).rejects.toMatchObject({ sentence: { code: "jobs/error-gone" } });
});
