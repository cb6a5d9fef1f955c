import { expect, it } from "vitest";
import { isSalvageStep } from "../../../../contract/logic/salvage";
import { mergePartialRecoveryPlans, stateEffect } from "../../../../main/engines/api/plan-parts";
import {
  expectSalvageFailure,
  mayContinueWithoutSalvage,
  planLogSalvage,
  withdrawSalvage,
} from "../../../../main/engines/shared/safety/salvage";
import { listCodes, listEffectKinds, say } from "./builders";

const knownLoss = () => stateEffect("known-loss", say("behind"));
const planSalvage = (loss, salvage = { steps: [{ title: "copy" }] }) =>
  planLogSalvage({ leader: "p", successor: "r", loss, salvage });
const planFailover = (loss) =>
  mergePartialRecoveryPlans(
    { steps: [{ title: "fence" }], ...stateEffect("interruption", say("pause")) },
    planSalvage(loss),
    { steps: [{ title: "tidy", followsSalvage: true }, { title: "promote" }] },
  );

it.each([
  [undefined, "safety/salvage.planned", {}],
  [3, "safety/salvage.planned-count", { count: 3 }],
])("a salvage of %s transactions takes the place of the loss, and keeps other warnings", (count, code, facts) => {
  const loss = mergePartialRecoveryPlans(stateEffect("known-loss", say("behind"), say("gap")), {
    warnings: [{ ...say("other"), consequences: [] }],
  });
  const plan = planSalvage(loss, { steps: [{}], count });
  expect(plan.steps.map(isSalvageStep)).toEqual([true]);
  expect(plan.effects).toMatchObject([{ kind: "change", salvage: { ifFailed: loss.effects } }]);
  expect(plan.effects[0].message).toStrictEqual(say(code, { leader: "p", successor: "r", ...facts }));
  expect(listCodes(plan.warnings)).toEqual([code, "other"]);
});

it.each([
  ["keeps a measured loss", knownLoss(), ["known-loss"]],
  ["otherwise makes the loss unknown", {}, ["unreplicated-writes"]],
])("an impossible salvage says why, and %s", (_, loss, kinds) => {
  const plan = planSalvage(loss, { obstacle: say("unreadable") });
  expect(listEffectKinds(plan)).toEqual(kinds);
  expect(plan.warnings.at(-1)).toMatchObject(say("safety/salvage.impossible", { salvageObstacle: "unreadable" }));
});

it("a withdrawn salvage leaves the other steps, and states the loss again", () => {
  const plan = withdrawSalvage(planFailover(knownLoss()), [say("unreadable")]);
  expect(plan.steps.map(({ title }) => title)).toEqual(["fence", "promote"]);
  expect(listEffectKinds(plan)).toEqual(["interruption", "known-loss"]);
  expect(listCodes(plan.warnings)).toEqual(["pause", "behind", "safety/salvage.impossible"]);
});

it("a second attempt is rated by the loss that its failure would cause", () => {
  const plan = expectSalvageFailure(planFailover(knownLoss()));
  expect(listEffectKinds(plan)).toEqual(["interruption", "possible-loss"]);
  expect(listCodes(plan.warnings)).toEqual(["safety/salvage.retried", "behind", "pause"]);
  const harmless = planFailover(stateEffect("unreplicated-writes", say("last")));
  expect(expectSalvageFailure(harmless)).toEqual(harmless);
});

it.each([
  ["no loss is known", "change", { kind: "unreplicated-writes" }, undefined, true],
  ["nobody has accepted the loss", "change", { kind: "known-loss", lostBytes: 9 }, undefined, false],
  ["the loss was accepted", "possible-loss", { kind: "known-loss", lostBytes: 9 }, undefined, true],
  ["it is within the lag limit", "change", { kind: "known-loss", lostBytes: 9 }, 9, true],
  ["it is beyond the lag limit", "change", { kind: "known-loss", lostBytes: 10 }, 9, false],
  ["its size is unknown", "change", { kind: "known-loss" }, 9, false],
])("whether a run promotes after a failed salvage if %s", (_, kind, loss, maxLagBytes, expected) => {
  expect(mayContinueWithoutSalvage([{ kind, salvage: { ifFailed: [loss] } }], maxLagBytes)).toBe(expected);
});
