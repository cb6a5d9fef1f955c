import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import type { FakeStep } from "../../../support/fake-service";
import { createRunnerHarness, type RunnerHarness } from "./runner-harness";

/**
 * Modelled on a switchover: the old primary is stopped and fenced, and a standby is promoted only if it has received
 * everything.
 */
const steps: readonly FakeStep[] = [
  { name: "stopped", undo: "by" },
  { name: "locked", undo: "by" },
  { name: "promoted", undo: "none", needs: { received: true }, takesBack: true },
  { name: "followed", undo: "by" },
];

/** The same steps, but rollback becomes impossible once another primary has been seen. */
const replaceable: readonly FakeStep[] = steps.map((step) =>
  step.undo === "by" && step.name !== "followed" ? { ...step, takesBack: true, undoEndedBy: { replaced: true } } : step,
);
const notSent = { kind: "not-sent", reason: createMessage("fake/not-sent") } as const;

/** Creates a harness whose replication link fails silently while the first step is sent. */
function createDeadLinkHarness(given = steps): RunnerHarness {
  const harness = createRunnerHarness(given, { received: true });
  harness.service.onSend = () => (harness.service.switches.received = false);
  return harness;
}

describe("automatic rollback when a step's precondition fails", () => {
  it("skips the step and rolls back earlier steps in reverse order, under the original approval", async () => {
    const harness = createDeadLinkHarness();
    const run = await harness.run();
    expect(harness.service.sends).toEqual(["turn on stopped", "turn on locked", "turn off locked", "turn off stopped"]);
    expect([run.state, run.verdict?.code]).toEqual(["undone", "recovery/taken-back"]);
    expect(run.steps.map(({ state, undoes }) => [state, undoes])).toEqual([
      ["kept", null],
      ["kept", null],
      ["skipped", null],
      ["skipped", null],
      ["kept", 1],
      ["kept", 0],
    ]);
    expect(run.steps[2]?.reason).toMatchObject({ code: "fake/other", facts: { name: "received" } });
    expect(harness.service.switches).toMatchObject({ stopped: false, locked: false, promoted: false });
    await expect(harness.planUndo(run.runId)).rejects.toThrow();
  });

  it("stops at a step whose rollback fails, leaves earlier steps in place and does not report success", async () => {
    const harness = createDeadLinkHarness();
    harness.service.faults.set("turn off locked", "problem-without-effect");
    const run = await harness.run();
    expect(harness.service.sends.at(-1)).toBe("turn off locked");
    expect([run.state, run.needsAcknowledgement]).toEqual(["failed", true]);
    expect(harness.service.switches).toMatchObject({ stopped: true, locked: true, promoted: false });
  });

  it("also rolls back if the cluster cannot be read just before the step", async () => {
    const harness = createRunnerHarness(steps, { received: true });
    harness.service.onLook = () => {
      if (harness.told.at(-1)?.steps[2]?.state === "checking") throw new Error("no look");
    };
    const run = await harness.run();
    expect(harness.service.sends.slice(2)).toEqual(["turn off locked", "turn off stopped"]);
    expect(run.state).toBe("undone");
  });

  it("rolls back if the step was certainly never sent, because its host is down or refused it", async () => {
    const harness = createRunnerHarness(steps, { received: true });
    harness.service.faults.set("turn on promoted", "not-sent");
    const run = await harness.run();
    expect(harness.service.sends.slice(2)).toEqual(["turn off locked", "turn off stopped"]);
    expect([run.state, run.steps[2]?.state, run.byHand]).toEqual(["undone", "skipped", null]);
  });

  it.each(["lost-without-effect", "problem-without-effect", "zero-without-effect", "throws-with-effect"] as const)(
    "never rolls back after the step was sent (%s), and gives manual instructions",
    async (fault) => {
      const harness = createRunnerHarness(steps, { received: true });
      harness.service.faults.set("turn on promoted", fault);
      const run = await harness.run();
      expect(harness.service.sends.filter((line) => line.startsWith("turn off"))).toEqual([]);
      const shown = ["turn off locked", "turn off stopped"].map((line) => ({
        node: "n1",
        runsAs: "root",
        shown: line,
      }));
      expect(run.byHand).toEqual(fault === "throws-with-effect" ? null : { isUnsent: false, commands: shown });
    },
  );

  it.each(["problem-without-effect", "zero-without-effect"] as const)(
    "rolls back earlier steps if the node reports that a step ended without effect: %s",
    async (fault) => {
      const harness = createRunnerHarness(
        steps.map((step) => (step.name === "locked" ? { ...step, takesBack: true } : step)),
        { received: true },
      );
      harness.service.faults.set("turn on locked", fault);
      const run = await harness.run();
      expect([run.state, run.steps[1]?.state]).toEqual(["undone", "broken"]);
      expect(harness.service.sends).toEqual(["turn on stopped", "turn on locked", "turn off stopped"]);
    },
  );

  it.each([false, true])(
    "rolls back a step with no observable effect, even if that effect already existed: %s",
    async (held) => {
      const harness = createRunnerHarness(
        [{ name: "held", undo: "by", isUnseen: true, takesBack: true }, steps[2] ?? { name: "", undo: "none" }],
        { held, received: true },
      );
      harness.service.faults.set("turn on promoted", "not-sent");
      const run = await harness.run();
      expect([run.state, harness.service.sends, run.byHand]).toEqual([
        "undone",
        ["turn on held", "turn off held"],
        null,
      ]);
    },
  );

  it.each([
    ["", "undone", () => false],
    [", even if a host is intermittently unreachable", "undone", (poll: number) => poll % 3 !== 0],
    [", but not if every poll is invalidated", "stopped", (poll: number) => poll > 6],
  ] as const)(
    "waits for the rollback's preconditions, such as a server that is slow to stop%s",
    async (_what, end, flaps) => {
      const harness = createRunnerHarness(
        [{ name: "stopped", undo: "by", takesBack: true, undoNeeds: { ended: true } }, ...steps.slice(1)],
        { ended: false, received: true },
      );
      harness.service.faults.set("turn on promoted", "not-sent");
      const from = harness.clock.monotonicMs();
      harness.service.onLook = () => (harness.service.switches.ended = harness.clock.monotonicMs() - from > 20_000);
      harness.options.hasFlapped = flaps;
      expect((await harness.run()).state).toBe(end);
      expect(harness.service.switches.stopped).toBe(end === "stopped");
    },
  );

  it.each([
    [12, "undone", false],
    [40, "stopped", true],
  ])("waits %i minutes for a server that is still stopping: %s", async (minutes, end, isStopped) => {
    const needs = { ended: true };
    const harness = createRunnerHarness(
      [{ name: "stopped", undo: "by", takesBack: true, undoNeeds: needs, undoAwaits: needs }, ...steps.slice(1)],
      { ended: false, received: true },
    );
    harness.service.faults.set("turn on promoted", "not-sent");
    const from = harness.clock.monotonicMs();
    harness.service.onLook = () =>
      (harness.service.switches.ended = harness.clock.monotonicMs() - from > minutes * 60_000);
    expect([(await harness.run()).state, harness.service.switches.stopped]).toEqual([end, isStopped]);
  });

  it("does not roll back once another primary was seen, even if later polls do not show it", async () => {
    const harness = createRunnerHarness(replaceable, { received: true, replaced: false });
    harness.service.onSend = () => Object.assign(harness.service.switches, { received: false, replaced: true });
    harness.service.onLook = () => {
      if (harness.told.at(-1)?.wayBackEndedBy) harness.service.switches.replaced = false;
    };
    const run = await harness.run();
    expect([run.state, run.verdict?.code, run.byHand]).toEqual(["failed", "recovery/way-back-ended", null]);
    expect(harness.service.sends).toEqual(["turn on stopped"]);
    // A manual undo is also refused, regardless of later readings.
    expect(run.undoObstacle?.code).toBe("recovery/way-back-ended");
    await expect(harness.planUndo(run.runId)).rejects.toThrow("recovery/way-back-ended");
  });

  it("marks a later manual undo as risky if some servers cannot be read, and lists them", async () => {
    const asks = { undoNeeds: { allRead: true }, undoAtOnce: { othersRead: true } };
    const harness = createRunnerHarness([{ name: "stopped", undo: "by", ...asks }, ...steps.slice(2)], {
      received: true,
      allRead: false,
      othersRead: true,
    });
    harness.service.onSend = () => void harness.runner.stop(harness.last().runId);
    const { runId, state } = await harness.run();
    expect(state).toBe("stopped");
    const attested = await harness.planUndo(runId);
    expect([attested.risk, attested.warnings.map(({ code }) => code), attested.confirmation]).toEqual([
      "R3",
      ["fake/other", "recovery/undo-attested"],
      { kind: "type", text: "fake: undo n1" },
    ]);
    harness.service.switches.allRead = true;
    const { risk, warnings } = await harness.planUndo(runId);
    expect([risk, warnings]).toEqual(["R2", []]);
    await expect(harness.approve(attested)).rejects.toThrow("recovery/plan-risk-changed");
    Object.assign(harness.service.switches, { allRead: false, othersRead: false });
    await expect(harness.planUndo(runId)).rejects.toThrow("fake/other");
  });

  it.each([
    [5_000, "undone", false],
    [600_000, "stopped", true],
  ])(
    "retries an unsent rollback command for up to a minute: %i ms without a connection",
    async (forMs, end, isStopped) => {
      const harness = createRunnerHarness(steps, { received: true });
      harness.service.faults.set("turn on promoted", "not-sent").set("turn off stopped", "not-sent");
      const from = harness.clock.monotonicMs();
      harness.service.onLook = () => {
        if (harness.clock.monotonicMs() - from > forMs) harness.service.faults.delete("turn off stopped");
      };
      const run = await harness.run();
      expect([run.state, harness.service.switches.stopped]).toEqual([end, isStopped]);
      expect(harness.service.sends.slice(0, 3)).toEqual(["turn on stopped", "turn on locked", "turn off locked"]);
      expect(run.steps.length).toBeLessThan(20);
    },
  );

  it("does not retry a rollback command that the node refused", async () => {
    const harness = createRunnerHarness(steps, { received: true });
    harness.service.refuses = true;
    harness.service.faults.set("turn on promoted", "not-sent").set("turn off stopped", "not-sent");
    const run = await harness.run();
    expect([run.state, harness.service.sends.at(-1)]).toEqual(["stopped", "turn off locked"]);
    expect(run.steps.filter(({ undoes }) => undoes !== null)).toHaveLength(2);
    expect(run.byHand?.commands.map(({ shown }) => shown)).toEqual(["turn off stopped"]);
  });

  it("does not send a step after the previous step's time-limited effect may have expired", async () => {
    const held: readonly FakeStep[] = [
      { name: "held", undo: "by", isUnseen: true, takesBack: true },
      { name: "promoted", undo: "none", awaits: { ready: true }, withinMs: 8_000 },
    ];
    for (const [readyMs, sent] of [
      [5_000, "turn on promoted"],
      [12_000, "turn off held"],
    ] as const) {
      const harness = createRunnerHarness(held, { ready: false });
      const from = harness.clock.monotonicMs();
      harness.service.onLook = () => (harness.service.switches.ready = harness.clock.monotonicMs() - from > readyMs);
      await harness.run();
      expect(harness.service.sends).toEqual(["turn on held", sent]);
    }
  });

  it("treats a step as not sent if the service's response proves that it was rejected", async () => {
    const harness = createRunnerHarness([...steps.slice(0, 2), { ...(steps[2] as FakeStep), unlessSaid: "NOGOOD" }], {
      received: true,
    });
    harness.service.faults.set("turn on promoted", "problem-without-effect");
    harness.service.output = "NOGOOD nobody to promote";
    const run = await harness.run();
    expect(harness.service.sends.slice(3)).toEqual(["turn off locked", "turn off stopped"]);
    expect([run.state, run.steps[2]?.state]).toEqual(["undone", "broken"]);
  });

  it("reports failure if a server is still running after a stop command, because it may still stop", async () => {
    const stop: FakeStep = { name: "stopped", undo: "by", takesBack: true, undoAwaits: { stopped: true } };
    const harness = createRunnerHarness([stop, { name: "started", undo: "none" }]);
    harness.service.faults.set("turn on stopped", "problem-without-effect");
    const run = await harness.run();
    expect([run.state, run.verdict?.code, run.steps[0]?.state]).toEqual(["failed", "fake/exit-1", "broken"]);
    expect(harness.service.sends).toEqual(["turn on stopped"]);
  });

  it("applies from each reversible step to the next irreversible one, so a restart never ends between stop and start", async () => {
    const harness = createRunnerHarness([
      { name: "one-stopped", undo: "by", takesBack: true },
      { name: "one-started", undo: "none" },
      { name: "two-stopped", undo: "by", takesBack: true },
      { name: "two-started", undo: "none" },
    ]);
    let isMissed = false;
    harness.service.onLook = () => {
      if (isMissed || harness.told.at(-1)?.steps[3]?.state !== "checking") return;
      isMissed = true;
      throw new Error("no look");
    };
    const run = await harness.run();
    expect(harness.service.sends.slice(3)).toEqual(["turn off two-stopped"]);
    // The first server was already restarted, which cannot be rolled back.
    expect([run.state, run.verdict?.code, run.byHand]).toEqual(["failed", "recovery/taken-back", null]);
  });

  it("sends nothing and gives manual instructions if the run has lost its host leases", async () => {
    const harness = createDeadLinkHarness();
    harness.options.lostAfter = 2;
    const run = await harness.run();
    expect([run.state, harness.service.sends.length, run.byHand?.isUnsent]).toEqual(["stopped", 2, true]);
    expect(run.byHand?.commands.map(({ shown }) => shown)).toEqual(["turn off locked", "turn off stopped"]);
  });

  it("does not roll back past an irreversible step", async () => {
    const harness = createDeadLinkHarness([{ name: "final", undo: "none" }, ...steps]);
    const run = await harness.run();
    expect(harness.service.sends.slice(3)).toEqual(["turn off locked", "turn off stopped"]);
    expect([run.state, run.undoObstacle?.code]).toEqual(["failed", "fake/undo-none"]);
  });

  it("leaves the run in doubt and does not resend if a rollback command's outcome is unknown", async () => {
    const harness = createDeadLinkHarness();
    harness.service.faults.set("turn off stopped", "lost-without-effect");
    const run = await harness.run();
    expect([run.state, run.steps.at(-1)?.state]).toEqual(["in-doubt", "unknown"]);
    expect(harness.service.sends.filter((line) => line === "turn off stopped")).toHaveLength(1);
  });
});

