import { describe, expect, it } from "vitest";
import { getRollingProgress } from "../../../../contract/logic/rolling-progress";
import type { FakeStep } from "../../../support/fake-service";
import { createRunnerHarness, type RunnerHarness } from "./runner-harness";

const steps = ["a", "b", "c"].flatMap((turnOf): readonly FakeStep[] => [
  { name: `stop-${turnOf}`, undo: "by", takesBack: true, turnOf },
  { name: `start-${turnOf}`, undo: "none", turnOf },
]);

function stopAt(harness: RunnerHarness, name: string): void {
  harness.service.onSend = (line) => void (line === `turn on ${name}` && harness.runner.stop(harness.last().runId));
}

async function goOn(harness: RunnerHarness): Promise<void> {
  const { runId } = harness.runner.acknowledge(harness.last().runId, "seen");
  const answer = await harness.runner.planRest(runId);
  if (answer.state === "refused") throw new Error(JSON.stringify(answer.objections));
  await harness.approve(answer.plan);
  await harness.idle();
}

describe("a rolling operation", () => {
  it("honours a stop request only after the current server is running again", async () => {
    const harness = createRunnerHarness(steps);
    stopAt(harness, "stop-a");
    expect((await harness.run()).state).toBe("stopped");
    expect(harness.service.sends).toEqual(["turn on stop-a", "turn on start-a"]);
  });

  it("does not stop a server if the stop request arrives during preparation", async () => {
    const harness = createRunnerHarness([{ name: "hand-over-a", undo: "by", turnOf: "a" }, ...steps]);
    stopAt(harness, "hand-over-a");
    await harness.run();
    expect(harness.service.sends).toEqual(["turn on hand-over-a"]);
  });

  it("resumes with the remaining members after any number of interruptions, including an app restart", async () => {
    const harness = createRunnerHarness(steps);
    stopAt(harness, "stop-a");
    await harness.run();
    harness.restart();
    stopAt(harness, "start-b");
    await goOn(harness);
    expect(getRollingProgress(harness.last())).toEqual({ done: ["a", "b"], left: ["c"] });
    await goOn(harness);
    expect([harness.last().state, getRollingProgress(harness.last())]).toEqual(["done", null]);
    expect(harness.service.sends).toEqual(steps.map(({ name }) => `turn on ${name}`));
  });

  it.each(["not-sent", "lost-without-effect", "problem-without-effect"] as const)(
    "does not count a member as done if its last step ended with %s",
    async (fault) => {
      const harness = createRunnerHarness(steps);
      harness.service.faults.set("turn on start-b", fault);
      expect(getRollingProgress(await harness.run())).toEqual({ done: ["a"], left: ["b", "c"] });
    },
  );

  it("does not resume a run that a later run has superseded", async () => {
    const harness = createRunnerHarness(steps);
    stopAt(harness, "stop-a");
    const { runId } = await harness.run();
    await goOn(harness);
    expect(await harness.runner.planRest(runId)).toMatchObject({ objections: [{ code: "recovery/rest-overtaken" }] });
  });
});
