// Which maintenance windows are open, and what they explain.
import { describe, expect, it } from "vitest";
import {
  describeWindows,
  getActiveMaintenance,
  selectOwnWindows,
} from "../../../../../main/monitor/problems/work/windows";
import { openWindows } from "../../../../support/fake-watch";
import {
  aged,
  ago,
  buildScene,
  exitOf,
  explain,
  findingOn,
  lagging,
  lostHost,
  names,
  outage,
  stopped,
  unread,
} from "./scene";

const open = (nodes, terms = {}) => ({ windows: openWindows(nodes, ago(3_600), terms) });
const recurring = { isRecurring: true };

describe("the open windows", () => {
  const nowMs = Date.parse("2027-01-03T02:30Z");
  const saved = (node, changes = {}) => ({
    ...{ node, reason: "upgrade", recurrence: null, sinceMs: nowMs - 1_000, forMs: 3_600_000 },
    ...changes,
  });
  const list = (windows, ofHosts = []) => {
    const cluster = { name: "orders", nodes: names.map((node) => ({ node })), windows };
    return Object.fromEntries(getActiveMaintenance(ofHosts, nowMs, cluster));
  };

  it("cover every host if they are the cluster's", () => {
    const window = { node: "orders", isForCluster: true, isRecurring: false, reason: "upgrade" };
    expect(list([saved(null)])).toMatchObject({ a: window, b: window, c: window });
  });

  it("cover one host from the start of this week's occurrence", () => {
    const recurrence = { days: ["sun"], at: "02:00", timeZone: "UTC" };
    const times = { sinceMs: Date.parse("2027-01-03T02:00Z"), untilMs: Date.parse("2027-01-03T03:00Z") };
    expect(list([saved("b", { recurrence, sinceMs: 0 })])).toEqual({
      b: { node: "b", isForCluster: false, isRecurring: true, reason: "upgrade", ...times },
    });
  });

  it("leave out those that have ended", () => {
    expect(list([saved(null, { forMs: 1_000 })], [{ node: "a", sinceMs: 0, untilMs: nowMs }])).toEqual({});
  });

  it("give a host in two the one that began first", () => {
    const ofHosts = [
      { node: "a", sinceMs: nowMs - 2_000, untilMs: Infinity },
      { node: "b", sinceMs: nowMs - 500, untilMs: Infinity },
    ];
    expect(list([saved(null)], ofHosts)).toMatchObject({ a: { node: "a" }, b: { node: "orders" } });
  });

  it("concern only the clusters that have a server on their hosts", () => {
    expect([...selectOwnWindows(buildScene().assessment, open(["b", "z"]).windows).keys()]).toEqual(["b"]);
  });

  it("are shown once each, with the number of findings that they set aside", () => {
    const show = (windows) =>
      describeWindows(windows, [stopped("a"), lostHost("b"), unread("b")], buildScene().assessment).map(
        ({ subject, facts }) => [subject, facts.count],
      );
    const shared = { node: "orders", isForCluster: true };
    expect(show(new Map(names.map((node) => [node, shared])))).toEqual([[{ kind: "cluster" }, 3]]);
    expect(show(open(["b"]).windows)).toEqual([[{ kind: "node", node: "b" }, 2]]);
  });
});

describe("a host's window", () => {
  it.each([
    ["its stopped server", stopped("b"), {}, "set aside"],
    ["its silence", lostHost("b"), { away: { b: "silent" } }, "set aside"],
    ["its killed server", stopped("b"), { exits: [exitOf("b", "killed")] }, "alerts"],
    ["a failed start", findingOn("b", { kind: "start-failure" }), {}, "alerts"],
    ["another host's server", stopped("c"), {}, "alerts"],
  ])("and %s", (_, finding, known, result) => expect(explain(finding, { ...open(["b"]), ...known })).toBe(result));

  it.each([
    ["has closed its connections", { away: { b: "closed" } }, "set aside"],
    ["fell silent after an orderly stop", { away: { b: "silent" }, exits: [exitOf("b", "orderly")] }, "set aside"],
    ["fell silent while its log was read", { away: { b: "silent" }, exits: [exitOf("b", "pending")] }, "set aside"],
    ["fell silent after an unexplained stop", { away: { b: "silent" }, exits: [exitOf("b", "unknown")] }, "alerts"],
    ["just fell silent", { away: { b: "silent" } }, "alerts"],
  ])("that recurs, and a host that %s", (_, known, result) => {
    expect(explain(lostHost("b"), { ...open(["b"], recurring), ...known })).toBe(result);
  });

  it("that recurs covers no host of which one server has vanished", () => {
    const scene = buildScene({ away: { b: "closed", c: "silent" } });
    const members = scene.assessment.members.map((one) => ({ ...one, node: "b" }));
    const known = { ...scene, ...open(["b"], recurring), assessment: { ...scene.assessment, members } };
    expect(explain(lostHost("b"), known)).toBe("alerts");
  });
});

