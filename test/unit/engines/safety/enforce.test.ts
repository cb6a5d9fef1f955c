// What the shared rules add to a recovery that only declares its role changes.
import { describe, expect, it } from "vitest";
import { enforceSafetyRules } from "../../../../main/engines/shared/safety/enforce";
import { wordEveryRefusalAs } from "../../../../main/engines/shared/safety/leader-replacement";
import { buildGroup, listCodes, listEffectKinds, say } from "./builders";

const lookUp = () => null;

/** The old leader p is unreachable, and a snapshot is a list of groups. */
function enforce(recovery, facts = {}) {
  const outage = {
    leaders: [],
    unmonitoredLeader: null,
    possibleLeaders: [{ member: "p", wasLeader: true, state: "unreachable", receivers: [] }],
    wording: wordEveryRefusalAs(say("alive")),
  };
  return enforceSafetyRules(
    {
      listTakeoverGroups: (groups) => groups,
      describeOutage: () => outage,
      describeStart: () => null,
      listStartChecks: () => [],
      readWorkInFlight: () => [],
      ...facts,
    },
    { blockers: () => [], targets: () => [], plan: () => ({ steps: [] }), ...recovery },
  );
}

const withSteps = (...steps) => ({ plan: () => ({ steps: steps.map((step) => ({ effect: {}, ...step })) }) });

describe("a replacement", () => {
  it.each([
    [undefined, ["own"]],
    [{ isAttested: true }, ["own"]],
    [{ isAttested: false }, ["alive", "own"]],
  ])("that is declared as %j is offered with the blockers %j", (replaces, codes) => {
    expect(listCodes(enforce({ replaces, blockers: () => [say("own")] }).blockers([]))).toEqual(codes);
  });

  it("needs a free lock where a lock names the leader", () => {
    const lock = { writers: [], possibleWriters: [], holders: ["p"], seesFreeLock: [false] };
    const describeOutage = () => ({ lock, wording: { isLocked: () => say("locked") } });
    expect(enforce({ replaces: { isAttested: true } }, { describeOutage }).blockers([])).toEqual([say("locked")]);
  });

  const other = { leader: "q", candidates: [{ member: "x", shortfalls: [] }] };

  it.each([
    ["in an outage", [other, buildGroup(null, [], [])], {}, {}, ["alive"]],
    ["beside another shard's outage", [buildGroup("p", []), { ...other, leader: null }], {}, {}, []],
    ["in a cold start", [buildGroup(null, [])], { ordersStarts: true }, {}, []],
    ["under a declared attestation", [buildGroup(null, [])], {}, { replaces: { isAttested: true } }, []],
  ])("is implied, or not, by a promotion %s", (_, groups, recovery, step, codes) => {
    const plan = enforce({ ...recovery, ...withSteps(step, { promotes: "r0" }) }).plan(groups, "r0");
    expect(listCodes(plan.blockers)).toEqual(codes);
  });

  it.each([
    ["describeOutage", { replaces: { isAttested: true } }],
    ["describeRivalry", { fences: "p" }],
  ])("or a fence cannot be planned by an engine without %s", (name, step) => {
    expect(() => enforce(withSteps(step), { [name]: undefined }).plan([], "p")).toThrow(`must implement ${name}`);
  });
});

describe("a change of leader", () => {
  const targets = () =>
    ["r2", "gone", "r0", "r1"].map((target) => ({
      target,
      promotes: target === "gone" ? undefined : target,
      blockers: [],
    }));

  it("offers its targets in the order of succession, each with its own blockers", () => {
    const offered = enforce({ targets }).targets([buildGroup("p", [], [], ["down"])]);
    expect(offered.map(({ target, blockers }) => [target, ...listCodes(blockers)])).toEqual([
      ["r0"],
      ["r1"],
      ["r2", "down"],
      ["gone"],
    ]);
  });

  it("is held to the declaration of the chosen target only", () => {
    const plan = (target) => enforce({ targets }).plan([buildGroup("p", [], [], ["down"])], target);
    expect([plan("r0").blockers, plan("r2").blockers]).toEqual([[], [say("down")]]);
  });

  it("by election is refused only for the group that has no candidate", () => {
    const plan = (leader) =>
      enforce(withSteps({ replacesByElection: leader })).plan([buildGroup("p", ["down"]), buildGroup("q", [])], leader);
    expect([plan("p").blockers, plan("q").blockers]).toEqual([[say("down")], []]);
  });

  it.each([
    ["differs", { attestedNode: "h", powersOff: ["h"] }],
    ["missing-data", {}],
  ])("to a candidate with %s keeps %j of its claim that a power-off makes it safe", (kind, claim) => {
    const plan = () => ({ steps: [{ promotes: "r0" }], attestedNode: "h", powersOff: ["h"] });
    const { attestedNode, powersOff } = enforce({ plan }).plan([buildGroup("p", [kind])], "r0");
    expect({ attestedNode, powersOff }).toEqual(claim);
  });
});

