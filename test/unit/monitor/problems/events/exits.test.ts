// Which polls show that a process has ended, and which crashes are news.
import { describe, expect, it } from "vitest";
import {
  noteCrashes,
  noteExitKind,
  noteProcesses,
  noteReported,
} from "../../../../../main/monitor/problems/events/exits";
import { markExit, nameExit } from "../../../../../main/monitor/problems/events/findings";
import { emptyEventRecord } from "../../../../../main/monitor/problems/events/record";

const at = (second) => 1_800_000_000_000 + second * 1_000;
const exitOf = (member, changes = {}) => ({
  ...{ member, sign: "restarted", kind: "crashed", wasLeader: false, runningAtMs: at(-5), noticedAtMs: at(0) },
  ...changes,
});

describe("the polls of a server", () => {
  const up = (pid, changes = {}) => ({ pid, startedAtMs: at(-900), requestCount: 50, ...changes });
  const leading = (pid) => up(pid, { traits: ["leads"] });
  const down = { traits: ["stopped"] };
  const lost = { state: "missing" };
  const mute = (pid) => up(pid, { ...lost, requestCount: null });
  const alert = (record) =>
    noteReported(record, [{ alertLevel: "degraded", root: { level: "degraded" }, absentMembers: ["a"] }]);
  const verdict = (kind) => (record) => noteExitKind(record, record.exits[0], kind);

  /** Each step takes five seconds. It is a poll of `a` beside the steady `z`, or a change of the record. */
  function follow(...steps) {
    return steps.reduce((record, step, index) => {
      if (typeof step === "function") return step(record);
      const { state = "known", traits = [], ...reading } = step;
      const members = [
        { member: "z", role: { state: "known" }, roleTraits: [] },
        { member: "a", role: { state }, roleTraits: traits },
      ];
      const readings = new Map(Object.entries({ z: up(1), a: reading }));
      return noteProcesses(record, { members, takenAt: at(index * 5), tookMs: 0 }, readings);
    }, emptyEventRecord);
  }

  it.each([
    ["it keeps running", [up(7), up(7, { startedAtMs: at(-895), requestCount: 60 })]],
    ["its host is lost for a while", [up(7), lost, up(7)]],
    ["its process is hidden for a while", [up(7), {}, up(7)]],
    ["it does not answer for a while", [up(7), mute(7), up(7)]],
  ])("show no exit if %s", (_, polls) => expect(follow(...polls).exits).toEqual([]));

  it.each([
    ["a stop", [up(7), down, down], { sign: "stopped", runningAtMs: at(0), noticedAtMs: at(5) }],
    ["a stop before the first poll", [down], { sign: "stopped", runningAtMs: null, wasLeader: false }],
    ["a stop and a start as one exit", [up(7), down, up(8), up(8)], { sign: "stopped", backAtMs: at(10) }],
    ["a stop whose process lingers as one exit", [up(7), up(7, down), up(8)], { sign: "stopped" }],
    ["a new process", [up(7), up(8)], { sign: "restarted", kind: "pending", wasLeader: false, backAtMs: at(5) }],
    ["a new process that does not answer yet", [up(7), mute(8)], { sign: "restarted" }],
    ["a new process after a lost host", [up(7), lost, up(8)], { sign: "restarted", runningAtMs: at(0) }],
    ["the same process ID after a boot", [up(7), up(7, { startedAtMs: at(1) })], { sign: "restarted" }],
    ["a fallen counter", [up(7), up(7), up(7, { requestCount: 3 })], { sign: "reset", runningAtMs: at(5) }],
    ["one after a silence", [up(7), mute(7), up(7, { requestCount: 3 })], { sign: "reset", runningAtMs: at(0) }],
    ["one after an earlier exit", [up(7), up(8), up(8, { requestCount: 3 })], { sign: "reset" }],
    ["a restart without counters", [mute(7), mute(7), mute(8)], { runningAtMs: at(5) }],
    ["the last of two silent processes", [up(7), mute(8), mute(9)], { runningAtMs: at(5), noticedAtMs: at(10) }],
    ["the stop of a hidden process", [{ requestCount: 5 }, {}, down], { runningAtMs: at(5) }],
    ["the exit of a leader", [leading(7), up(8)], { wasLeader: true }],
    ["that of a leader that hung first", [leading(7), mute(7), down], { wasLeader: true }],
    ["that of a replica that hung first", [up(7), mute(7), down], { wasLeader: false }],
  ])("show %s", (_, polls, exit) => expect(follow(...polls).exits).toMatchObject([{ member: "a", ...exit }]));

  it("show no return while it is stopped", () => {
    expect(follow(up(7), down).exits[0].backAtMs).toBeUndefined();
  });

  it("show no second exit if a hung server's counter falls at its return", () => {
    const { exits } = follow(up(7), up(8, { traits: ["hung"] }), up(8, { requestCount: 3 }));
    expect(exits).toMatchObject([{ sign: "restarted", noticedAtMs: at(5), backAtMs: at(10) }]);
  });

  it.each([
    ["an unknown exit is read again at the return", [up(7), down, verdict("unknown"), up(8)], "pending"],
    ["but only once", [up(7), down, verdict("unknown"), up(8), verdict("unknown"), up(8)], "unknown"],
    ["and not if the process was never seen", [down, verdict("unknown"), up(8)], "unknown"],
    ["a known exit is not", [up(7), down, verdict("killed"), up(8)], "killed"],
  ])("%s", (_, steps, kind) => expect(follow(...steps).exits[0].kind).toBe(kind));

  it.each([
    ["its stop was sent", [up(7), down, alert, up(8)], true],
    ["its lost host was sent", [up(7), lost, alert, up(8)], true],
    ["its hang was sent", [up(7), mute(7), alert, mute(7), up(8)], true],
    ["it crashes again before it serves", [up(7), down, alert, mute(8), mute(9)], true],
    ["nothing was sent", [up(7), mute(8), mute(9)], undefined],
    ["it has served since the hang", [up(7), mute(7), alert, up(7), up(8)], undefined],
    ["it has served since the stop", [up(7), down, alert, up(8), up(9)], undefined],
  ])("whether an exit counts as reported if %s", (_, steps, isReported) => {
    expect(follow(...steps).exits[0].isReported).toBe(isReported);
  });
});

