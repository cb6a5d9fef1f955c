// Why a problem waits before it is sent, and for how long.
import { describe, expect, it } from "vitest";
import { findHold } from "../../../../../main/monitor/problems/work/holds";
import { aged, ago, buildScene, exitOf, findingOn, lagging, lostHost, outage, runOn, stopped, unread } from "./scene";

function hold(finding, { others = [], root = finding, ...known } = {}) {
  return findHold(root, finding, [finding, ...others], buildScene(known));
}

it("an expected finding waits for its work", () => {
  const work = { code: "assess/work.backup", facts: {} };
  expect(hold(lagging("b", { expected: { during: "backup", work } }))).toEqual({ kind: "backup", work });
});

describe("the end of a run", () => {
  const after = (state, seconds) => ({ runs: [runOn("b", { state, startedAt: ago(60), endedAt: ago(seconds) })] });

  it("gives its replica half a minute to catch up", () => {
    expect(hold(lagging("b", aged(50)), after("done", 25))).toMatchObject({
      kind: "run",
      work: { facts: { operator: "ops" } },
    });
    expect(hold(lagging("b", aged(50)), after("done", 35))).toBeUndefined();
  });

  it("holds nothing back if the run has failed, or if a crash is the cause", () => {
    const crash = { root: stopped("c"), exits: [exitOf("c", "crashed")] };
    expect(hold(lagging("b"), after("failed", 1))).toBeUndefined();
    expect(hold(lagging("b"), { ...after("done", 1), ...crash })).toBeUndefined();
  });
});

describe("an orderly restart that nobody declared", () => {
  const of = (member, changes = {}, known = {}) => ({ exits: [exitOf(member, "orderly", changes)], ...known });
  const since = (seconds, changes = {}) =>
    of("b", { runningAtMs: ago(seconds), noticedAtMs: ago(seconds), ...changes });
  const withShutdownOfC = { exits: [exitOf("b", "orderly"), exitOf("c", "orderly")] };

  it("names its server", () => {
    expect(hold(stopped("b"), of("b"))).toMatchObject({ kind: "restart", work: { facts: { member: "b" } } });
  });

  it.each([
    ["its stop for 15 seconds", stopped("b", aged(14)), since(14)],
    ["its slow start for 90 seconds", unread("b", aged(85)), since(85)],
    ["a start long after the stop", unread("b"), since(600)],
    ["its lag just after its return", lagging("b"), since(600, { backAtMs: ago(15) })],
    ["its stop while its log is read", stopped("b"), of("b", { kind: "pending" })],
    ["its stop beside another server's failure", stopped("b"), of("b", {}, { others: [stopped("c")] })],
    ["an outage", outage(), of("a", {}, { others: [stopped("a"), lagging("c")] })],
    ["an outage after two shutdowns", outage(), { ...withShutdownOfC, others: [stopped("b"), stopped("c")] }],
    ["what another server lacks", findingOn("c", { traits: ["absence-effect"] }), of("b")],
    ["a passing state of the cluster", lagging(null), of("b")],
    ["a replica's lag, if it is the leader's", lagging("c"), of("a")],
  ])("holds back %s", (_, finding, known) => expect(hold(finding, known)?.kind).toBe("restart"));

  it.each([
    ["a longer stop", stopped("b", aged(15)), since(15)],
    ["a longer start", unread("b", aged(90)), since(90)],
    ["a suspected outage after 15 seconds", outage({ level: "unknown", mayBeCritical: true, ...aged(20) }), since(20)],
    ["a stop that the log does not explain", stopped("b"), of("b", { kind: "unknown" })],
    ["a stop from before the first poll", stopped("b"), of("b", { runningAtMs: null })],
    ["a doubt from before the restart", unread("b", aged(60)), of("b")],
    ["an outage long after the stop", outage(), since(600)],
    ["a lag long after the return", lagging("b"), since(600, { backAtMs: ago(25) })],
    ["an outage beside another server's failure", outage(), of("a", {}, { others: [stopped("a"), stopped("c")] })],
    ["two leaders", lagging("b", { traits: ["run-effect", "split-brain"] }), of("b")],
    ["a failed start", findingOn("b", { kind: "start-failure" }), of("b")],
    ["another replica's lag", lagging("c"), of("b")],
    ["another fault of the cluster", findingOn(null), of("a")],
  ])("does not hold back %s", (_, finding, known) => expect(hold(finding, known)).toBeUndefined());
});

describe("a host that has just returned", () => {
  const back = (seconds, known = {}) => ({ memory: { unreachableAtMs: new Map([["b", ago(seconds)]]) }, ...known });

  it.each([
    ["its server for 90 seconds", stopped("b"), back(85)],
    ["a new attempt to connect", unread("b"), back(5, { hosts: { b: "connecting" } })],
  ])("holds back %s", (_, finding, known) => expect(hold(finding, known)).toEqual({ kind: "boot" }));

  it.each([
    ["its server for longer", stopped("b"), back(90)],
    ["another host's server", stopped("c"), back(5)],
    ["a finding about the cluster", lagging(null), back(5)],
    ["a suspected outage", unread("b", { mayBeCritical: true }), back(5)],
    ["a failed start", findingOn("b", { kind: "start-failure" }), back(5)],
    ["a past event", findingOn("b", { traits: ["past-event"] }), back(5)],
    ["its next loss", lostHost("b"), back(0, { hosts: { b: "unreachable" } })],
  ])("does not hold back %s", (_, finding, known) => expect(hold(finding, known)).toBeUndefined());
});
