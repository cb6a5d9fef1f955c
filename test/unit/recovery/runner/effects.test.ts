import { expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { getRunStateKey, listRunNotes } from "../../../../contract/logic/run-caveat";
import type { PlanEffect } from "../../../../contract/model/plan-effects";
import { runRecordSchema } from "../../../../contract/model/recovery";
import { createRunnerHarness } from "./runner-harness";
import type { RecoveryError } from "../../../../main/recovery/runner/recovery-error";

const message = createMessage("fake/loses");
const lose = (lostBytes?: number): PlanEffect => ({ kind: "known-loss", message, lostBytes });
const createFailover = (effects: readonly PlanEffect[]) =>
  createRunnerHarness([{ name: "promoted", undo: "none", effects }]);

it("rates and shows a known loss, and repeats it after the run", async () => {
  const harness = createFailover([lose(100)]);
  expect(await harness.plan()).toMatchObject({ risk: "R3", warnings: [message] });
  const run = runRecordSchema.parse(await harness.run());
  expect([getRunStateKey(run), listRunNotes(run)]).toEqual([
    "done-with-loss",
    [[createMessage("recovery/note.lost"), message]],
  ]);
});

it("reports no loss if nothing was promoted", async () => {
  const harness = createFailover([lose(100)]);
  harness.service.faults.set("turn on promoted", "problem-without-effect");
  expect(listRunNotes(await harness.run())).toEqual([]);
});

it.each([
  [110, "approved"],
  [200, "recovery/plan-loss-changed"],
])("approving a loss of 100 bytes that is now %i: %s", async (bytes, outcome) => {
  const effects = [lose(100)];
  const harness = createFailover(effects);
  const plan = await harness.plan();
  effects[0] = lose(bytes);
  expect(
    await harness.approve(plan).then(
      ({ state }) => state,
      (error: unknown) => (error as RecoveryError).sentence.code,
    ),
  ).toBe(outcome);
});

it.each([
  ["within the limit", [lose(100)], undefined, true],
  ["over the limit", [lose(101)], undefined, false],
  ["of unknown size", [lose()], undefined, false],
  ["beside another risk", [lose(1), { kind: "possible-loss", message }], undefined, false],
  ["within the limit, after a power-off", [lose(100), { kind: "second-leader", message }], "n1", true],
  ["over the limit, after a power-off", [lose(101), { kind: "second-leader", message }], "n1", false],
] as const)("automatic failover with a loss %s", async (_what, effects, powersOff, isAccepted) => {
  const harness = createFailover(effects);
  const plan = { ...(await harness.plan()), powersOff };
  expect(harness.runner.explainManualApproval(plan, { maxLagBytes: 100, powersOff }) === null).toBe(isAccepted);
  expect(harness.runner.explainManualApproval(plan)?.code).toBe("recovery/for-a-person");
});

it("checks the limit again at approval", async () => {
  const effects = [lose(100)];
  const harness = createFailover(effects);
  const plan = await harness.plan();
  effects[0] = lose(101);
  await expect(harness.runner.approveAutomatically(plan, "", () => true, { maxLagBytes: 100 })).rejects.toThrow();
  expect(harness.service.sends).toEqual([]);
});
