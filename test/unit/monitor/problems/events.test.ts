import { describe, expect, it } from "vitest";
import { buildSubjectKey } from "../../../../contract/logic/acceptance";
import { createAlertTranslator } from "../../../../main/reporting/alerts/text";
import { catalogues } from "../../../../main/catalogue";
import {
  addFindings,
  changeState,
  describeRun,
  endRun,
  openWindows,
  readState,
  startFakeWatch,
  startMs,
} from "../../../support/fake-watch";
import { combineFaults } from "../../../support/recorded-faults";

const translator = createAlertTranslator(catalogues.en, "en");
const listSent = (watch) => watch.listEvents().map(({ type, level, code }) => `${type} ${level} ${code}`);
const standbyStopped = readState("postgresql/standby-stopped");
const healthy = combineFaults(standbyStopped, []);

describe("a server that restarts between two polls", () => {
  function restart(exit, known = {}) {
    const watch = startFakeWatch({ translator }).pass(30, healthy, { ...known, pids: { "pg-3": 100 } });
    return watch.pass(1_000, healthy, { ...known, pids: { "pg-3": 200 }, exits: { "pg-3": exit } });
  }
  const once = ["firing degraded problem/Crashed", "withdrawn degraded problem/Crashed"];

  it.each([
    ["killed", "pg-3 was killed with SIGKILL"],
    ["out-of-memory", "pg-3 was killed for lack of memory"],
    ["crashed", "pg-3 crashed"],
    ["host-crashed", "pg-3 went down with its host"],
  ])("is sent once if it ended as %s", (exit, words) => {
    const watch = restart(exit);
    expect(listSent(watch)).toEqual(once);
    expect(watch.listFired()[0].title).toContain(words);
  });

  it("is an incident if it was the leader", () => {
    const watch = startFakeWatch().pass(30, healthy, { pids: { "pg-1": 100 } });
    watch.pass(60, healthy, { pids: { "pg-1": 200 }, exits: { "pg-1": "killed" } });
    expect([watch.listIncidents().length, restart("killed").listIncidents().length]).toEqual([1, 0]);
  });

  it.each(["orderly", "unknown"])("is neither an alert nor an incident if it ended as %s", (exit) => {
    const watch = restart(exit);
    expect([listSent(watch), watch.listIncidents()]).toEqual([[], []]);
  });

  it("is sent during its host's maintenance, unless the host was switched off in a window for that night", () => {
    const [single, recurring] = [false, true].map((isRecurring) => ({
      windows: openWindows(["pg-3"], startMs, { isRecurring }),
    }));
    expect(listSent(restart("killed", single))).toEqual(once);
    expect(listSent(restart("host-crashed", recurring))).toEqual(once);
    expect(listSent(restart("host-crashed", single))).toEqual([]);
  });

  it("is left to a run only on the server that the run changes", () => {
    expect(listSent(restart("killed", { runs: [describeRun("pg-3", startMs)] }))).toEqual([]);
    expect(listSent(restart("killed", { runs: [describeRun("pg-2", startMs)] }))).toEqual(once);
  });
});

it.each([
  [10, "problem/Crashed"],
  [60, "postgresql/ServerStopped"],
])("a killed standby that is down for %d s is sent once, as %s", (seconds, code) => {
  const known = { exits: { "pg-3": "killed" } };
  const watch = startFakeWatch().pass(30, healthy).pass(seconds, standbyStopped, known).pass(120, healthy, known);
  expect(watch.listFired().map((one) => one.code)).toEqual([code]);
});

it.each([
  [40, "problem/Crashed"],
  [150, "linux/NodeUnreachable"],
])("a host that loses power for %d s is sent once, as %s", (seconds, code) => {
  const watch = startFakeWatch().pass(30, healthy, { pids: { "pg-2": 100 } });
  const cutAtMs = watch.nowMs;
  watch.pass(seconds, readState("postgresql/one-node-unreachable"));
  watch.pass(60, healthy, { pids: { "pg-2": 200 }, exits: { "pg-2": "host-crashed" } });
  expect(watch.listFired().map((one) => one.code)).toEqual([code]);
  expect((watch.assessment.events ?? []).filter(({ facts }) => facts.at > cutAtMs)).toEqual([]);
});

it.each([
  ["ssh/link-lost", []],
  ["ssh/silent", ["linux/NodeUnreachable"]],
  ["ssh/unreachable", ["linux/NodeUnreachable"]],
])("a host that goes away with %s in a recurring window sends %j", (code, sent) => {
  const lost = readState("postgresql/one-node-unreachable");
  const findings = lost.assessment.findings.map((one) => ({ ...one, reason: { code, facts: { node: "pg-2" } } }));
  const known = { windows: openWindows(["pg-2"], startMs, { isRecurring: true }) };
  const watch = startFakeWatch().pass(30, healthy, known).pass(150, changeState(lost, { findings }), known);
  expect(watch.listFired().map((one) => one.code)).toEqual(sent);
});

