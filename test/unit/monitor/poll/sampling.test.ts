import { expect, it } from "vitest";
import { engines } from "../../../../tools/setup/all-engines";
import { findDiskStall } from "../../../../main/engines/shared/process/blocked-threads";
import { sampleUntilSettled } from "../../../../main/monitor/poll/sampling";
import { listSuspectedStalls } from "../../../../main/monitor/poll/suspected-stalls";
import { listCaseNames, replayCase } from "../../../../tools/record/case";
import { createFakeClock } from "../../../support/fake-clock";

const listSuspects = (id: string, name: string) =>
  engines
    .find((one) => one.id === id)
    .open((engine) => {
      const members = replayCase(engine, name).map(({ previous: _previous, ...member }) => member);
      return listSuspectedStalls(engine, members, members, members).map(({ code }) => code);
    });

it.each(engines.map(({ id }) => id))("a healthy %s cluster gives no reason to keep sampling", (id) => {
  for (const name of listCaseNames(id).filter((one) => one.startsWith("healthy")))
    expect(listSuspects(id, name), name).toEqual([]);
});

it("one sample of a server on a frozen disk gives a reason", () => {
  expect(listSuspects("mysql", "writes-stalled")).toContain("mysql/WritesStalled");
});

it.each([
  ["no thread waits", () => [], 2],
  ["a thread waits but moves", (nowMs: number) => [["7", nowMs]], 2],
  ["a thread does not move", () => [["7", 1]], 16],
])("takes only the polls that a 15-second rule needs: %s", async (_what, listBlocked, pollCount) => {
  const clock = createFakeClock();
  const read = () => ({
    kind: "value",
    value: new Map(listBlocked(clock.nowMs())),
    evidence: { id: "threads", takenAt: clock.nowMs() },
  });
  const find = ([{ previous, readings }]) =>
    findDiskStall(previous?.threads, readings.threads) ? [{ evidence: ["threads"] }] : [];
  const engine = {
    reading: { snapshot: (members) => members },
    health: { rules: [{ code: "fake/WritesStalled", level: "critical", find }] },
  };
  const cached = read();
  let cycle = 0;
  await sampleUntilSettled(engine, {
    clock,
    pause: clock.pause,
    peek: ({ taken }) => Promise.resolve({ members: [{ readings: { threads: taken.get("threads") ?? read() } }] }),
    refresh: () => {
      const isCached = clock.nowMs() - cached.evidence.takenAt < 15_000;
      const members = [{ previous: { threads: cached }, readings: { threads: isCached ? cached : read() } }];
      const assessment = {
        cycle: (cycle += 1),
        level: find(members).length > 0 ? "critical" : "ok",
        nodes: [{ reachability: { state: "reachable" } }],
        findings: [],
        consistency: { witnesses: [] },
      };
      return Promise.resolve({ assessment, seen: { members, taken: new Map([["threads", cached]]) } });
    },
  });
  expect(cycle).toBe(pollCount);
});

it.each([
  ["may be a symptom of the stall", "fake/TwoLeaders", 16],
  ["has another cause", "fake/NoSpace", 1],
])("waits for a stall in a critical cluster only if its finding %s", async (_what, code, pollCount) => {
  const clock = createFakeClock();
  const read = () => ({ kind: "value", evidence: { id: "threads", takenAt: clock.nowMs() } });
  const find = ([{ previous, readings }]) =>
    readings.threads.evidence.takenAt - previous.threads.evidence.takenAt >= 15_000 ? [{ evidence: [] }] : [];
  const rule = { code: "fake/WritesStalled", level: "critical", explains: ["fake/TwoLeaders"], find };
  const first = read();
  const poll = () => ({ members: [{ previous: { threads: first }, readings: { threads: read() } }], taken: new Map() });
  let cycle = 0;
  const assess = ({ members }) => ({
    cycle: (cycle += 1),
    level: "critical",
    nodes: [{ reachability: { state: "reachable" } }],
    findings: [
      {
        code: find(members).length > 0 ? rule.code : code,
        level: "critical",
        explainedBy: null,
        subject: { kind: "cluster" },
      },
    ],
    consistency: { witnesses: [] },
  });
  await sampleUntilSettled(
    { reading: { snapshot: (members) => members }, health: { rules: [rule] } },
    {
      clock,
      pause: clock.pause,
      peek: () => Promise.resolve(poll()),
      refresh: () => Promise.resolve({ assessment: assess(poll()), seen: poll() }),
    },
  );
  expect(cycle).toBe(pollCount);
});