it("a verdict is given only to the exit whose log was read", () => {
  const record = { ...emptyEventRecord, exits: [exitOf("a"), exitOf("b")] };
  const judge = (exit) => noteExitKind(record, exit, "orderly").exits.map(({ kind }) => kind);
  expect(judge(exitOf("b"))).toEqual(["crashed", "orderly"]);
  expect(judge(exitOf("b", { noticedAtMs: at(-60) }))).toEqual(["crashed", "crashed"]);
});

it("only the finding of a stopped server says how it ended", () => {
  const events = { exits: [exitOf("a")] };
  const mark = (kind, subject) => markExit({ kind, subject: { kind: subject, member: "a" } }, { events }).exit;
  expect(mark("stopped", "member")).toBe("crashed");
  expect([mark("other", "member"), mark("stopped", "object")]).toEqual([undefined, undefined]);
});

it("no crash is claimed while the log is being read", () => {
  expect(["pending", "killed"].map(nameExit)).toEqual(["problem/exit.unknown", "problem/exit.killed"]);
});

describe("a crash", () => {
  function note({ exit = {}, record = {}, second = 0, runs = [], windows = {} } = {}) {
    const members = ["z", "a"].map((member) => ({ member, node: `host-${member}` }));
    return noteCrashes(
      { ...emptyEventRecord, exits: [exitOf("a", { backAtMs: at(0), ...exit })], ...record },
      { members, takenAt: at(second) },
      { runs, windows: new Map(Object.entries(windows)) },
    );
  }
  const stepOn = (node) => ({ step: { changes: true, node, title: { facts: {} } }, startedAt: at(-9), endedAt: null });
  const lossOf = (member, second) => ({ member, lastAtMs: at(second) });
  const lastWeek = (startedAtMs, exit = {}) => ({
    exit: { runningAtMs: at(-600_000), ...exit },
    record: {
      servers: [
        { member: "z", startedAtMs: at(-700_000) },
        { member: "a", startedAtMs },
      ],
    },
  });
  const powerCut = { kind: "host-crashed" };

  it.each([
    ["a run changes another server", { runs: [{ steps: [] }, { steps: [stepOn("z")] }] }],
    ["data was lost earlier or elsewhere", { record: { losses: [lossOf("a", -60), lossOf("z", 0)] } }],
    ["the server was last seen a week ago, and has just started", lastWeek(at(-60))],
    ["its host is in maintenance", { windows: { "host-a": {} } }],
    ["its host went down in a recurring window", { exit: powerCut, windows: { "host-a": { isRecurring: true } } }],
    ["its host went down in another's window", { exit: powerCut, windows: { "host-z": {} } }],
  ])("is news if %s", (_, known) => expect(note(known).crashes).toHaveLength(1));

  it.each([
    ["the server is still down", { exit: { backAtMs: undefined } }],
    ["an alert has named it", { exit: { isReported: true } }],
    ["the server was never seen running", { ...lastWeek(at(-60)), exit: { runningAtMs: null } }],
    ["a run has brought the server back", { runs: [{ steps: [] }, { steps: [stepOn("z"), stepOn("a")] }] }],
    ["the lost data tells of it", { record: { losses: [lossOf("z", -60), lossOf("a", 0)] } }],
    ["the server has run for days since", lastWeek(at(-500_000))],
    ["only a counter shows it, and its time is unknown", lastWeek(at(-60), { sign: "reset" })],
    ["its host was switched off in its window", { exit: powerCut, windows: { "host-a": {} } }],
  ])("is no news if %s", (_, known) => expect(note(known).crashes).toEqual([]));

  it("is counted once, and shown for 15 minutes", () => {
    const record = note();
    expect(note({ record, second: 899 }).crashes).toMatchObject([{ count: 1 }]);
    expect(note({ record, second: 900 }).crashes).toEqual([]);
  });

  it("adds to the count of its own server", () => {
    const crashes = Object.entries({ z: 5, a: 1 }).map(([member, count]) => ({ member, count, recordedAtMs: at(-9) }));
    expect(note({ record: { crashes } }).crashes.map(({ count }) => count)).toEqual([5, 2]);
  });

  it("is dated when it was noticed, or when a lost host was last seen", () => {
    expect([{}, powerCut].map((exit) => note({ exit }).crashes[0].atMs)).toEqual([at(0), at(-5)]);
  });

  it.each([
    [true, 40, true],
    [true, 41, false],
    [false, 0, false],
  ])("is an interruption of its own only for a leader that is soon back: %s, %d s", (wasLeader, second, result) => {
    expect(note({ exit: { wasLeader }, second }).crashes[0].hasInterrupted).toBe(result);
  });
});