it("a server that crashes at each slow start is sent once during its maintenance", () => {
  const silent = readState("postgresql/one-node-silent");
  const unread = silent.assessment.members.find(({ role }) => role.state === "missing");
  const subject = { kind: "member", member: "pg-3" };
  const starting = changeState(healthy, {
    members: healthy.assessment.members.map((one) =>
      one.member === "pg-3" ? { ...unread, ...subject, node: "pg-3" } : one,
    ),
    findings: silent.assessment.findings.map((one) => ({ ...one, subject })),
  });
  const known = { windows: openWindows(["pg-3"], startMs), exits: { "pg-3": "crashed" } };
  const watch = startFakeWatch({ translator }).pass(30, healthy, known);
  for (const pid of [100, 200, 300, 400])
    watch.pass(25, starting, { ...known, pids: { "pg-3": pid } }).pass(5, standbyStopped, known);
  expect(watch.listFired()).toMatchObject([
    { code: "postgresql/ServerStopped", remedy: expect.stringContaining("pg-3 crashed.") },
  ]);
});

describe("lost data", () => {
  const at = (position) => ({ ...healthy, positions: [{ member: "pg-1", scope: "", unit: "bytes", ...position }] });
  function change(before, after, { exit, ...known } = {}) {
    const watch = startFakeWatch({ translator }).pass(30, at(before), { pids: { "pg-1": 100 } });
    return watch.pass(30, at(after), { ...known, pids: { "pg-1": exit ? 200 : 100 }, exits: { "pg-1": exit } });
  }
  const log = (position, more = {}) => ({ history: "a", position, ...more });
  const redis = (history, changeCount, keyCount, more = {}) => ({
    ...{ history, position: 900, changeCount, keyCount, savedAt: "snapshots-and-shutdown" },
    ...more,
  });
  const never = { savedAt: "never" };
  const origin = (position) => ({ origin: { history: "a", position } });

  it.each([
    ["a crash takes the log back", log(3_000), log(1_000), "killed", /killed with SIGKILL, and came back without/],
    ["an old copy is started", log(3_000), log(1_000), "orderly", /was shut down, and came back without/],
    ["a successor lacks the end", log(3_000), log(1_000, { member: "pg-2" }), undefined, /pg-2 took over from pg-1/],
    ["a snapshot is loaded", redis("a", 531, 9), redis("b", 0, 9, origin(100)), "crashed", /at least 531 changes/],
    ["an old Redis loads one", redis("a", 531, 9), redis("b", 0, 9), "crashed", /at least 531 changes/],
    ["a server without snapshots restarts", redis("a", 5, 70, never), redis("b", 0, 0), "orderly", /at least 70 keys/],
  ])("is critical when %s", (_what, before, after, exit, words) => {
    const watch = change(before, after, { exit });
    expect(listSent(watch)).toEqual(["firing critical problem/DataLost"]);
    expect(watch.listFired()[0].title).toMatch(words);
    expect(watch.listIncidents()).toHaveLength(1);
  });

  it.each([
    ["the log goes on after a restart", log(3_000), log(3_100), "orderly"],
    ["the position is reset within one run", log(3_000), log(10), undefined],
    ["a successor has everything", log(3_000), log(3_000, { member: "pg-2" }), undefined],
    [
      "commits waited for the successor",
      log(3_000, { waitsForReplica: true }),
      log(2_900, { member: "pg-2" }),
      undefined,
    ],
    ["a shutdown has saved the changes", redis("a", 531, 9), redis("b", 0, 9), "orderly"],
    ["the missing part holds only pings", redis("a", 0, 9), redis("b", 0, 9, origin(100)), "orderly"],
  ])("is not reported when %s", (_what, before, after, exit) => {
    expect(listSent(change(before, after, { exit }))).toEqual([]);
  });

  it.each([
    [10, 1],
    [90, 2],
  ])("that is lost again %d s later makes %d pages", (seconds, count) => {
    const watch = startFakeWatch().pass(30, at(log(3_000)), { pids: { "pg-1": 100 } });
    for (const pid of [200, 300]) {
      const known = { pids: { "pg-1": pid }, exits: { "pg-1": "killed" } };
      watch.pass(5, at(log(1_000)), known).pass(seconds, at(log(2_000 + pid)), known);
    }
    expect(listSent(watch)).toEqual(Array.from({ length: count }, () => "firing critical problem/DataLost"));
  });

  it("is not blamed on a standby that was down for a moment before", () => {
    const watch = startFakeWatch().pass(30, at(log(3_000)), { pids: { "pg-1": 100 } });
    watch.pass(5, standbyStopped, { pids: { "pg-1": 100 } }).pass(20, at(log(3_000)), { pids: { "pg-1": 100 } });
    watch.pass(30, at(log(1_000)), { pids: { "pg-1": 200 }, exits: { "pg-1": "killed" } });
    expect(watch.listIncidents()).toMatchObject([{ cause: { code: "problem/DataLost" } }]);
  });

  it("is not reported again after a failover that has stated it", () => {
    const runs = [endRun(describeRun("pg-2", startMs, { traits: ["failover"] }), startMs + 30_000)];
    expect(listSent(change(log(3_000), log(1_000, { member: "pg-2" }), { runs }))).toEqual([]);
  });

  it("stays through maintenance and time, until it is accepted", () => {
    const watch = change(log(3_000), log(1_000), { exit: "killed" });
    watch.nowMs += 30 * 86_400_000;
    watch.pass(30, at(log(9_000)), { windows: openWindows(["pg-1", "pg-2", "pg-3"], startMs) });
    expect([watch.assessment.level, listSent(watch).length]).toEqual(["critical", 1]);

    const { object } = watch.assessment.findings.find(({ code }) => code === "problem/DataLost").subject;
    expect(watch.listFired()[0].remedy).toContain(`evenkeel accept standby-stopped ${object} --reason`);
    watch.pass(5, at(log(9_000)), { acceptances: [{ key: buildSubjectKey("event", object), untilMs: null }] });
    watch.pass(30, at(log(9_000)));
    expect([watch.assessment.level, listSent(watch).at(-1)]).toEqual(["ok", "withdrawn critical problem/DataLost"]);
  });
});

