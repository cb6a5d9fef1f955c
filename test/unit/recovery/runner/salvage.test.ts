import { expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { getRunStateKey, hasLostData, listRunNotes } from "../../../../contract/logic/run-caveat";
import { salvagePart } from "../../../../contract/logic/salvage";
import { runRecordSchema } from "../../../../contract/model/recovery";
import { assessMissingWrites } from "../../../../main/engines/shared/safety/leader-replacement";
import { planLogSalvage } from "../../../../main/engines/shared/safety/salvage";
import type { SendFault } from "../../../support/fake-service";
import { createRunnerHarness } from "./runner-harness";

const message = createMessage("fake/loses");

function createFailover(fault: SendFault = "none", bytes = 100, areUnconfirmed = false) {
  const loss = assessMissingWrites({ message, bytes, areUnconfirmed });
  const { effects = [] } = planLogSalvage({ leader: "a", successor: "b", loss, salvage: { steps: [] } });
  const harness = createRunnerHarness([
    { name: "fenced", undo: "by" },
    { name: "salvaged", undo: "needless", part: salvagePart, effects },
    { name: "promoted", undo: "none" },
  ]);
  harness.service.faults.set("turn on salvaged", fault);
  return harness;
}

it("rates a failover with a salvage as an interruption, and reports the salvage", async () => {
  const run = runRecordSchema.parse(await createFailover().run());
  expect([run.risk, getRunStateKey(run)]).toEqual(["R2", "done"]);
  expect(listRunNotes(run).map(([, detail]) => detail.code)).toEqual(["safety/salvage.done"]);
});

it.each(["not-sent", "problem-without-effect", "zero-without-effect"] as const)(
  "promotes after a failed salvage (%s) only once the loss is approved",
  async (fault) => {
    const harness = createFailover(fault);
    const first = await harness.run();
    expect(first).toMatchObject({ state: "failed", verdict: { code: "safety/salvage.failed" } });
    expect([harness.service.switches["promoted"], listRunNotes(first)]).toEqual([false, []]);
    harness.runner.acknowledge(first.runId, "");
    expect(await harness.plan()).toMatchObject({ risk: "R3", warnings: [{ code: "safety/salvage.retried" }, message] });
    const second = await harness.run();
    expect([getRunStateKey(second), hasLostData(second)]).toEqual(["done-partly", true]);
    expect((await harness.plan()).risk).toBe("R2");
  },
);

it("leaves the salvage out after two runs without a promotion", async () => {
  const harness = createFailover("problem-without-effect");
  harness.service.faults.set("turn on promoted", "problem-without-effect");
  for (const note of ["first", "second"]) harness.runner.acknowledge((await harness.run()).runId, note);
  expect(await harness.plan()).toMatchObject({ risk: "R3", steps: { length: 2 } });
});

it.each([
  ["within the lag limit", createFailover("not-sent"), true],
  ["beyond the lag limit", createFailover("not-sent", 2 ** 30), false],
  ["of unconfirmed writes", createFailover("not-sent", 2 ** 30, true), true],
  ["that may still be running", createFailover("lost-without-effect"), false],
])("an automatic failover after a failed salvage %s", async (_what, harness, isPromoted) => {
  await harness.runner.approveAutomatically(await harness.plan(), "", () => true, {});
  await harness.idle();
  expect(harness.service.switches["promoted"]).toBe(isPromoted);
});

it("states the loss, instead of refusing, if a host forbids the salvage", async () => {
  const harness = createFailover();
  harness.service.performer.verify = (_node, effects) =>
    Promise.resolve(JSON.stringify(effects).includes("salvaged") ? [createMessage("fake/exit-1")] : []);
  expect(await harness.plan()).toMatchObject({
    risk: "R3",
    steps: { length: 2 },
    warnings: [message, { code: "safety/salvage.impossible", facts: { salvageObstacle: "fake/exit-1" } }],
  });
});