describe("an alert", () => {
  const root = { code: "db/NoLeader", level: "critical", subject: { kind: "cluster" }, traits: ["interruption"] };
  const about = (member) => ({ subject: { kind: "member", member } });
  function isReported({ exit = {}, ...problem }) {
    const due = { alertLevel: "critical", root, symptoms: [], absentMembers: ["a"], ...problem };
    const record = { ...emptyEventRecord, exits: [exitOf("a", exit)] };
    return noteReported(record, [{ ...due, absentMembers: [] }, due]).exits[0].isReported === true;
  }
  const leader = { wasLeader: true };

  it.each([
    ["a lesser fault of the cluster", { alertLevel: "degraded", root: { ...root, level: "degraded" } }],
    ["a critical fault of the server", { root: { ...root, ...about("a") } }],
    ["the outage of a platform", { root: { ...root, code: "platform/Outage" } }],
    ["the outage that a leader left", { exit: leader }],
    ["an outage with the server among its symptoms", { symptoms: [about("z"), about("a")] }],
  ])("has reported the crash if it is about %s", (_, problem) => expect(isReported(problem)).toBe(true));

  it.each([
    ["is only a warning", { exit: leader, alertLevel: "watch" }],
    ["names another server", { exit: leader, absentMembers: ["z"] }],
    ["comes after the server's return", { exit: { ...leader, backAtMs: at(0) } }],
    ["is about an outage that a replica has no part in", { symptoms: [about("z")] }],
    ["is about another critical fault than a missing leader", { exit: leader, root: { ...root, traits: [] } }],
  ])("has not reported the crash if it %s", (_, problem) => expect(isReported(problem)).toBe(false));
});