it("a page says what clients get, which server failed and why, since when, and one command", () => {
  const watch = startFakeWatch({ translator }).pass(30, healthy);
  watch.pass(30, readState("postgresql/primary-killed"), { exits: { "pg-1": "out-of-memory" } });
  const [{ remedy }] = watch.listFired();
  expect(remedy).toMatch(/^Clients cannot write\. pg-1 was killed for lack of memory\. Since [^.]+\. [^.]*evenkeel /);
  expect(remedy.match(/evenkeel /g)).toHaveLength(1);
});

it("one standby's paused replay does not hide another's lag", () => {
  const paused = readState("postgresql/replay-paused");
  const [cause] = paused.assessment.findings;
  const lagOf = (member) => ({ ...cause, code: "postgresql/ReplayBehind", subject: { kind: "member", member } });
  const watch = startFakeWatch().pass(30, addFindings(paused, [lagOf("pg-3")]));
  watch.pass(30, addFindings(paused, [lagOf("pg-3"), lagOf("pg-2")]));
  expect(watch.listFired().map(({ code, subject }) => `${code} ${subject}`)).toEqual([
    "postgresql/ReplayPaused pg-3",
    "postgresql/ReplayBehind pg-2",
  ]);
});

it("a stall and the flow control behind it are one page, and neither returns after the repair", () => {
  const [stalled, paused] = ["writes-stalled", "galera-flow-control"].map((name) => readState(`mysql/${name}`));
  const watch = startFakeWatch({ translator }).pass(60, addFindings(stalled, paused.assessment.findings));
  watch.pass(120, combineFaults(stalled, []));
  expect(watch.listFired()).toMatchObject([{ level: "critical", remedy: expect.stringContaining("Flow control") }]);
});

it("a switchover that keeps clients waiting for 20 minutes is a page and an incident", () => {
  const watch = startFakeWatch().pass(30, healthy);
  const run = describeRun("pg-1", watch.nowMs, { traits: ["switchover"], risk: "R2", target: "pg-2" });
  watch.pass(1_200, readState("postgresql/primary-killed"), { runs: [run], exits: { "pg-1": "orderly" } });
  const runs = [endRun(run, watch.nowMs)];
  watch.pass(60, healthy, { runs });
  expect(watch.listFired().filter(({ level }) => level === "critical")).toHaveLength(1);
  expect(watch.listIncidents(runs)).toMatchObject([{ severity: "critical" }]);
});

it("an old leader that a failover could not reach is a problem until its host answers", () => {
  const known = { unfenced: [{ member: "pg-2", node: "pg-2", successor: "pg-1" }] };
  const watch = startFakeWatch({ translator }).pass(200, readState("postgresql/one-node-unreachable"), known);
  expect(watch.listFired()).toMatchObject([{ title: "pg-1 has replaced pg-2, which is not fenced yet." }]);
  expect(watch.pass(30, healthy).listOpen()).toEqual([]);
});
