// How the record of events changes with one poll.
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { noteCrashes, noteProcesses, noteReported } from "../../../../main/monitor/problems/events/exits";
import { noteLosses, noteLostWrites } from "../../../../main/monitor/problems/events/losses";
import { readExitEvidence } from "../../../../main/monitor/problems/events/read-exit";
import { emptyEventRecord } from "../../../../main/monitor/problems/events/record";
import { createEventTracker } from "../../../../main/monitor/problems/events/tracker";
import { createBackupSearch } from "../../../../main/monitor/problems/work/backup-search";
import { createFakeClock } from "../../../support/fake-clock";

vi.mock("../../../../main/monitor/problems/events/read-exit", () => ({ readExitEvidence: vi.fn() }));
vi.mock("../../../../main/remote/probe/run-probes", async (importOriginal) => ({
  ...(await importOriginal()),
  createProbeRunner: () => (readWork) => Promise.resolve({ work: { reading: readWork() } }),
}));

const nowMs = 10_000_000;
const nothingKnown = { runs: [], acceptances: [], windows: new Map() };
const poll = (takenAt, roleTraits = []) => ({
  takenAt,
  tookMs: 0,
  members: [{ member: "a", node: "a", role: { state: "known" }, roleTraits }],
});
const exitOf = (more = {}) => ({
  member: "a",
  sign: "restarted",
  kind: "crashed",
  wasLeader: false,
  runningAtMs: nowMs - 2_000,
  noticedAtMs: nowMs,
  ...more,
});
const running = { pid: 7, startedAtMs: 1_000, requestCount: 50 };
const processes = (reading) => new Map([["a", reading]]);

it.each([
  [{ startedAtMs: 3_000 }, []],
  [{ pid: 8 }, ["restarted"]],
  [{ startedAtMs: 60_000 }, ["restarted"]],
  [{ requestCount: 3 }, ["reset"]],
])("a process that changes by %j has the exits %j", (change, signs) => {
  const before = noteProcesses(emptyEventRecord, poll(nowMs), processes(running));
  expect(
    noteProcesses(before, poll(nowMs + 1), processes({ ...running, ...change })).exits.map(({ sign }) => sign),
  ).toEqual(signs);
});

it("a counter that falls at the return of a server is no second exit", () => {
  const before = { ...noteProcesses(emptyEventRecord, poll(nowMs), processes(running)), exits: [exitOf()] };
  expect(noteProcesses(before, poll(nowMs + 1), processes({ ...running, requestCount: 3 })).exits).toEqual([
    exitOf({ backAtMs: nowMs + 1 }),
  ]);
});

describe("a crash that is over", () => {
  const step = { changes: true, node: "a", title: { facts: {} } };
  const runWith = (change) => ({ runs: [{ steps: [{ step, startedAt: 0, endedAt: nowMs, ...change }] }] });
  const note = (exit, known = {}, crashes = []) =>
    noteCrashes({ ...emptyEventRecord, crashes, exits: [exitOf({ backAtMs: nowMs, ...exit })] }, poll(nowMs), {
      ...nothingKnown,
      ...known,
    }).crashes;

  it.each([
    ["is no news after an hour", { runningAtMs: nowMs - 3_600_000 }, {}, 0],
    ["nor if a run has changed the server", {}, runWith({}), 0],
    ["is news if that step had ended before", {}, runWith({ endedAt: 1 }), 1],
    ["or never began", {}, runWith({ startedAt: null }), 1],
    ["or only waited", {}, runWith({ step: { ...step, changes: false } }), 1],
  ])("%s", (_, exit, known, count) => expect(note(exit, known)).toHaveLength(count));

  it("joins the recent ones of its own server", () => {
    const earlier = ["a", "b"].map((member) => ({ member, count: 1, recordedAtMs: nowMs - 1 }));
    expect(note({}, {}, earlier)).toMatchObject([
      { member: "b", count: 1 },
      { member: "a", count: 2 },
    ]);
  });
});

it.each([
  ["its leader", true, "b", true],
  ["a follower among its symptoms", false, "a", true],
  ["another follower", false, "b", undefined],
])("whether the alert of an outage has reported the crash of %s", (_, wasLeader, member, isReported) => {
  const root = { code: "db/NoLeader", level: "critical", subject: { kind: "cluster" }, traits: ["interruption"] };
  const due = {
    alertLevel: "critical",
    root,
    absentMembers: ["a"],
    symptoms: [{ subject: { kind: "member", member } }],
  };
  expect(noteReported({ ...emptyEventRecord, exits: [exitOf({ wasLeader })] }, [due]).exits[0].isReported).toBe(
    isReported,
  );
});

