import { expect, it } from "vitest";
import { mayLoseData } from "../../../../contract/logic/plan-risk";
import { rankTakeoverGroups } from "../../../../main/engines/shared/safety/candidate-ranking";
import { addVerifiedTolerances, enforceTakeoverRule } from "../../../../main/engines/shared/safety/enforce";
import {
  assessElection,
  assessPromotion,
  listSuccessors,
  listTakeoverObstacles,
  mayMissSuccessor,
  toShortfalls,
} from "../../../../main/engines/shared/safety/takeover";
import { declareTakeoverFindings } from "../../../../main/engines/shared/safety/takeover-findings";
import { buildGroup, listCodes, say } from "./builders";
import { listRules } from "../../../../main/engines/api/findings";

function rate(leader, kind) {
  const plan = assessPromotion(buildGroup(leader, [], [kind]), "r1");
  if (plan.blockers.length > 0) return "refused";
  if (mayLoseData(plan)) return "may lose data";
  return plan.warnings.length > 0 ? "warning" : "allowed";
}

it.each([
  ["down", "refused", "refused", false],
  ["unread", "refused", "refused", false],
  ["excluded", "refused", "refused", false],
  ["cannot-lead", "refused", "refused", false],
  ["other-cluster", "refused", "refused", false],
  ["delayed", "refused", "may lose data", false],
  ["diverged", "refused", "may lose data", false],
  ["missing-data", "may lose data", "may lose data", false],
  ["may-miss-writes", "warning", "warning", true],
  ["data-differs", "may lose data", "may lose data", false],
  ["not-replicating", "refused", "allowed", false],
  ["refuses-writes", "refused", "warning", false],
  ["needs-old-leader", "warning", "warning", false],
  ["behind-peer", "allowed", "refused", true],
  ["busy", "refused", "warning", true],
  ["differs", "warning", "warning", true],
])("a candidate with %s: switchover %s, failover %s, redundancy %s", (kind, switchover, failover, counts) => {
  expect([rate("p", kind), rate(null, kind)]).toEqual([switchover, failover]);
  expect(listSuccessors(buildGroup("p", [], [kind]))).toEqual(counts ? ["r0", "r1"] : ["r0"]);
});

it.each([
  ["differs", "p", []],
  ["may-miss-writes", "p", ["data-lost unchecked"]],
  ["refuses-clients", "p", ["some-clients-refused now"]],
  ["needs-old-leader", "p", ["clients-refused on-failure"]],
  ["needs-old-leader", null, ["clients-refused now"]],
])("the warning of %s under the leader %s declares %j", (kind, leader, consequences) => {
  expect(assessPromotion(buildGroup(leader, [kind]), "r0").warnings).toEqual([{ ...say(kind), consequences }]);
});

it("warns before an election only of the candidates that can be elected", () => {
  const plan = assessElection(buildGroup("p", ["excluded", "refuses-clients"], ["differs"]));
  expect([plan.blockers, listCodes(plan.warnings)]).toEqual([[], ["differs"]]);
});

it.each([
  [[[]], false, []],
  [[["down"], []], false, []],
  [[["down"], ["unread", "differs"]], true, []],
  [
    [
      ["down", "differs"],
      ["unread", "excluded"],
    ],
    false,
    ["down", "unread", "excluded"],
  ],
])("candidates with %j may hide a successor: %s, and have the obstacles %j", (kinds, mayMiss, obstacles) => {
  const group = buildGroup("p", ...kinds);
  expect([mayMissSuccessor(group), listTakeoverObstacles(group).map(({ kind }) => kind)]).toEqual([mayMiss, obstacles]);
});

it("makes no shortfall of a check that passed", () => {
  expect(toShortfalls("busy", null, say("lock"))).toEqual([{ kind: "busy", message: say("lock") }]);
});

it.each([
  ["a refused one last, even if it is fit", [["behind-peer"], ["refuses-writes"]]],
  [
    "an unfit one after one with more differences",
    [
      ["refuses-writes", "differs"],
      ["differs", "busy", "refuses-clients"],
    ],
  ],
])("ranks %s", (_, kinds) => {
  const [ranked] = rankTakeoverGroups((one) => [one])(buildGroup(null, ...kinds));
  expect(ranked.candidates.map(({ member }) => member)).toEqual(["r1", "r0"]);
});

const find = (group) =>
  listRules(declareTakeoverFindings((one) => [one])).flatMap((rule) =>
    rule.find(group).map((found) => ({ code: rule.code, ...found })),
  );

it.each([
  ["p", [["excluded"]], ["safety/FailoverBlocked"]],
  ["p", [["missing-data"]], ["safety/SuccessorLacksData"]],
  ["p", [["may-miss-writes"]], ["safety/WritesMayBeSkipped"]],
  ["p", [["differs"]], ["safety/SuccessorDiffers"]],
  ["p", [["down"]], []],
  ["p", [["busy"]], []],
  ["p", [["delayed", "differs"], []], []],
  [null, [["cannot-lead"]], []],
])("under the leader %s, candidates with %j give the findings %j", (leader, kinds, codes) => {
  expect(listCodes(find(buildGroup(leader, ...kinds)))).toEqual(codes);
});

it("reports what all candidates lack once, on the leader, and not without a candidate", () => {
  const shortfalls = toShortfalls("cannot-lead", say("redis/no-rewrite"));
  expect(find({ ...buildGroup("p", [], []), shortfalls })).toEqual([
    {
      code: "safety/FailoverBlocked",
      subject: { kind: "object", object: "no-rewrite", member: "p" },
      facts: { currentLeader: "p", shortfall: "redis/no-rewrite" },
      evidence: [],
      consequences: ["clients-refused on-leader-change"],
    },
  ]);
  expect(find({ ...buildGroup("p"), shortfalls })).toEqual([]);
});

it("does not repeat a cause that the engine reports itself", () => {
  const group = buildGroup("p", ["differs"]);
  expect(find(group)[0]).not.toHaveProperty("consequences");
  group.candidates[0].shortfalls[0].reportedAs = "fake/Differs";
  expect(find(group)).toEqual([]);
});

const promised = { member: "p", level: "ok", outcome: say("heir"), notes: [say("lag")] };
const lost = { member: "p", level: "critical", outcome: say("refused"), notes: [say("own"), say("down")] };

it.each([
  ["stays if a candidate is fit", [["down"], []], promised, promised],
  ["stays for a replica", [["down"]], { ...promised, member: "r0" }, { ...promised, member: "r0" }],
  [
    "promises no failover without a fit candidate",
    [["down"]],
    promised,
    { member: "p", level: "critical", outcome: say("safety/no-successor"), notes: [say("down")] },
  ],
  [
    "gains each reason once if it is critical already",
    [["down"], ["excluded"]],
    lost,
    { ...lost, notes: [...lost.notes, say("excluded")] },
  ],
])("the impact of a failure %s", (_, kinds, impact, expected) => {
  expect(enforceTakeoverRule([buildGroup("p", ...kinds)], impact)).toEqual(expected);
});

it("adds a tolerance of verified copies only while a leader serves, and below the engine's lowest", () => {
  const add = (leader, ...own) =>
    addVerifiedTolerances(
      [buildGroup(leader, [], ["differs", "data-differs"])],
      own.map((tolerates) => ({ tolerates })),
    ).slice(own.length);
  expect(add("p", 2)).toMatchObject([{ needs: 1, has: 2, tolerates: 1 }]);
  expect([add(null, 2), add("p", 2, 1)]).toEqual([[], []]);
});
