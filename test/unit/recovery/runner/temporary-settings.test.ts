import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import type { FakeStep } from "../../../support/fake-service";
import { createRunnerHarness } from "./runner-harness";

const steps: readonly FakeStep[] = [
  { name: "paused", undo: "by", isTemporary: true },
  { name: "stopped", undo: "by", takesBack: true },
  { name: "started", undo: "none" },
  { name: "checked", undo: "needless" },
  { name: "resumed", undo: "needless", reverses: "paused", waits: true, until: { paused: false } },
];
const faults = ["not-sent", "problem-without-effect", "zero-without-effect", "lost-without-effect"] as const;

describe("a setting that a run changes for its own duration", () => {
  it("is restored once by a run that succeeds", async () => {
    const harness = createRunnerHarness(steps);
    expect((await harness.plan()).warnings.map(({ code }) => code)).toContain("recovery/warning.restores");
    expect((await harness.run()).state).toBe("done");
    expect(harness.service.sends.filter((line) => line === "turn off paused")).toHaveLength(1);
  });

  it.each(["stopped", "started", "checked"].flatMap((name) => faults.map((fault) => [name, fault] as const)))(
    "is restored before the run's end is announced, if the step %s fails with %s",
    async (name, fault) => {
      const harness = createRunnerHarness(steps);
      harness.service.faults.set(`turn on ${name}`, fault);
      const { state } = await harness.run();
      expect([state === "done", harness.service.switches.paused]).toEqual([false, false]);
      const firstEnded = harness.told.find(({ endedAt }) => endedAt !== null);
      expect(firstEnded?.steps.at(-1)).toMatchObject({ state: "kept", step: { shown: "turn off paused" } });
    },
  );

  it("is restored after the operator stops the run", async () => {
    const harness = createRunnerHarness(steps);
    harness.service.onSend = (line) => line === "turn on paused" && harness.runner.stop(harness.last().runId);
    expect((await harness.run()).state).toBe("stopped");
    expect(harness.service.sends).toEqual(["turn on paused", "turn off paused"]);
  });

  it("is restored although another server has taken over", async () => {
    const guarded = steps.map((step) =>
      step.name === "stopped" ? { ...step, undoEndedBy: { replaced: true } } : step,
    );
    const harness = createRunnerHarness(guarded);
    harness.service.onSend = (line) => (harness.service.switches.replaced ||= line === "turn on stopped");
    expect((await harness.run()).verdict?.code).toBe("recovery/way-back-ended");
    expect(harness.service.switches).toMatchObject({ paused: false, stopped: true });
  });

  it("is named in the verdict if it cannot be restored", async () => {
    const harness = createRunnerHarness(steps);
    harness.service.faults.set("turn off paused", "problem-without-effect");
    expect(await harness.run()).toMatchObject({
      state: "failed",
      verdict: { code: "recovery/not-restored", facts: { changedAt: 1 } },
    });
  });

  it.each([true, false])("is restored after a crash at any point (lease still held: %s)", async (isStillHeld) => {
    let pausedCrashes = 0;
    for (const when of ["before", "after"] as const)
      for (let write = 1; write < 100; write += 1) {
        const harness = createRunnerHarness(steps);
        harness.journal.killAt = { write, when };
        await harness.run().catch(() => undefined);
        if (harness.journal.lines.some(({ state }) => state === "done")) break;
        for (const run of harness.journal.runs())
          for (const [at, { step }] of run.steps.entries())
            if (!harness.service.sends.includes(step.shown))
              harness.service.memories.set(`${run.runId}.${at}`, {
                kind: "not-sent",
                reason: createMessage("fake/no"),
              });
        if (harness.service.switches.paused) pausedCrashes += 1;
        harness.options.isStillHeld = isStillHeld;
        harness.restart();
        await harness.runner.rollBackInterruptedRuns();
        await harness.idle();
        expect([write, when, harness.service.switches.paused]).toEqual([write, when, false]);
      }
    expect(pausedCrashes).toBeGreaterThan(10);
  });
});
