// What an approved run explains, and what it must not hide.
import { describe, expect, it } from "vitest";
import { daemonFindings } from "../../../../../main/engines/hbase/health/daemons";
import { dataNodeFindings } from "../../../../../main/engines/hdfs/health/data-nodes";
import { clusterFindings } from "../../../../../main/engines/postgresql/patroni/health/cluster";
import { nodeManagerFindings } from "../../../../../main/engines/yarn/health/node-managers";
import { isRestartByRun } from "../../../../../main/monitor/problems/work/proof";
import {
  aged,
  ago,
  buildScene,
  exitOf,
  explain,
  findingOn,
  lagging,
  lostHost,
  outage,
  runOn,
  slotOn,
  stopped,
  unread,
} from "./scene";

describe("a step on one server", () => {
  const during = (finding, run = {}, known = {}) => explain(finding, { runs: [runOn("b", run)], ...known });
  const lostData = { consequences: ["data-lost now"] };

  it.each([
    ["its stop", stopped("b")],
    ["its slow start", unread("b")],
    ["its lag", lagging("b")],
    ["a passing state of the cluster", lagging(null)],
    ["a slot on another server", lagging("a", slotOn("a"))],
    ["a distant forecast", lagging("a", { ...slotOn("a"), level: "watch", traits: ["run-effect", "forecast"] })],
    ["what another server lacks without it", findingOn("c", { traits: ["absence-effect"] })],
    ["a mere doubt about its data", unread("b", lostData)],
    ["data that a handover leaves behind", lagging("b", { ...lostData, traits: ["run-effect", "handover"] })],
  ])("explains %s", (_, finding) => expect(during(finding)).toBe("run"));

  it.each([
    ["the stop of another server", stopped("c")],
    ["another server that cannot be read", unread("c")],
    ["the lag of another server", lagging("c")],
    ["a fault that no run causes", findingOn("b")],
    ["a slot that cannot be read", unread("b", slotOn("b"))],
    ["an urgent forecast", lagging("a", { ...slotOn("a"), traits: ["run-effect", "forecast"] })],
    ["a critical finding", lagging("b", { level: "critical" })],
    ["an error of the server", lagging("b", { traits: ["run-effect", "server-error"] })],
    ["a past event", lagging("b", { traits: ["run-effect", "past-event"] })],
    ["lost data", lagging("b", lostData)],
    ["a stop from before the step", stopped("b", aged(60))],
    ["a state of the cluster from before the step", lagging(null, aged(60))],
  ])("does not explain %s", (_, finding) => expect(during(finding)).toBe("alerts"));

  it.each([
    [590, "run"],
    [610, "alerts"],
  ])("has ten minutes: a stop of %d s gives %s", (seconds, result) => {
    expect(during(stopped("b", aged(seconds)), { startedAt: ago(700) })).toBe(result);
  });

  it.each([
    [{ state: "verifying" }, "run"],
    [{ state: "approved" }, "alerts"],
    [{ state: "done", endedAt: ago(1) }, "run"],
    [{ state: "done", endedAt: ago(3) }, "alerts"],
    [{ state: "failed", endedAt: ago(1) }, "alerts"],
  ])("counts only while its run is on course: %j gives %s", (run, result) => {
    expect(during(stopped("b"), run)).toBe(result);
  });

  it("explains any replica's lag if it changes the leader, also one that is in doubt", () => {
    const switchover = { traits: ["switchover"] };
    expect(during(lagging("c"), switchover)).toBe("run");
    expect(during(lagging("c", { level: "unknown" }), switchover)).toBe("run");
  });

  it.each([
    ["hdfs/DataNodeDead", dataNodeFindings],
    ["yarn/NodeManagerLost", nodeManagerFindings],
    ["hbase/RegionServerDead", daemonFindings],
    ["patroni/NotListed", clusterFindings],
  ])("explains %s while the new process has not registered yet", (code, declared) => {
    const { kind = "other", traits = [], consequences } = declared[code];
    const judge = (member) => during(findingOn(member, { code, kind, traits, consequences }));
    expect([judge("b"), judge("c")]).toEqual(["run", "alerts"]);
  });

  it("explains no crash and no hang", () => {
    expect(during(stopped("b"), {}, { exits: [exitOf("b", "killed")] })).toBe("alerts");
    expect(during(lagging("b"), {}, { away: { b: "hung" } })).toBe("alerts");
    expect(during(lagging("b"), {}, { away: { c: "hung" } })).toBe("run");
  });

  it("forgets a crash once the server is back", () => {
    expect(during(lagging("b"), {}, { exits: [exitOf("b", "killed", { backAtMs: ago(1) })] })).toBe("run");
  });

  it("explains the kill that it has asked for", () => {
    const fence = runOn("b", { step: { postconditions: [{ code: "db/holds.ended", facts: { member: "b" } }] } });
    const [wait] = runOn("c").steps;
    const runs = [runOn("c"), { ...fence, steps: [wait, ...fence.steps] }];
    expect(explain(stopped("b"), { runs, exits: [exitOf("b", "killed")] })).toBe("run");
  });

  it("explains no lost host", () => {
    expect(during(unread("b"), {}, { hosts: { b: "unreachable" } })).toBe("alerts");
    expect(during(lostHost("b"), {}, { hosts: { b: "unreachable" } })).toBe("alerts");
  });
});

