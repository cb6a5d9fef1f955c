import { describe, expect, it } from "vitest";
import { defaultApprovalMs } from "../../../../contract/logic/operation";
import { buildPatch, buildTakeOut, checkWork, requireServersOn } from "../../../../main/operations/patch/build";
import { inheritDebts, listDebts, replacePatch } from "../../../../main/operations/patch/debts";
import { listFaults } from "../../../../main/operations/patch/gates";
import { listDataRisks, listLastingHarms } from "../../../../main/operations/patch/harm";
import { listLeaderships } from "../../../../main/operations/patch/leaderships";
import { describeOperation } from "../../../../main/operations/shared/record";
import { outlinePatch } from "../../../../main/operations/patch/operation";
import { listClustersOn } from "../../../../main/operations/patch/read";
import { findUnapprovedHarm } from "../../../../main/operations/patch/runs";
import { listOpenActions, listServers } from "../../../../main/operations/patch/servers";
import { composeStart, listBootObstacles } from "../../../../main/operations/patch/start-servers";
import { composeStop, restorationPart } from "../../../../main/operations/patch/stop-servers";

const say = (code, more = {}) => ({ code, facts: {}, ...more });
const listCodes = (messages) => messages.map(({ code }) => code);
const cluster = {
  clusterId: "c",
  name: "c",
  engine: "fake",
  nodes: [],
  members: [{ member: "a", node: "a", settings: {} }],
};
const deps = { clock: { nowMs: () => 0 }, operator: "operator", inventory: { read: () => [cluster] } };
const limits = { harms: [], outages: [], stayingLeaders: [] };

function createPatch(change = {}, scene = { observed: new Map() }) {
  const plan = {
    work: buildTakeOut(60_000),
    waves: [{ hosts: [{ node: "a", clusters: ["c"] }], moves: [] }],
    leftOut: [],
  };
  return { ...buildPatch(deps, plan, limits, scene), ...change };
}

it.each([
  ["", "patch/no-work"],
  ["reboot\napt-get upgrade", "recovery/reboot-not-last"],
  ["mysql -psecret -e checkpoint", "control/command-has-password"],
])("refuses the command %j", (command, code) => {
  expect(() => checkWork({ command, reboots: false })).toThrow(code);
});

it.each([
  ["apt-get upgrade\r\nreboot\r\n", false, "apt-get upgrade", true],
  ["apt-get upgrade", false, "apt-get upgrade", false],
  ["", true, "", true],
])("splits the command %j with the reboot flag %s", (asked, isAsked, command, reboots) => {
  expect(checkWork({ command: asked, reboots: isAsked })).toEqual({ command, reboots });
});

it("knows only the hosts and clusters of saved servers", () => {
  expect(() => requireServersOn(deps, ["a", "x"])).toThrow('request/node-unknown {"node":"x"}');
  const other = { ...cluster, clusterId: "d", members: [{ member: "b", node: "b", settings: {} }] };
  expect(listClustersOn([cluster, other], ["b"])).toEqual([other]);
});

describe("the faults of a cluster", () => {
  const server = (member, roleTraits, state = "known") => ({ member, node: member, role: { state }, roleTraits });
  const crash = say("problem/Crashed", { level: "degraded", traits: [], subject: { kind: "member", member: "runs" } });
  const assessment = {
    ...{
      clusterId: "c",
      name: "c",
      findings: [crash],
      setAside: [],
      problems: [{ root: crash, headline: crash, symptoms: [] }],
    },
    members: [server("runs", []), server("a", ["stopped"]), server("hangs", ["hung"]), server("lost", [], "missing")],
    nodes: ["a", "hangs", "lost"].map((node) => ({
      node,
      reachability: { state: node === "lost" ? "unreachable" : "reachable" },
    })),
  };
  const scene = { observed: new Map([["c", { assessment }]]) };

  it("are its absent servers and its problems, and only a silent server on a reachable host may be busy", () => {
    expect(
      listFaults(scene).map(({ message, downOn, crashed, mayBeBusy }) => [message.code, downOn ?? crashed, mayBeBusy]),
    ).toEqual([
      ["patch/server-stopped", "a", false],
      ["patch/server-unread", "hangs", true],
      ["patch/server-unread", "lost", false],
      ["problem/Crashed", "runs", undefined],
    ]);
  });

  it("are known to a patch, except the absence of its own servers", () => {
    expect(createPatch({}, scene).knownFaults.map((key) => JSON.parse(key)[1])).toEqual([
      "hangs",
      "lost",
      "problem/Crashed",
    ]);
  });
});