describe("a start", () => {
  const describeStart = (_, member) => ({ member, data: { kind: "unmounted", path: "/data" }, peers: [] });

  it.each([
    [{}, ["safety/start.unmounted"]],
    [{ preparesMembers: true }, []],
    [{ ordersStarts: true }, []],
  ])("on an unmounted disk in the recovery %j has the blockers %j", (recovery, codes) => {
    const plan = enforce({ ...recovery, ...withSteps({ starts: "a" }) }, { describeStart }).plan([], "a");
    expect(listCodes(plan.blockers)).toEqual(codes);
  });

  it("is not checked in a plan that starts nothing", () => {
    expect(enforce(withSteps({}), { describeStart }).plan([], "a").blockers).toEqual([]);
  });

  it("has its configuration read for a plan, but not in a routine poll", () => {
    const recovery = enforce(withSteps({ starts: "a" }), { inspectConfiguration: () => ({ blockers: [say("port")] }) });
    expect([recovery.plan([], "a", {}, lookUp).blockers, recovery.plan([], "a").blockers]).toEqual([[say("port")], []]);
  });

  it("gets the engine's checks once, after its own", () => {
    const recovery = withSteps({}, { starts: "a", effect: { prerequisites: ["own"] } }, { starts: "b" });
    const facts = { listStartChecks: (_, member) => (member === "b" ? [] : ["files"]) };
    const { steps } = enforce(enforce(recovery, facts), facts).plan([], "a");
    expect(steps.map(({ effect }) => effect)).toEqual([{}, { prerequisites: ["own", "files"] }, {}]);
  });
});

it.each([
  ["a plan", {}, lookUp, ["work", "connections"]],
  ["a cold start", { ordersStarts: true }, lookUp, ["work"]],
  ["a routine poll", {}, undefined, []],
])("what the hosts are asked for a restart in %s", (_, recovery, givenLookUp, expected) => {
  const asked = [];
  const ask = (what) => () => (asked.push(what), []);
  const facts = { readWorkInFlight: ask("work"), listConnections: ask("connections") };
  enforce({ ...recovery, ...withSteps({ stops: "a" }, { starts: "a" }) }, facts).plan([], "a", {}, givenLookUp);
  expect(asked).toEqual(expected);
});

describe("a fence", () => {
  const buildLockRivalry = (survivorTerm, witnessCount = 2) => ({
    lock: { holders: ["new"], witnessCount, memberCount: 3 },
    targetTerm: 2,
    survivorTerm,
    wording: { refused: say("refused"), fewWitnesses: say("few") },
  });

  it.each([
    ["a quorum decides", null, []],
    ["the lock's holder has a later term", buildLockRivalry(3), []],
    ["the lock's holder has no later term", buildLockRivalry(2), ["refused"]],
  ])("is judged alike now and deferred if %s", (_, rivalry, codes) => {
    const { plan } = withSteps({ fences: "old" });
    const recovery = enforce({ plan, planDeferredFence: plan }, { describeRivalry: () => rivalry });
    for (const planned of [recovery.plan([], "old"), recovery.planDeferredFence([], "old")])
      expect([listCodes(planned.blockers), listEffectKinds(planned), planned.steps.length]).toEqual([codes, [], 1]);
  });

  it("that is deferred is not refused if nothing is left to do", () => {
    const recovery = enforce(
      { planDeferredFence: () => ({ steps: [] }) },
      { describeRivalry: () => buildLockRivalry(2) },
    );
    expect(recovery.planDeferredFence([], "old")).toEqual({ steps: [] });
  });

  it("is not deferred by a recovery that has none", () => {
    expect(enforce({})).not.toHaveProperty("planDeferredFence");
  });
});
