import { describe, expect, it } from "vitest";
import { deriveRiskLevel } from "../../../contract/logic/plan-risk";
import { mergePartialRecoveryPlans, stateEffect } from "../../../main/engine/api/plan-parts";
import { enforceSafetyRules } from "../../../main/engine/shared/safety/enforce";
import { listReplacementBlockers } from "../../../main/engine/shared/safety/leader-replacement";
import { mayFenceUnattended } from "../../../main/engine/shared/safety/split-brain";
import { assessElection, listTakeoverObstacles } from "../../../main/engine/shared/safety/takeover";
import { createTakeoverRules } from "../../../main/engine/shared/safety/takeover-findings";

const say = (code) => ({ code, facts: {} });
const buildGroup = (leader, ...kinds) => ({
  leader,
  evidence: [],
  candidates: kinds.map((own, at) => ({
    member: `r${at}`,
    shortfalls: own.map((kind) => ({ kind, message: say(kind) })),
  })),
});

describe("a recovery that only declares its promotion", () => {
  const recovery = enforceSafetyRules(
    { listTakeoverGroups: (group) => [group] },
    {
      targets: () => [{ target: "r0", blockers: [] }],
      plan: () => ({ steps: [{ promotes: "r0" }], attestedNode: "h" }),
    },
  );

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
  const found = createTakeoverRules((group) => [group]).filter(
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
  expect(listReplacementBlockers(facts, isAttested, wording)).toEqual(expected);
});

it("fences a followed leader unattended only with proof that it was replaced", () => {
  const rivals = {
    target: { followers: ["r0"], wasLastLeader: false },
    survivor: { followers: [], wasLastLeader: false },
  };
  expect(["unknown", "contained", "older-term"].map((history) => mayFenceUnattended({ ...rivals, history }))).toEqual([
    false,
    false,
    true,
  ]);
});

it("keeps the blockers, effects and longest watch of every part of a plan", () => {
  const loss = stateEffect("known-loss", say("lost"));
  expect(
    mergePartialRecoveryPlans({ blockers: [say("no")], watchMs: 9 }, { effects: loss.effects }, { watchMs: 1 }),
  ).toMatchObject({ ...loss, blockers: [say("no")], watchMs: 9 });
});