it("a run with steps on two servers explains the stop of either", () => {
  const runs = [{ ...runOn("b"), steps: [...runOn("b").steps, ...runOn("c").steps] }];
  expect(["a", "b", "c"].map((member) => explain(stopped(member), { runs }))).toEqual(["alerts", "run", "run"]);
});

it.each([
  ["its host", lostHost("b"), "run"],
  ["its server", unread("b"), "run"],
  ["another host", lostHost("c"), "alerts"],
  ["a confirmed fault", findingOn("b"), "alerts"],
  ["a suspected outage", unread("b", { mayBeCritical: true }), "alerts"],
  ["a host that stays away", { ...lostHost("b"), ...aged(610) }, "alerts"],
])("whether a reboot explains %s", (_, finding, result) => {
  const reboot = runOn("b", { step: { reboots: true }, startedAt: ago(700) });
  const runs = [{ ...reboot, steps: [...runOn("c").steps, ...reboot.steps] }];
  expect(explain(finding, { runs, hosts: { b: "unreachable" } })).toBe(result);
});

describe("an outage during a run", () => {
  const restart = runOn("a", { risk: "R2" });
  const switchover = runOn("b", { traits: ["switchover"], startedAt: ago(100) });
  const withStepOn = (run, member) => ({ ...run, steps: [...run.steps, ...runOn(member).steps] });

  it.each([
    ["a restart of the leader", restart, {}],
    ["such a restart at the risk of data", runOn("a", { risk: "R3" }), {}],
    ["a restart of one of several leaders", withStepOn(restart, "b"), { memory: { leaders: ["a", "c"] } }],
    ["a switchover", switchover, {}],
    ["a switchover that has stopped the leader", switchover, { others: [stopped("a")] }],
    ["one that has stopped a replica", withStepOn(switchover, "c"), { others: [stopped("c")] }],
    ["one beside a lagging replica", switchover, { others: [lagging("c")] }],
    ["one beside an earlier failure", switchover, { others: [stopped("c", aged(200))] }],
    ["one while a replica's host is away", switchover, { hosts: { c: "unreachable" } }],
    ["a restart that also stops its target", { ...withStepOn(restart, "b"), target: "b" }, { others: [stopped("b")] }],
  ])("is expected from %s", (_, run, known) => expect(explain(outage(), { runs: [run], ...known })).toBe("run"));

  it.each([
    ["the run promised no interruption", runOn("a"), {}],
    ["it restarts a replica", runOn("b", { risk: "R2" }), {}],
    ["it began later", runOn("b", { traits: ["switchover"], startedAt: ago(2) }), {}],
    ["the leader's host is lost", switchover, { hosts: { a: "unreachable", c: "unreachable" } }],
    ["the leader was killed", switchover, { others: [stopped("a")], exits: [exitOf("a", "killed")] }],
    ["the leader hangs", switchover, { others: [findingOn("a", { kind: "unresponsive" })] }],
    ["the leader fails to start", restart, { others: [findingOn("a", { kind: "start-failure" })] }],
    ["the successor has stopped", switchover, { others: [stopped("a"), stopped("b")] }],
    ["an untouched replica has stopped", switchover, { others: [stopped("c")] }],
  ])("is sent if %s", (_, run, known) => expect(explain(outage(), { runs: [run], ...known })).toBe("alerts"));

  it("is expected for one minute", () => {
    expect([55, 65].map((seconds) => explain(outage(aged(seconds)), { runs: [switchover] }))).toEqual([
      "run",
      "alerts",
    ]);
  });

  it("is sent if it is more than an interruption", () => {
    expect(explain(outage({ traits: [] }), { runs: [switchover] })).toBe("alerts");
  });

  it("makes the summary of a stopped cluster expected only if each outage in it is", () => {
    const summary = findingOn(null, { code: "platform/Outage", level: "critical" });
    const judge = (finding, ...others) => explain(finding, { runs: [switchover], others });
    const foreign = outage({ code: "backup/Failed", traits: [] });
    expect(judge(summary, findingOn("c"), foreign, outage())).toBe("run");
    expect(judge(summary, outage(), outage({ traits: [] }))).toBe("alerts");
    expect(judge(summary)).toBe("alerts");
    expect(judge({ ...summary, code: "platform/DependencyDown" }, outage())).toBe("alerts");
  });
});

describe("a server whose process has changed twice within a minute", () => {
  const loop = findingOn("b", { code: "db/KeepsRestarting", kind: "start-failure" });
  const restartOf = (member, secondsAgo) => {
    const step = { postconditions: [{ code: "db/holds.stopped", facts: { member } }] };
    return runOn(member, { step, state: "done", startedAt: ago(secondsAgo + 2), endedAt: ago(secondsAgo) });
  };

  it.each([
    ["is in no crash loop if a run has just restarted it", loop, { runs: [restartOf("b", 5)] }, true],
    ["is in one if that goes on", loop, { runs: [restartOf("b", 40)] }, false],
    ["is in one if the run restarted another server", loop, { runs: [restartOf("c", 5)] }, false],
    ["is in one if the run only started it", loop, { runs: [runOn("b", { step: { postconditions: [] } })] }, false],
    ["keeps its other findings", { ...loop, code: "db/NotRunning" }, { runs: [restartOf("b", 5)] }, false],
  ])("%s", (_, finding, known, expected) => expect(isRestartByRun(finding, buildScene(known))).toBe(expected));
});