describe("a position that has gone back", () => {
  const position = { member: "a", scope: "all", history: "1", position: 100, unit: "bytes" };
  const note = ({ exit = {}, now = {}, before = {}, runs = [], losses = [] }) => {
    const record = {
      ...emptyEventRecord,
      losses,
      exits: [exitOf(exit)],
      positions: [{ ...position, seenAtMs: nowMs - 2_000, ...before }],
    };
    return noteLosses(record, poll(nowMs), [{ ...position, position: 60, ...now }], { ...nothingKnown, runs });
  };
  const runs = (change) => ({ runs: [{ state: "done", endedAt: nowMs, risk: "R2", traits: [], ...change }] });
  const counted = {
    now: { history: "2", keyCount: 9 },
    before: { keyCount: 9, changeCount: 5, savedAt: "snapshots-and-shutdown" },
  };

  it.each([
    ["is a loss", {}, [40]],
    ["unless its exit is still being read", { exit: { kind: "pending" } }, []],
    ["or a failover has stated it", runs({ traits: ["failover"] }), []],
    ["or a run at the risk of data", runs({ risk: "R3" }), []],
    ["or a run with a possible loss", runs({ effects: [{ kind: "possible-loss" }] }), []],
    [
      "but is one after a harmless run",
      runs({
        effects: [{ kind: "change" }, { kind: "interruption" }, { kind: "possible-loss", isProtectionOnly: true }],
      }),
      [40],
    ],
    ["and after a refused one", runs({ risk: "R3", state: "refused" }), [40]],
    ["and after an earlier one", runs({ risk: "R3", endedAt: 0 }), [40]],
    ["is the unsaved changes, without a common history", counted, [5]],
    ["unless they were counted long before", { ...counted, before: { ...counted.before, seenAtMs: 0 } }, []],
    ["or on another server", { ...counted, before: { ...counted.before, member: "b" } }, []],
  ])("%s", (_, change, counts) => expect(note(change).losses.map(({ count }) => count)).toEqual(counts));

  it("is forgotten when its server gets another scope", () => {
    expect(note({ now: { scope: "half" } })).toMatchObject({ losses: [], positions: [{ scope: "half" }] });
  });

  it("is one loss with the canary's, whichever is noticed first", () => {
    const writes = (fromMs, count) => [{ member: "a", count, fromMs, untilMs: fromMs + 1 }];
    const addWrites = (record, ...lost) => noteLostWrites(record, writes(...lost), nowMs, nothingKnown);
    const other = { member: "b", count: 1, lastAtMs: 0 };
    const both = [other, { count: 40, unit: "bytes", canary: { count: 3, fromMs: 5 } }];
    expect(addWrites(addWrites(note({ losses: [other] }), 5, 1), 9, 2).losses).toMatchObject(both);
    expect(note({ losses: addWrites({ ...emptyEventRecord, losses: [other] }, 5, 3).losses }).losses).toMatchObject(
      both,
    );
  });
});

describe("the log of an exit", () => {
  const killed = { lines: [], processExit: "killed", unit: null };

  /** Restarts the server, and lets each of three polls wait as long as it may. */
  async function track(isWatching, readMs) {
    const refreshed = [];
    const kinds = [];
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    readExitEvidence
      .mockReset()
      .mockImplementation(() => new Promise((resolve) => setTimeout(resolve, readMs, killed)));
    const eventRecords = { find: () => undefined, note: () => undefined };
    const tracker = createEventTracker({ eventRecords, isWatching, refresh: (id) => refreshed.push(id) }, "c");
    for (const [at, pid] of [7, 8, 8].entries()) {
      const noting = tracker.notePoll(
        { members: [{ member: "a" }] },
        poll(nowMs + at),
        { processes: processes({ ...running, pid }), positions: [] },
        nothingKnown,
      );
      await vi.advanceTimersByTimeAsync(isWatching ? 600 : 6_000);
      kinds.push(...(await noting).exits.map(({ kind }) => kind));
    }
    return [kinds, refreshed.length, readExitEvidence.mock.calls.length];
  }

  it.each([
    ["is waited for briefly", true, 100, ["killed", "killed"], 0],
    ["delays no poll, and then asks for one", true, 1_000, ["pending", "killed"], 1],
    ["is waited for longer by a command", false, 1_000, ["killed", "killed"], 0],
    ["leaves the exit unknown if it takes too long", false, 5_500, ["unknown", "killed"], 0],
  ])("is read once, and %s", async (_, isWatching, readMs, kinds, refreshCount) => {
    expect(await track(isWatching, readMs)).toEqual([kinds, refreshCount, 1]);
  });
});

describe("the search for a backup", () => {
  const lag = { level: "degraded", subject: { kind: "member", member: "a" }, traits: ["backup-effect"] };
  const dump = {
    kind: "value",
    value: [
      { kind: "transaction", name: "report" },
      { kind: "backup", name: "pg_dump" },
    ],
  };

  function openSearch(readWork, ...polled) {
    const clock = createFakeClock();
    const engine = {
      reading: { snapshot: () => null },
      recovery: { safety: { readWorkInFlight: (_snapshot, _part, lookUp) => [lookUp("a", { ask: {} })] } },
    };
    const search = createBackupSearch({
      ...{ clock, access: { node: () => readWork }, findLastReadings: () => (polled.length === 0 ? [] : polled[0]) },
      getEngineForCluster: () => ({ open: (use) => use(engine) }),
    });
    return async (passedMs, change = {}) => {
      clock.pass(passedMs);
      search.notePoll(
        { clusterId: "c" },
        { takenAt: clock.monotonicMs(), findings: [{ ...lag, firstSeenAt: 0, ...change }] },
      );
      await turn();
      return search.seen.get("a");
    };
  }

  it("pauses between its reads, and goes on only while a backup explains the finding", async () => {
    const searchAfter = openSearch(() => dump);
    const explained = { expected: { during: "backup" } };
    const seen = (firstSeenAtMs, lastSeenAtMs) => ({ name: "pg_dump", firstSeenAtMs, lastSeenAtMs });
    expect([await searchAfter(0), await searchAfter(1_000), await searchAfter(9_000)]).toEqual([
      seen(1_000, 1_000),
      seen(1_000, 1_000),
      seen(1_000, 11_000),
    ]);
    expect([await searchAfter(60_000), await searchAfter(0, explained)]).toEqual([
      seen(1_000, 11_000),
      seen(71_000, 71_000),
    ]);
  });

  it.each([
    ["cannot be read", { kind: "failed" }, []],
    ["has none", { kind: "value", value: [] }, []],
    ["has not been polled", dump, undefined],
  ])("explains nothing on a server that %s", async (_, reading, readings) => {
    expect(await openSearch(() => reading, readings)(0)).toBeUndefined();
  });
});