it("a plan at its turn may do only the lasting harm that was approved", () => {
  const endsBackup = (name) => say("ends-backup", { facts: { name }, consequences: ["work-ended now"] });
  const plan = (...warnings) => ({ clusterId: "c", warnings: [say("remark"), ...warnings] });
  const patch = { limits: { harms: listLastingHarms(plan(endsBackup("nightly"))).map(({ key }) => key) } };
  expect(findUnapprovedHarm(patch, "c", [plan(endsBackup("nightly"))])).toBeNull();
  const { notes } = findUnapprovedHarm(patch, "c", [plan(endsBackup("nightly"), endsBackup("weekly"))]);
  expect(notes).toMatchObject([
    { message: { facts: { name: "weekly" } } },
    { message: { code: "patch/not-approved" } },
  ]);
});

it("names only the effects that may lose data, and only of a plan at that risk", () => {
  const effects = ["interruption", "possible-loss"].map((kind) => ({ kind, message: say(kind) }));
  expect(["R2", "R3"].map((risk) => listCodes(listDataRisks({ risk, effects })))).toEqual([
    [],
    ["patch/may-lose-data", "possible-loss"],
  ]);
});

it.each([
  [{ state: "running" }, true, 0, "running", ["pause"]],
  [{ state: "pausing" }, false, 0, "pausing", []],
  [{ state: "running", endedBy: "abandonment" }, false, 0, "running", []],
  [{ state: "replaced", endedBy: "abandonment" }, false, 0, "abandoned", []],
  [{ state: "done" }, false, 0, "done", []],
  [{ state: "replaced" }, true, 0, "replaced", ["abandon"]],
  [{ state: "out" }, true, 0, "out", ["continue"]],
  [{ state: "done", endedBy: "start" }, true, 0, "done", ["continue", "abandon"]],
  [{ state: "stopped" }, false, 0, "stopped", ["continue", "abandon"]],
  [{ state: "stopped" }, true, 2 * defaultApprovalMs, "stopped", ["abandon"]],
])("the patch %j, owing: %s, is shown at %i ms as %s with %j", (change, isOwing, nowMs, state, actions) => {
  const hosts = ["waiting", "command", "done"].map((one) => ({ node: one, state: one }));
  const owes = isOwing ? [{ name: "c", message: say("owes") }] : [];
  const patch = createPatch({ ...change, hosts });
  expect(describeOperation("patch", patch, outlinePatch(patch, nowMs), owes)).toMatchObject({
    ...{ state, actions, owes: state === "running" ? [] : owes },
    parts: [{ stage: "waiting" }, { stage: "begun" }, { stage: "done" }],
  });
});

describe("the debts of a patch", () => {
  const stop = (clusterId, member, haveRun, afterStart = []) => ({
    clusterId,
    haveRun,
    halves: [{ member, afterStart }],
  });
  const patch = createPatch({
    state: "stopped",
    stopped: [
      stop("c", "down"),
      stop("c", "back", true),
      stop("c", "paused", true, [{ independentPart: restorationPart }]),
      stop("d", "elsewhere"),
    ],
    draining: [{ clusterId: "c", member: "drained" }],
    formerLeaders: [
      { clusterId: "c", member: "led" },
      { clusterId: "c", member: "elected", isElected: true },
    ],
  });
  const list = (one) => listDebts(one).map(({ kind, member }) => `${kind} ${member}`);
  const ofC = ["server down", "setting paused", "setting drained", "role led"];

  it("pass to a later patch of the same cluster, and the rest stay", () => {
    const inherited = inheritDebts([patch, { ...patch, state: "running" }, { ...patch, state: "done" }], ["c"]);
    expect([list({ ...patch, ...inherited }), inherited.stopped.length, inherited.formerLeaders.length]).toEqual([
      ofC,
      2,
      1,
    ]);
    expect(list(replacePatch(patch, ["c"]))).toEqual(["server elsewhere"]);
    expect(replacePatch(patch, ["c", "d"])).toMatchObject({ state: "replaced", isOwing: undefined });
  });

  it("include no role that was not to return", () => {
    const kept = { ...patch, work: { ...patch.work, returnsRoles: false } };
    expect([list(kept).at(-1), inheritDebts([kept], ["c"]).formerLeaders]).toEqual(["setting drained", []]);
  });
});

