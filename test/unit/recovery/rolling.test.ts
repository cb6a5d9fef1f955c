import { describe, expect, it } from "vitest";
import { getRollingProgress } from "../../../contract/logic/turns";
import type { FakeStep } from "../../support/fake-service";
import { world, type World } from "./world";

const steps = ["a", "b", "c"].flatMap((turnOf): readonly FakeStep[] => [
  { name: `stop-${turnOf}`, undo: "by", takesBack: true, turnOf },
  { name: `start-${turnOf}`, undo: "none", turnOf },
]);

function stopAt(made: World, name: string): void {
  made.service.onSend = (line) => void (line === `turn on ${name}` && made.runner.stop(made.last().runId));
}

async function goOn(made: World): Promise<void> {
  const { runId } = made.runner.acknowledge(made.last().runId, "seen");
  const answer = await made.runner.planRest(runId);
  if (answer.state === "refused") throw new Error(JSON.stringify(answer.objections));
  await made.approve(answer.plan);
  await made.idle();
}

describe("a rolling operation", () => {
  it("honours a stop request only after the current server is running again", async () => {
    const made = world(steps);
    stopAt(made, "stop-a");
    expect((await made.run()).state).toBe("stopped");
    expect(made.service.sends).toEqual(["turn on stop-a", "turn on start-a"]);
  });

  it("does not stop a server if the stop request arrives during preparation", async () => {
    const made = world([{ name: "hand-over-a", undo: "by", turnOf: "a" }, ...steps]);
    stopAt(made, "hand-over-a");
    await made.run();
    expect(made.service.sends).toEqual(["turn on hand-over-a"]);
  });

  it("resumes with the remaining members after any number of interruptions, including an app restart", async () => {
    const made = world(steps);
    stopAt(made, "stop-a");
    await made.run();
    made.restart();
    stopAt(made, "start-b");
    await goOn(made);
    expect(getRollingProgress(made.last())).toEqual({ done: ["a", "b"], left: ["c"] });
    await goOn(made);
    expect([made.last().state, getRollingProgress(made.last())]).toEqual(["done", null]);
    expect(made.service.sends).toEqual(steps.map(({ name }) => `turn on ${name}`));
  });

  it.each(["not-sent", "lost-without-effect", "problem-without-effect"] as const)(
    "does not count a member as done if its last step ended with %s",
    async (fault) => {
      const made = world(steps);
      made.service.faults.set("turn on start-b", fault);
      expect(getRollingProgress(await made.run())).toEqual({ done: ["a"], left: ["b", "c"] });
    },
  );

  it("does not resume a run that a later run has superseded", async () => {
    const made = world(steps);
    stopAt(made, "stop-a");
    const { runId } = await made.run();
    await goOn(made);
    expect(await made.runner.planRest(runId)).toMatchObject({ objections: [{ code: "recovery/rest-overtaken" }] });
  });
});
