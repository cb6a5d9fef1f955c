import { expect, it } from "vitest";
import { listPlanFacts } from "../../../../contract/logic/plan-facts";
import { createRunnerHarness } from "./runner-harness";

it("offers no undo for the steps that are sent after a promotion", async () => {
  const harness = createRunnerHarness([
    { name: "promote", undo: "none", promotes: "b" },
    { name: "follow", undo: "by" },
  ]);
  harness.service.onSend = (line) => void (line === "turn on promote" && harness.runner.stop(harness.last().runId));
  const stopped = await harness.run();
  harness.runner.acknowledge(stopped.runId, "seen");

  const { plan } = await harness.runner.planRest(stopped.runId);
  expect(listPlanFacts(plan).at(-1).answer.code).toBe("recovery/fact.no");
  await harness.approve(plan);
  await harness.idle();

  expect(harness.service.sends).toEqual(["turn on promote", "turn on follow"]);
  expect(await harness.runner.planUndo(harness.last().runId)).toEqual({
    state: "refused",
    objections: [stopped.steps[0].step.undo.reason],
  });
});