describe("what a patch reads from an engine", () => {
  const target = (name, blockers = [], more = {}) => ({ target: name, blockers, ...more });
  const roles = {
    a: { state: "known", value: "leads" },
    b: { state: "known", value: "hung" },
    c: { state: "missing" },
  };
  const createEngine = (trait, targets, steps = []) => ({
    traits: { hung: ["hung"], leads: ["leads"] },
    views: { members: () => Object.entries(roles).map(([member, role]) => ({ member, node: member, role })) },
    recovery: {
      actions: [
        { action: "act", traits: [trait], blockers: () => [], targets: () => targets, plan: () => ({ steps }) },
      ],
    },
  });
  const ofA = { replacedLeader: "a" };

  it("takes a hung or unread server for neither running nor stopped", () => {
    expect(listServers(createEngine("", []), {}).map(({ state }) => state)).toEqual(["running", "unknown", "unknown"]);
  });

  it("offers no action that is blocked", () => {
    expect([
      ...listOpenActions(createEngine("drain", [target("a", [say("no")]), target("b")]), {}, "drain").keys(),
    ]).toEqual(["b"]);
  });

  it.each([
    ["only the open targets", [target("b", [say("no")], ofA), target("c", [], ofA), target("x")], ["c"]],
    ["any other member after an election", [target("a", [], ofA)], ["b", "c"]],
    ["nobody if the election is blocked", [target("a", [say("no")], ofA)], []],
  ])("takes for a leader's successors %s", (_, targets, successors) => {
    expect(listLeaderships(createEngine("switchover", targets), {})).toMatchObject([{ leader: "a", successors }]);
  });

  it("refuses a restart without a start, and skips a member that has no restart", () => {
    const { blockers } = composeStop({ members: ["a", "b"] }, () => undefined).plan(
      createEngine("start", [target("a")]),
      {},
    );
    expect(blockers).toMatchObject([{ code: "patch/no-start", facts: { member: "a" } }]);
  });
});

describe("a server whose command or boot may have changed it", () => {
  const start = {
    title: say("start"),
    node: "a",
    postconditions: [say("follows")],
    wrongRole: { when: [say("leads")] },
  };
  const facts = { member: "a", data: { kind: "present" }, peers: [] };

  /** `holds` are the conditions that the server meets. */
  function judge(role, holds, startFacts = null, change = {}) {
    const engine = {
      traits: { stopped: ["stopped"] },
      views: { members: () => [{ member: "a", node: "a", role: { state: "known", value: role } }] },
      recovery: {
        evaluateCondition: (_snapshot, { code }) => (holds.includes(code) ? null : say("not-so")),
        safety: { describeStart: () => startFacts },
      },
    };
    const half = { member: "a", start: { ...start, ...change }, afterStart: [] };
    const { steps, blockers = [] } = composeStart([half]).plan(engine, null);
    return {
      steps: listCodes(steps.map(({ title }) => title)),
      blockers: listCodes(blockers),
      listObstacles: () => listCodes(listBootObstacles(engine, null, half)),
    };
  }

  it.each([
    ["is started if it is stopped", "stopped", [], ["start"], []],
    ["is left alone if it follows", "runs", ["follows"], [], []],
    ["is waited for if it does not follow yet", "runs", [], ["patch/step.wait"], []],
    [
      "is neither accepted nor rebooted as a leader",
      "runs",
      ["follows", "leads"],
      ["patch/step.wait"],
      ["patch/wrong-role"],
    ],
  ])("%s", (_, role, holds, steps, obstacles) => {
    const judged = judge(role, holds);
    expect([judged.steps, judged.listObstacles()]).toEqual([steps, obstacles]);
  });

  it.each([
    ["stopped", true, {}, ["patch/saved-as-leader"]],
    ["stopped", false, {}, []],
    ["runs", true, {}, []],
    ["stopped", true, { hasUnsavedRole: true }, []],
    ["stopped", true, { wrongRole: undefined }, []],
  ])(
    "is not started from files that would make it a second leader: %s, %s, %j",
    (role, isSavedAsLeader, change, blockers) => {
      expect(judge(role, [], { ...facts, isSavedAsLeader }, change).blockers).toEqual(blockers);
    },
  );
});
