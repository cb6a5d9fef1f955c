// How the outages of clusters that rely on each other come under one cause.
import { describe, expect, it } from "vitest";
import { findServiceFault } from "../../../../main/monitor/problems/service-fault";
import {
  ago,
  cluster,
  createAssessment,
  critical,
  doubt,
  find,
  host,
  judge,
  lostHost,
  noLeader,
  on,
  outline,
  seenOnce,
  stopped,
  suspected,
  warning,
} from "./scenes";

const allStopped = { a: "stopped", b: "stopped", c: "stopped" };
const allLost = { a: "lost", b: "lost", c: "lost" };
const half = { a: "stopped", b: "lost", d: "replica" };

describe("a cluster does not serve", () => {
  const damage = critical(cluster, { kind: "data" });

  it.each([
    ["with a critical finding", noLeader(), {}, true],
    ["or one that awaits its second poll", noLeader(seenOnce), {}, true],
    ["but serves with damaged data", damage, allStopped, false],
    ["and with a full disk", find("linux/DiskFull", "critical", host("a")), {}, false],
    ["with a suspected outage, if half of its servers are away", noLeader(suspected), half, true],
    ["also if that is about its data", { ...damage, ...suspected }, half, true],
    ["but not if fewer are", noLeader(suspected), { a: "lost" }, false],
    ["nor if their hosts answer", noLeader(suspected), { a: "unread", b: "unread" }, false],
    ["with any fault, if all of its servers are away", stopped("a"), allStopped, true],
    ["but not if some run", stopped("a"), half, false],
  ])("%s", (_, finding, states, isDown) => {
    expect(findServiceFault(createAssessment([finding], states))).toBe(isDown ? finding : undefined);
  });

  it.each([
    ["platform/PlannedStop", true],
    [null, false],
  ])("by a finding that %s has set aside: %s", (explainedBy, isDown) => {
    const setAside = [noLeader({ explainedBy })];
    expect(findServiceFault(createAssessment([], {}, { setAside })) !== undefined).toBe(isDown);
  });
});

describe("a cluster that others rely on", () => {
  const summarise = (findings, states, dependentNames = ["hbase", "hive"]) =>
    judge(findings, states, { platform: { dependentNames } }).findings.find(({ code }) => code.startsWith("platform/"));

  it("names them when all of its servers are down, since its fault began", () => {
    const outage = summarise([noLeader(ago(50), { evidence: ["e"] })], allLost);
    expect(outage).toMatchObject({ code: "platform/Outage", level: "critical", evidence: ["e"], ...ago(50) });
    expect(outage.facts).toEqual({ name: "db", dependents: "hbase, hive" });
    expect(outage.isCorroborated).toBeUndefined();
  });

  it("has other words if there are none", () => {
    expect(summarise([noLeader()], allStopped, []).facts.headline).toBe("platform/outage-alone");
  });

  it.each([
    ["is certainly down if every server has stopped", stopped("a"), allStopped, { level: "critical" }],
    ["is only suspected to be if its hosts are lost", noLeader(suspected), allLost, suspected],
    [
      "is probably down if their peers say so",
      noLeader(suspected, { isCorroborated: true }),
      allLost,
      { ...suspected, isCorroborated: true },
    ],
  ])("%s", (_, finding, states, outage) => expect(summarise([finding], states)).toMatchObject(outage));

  it.each([
    ["while a server runs", [noLeader()], half],
    ["before the second poll", [stopped("a"), noLeader(seenOnce)], allStopped],
    ["without a fault of its own", [lostHost("a")], allLost],
  ])("has no summary %s", (_, findings, states) => expect(summarise(findings, states)).toBeUndefined());

  it("has none outside a platform", () => {
    expect(outline(judge([noLeader()], allStopped))).toEqual(["NoLeader"]);
  });
});

describe("a cluster that relies on another", () => {
  const store = (findings, states, more = {}) =>
    createAssessment(findings, states, { name: "store", clusterId: "store-id", ...more });
  const judgeAbove = (required, findings = [noLeader()], states = {}) =>
    judge(findings, states, { platform: { required, dependentNames: [] } });
  const down = store([noLeader()], allStopped);

  it.each([
    ["is down with it, if that has lost its primary", store([noLeader()], { a: "stopped" }), true],
    ["or may have lost half of its servers", store([noLeader(suspected)], half), true],
    ["but not if all of them run", store([noLeader()], {}), false],
    ["nor before the second poll", store([noLeader(seenOnce)], { a: "stopped" }), false],
    ["nor if that still serves", store([stopped("a")], half), false],
  ])("%s", (_, required, isDown) => {
    expect(outline(judgeAbove([required]))).toEqual([isDown ? "DependencyDown < NoLeader" : "NoLeader"]);
  });

  it("names the first one that is down", () => {
    const required = [createAssessment(), down, { ...down, name: "later" }];
    expect(judgeAbove(required).findings[0].facts).toEqual({
      name: "db",
      root: "store",
      rootId: "store-id",
      engine: "db/title",
    });
  });

  it("says who has stopped it", () => {
    const stop = find("platform/PlannedStop", "watch", cluster, { facts: { operator: "ops" } });
    const required = store([stop], allStopped, { setAside: [noLeader({ explainedBy: stop.code })] });
    expect(judgeAbove([required]).findings[0]).toMatchObject({
      code: "platform/DependencyStopped",
      level: "critical",
      facts: { operator: "ops", root: "store" },
    });
  });

  it("is not down while it serves", () => {
    expect(outline(judgeAbove([down], [warning(on("b"))]))).toEqual(["Warning b"]);
  });

  it.each([
    ["a fault of its service", warning(on("b")), {}, true],
    ["a doubt", doubt(on("b")), {}, true],
    ["a lost host", lostHost("b"), {}, true],
    ["a blocked failover", find("safety/FailoverBlocked", "degraded", cluster), {}, true],
    ["a warning", warning(on("b"), { level: "watch" }), {}, false],
    ["a full disk", find("linux/DiskFull", "degraded", host("b")), allStopped, false],
    ["damaged data", warning(on("b"), { kind: "data" }), {}, false],
    ["data that is missing while no server runs", warning(on("b"), { kind: "data" }), allStopped, true],
  ])("whether that outage explains %s", (_, finding, states, explains) => {
    const { explainedBy } = judgeAbove([down], [noLeader(), finding], states).findings[2];
    expect(explainedBy).toBe(explains ? "platform/DependencyDown" : null);
  });
});
