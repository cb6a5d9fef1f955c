import { expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { assessRunLoss, describeLoss } from "../../../../contract/logic/data-loss";
import { getRunStateKey } from "../../../../contract/logic/run-caveat";
import type { LossComparison, PlanEffect } from "../../../../contract/model/plan-effects";
import { runRecordSchema } from "../../../../contract/model/recovery";
import { stateLostProtection } from "../../../../main/engines/api/plan-parts";
import { countExtraTransactions } from "../../../../main/engines/mysql/recovery/history";
import { createRunnerHarness } from "./runner-harness";

const message = createMessage("fake/loses");
const reason = createMessage("fake/exit-1");
const unsent: PlanEffect = { kind: "unreplicated-writes", message, unsentBy: "a" };

/** Runs a failover, adds the comparisons afterwards, and returns the run as the journal has it. */
async function failOver(effects: readonly PlanEffect[], ...comparisons: readonly Partial<LossComparison>[]) {
  const harness = createRunnerHarness([{ name: "promoted", undo: "none", effects }]);
  const { clusterId } = await harness.run();
  const usual: LossComparison = {
    member: "a",
    successor: "b",
    measuredMs: 1,
    count: 0,
    unit: "transactions",
    doubts: [],
  };
  for (const one of comparisons) harness.runner.addComparison(clusterId, { ...usual, ...one });
  return runRecordSchema.parse(harness.runner.runs(clusterId).at(-1));
}

it.each([
  ["no comparison", [], "unknown", ["recovery/loss.unknown", "fake/loses"]],
  ["nothing stranded", [{}], "none", ["incident/loss.nothing"]],
  ["19 stranded", [{ count: 19 }], "lost", ["incident/loss.amount"]],
  ["19 stranded keys", [{ count: 19, unit: "keys" }], "lost", ["incident/loss.keys"]],
  ["a failure", [{ count: null, doubts: [reason] }], "unknown", ["recovery/loss.unknown", "fake/loses", "fake/exit-1"]],
  ["a partial read", [{ doubts: [reason] }], "unknown", ["recovery/loss.unknown", "fake/exit-1"]],
  ["a log that is not durable", [{ crashDoubt: reason }], "unknown", ["recovery/loss.unknown", "fake/exit-1"]],
  ["another member", [{ member: "c" }], "unknown", ["recovery/loss.unknown", "fake/loses"]],
  ["a count, then a repair by hand", [{ count: 19 }, { count: 0 }, { count: null }], "lost", ["incident/loss.amount"]],
] as const)("answers for an unread leader after %s", async (_what, comparisons, answer, codes) => {
  const loss = assessRunLoss(await failOver([unsent], ...(comparisons as readonly Partial<LossComparison>[])));
  expect([loss.answer, describeLoss(loss).map(({ code }) => code)]).toEqual([answer, codes]);
});

it("gives a lower bound while a doubt remains, and marks the run", async () => {
  const run = await failOver([unsent, { kind: "missing-data", message: reason }], { count: 19 });
  expect(assessRunLoss(run)).toMatchObject({ amount: { count: 19, isLowerBound: true }, doubts: [reason] });
  expect(getRunStateKey(run)).toBe("done-with-loss");
});

it("replaces the plan's estimate with the count", async () => {
  const run = await failOver([{ ...unsent, kind: "known-loss", lostCount: 3 }], { count: 19 });
  expect(assessRunLoss(run)).toMatchObject({ amount: { count: 19, isLowerBound: false }, losses: [] });
});

it("does not take a replication filter for a loss", async () => {
  const run = await failOver([{ kind: "missing-data", message }]);
  expect([assessRunLoss(run).answer, getRunStateKey(run)]).toEqual(["unknown", "done"]);
});

it("does not take the silence of an old journal for proof", async () => {
  const run = await failOver([]);
  expect([assessRunLoss(run).answer, assessRunLoss({ ...run, areEffectsUnknown: true }).answer]).toEqual([
    "none",
    "unknown",
  ]);
});

it.each([
  ["0-1-25", "0-1-20,0-2-22"],
  ["0-1-25", "0-1-20,0-2-90"],
  ["0-1-25,0-2-20", "0-1-10,0-2-23"],
  ["0-1-25,0-2-20", "0-1-10,0-2-20,0-3-40"],
])("counts five stranded MariaDB transactions in %s, whatever the successor %s has written since", (own, held) => {
  expect(countExtraTransactions(own, held)).toBe(5);
});

it("doubts no write after a run that only gave up a protection", async () => {
  const run = await failOver(stateLostProtection(message).effects);
  expect([run.risk, assessRunLoss(run).answer]).toEqual(["R3", "none"]);
});