it("waits for a server that has just started, until it is seen to restart", async () => {
  const clock = createFakeClock();
  const subject = { kind: "member", member: "a" };
  const starting = { level: "unknown", subject, reason: { code: "probe/just-started", facts: { member: "a" } } };
  const restarting = { level: "degraded", subject, kind: "start-failure" };
  let cycle = 0;
  await sampleUntilSettled(
    { reading: { snapshot: () => null }, health: { rules: [] } },
    {
      clock,
      pause: clock.pause,
      refresh: () => {
        const assessment = {
          cycle: (cycle += 1),
          level: "unknown",
          nodes: [{ reachability: { state: "reachable" } }],
          findings: cycle === 5 ? [starting, restarting] : [starting],
          consistency: { witnesses: [] },
        };
        return Promise.resolve({ assessment, seen: { members: [], taken: new Map() } });
      },
    },
  );
  expect(cycle).toBe(5);
});

const openPatroni = (use) => engines.find(({ id }) => id === "patroni").open(use);
/** The recorded servers had only just started. */
const ageProcesses = (members) =>
  members.map(({ previous: _previous, ...member }) => {
    const { liveness } = member.readings;
    return liveness.value?.kind === "running"
      ? {
          ...member,
          readings: { ...member.readings, liveness: { ...liveness, value: { ...liveness.value, ageMs: 1e6 } } },
        }
      : member;
  });

it.each([
  ["a commit waits for a replica", false, { commitWaitCount: 1 }],
  ["a session waits for the disk", false, { diskWaitCount: 1 }],
  ["a session has been busy for seconds", false, { busyPids: ["7"] }],
  ["other sessions are hidden", false, { commitWaitCount: null }],
  ["a replica is behind and has heard nothing", false, { flushBytes: 2 ** 40, receiverIdleMs: 11_000 }],
  ["a replica is behind and receives", true, { flushBytes: 2 ** 40, receiverIdleMs: 5 }],
  ["the cluster is idle", true, { flushBytes: 1, receiverIdleMs: 25_000 }],
])("if %s, one poll settles a Patroni cluster: %s", (_what, isSettled, change) =>
  openPatroni((engine) => {
    const members = ageProcesses(replayCase(engine, "healthy-with-settings")).map(({ readings, ...member }) => ({
      ...member,
      readings: { ...readings, server: { ...readings.server, value: { ...readings.server.value, ...change } } },
    }));
    expect(engine.reading.isSettledByOnePoll(engine.reading.snapshot(members))).toBe(isSettled);
  }),
);

it.each([
  ["the status of long-running servers", false, ageProcesses, "ok", 1],
  ["a report", true, ageProcesses, "ok", 2],
  ["servers that have just started", false, (members) => members, "ok", 2],
  ["a cluster with a finding", false, ageProcesses, "watch", 2],
])("polls a healthy Patroni cluster only as often as needed: %s", (_what, needsRates, edit, level, pollCount) =>
  openPatroni(async (engine) => {
    const clock = createFakeClock();
    const seen = { members: edit(replayCase(engine, "healthy-with-settings")), taken: new Map() };
    const nodes = [{ reachability: { state: "reachable" } }];
    let cycle = 0;
    const assess = () => ({ cycle: (cycle += 1), level, nodes, findings: [], consistency: { witnesses: [] } });
    const refresh = () => Promise.resolve({ assessment: assess(), seen });
    await sampleUntilSettled(engine, { clock, pause: clock.pause, needsRates, refresh });
    expect(cycle).toBe(pollCount);
  }),
);