describe("an app that crashes during a run with automatic rollback, and restarts", () => {
  /** Crashes the process at this journal write. Returns null if the run finishes before that write. */
  async function crashAtWrite(
    write: number,
    when: "before" | "after",
    isStillHeld: boolean,
    harness = createRunnerHarness(steps, { received: true }),
  ): Promise<RunnerHarness | null> {
    harness.journal.killAt = { write, when };
    await harness.run().catch(() => undefined);
    if (harness.journal.lines.some(({ state }) => state === "done" || state === "undone")) return null;
    // A command that was never sent is withdrawn on its node, which proves that it did not run.
    for (const run of harness.journal.runs())
      for (const [at, { step }] of run.steps.entries())
        if (!harness.service.sends.includes(step.shown)) harness.service.memories.set(`${run.runId}.${at}`, notSent);
    harness.options.isStillHeld = isStillHeld;
    harness.restart();
    await harness.runner.rollBackInterruptedRuns();
    await harness.idle();
    return harness;
  }

  it("rolls back after any crash before the promotion was sent, if the leases are still held, and never after that", async () => {
    const ends = new Set<string>();
    for (const when of ["before", "after"] as const)
      for (let write = 1; write < 100; write += 1) {
        const harness = await crashAtWrite(write, when, true);
        if (harness === null) break;
        const { stopped } = harness.service.switches;
        expect([write, when, stopped]).toEqual([write, when, harness.service.sends.includes("turn on promoted")]);
        if (harness.journal.lines.length > 0) ends.add(harness.last().state);
      }
    expect([...ends].sort()).toEqual(["done", "refused", "stopped", "undone"]);
  });

  it("resumes the rollback after a crash at any point in it", async () => {
    const died = new Set<string>();
    for (const when of ["before", "after"] as const)
      for (let write = 1; write < 100; write += 1) {
        const harness = await crashAtWrite(write, when, true, createDeadLinkHarness());
        if (harness === null) break;
        const { stopped, locked } = harness.service.switches;
        expect([write, when, stopped, locked]).toEqual([write, when, false, false]);
        const left = harness.journal.lines[write - (when === "before" ? 2 : 1)];
        died.add(left?.steps.map(({ undoes, state }) => (undoes === null ? "" : state)).join("") ?? "");
      }
    expect([...died]).toEqual(expect.arrayContaining(["waitingwaiting", "keptwaiting", "keptsent"]));
  });

  /** Crashes the process right after the journal records that this step is being sent. */
  async function crashWhileSending(at: number, given: readonly FakeStep[]): Promise<RunnerHarness> {
    for (let write = 1; write < 60; write += 1) {
      const harness = createRunnerHarness(given, { received: true, replaced: false });
      harness.journal.killAt = { write, when: "after" };
      await harness.run().catch(() => undefined);
      if (harness.journal.lines.at(-1)?.steps[at]?.state !== "sent") continue;
      // The fake executor keeps running after the crash. With a real node, this command would never have been sent.
      const { name = "" } = given[at] ?? {};
      harness.service.sends.splice(0, Infinity, ...harness.service.sends.filter((line) => line !== `turn on ${name}`));
      harness.service.switches[name] = false;
      harness.options.isStillHeld = true;
      return harness;
    }
    throw new Error("never sent");
  }

  it.each(["at once", "later"])(
    "does not roll back if another primary was seen during resolution, even if the host reports %s that the promotion never ran",
    async (when) => {
      const harness = await crashWhileSending(2, replaceable);
      const recordOutcome = (): unknown => harness.service.memories.set(`${harness.last().runId}.2`, notSent);
      if (when === "at once") recordOutcome();
      harness.service.switches.replaced = true;
      let polls = 0;
      harness.service.onLook = () => {
        polls += 1;
        if (polls > 1) recordOutcome();
        if (polls > 2) harness.service.switches.replaced = false;
      };
      harness.restart();
      await harness.runner.rollBackInterruptedRuns();
      await harness.idle();
      expect([harness.last().state, harness.service.sends]).toEqual(["stopped", ["turn on stopped", "turn on locked"]]);
      await expect(harness.planUndo(harness.last().runId)).rejects.toThrow("recovery/way-back-ended");
    },
  );

  it.each([createMessage("fake/exit-1"), null])(
    "restarts a server that was slow to stop, once it has stopped: %j",
    async (problem) => {
      const [stop, ...others] = replaceable;
      // While the server is stopping, it is neither serving nor stopped.
      const slow: FakeStep = { ...(stop as FakeStep), undoAwaits: { ended: true }, undoShows: { serves: true } };
      const harness = await crashWhileSending(0, [slow, ...others]);
      harness.service.sends.push("turn on stopped");
      harness.service.onSend = () => (harness.service.switches.serves = true);
      harness.service.memories.set(`${harness.last().runId}.0`, { kind: "answered", output: "", problem });
      const from = harness.clock.monotonicMs();
      harness.service.onLook = () => (harness.service.switches.ended = harness.clock.monotonicMs() - from > 20_000);
      harness.restart();
      await harness.runner.rollBackInterruptedRuns();
      await harness.idle();
      expect([harness.last().state, harness.service.sends.at(-1)]).toEqual(["undone", "turn off stopped"]);
    },
  );

  it("sends nothing and gives manual instructions if another run may have held the hosts since", async () => {
    // Write 9 is the promotion's first journal line, when the step is checked but not yet sent.
    const harness = await crashAtWrite(9, "after", false);
    expect(harness?.service.sends).toEqual(["turn on stopped", "turn on locked"]);
    expect([harness?.last().state, harness?.last().byHand?.isUnsent]).toEqual(["stopped", true]);
  });

  it.each([
    ["had stopped it", false],
    ["had stopped it and then acknowledged it", true],
  ])("does not roll back if the operator %s", async (_what, isAcknowledged) => {
    const harness = createRunnerHarness(steps, { received: true });
    harness.service.onSend = () => void harness.runner.stop(harness.last().runId);
    // Write 6 falls between the stop request and the end of the run.
    harness.journal.killAt = { write: 6, when: "after" };
    await harness.run().catch(() => undefined);
    harness.options.isStillHeld = true;
    harness.restart();
    const { state, runId, acts } = harness.last();
    expect([state, acts.at(-1)?.kind]).toEqual(["stopped", "stop-asked"]);
    if (isAcknowledged) harness.runner.acknowledge(runId, "seen");
    await harness.runner.rollBackInterruptedRuns();
    await harness.idle();
    expect(harness.service.sends).toEqual(["turn on stopped"]);
  });

  it("does not roll back if the operator acknowledged the run while the hosts were being queried", async () => {
    const harness = createRunnerHarness(steps, { received: true });
    harness.journal.killAt = { write: 6, when: "after" };
    await harness.run().catch(() => undefined);
    harness.options.isStillHeld = true;
    harness.restart();
    const takenUp = harness.runner.rollBackInterruptedRuns();
    harness.runner.acknowledge(harness.last().runId, "seen");
    await takenUp;
    await harness.idle();
    expect([harness.last().state, harness.service.sends]).toEqual(["stopped", ["turn on stopped"]]);
  });
});
