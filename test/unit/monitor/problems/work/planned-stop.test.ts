// How an approved stop of a whole cluster is shown, and what it stands for.
import { describe, expect, it } from "vitest";
import { explainByWork } from "../../../../../main/monitor/problems/work/explain";
import { applyStopToOffers } from "../../../../../main/monitor/problems/work/planned-stop";
import { ago, buildScene, exitOf, explain, findingOn, lostHost, names, outage, stopped, unread } from "./scene";

const stopOf = (members, changes = {}) => ({
  platform: { stop: { operator: "ops", at: ago(600), members, ...changes } },
});
const ended = { plannedUntil: ago(1) };
const show = (known, findings = []) => explainByWork(findings, buildScene(known)).counted[0];
const twoLeaders = (level) => findingOn(null, { level, traits: ["split-brain"] });
const coded = (code, changes = {}) => findingOn(null, { code, ...changes });

describe("a stopped cluster", () => {
  it("is a warning that names the operator and the time", () => {
    expect(show(stopOf(names), [outage(), twoLeaders("unknown")])).toMatchObject({
      code: "platform/PlannedStop",
      level: "watch",
      facts: { operator: "ops", at: ago(600) },
    });
  });

  it.each([
    ["its outage", outage(), "set aside"],
    ["a host that is switched off", lostHost("b"), "set aside"],
    ["its lack of safety", coded("safety/NoSpare"), "set aside"],
    ["its platform's outage", coded("platform/Outage"), "set aside"],
    ["a shared finding about the cluster", coded("assess/Stale"), "set aside"],
    ["a shared finding about a host", coded("assess/Clock", { subject: { kind: "node", node: "b" } }), "alerts"],
    ["lost data", coded("problem/DataLost"), "alerts"],
  ])("and %s", (_, finding, result) => expect(explain(finding, stopOf(names))).toBe(result));

  it("hides no crash of a server that was started again", () => {
    const exits = [exitOf("b", "crashed")];
    expect(explain(stopped("b"), { ...stopOf(["a", "c"]), exits })).toBe("alerts");
    expect(explain(stopped("b"), stopOf(["a", "c"]))).toBe("set aside");
    expect(explain(stopped("b"), { ...stopOf(names), exits })).toBe("set aside");
  });

  it("hides no second leader", () => {
    expect(explain(twoLeaders("critical"), { ...stopOf(names), others: [stopped("c")] })).toBe("alerts");
  });
});

describe("after the downtime", () => {
  it("the servers or the jobs that are still stopped are named", () => {
    const code = "platform/PartlyStopped";
    expect(show(stopOf(["c"], ended))).toMatchObject({ code, facts: { members: "c" } });
    expect(show(stopOf([], ended))).toMatchObject({ code, facts: { headline: "platform/jobs-stopped" } });
  });

  it.each([
    ["a server that was never started", stopped("c"), [], "set aside"],
    ["that server, if the cluster does not serve", stopped("c"), [outage()], "alerts"],
    ["another finding about it", unread("c"), [], "alerts"],
    ["a server that has stopped again", stopped("b"), [], "alerts"],
    ["an outage", outage(), [], "alerts"],
  ])("the stop and %s", (_, finding, others, result) => {
    expect(explain(finding, { ...stopOf(["c"], ended), others })).toBe(result);
  });
});

describe("the offers", () => {
  const recoveries = ["cluster-start", "resumes-jobs", "failover"].map((trait) => ({ traits: [trait], answers: [] }));
  const noRedundancy = { tolerances: [], ifGone: [], ifHostGone: [] };
  const answering = (code) => recoveries.map((one, at) => ({ ...one, answers: at < 2 ? [code] : [] }));
  const apply = (code, platform = {}) =>
    applyStopToOffers([findingOn("b"), coded(code)], buildScene({ recoveries, platform }));

  it("are unchanged without a stop", () => expect(apply("db/NoLeader")).toEqual({}));

  it("of a stopped cluster are its start, and no redundancy is stated", () => {
    expect(apply("platform/PlannedStop")).toEqual({ ...noRedundancy, recoveries: answering("platform/PlannedStop") });
  });

  it("leave the start to the platform if a required cluster is stopped too", () => {
    expect(apply("platform/PlannedStop", { startsWithPlatform: true })).toEqual(noRedundancy);
  });

  it("of a cluster that serves again keep its redundancy", () => {
    const code = "platform/PartlyStopped";
    expect(apply(code, { startsWithPlatform: true })).toEqual({ recoveries: answering(code) });
  });
});

describe("a platform's start or stop", () => {
  const running = { platform: { run: { operator: "ops", approvedAt: ago(60) } } };

  it("is shown while it changes the cluster", () => {
    expect(show(running)).toMatchObject({ code: "platform/InProgress", facts: { operator: "ops", at: ago(60) } });
    expect(show({})).toBeUndefined();
  });

  it.each([
    ["an outage", outage(), "run"],
    ["a lack of safety", coded("safety/NoSpare"), "run"],
    ["an unreadable host", lostHost("b"), "run"],
    ["a passing state of the data", findingOn(null, { kind: "data", traits: ["run-effect"] }), "run"],
    ["damaged data", findingOn(null, { kind: "data" }), "alerts"],
    ["a full disk", coded("linux/DiskFull"), "alerts"],
    ["two leaders", twoLeaders("critical"), "alerts"],
  ])("and %s", (_, finding, result) => expect(explain(finding, running)).toBe(result));
});
