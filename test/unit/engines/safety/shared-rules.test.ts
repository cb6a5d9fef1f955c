import { describe, expect, it } from "vitest";
import { deriveRiskLevel } from "../../../../contract/logic/plan-risk";
import { mergePartialRecoveryPlans, stateEffect } from "../../../../main/engines/api/plan-parts";
import { rankTakeoverGroups } from "../../../../main/engines/shared/safety/candidate-ranking";
import { addVerifiedTolerances, enforceSafetyRules } from "../../../../main/engines/shared/safety/enforce";
import { listReplacementBlockers, wordEveryRefusalAs } from "../../../../main/engines/shared/safety/leader-replacement";
import { assessFence, findProvenSuccessor } from "../../../../main/engines/shared/safety/split-brain";
import { assessElection, listTakeoverObstacles } from "../../../../main/engines/shared/safety/takeover";
import { declareTakeoverFindings } from "../../../../main/engines/shared/safety/takeover-findings";
import { buildGroup, say } from "./builders";
import { listRules } from "../../../../main/engines/api/findings";

const describeOutage = ({ state = "stopped" }) => ({
  leaders: [],
  unmonitoredLeader: null,
  possibleLeaders: [{ member: "p", wasLeader: true, state, receivers: [] }],
  wording: wordEveryRefusalAs(say("alive")),
});

describe("a recovery that only declares its promotion", () => {
  const recovery = enforceSafetyRules(
    { listTakeoverGroups: (group) => [group], describeOutage },
    {
      targets: () => [{ target: "r0", blockers: [] }],
      plan: () => ({ steps: [{ promotes: "r0" }], attestedNode: "h" }),
    },
  );

  it("needs proof of the leader's death in an outage, for which no attestation stands in", () => {
    const plan = (state) => recovery.plan({ ...buildGroup(null, []), state }, "r0");
    expect([plan("stopped").blockers, plan("unreachable").blockers]).toEqual([[], [say("alive")]]);
  });

  it("is refused while the leader serves, and only warned in an outage, if no data is at stake", () => {
    expect(recovery.plan(buildGroup("p", ["refuses-writes"]), "r0").blockers).toEqual([say("refuses-writes")]);
    expect(recovery.plan(buildGroup(null, ["refuses-writes"]), "r0")).toMatchObject({
      blockers: [],
      effects: [],
      warnings: [say("refuses-writes")],
      attestedNode: "h",
    });
  });

  it("needs an operator if the successor never had some data", () => {
    const { effects, attestedNode } = recovery.plan(buildGroup(null, ["missing-data"]), "r0");
    expect([deriveRiskLevel("interruption", effects), attestedNode]).toEqual(["R3", undefined]);
  });
});

it.each([
  [false, "stopped", []],
  [false, "unreachable", [say("alive")]],
  [true, "unreachable", []],
])("holds the plan of a replacement to its declaration: attested %s, leader %s", (isAttested, state, blockers) => {
  const planWith = (steps) =>
    enforceSafetyRules(
      { listTakeoverGroups: (group) => [group], describeOutage },
      { replaces: { isAttested }, targets: () => [], plan: () => ({ steps }) },
    ).plan({ ...buildGroup(null, []), state }, "r0");
  expect([planWith([]).blockers, planWith([{ promotes: "r0" }]).blockers]).toEqual([blockers, blockers]);
});

it.each([
  ["below the engine's", [[], ["data-differs"]], [{ tolerates: 2 }], [1]],
  [
    "below all but one that is set aside",
    [[], ["data-differs"]],
    [{ tolerates: 2 }, { tolerates: 0, isAside: true }],
    [1],
  ],
  ["below all but an unknown one", [[], ["data-differs"]], [{ tolerates: 2 }, { tolerates: null }], [1]],
  ["no lower than the engine's", [[], ["data-differs"]], [{ tolerates: 1 }], []],
  ["unknown while a candidate is unread", [["unread"], ["data-differs"]], [{ tolerates: 2 }], [null]],
  ["not about differing copies", [[], ["down"]], [{ tolerates: 2 }], []],
])("adds the tolerance of the verified copies, which is %s", (_, kinds, own, added) => {
  const all = addVerifiedTolerances([buildGroup("p", ...kinds)], own);
  expect(all.slice(own.length).map(({ tolerates }) => tolerates)).toEqual(added);
});

it("refuses an election only if no candidate is acceptable", () => {
  expect(assessElection(buildGroup("p", ["excluded"], [])).blockers).toEqual([]);
  expect(assessElection(buildGroup("p", ["excluded"], ["down"])).blockers).toEqual([say("excluded"), say("down")]);
});

it("does not call a failover blocked while a candidate is unread", () => {
  expect(listTakeoverObstacles(buildGroup("p", ["cannot-lead"], ["unread"]))).toEqual([]);
  expect(listTakeoverObstacles(buildGroup("p", ["cannot-lead", "unread"]))).not.toEqual([]);
});