describe("the rest of the cluster during a host's window", () => {
  const during = (finding, known = {}) => explain(finding, { ...open(["b"]), away: { b: "stopped" }, ...known });
  const lack = (changes = {}) => findingOn("a", { traits: ["absence-effect"], ...changes });
  const soundFor = (seconds) => ({ away: {}, memory: { soundSinceMs: ago(seconds) } });

  it.each([
    ["lacks the server", lack(), { others: [stopped("b"), lagging("c")] }],
    ["is in a passing state", lagging(null), {}],
    ["shows a step of the work", findingOn("a", { traits: ["maintenance-step"] }), soundFor(600)],
    ["notices the absence just after its end", lack(), soundFor(30)],
    ["refuses a few clients for lack of the server", lack({ traits: ["absence-effect", "interruption"] }), {}],
  ])("is expected if it %s", (_, finding, known) => expect(during(finding, known)).toBe("maintenance"));

  it.each([
    ["has lacked a server since before", lack(aged(4_000)), {}],
    ["has lost another server too", lack(), { others: [stopped("c")] }],
    ["lacks something long after the server's return", lack(), soundFor(40)],
    ["has a lagging replica", lagging("c"), {}],
    ["has a fault of its own", findingOn(null), {}],
    ["becomes critical", lack({ level: "critical" }), {}],
    ["is interrupted", lagging(null, { traits: ["run-effect", "interruption"] }), {}],
    ["has an outage", outage(), { exits: [exitOf("b", "orderly")] }],
  ])("alerts if it %s", (_, finding, known) => expect(during(finding, known)).toBe("alerts"));
});

describe("an outage in a window of the whole cluster", () => {
  const shutDown = { away: { a: "stopped" }, exits: [exitOf("a", "orderly")] };
  const back = (kind, seconds) => ({
    exits: [exitOf("c", "killed", { backAtMs: ago(9_000) }), exitOf("a", kind, { backAtMs: ago(seconds) })],
  });

  it.each([
    ["a shutdown", 590, shutDown, "maintenance"],
    ["a shutdown", 610, shutDown, "alerts"],
    ["a host's shutdown", 590, { away: { a: "closed" } }, "maintenance"],
    ["a restart that is over", 300, back("orderly", 320), "maintenance"],
    ["an earlier restart", 300, back("orderly", 340), "alerts"],
    ["a crash that is over", 300, back("crashed", 290), "alerts"],
    ["no stop at all", 55, {}, "maintenance"],
    ["no stop at all", 65, {}, "alerts"],
    ["a kill", 5, { away: { a: "stopped" }, exits: [exitOf("a", "killed")] }, "alerts"],
    ["a kill before the host's shutdown", 5, { away: { a: "closed" }, exits: [exitOf("a", "killed")] }, "alerts"],
    ["an unexplained stop", 5, { away: { a: "stopped", b: "closed" }, exits: [exitOf("a", "unknown")] }, "alerts"],
    ["a shutdown and a power cut", 5, { ...shutDown, away: { a: "stopped", b: "silent" } }, "alerts"],
  ])("after %s and for %d s", (_, seconds, known, result) => {
    expect(explain(outage(aged(seconds)), { ...open(names), ...known })).toBe(result);
  });

  it("is expected also if the absence of servers is its cause", () => {
    const finding = outage({ traits: ["interruption", "absence-effect"] });
    expect(explain(finding, { ...open(names), ...shutDown })).toBe("maintenance");
  });

  it("is sent if it began before one host's window", () => {
    const windows = new Map([...open(["a", "b"]).windows, ...openWindows(["c"], ago(1))]);
    expect(explain(outage(), { windows, ...shutDown })).toBe("alerts");
  });
});

describe("a cluster of which no host can be read", () => {
  const blind = { away: { a: "silent", b: "silent", c: "silent" }, ...open(names) };
  const doubt = (changes = {}) => unread(null, { mayBeCritical: true, ...changes });

  it("is expected for ten minutes if all hosts are in maintenance", () => {
    expect([590, 610].map((seconds) => explain(doubt(aged(seconds)), blind))).toEqual(["maintenance", "alerts"]);
  });

  it.each([
    ["the finding is confirmed", doubt({ level: "critical" }), {}],
    ["one host has no window", doubt(), open(["a", "b"])],
    ["the windows recur", doubt(), open(names, recurring)],
    ["they were opened later", doubt(), open(names, { sinceMs: ago(1) })],
    ["one server answers after all", doubt(), { away: { a: "silent", b: "silent" } }],
  ])("alerts if %s", (_, finding, known) => expect(explain(finding, { ...blind, ...known })).toBe("alerts"));
});