it.each([
  [[["cannot-lead"]], ["safety/FailoverBlocked"]],
  [[["cannot-lead"], []], ["safety/SuccessorDiffers"]],
  [[["missing-data"], []], ["safety/SuccessorLacksData"]],
  [[["excluded", "differs"], []], []],
])("candidates with %j give the findings %j", (kinds, expected) => {
  const found = listRules(declareTakeoverFindings((group) => [group])).filter(
    (rule) => rule.find(buildGroup("p", ...kinds)).length > 0,
  );
  expect(found.map(({ code }) => code)).toEqual(expected);
});

it.each([
  ["stopped", [], false, []],
  ["hung", ["r0"], false, []],
  ["stopped", ["r0"], false, ["stillReplicates"]],
  ["unreachable", [], false, ["notProvenDown"]],
  ["unreachable", [], true, []],
  ["unreachable", ["r0"], true, ["stillReplicates"]],
  ["unreachable", null, true, ["stillReplicates"]],
  ["running", [], true, ["notProvenDown"]],
])("a leader that is %s, with receivers %j and attestation %s, gives %j", (state, receivers, isAttested, expected) => {
  const facts = {
    leaders: [],
    unmonitoredLeader: null,
    possibleLeaders: [{ member: "p", wasLeader: true, state, receivers }],
  };
  const wording = { stillReplicates: () => ["stillReplicates"], notProvenDown: () => ["notProvenDown"] };
  expect(listReplacementBlockers({ ...facts, wording }, isAttested)).toEqual(expected);
});

const buildRivalry = (rival, followers = [], rest = {}) => ({
  target: { member: "old", followers, wasLastLeader: false },
  rivals: [{ member: "new", followers: [], wasLastLeader: false, ...rival }],
  wording: { refused: "refused", unproven: "unproven" },
  ...rest,
});

it.each([
  [{ history: "unknown" }, null],
  [{ history: "contained" }, null],
  [{ history: "older-term" }, "new"],
  [{ history: "unknown", wasLastLeader: true }, "new"],
  [{ history: "not-older-term", wasLastLeader: true }, null],
  [{ history: "untracked", wasLastLeader: true }, null],
  [{ history: "untracked", wasLastLeader: true, followers: ["r1"] }, "new"],
])("a followed leader with the rival %j is fenced unattended in favour of %s", (rival, expected) => {
  expect(findProvenSuccessor(buildRivalry(rival, ["r0"]))).toBe(expected);
});

it("fences an elected leader's rival only with a majority, and warns if replicas follow it", () => {
  const assess = (supporterCount, followers) =>
    assessFence(buildRivalry({ history: "untracked" }, followers, { election: { supporterCount, voterCount: 4 } }));
  expect(assess(2, []).blockers).toMatchObject([{ code: "refused" }]);
  expect(assess(3, [])).toEqual({ effects: [], warnings: [] });
  expect(assess(3, ["r0"]).effects).toMatchObject([
    { kind: "possible-loss", message: { code: "safety/fence.followed" } },
  ]);
});

describe("a recovery that checks nothing before it fences", () => {
  const plan = () => ({ steps: [{}] });
  const recovery = enforceSafetyRules(
    { describeRivalry: (rivalry) => rivalry },
    { automatic: { kind: "fence" }, targets: () => [{ target: "old", blockers: [] }], plan, planDeferredFence: plan },
  );
  const [proven, unproven] = ["older-term", "unknown"].map((history) => buildRivalry({ history }));

  it("is rated May lose data if nothing shows that its target was replaced", () => {
    const rate = (rivalry) => deriveRiskLevel("interruption", recovery.plan(rivalry, "old").effects);
    expect([rate(proven), rate(unproven)]).toEqual(["R2", "R3"]);
  });

  it("then has no deferred fence", () => {
    expect(recovery.planDeferredFence(proven, "old").steps).toHaveLength(1);
    expect(recovery.planDeferredFence(unproven, "old")).toMatchObject({ steps: [], blockers: [{ code: "refused" }] });
  });
});

it("ranks by refusal, loss, fitness, the engine's penalties and the number of differences, in that order", () => {
  const group = buildGroup(null, ["behind-peer"], ["delayed"], ["refuses-writes"], [], ["differs"], []);
  group.candidates.forEach((candidate, at) => (candidate.penalties = [Number(at === 3)]));
  const [ranked] = rankTakeoverGroups((one) => [one])(group);
  expect(ranked.candidates.map(({ member }) => member)).toEqual(["r5", "r4", "r3", "r2", "r1", "r0"]);
});

it("keeps the blockers, effects and longest watch of every part of a plan", () => {
  const loss = stateEffect("known-loss", say("lost"));
  expect(
    mergePartialRecoveryPlans({ blockers: [say("no")], watchMs: 9 }, { effects: loss.effects }, { watchMs: 1 }),
  ).toMatchObject({ ...loss, blockers: [say("no")], watchMs: 9 });
});
