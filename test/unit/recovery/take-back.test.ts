import { describe, expect, it } from "vitest";
import { createMessage } from "../../../contract/i18n/message";
import type { FakeStep } from "../../support/fake-service";
import { world, type World } from "./world";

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
function overDeadLink(given = steps): World {
  const here = world(given, { received: true });
  here.service.onSend = () => (here.service.switches.received = false);
  return here;
}

describe("automatic rollback when a step's precondition fails", () => {
  it("skips the step and rolls back earlier steps in reverse order, under the original approval", async () => {
    const here = overDeadLink();
    const run = await here.run();
    expect(here.service.sends).toEqual(["turn on stopped", "turn on locked", "turn off locked", "turn off stopped"]);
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
    expect(here.service.switches).toMatchObject({ stopped: false, locked: false, promoted: false });
    await expect(here.planUndo(run.runId)).rejects.toThrow();
  });

  it("stops at a step whose rollback fails, leaves earlier steps in place and does not report success", async () => {
    const here = overDeadLink();
    here.service.faults.set("turn off locked", "problem-without-effect");
    const run = await here.run();
    expect(here.service.sends.at(-1)).toBe("turn off locked");
    expect([run.state, run.needsAcknowledgement]).toEqual(["failed", true]);
    expect(here.service.switches).toMatchObject({ stopped: true, locked: true, promoted: false });
  });

  it("also rolls back if the cluster cannot be read just before the step", async () => {
    const here = world(steps, { received: true });
    here.service.onLook = () => {
      if (here.told.at(-1)?.steps[2]?.state === "checking") throw new Error("no look");
    };
    const run = await here.run();
    expect(here.service.sends.slice(2)).toEqual(["turn off locked", "turn off stopped"]);
    expect(run.state).toBe("undone");
  });

  it("rolls back if the step was certainly never sent, because its host is down or refused it", async () => {
    const here = world(steps, { received: true });
    here.service.faults.set("turn on promoted", "not-sent");
    const run = await here.run();
    expect(here.service.sends.slice(2)).toEqual(["turn off locked", "turn off stopped"]);
    expect([run.state, run.steps[2]?.state, run.byHand]).toEqual(["undone", "skipped", null]);
  });

  it.each(["lost-without-effect", "problem-without-effect", "zero-without-effect", "throws-with-effect"] as const)(
    "never rolls back after the step was sent (%s), and gives manual instructions",
    async (fault) => {
      const here = world(steps, { received: true });
      here.service.faults.set("turn on promoted", fault);
      const run = await here.run();
      expect(here.service.sends.filter((line) => line.startsWith("turn off"))).toEqual([]);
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
      const here = world(
        steps.map((step) => (step.name === "locked" ? { ...step, takesBack: true } : step)),
        { received: true },
      );
      here.service.faults.set("turn on locked", fault);
      const run = await here.run();
      expect([run.state, run.steps[1]?.state]).toEqual(["undone", "broken"]);
      expect(here.service.sends).toEqual(["turn on stopped", "turn on locked", "turn off stopped"]);
    },
  );

  it.each([false, true])(
    "rolls back a step with no observable effect, even if that effect already existed: %s",
    async (held) => {
      const here = world(
        [{ name: "held", undo: "by", isUnseen: true, takesBack: true }, steps[2] ?? { name: "", undo: "none" }],
        { held, received: true },
      );
      here.service.faults.set("turn on promoted", "not-sent");
      const run = await here.run();
      expect([run.state, here.service.sends, run.byHand]).toEqual(["undone", ["turn on held", "turn off held"], null]);
    },
  );

  it.each([
    ["", "undone", () => false],
    [", beside a host that comes and goes", "undone", (look: number) => look % 3 !== 0],
    [", but not where no look stands", "stopped", (look: number) => look > 6],
  ] as const)("waits for the rollback's preconditions, such as a server that is slow to stop%s", async (_what, end, flaps) => {
    const here = world(
      [{ name: "stopped", undo: "by", takesBack: true, undoNeeds: { ended: true } }, ...steps.slice(1)],
      { ended: false, received: true },
    );
    here.service.faults.set("turn on promoted", "not-sent");
    const from = here.clock.monotonicMs();
    here.service.onLook = () => (here.service.switches.ended = here.clock.monotonicMs() - from > 20_000);
    here.options.hasFlapped = flaps;
    expect((await here.run()).state).toBe(end);
    expect(here.service.switches.stopped).toBe(end === "stopped");
  });

  it.each([
    [12, "undone", false],
    [40, "stopped", true],
  ])("waits %i minutes for a server that is still stopping: %s", async (minutes, end, isStopped) => {
    const needs = { ended: true };
    const here = world(
      [{ name: "stopped", undo: "by", takesBack: true, undoNeeds: needs, undoAwaits: needs }, ...steps.slice(1)],
      { ended: false, received: true },
    );
    here.service.faults.set("turn on promoted", "not-sent");
    const from = here.clock.monotonicMs();
    here.service.onLook = () => (here.service.switches.ended = here.clock.monotonicMs() - from > minutes * 60_000);
    expect([(await here.run()).state, here.service.switches.stopped]).toEqual([end, isStopped]);
  });

  it("does not roll back once another primary was seen, even if later polls do not show it", async () => {
    const here = world(replaceable, { received: true, replaced: false });
    here.service.onSend = () => Object.assign(here.service.switches, { received: false, replaced: true });
    here.service.onLook = () => {
      if (here.told.at(-1)?.wayBackEndedBy) here.service.switches.replaced = false;
    };
    const run = await here.run();
    expect([run.state, run.verdict?.code, run.byHand]).toEqual(["failed", "recovery/way-back-ended", null]);
    expect(here.service.sends).toEqual(["turn on stopped"]);
    // A manual undo is also refused, regardless of later readings.
    expect(run.undoObstacle?.code).toBe("recovery/way-back-ended");
    await expect(here.planUndo(run.runId)).rejects.toThrow("recovery/way-back-ended");
  });

  it("marks a later manual undo as risky if some servers cannot be read, and lists them", async () => {
    const asks = { undoNeeds: { allRead: true }, undoAtOnce: { othersRead: true } };
    const here = world([{ name: "stopped", undo: "by", ...asks }, ...steps.slice(2)], {
      received: true,
      allRead: false,
      othersRead: true,
    });
    here.service.onSend = () => void here.runner.stop(here.last().runId);
    const { runId, state } = await here.run();
    expect(state).toBe("stopped");
    const attested = await here.planUndo(runId);
    expect([attested.risk, attested.warnings.map(({ code }) => code), attested.confirmation]).toEqual([
      "R3",
      ["fake/other", "recovery/undo-attested"],
      { kind: "type", text: "fake: undo n1" },
    ]);
    here.service.switches.allRead = true;
    const { risk, warnings } = await here.planUndo(runId);
    expect([risk, warnings]).toEqual(["R2", []]);
    await expect(here.approve(attested)).rejects.toThrow("recovery/plan-risk-changed");
    Object.assign(here.service.switches, { allRead: false, othersRead: false });
    await expect(here.planUndo(runId)).rejects.toThrow("fake/other");
  });

  it.each([
    [5_000, "undone", false],
    [600_000, "stopped", true],
  ])(
    "retries an unsent rollback command for up to a minute: %i ms without a connection",
    async (forMs, end, isStopped) => {
      const here = world(steps, { received: true });
      here.service.faults.set("turn on promoted", "not-sent").set("turn off stopped", "not-sent");
      const from = here.clock.monotonicMs();
      here.service.onLook = () => {
        if (here.clock.monotonicMs() - from > forMs) here.service.faults.delete("turn off stopped");
      };
      const run = await here.run();
      expect([run.state, here.service.switches.stopped]).toEqual([end, isStopped]);
      expect(here.service.sends.slice(0, 3)).toEqual(["turn on stopped", "turn on locked", "turn off locked"]);
      expect(run.steps.length).toBeLessThan(20);
    },
  );

  it("does not retry a rollback command that the node refused", async () => {
    const here = world(steps, { received: true });
    here.service.refuses = true;
    here.service.faults.set("turn on promoted", "not-sent").set("turn off stopped", "not-sent");
    const run = await here.run();
    expect([run.state, here.service.sends.at(-1)]).toEqual(["stopped", "turn off locked"]);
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
      const here = world(held, { ready: false });
      const from = here.clock.monotonicMs();
      here.service.onLook = () => (here.service.switches.ready = here.clock.monotonicMs() - from > readyMs);
      await here.run();
      expect(here.service.sends).toEqual(["turn on held", sent]);
    }
  });

  it("treats a step as not sent if the service's response proves that it was rejected", async () => {
    const here = world([...steps.slice(0, 2), { ...(steps[2] as FakeStep), unlessSaid: "NOGOOD" }], { received: true });
    here.service.faults.set("turn on promoted", "problem-without-effect");
    here.service.output = "NOGOOD nobody to promote";
    const run = await here.run();
    expect(here.service.sends.slice(3)).toEqual(["turn off locked", "turn off stopped"]);
    expect([run.state, run.steps[2]?.state]).toEqual(["undone", "broken"]);
  });

  it("reports failure if a server is still running after a stop command, because it may still stop", async () => {
    const stop: FakeStep = { name: "stopped", undo: "by", takesBack: true, undoAwaits: { stopped: true } };
    const here = world([stop, { name: "started", undo: "none" }]);
    here.service.faults.set("turn on stopped", "problem-without-effect");
    const run = await here.run();
    expect([run.state, run.verdict?.code, run.steps[0]?.state]).toEqual(["failed", "fake/exit-1", "broken"]);
    expect(here.service.sends).toEqual(["turn on stopped"]);
  });

  it("applies from each reversible step to the next irreversible one, so a restart never ends between stop and start", async () => {
    const here = world([
      { name: "one-stopped", undo: "by", takesBack: true },
      { name: "one-started", undo: "none" },
      { name: "two-stopped", undo: "by", takesBack: true },
      { name: "two-started", undo: "none" },
    ]);
    let isMissed = false;
    here.service.onLook = () => {
      if (isMissed || here.told.at(-1)?.steps[3]?.state !== "checking") return;
      isMissed = true;
      throw new Error("no look");
    };
    const run = await here.run();
    expect(here.service.sends.slice(3)).toEqual(["turn off two-stopped"]);
    // The first server was already restarted, which cannot be rolled back.
    expect([run.state, run.verdict?.code, run.byHand]).toEqual(["failed", "recovery/taken-back", null]);
  });

  it("sends nothing and gives manual instructions if the run has lost its host leases", async () => {
    const here = overDeadLink();
    here.options.lostAfter = 2;
    const run = await here.run();
    expect([run.state, here.service.sends.length, run.byHand?.isUnsent]).toEqual(["stopped", 2, true]);
    expect(run.byHand?.commands.map(({ shown }) => shown)).toEqual(["turn off locked", "turn off stopped"]);
  });

  it("does not roll back past an irreversible step", async () => {
    const here = overDeadLink([{ name: "final", undo: "none" }, ...steps]);
    const run = await here.run();
    expect(here.service.sends.slice(3)).toEqual(["turn off locked", "turn off stopped"]);
    expect([run.state, run.undoObstacle?.code]).toEqual(["failed", "fake/undo-none"]);
  });

  it("leaves the run in doubt and does not resend if a rollback command's outcome is unknown", async () => {
    const here = overDeadLink();
    here.service.faults.set("turn off stopped", "lost-without-effect");
    const run = await here.run();
    expect([run.state, run.steps.at(-1)?.state]).toEqual(["in-doubt", "unknown"]);
    expect(here.service.sends.filter((line) => line === "turn off stopped")).toHaveLength(1);
  });
});

describe("an app that crashes during a run with automatic rollback, and restarts", () => {
  /** Crashes the process at this journal write. Returns null if the run finishes before that write. */
  async function diesAt(
    write: number,
    when: "before" | "after",
    isStillHeld: boolean,
    here = world(steps, { received: true }),
  ): Promise<World | null> {
    here.journal.killAt = { write, when };
    await here.run().catch(() => undefined);
    if (here.journal.lines.some(({ state }) => state === "done" || state === "undone")) return null;
    // A command that was never sent is withdrawn on its node, which proves that it did not run.
    for (const run of here.journal.runs())
      for (const [at, { step }] of run.steps.entries())
        if (!here.service.sends.includes(step.shown)) here.service.memories.set(`${run.runId}.${at}`, notSent);
    here.options.isStillHeld = isStillHeld;
    here.restart();
    await here.runner.takeUpLeft();
    await here.idle();
    return here;
  }

  it("rolls back after any crash before the promotion was sent, if the leases are still held, and never after that", async () => {
    const ends = new Set<string>();
    for (const when of ["before", "after"] as const)
      for (let write = 1; write < 100; write += 1) {
        const here = await diesAt(write, when, true);
        if (here === null) break;
        const { stopped } = here.service.switches;
        expect([write, when, stopped]).toEqual([write, when, here.service.sends.includes("turn on promoted")]);
        if (here.journal.lines.length > 0) ends.add(here.last().state);
      }
    expect([...ends].sort()).toEqual(["done", "refused", "stopped", "undone"]);
  });

  it("resumes the rollback after a crash at any point in it", async () => {
    const died = new Set<string>();
    for (const when of ["before", "after"] as const)
      for (let write = 1; write < 100; write += 1) {
        const here = await diesAt(write, when, true, overDeadLink());
        if (here === null) break;
        const { stopped, locked } = here.service.switches;
        expect([write, when, stopped, locked]).toEqual([write, when, false, false]);
        const left = here.journal.lines[write - (when === "before" ? 2 : 1)];
        died.add(left?.steps.map(({ undoes, state }) => (undoes === null ? "" : state)).join("") ?? "");
      }
    expect([...died]).toEqual(expect.arrayContaining(["waitingwaiting", "keptwaiting", "keptsent"]));
  });

  /** Crashes the process right after the journal records that this step is being sent. */
  async function diesSending(at: number, given: readonly FakeStep[]): Promise<World> {
    for (let write = 1; write < 60; write += 1) {
      const here = world(given, { received: true, replaced: false });
      here.journal.killAt = { write, when: "after" };
      await here.run().catch(() => undefined);
      if (here.journal.lines.at(-1)?.steps[at]?.state !== "sent") continue;
      // The fake executor keeps running after the crash. With a real node, this command would never have been sent.
      const { name = "" } = given[at] ?? {};
      here.service.sends.splice(0, Infinity, ...here.service.sends.filter((line) => line !== `turn on ${name}`));
      here.service.switches[name] = false;
      here.options.isStillHeld = true;
      return here;
    }
    throw new Error("never sent");
  }

  it.each(["at once", "later"])(
    "does not roll back if another primary was seen during resolution, even if the host reports %s that the promotion never ran",
    async (when) => {
      const here = await diesSending(2, replaceable);
      const tell = (): unknown => here.service.memories.set(`${here.last().runId}.2`, notSent);
      if (when === "at once") tell();
      here.service.switches.replaced = true;
      let looks = 0;
      here.service.onLook = () => {
        looks += 1;
        if (looks > 1) tell();
        if (looks > 2) here.service.switches.replaced = false;
      };
      here.restart();
      await here.runner.takeUpLeft();
      await here.idle();
      expect([here.last().state, here.service.sends]).toEqual(["stopped", ["turn on stopped", "turn on locked"]]);
      await expect(here.planUndo(here.last().runId)).rejects.toThrow("recovery/way-back-ended");
    },
  );

  it.each([createMessage("fake/exit-1"), null])("restarts a server that was slow to stop, once it has stopped: %j", async (problem) => {
    const [stop, ...others] = replaceable;
    // While the server is stopping, it is neither serving nor stopped.
    const slow: FakeStep = { ...(stop as FakeStep), undoAwaits: { ended: true }, undoShows: { serves: true } };
    const here = await diesSending(0, [slow, ...others]);
    here.service.sends.push("turn on stopped");
    here.service.onSend = () => (here.service.switches.serves = true);
    here.service.memories.set(`${here.last().runId}.0`, { kind: "answered", output: "", problem });
    const from = here.clock.monotonicMs();
    here.service.onLook = () => (here.service.switches.ended = here.clock.monotonicMs() - from > 20_000);
    here.restart();
    await here.runner.takeUpLeft();
    await here.idle();
    expect([here.last().state, here.service.sends.at(-1)]).toEqual(["undone", "turn off stopped"]);
  });

  it("sends nothing and gives manual instructions if another run may have held the hosts since", async () => {
    // Write 9 is the promotion's first journal line, when the step is checked but not yet sent.
    const here = await diesAt(9, "after", false);
    expect(here?.service.sends).toEqual(["turn on stopped", "turn on locked"]);
    expect([here?.last().state, here?.last().byHand?.isUnsent]).toEqual(["stopped", true]);
  });

  it.each([
    ["had stopped it", false],
    ["had stopped it, and looked at it since", true],
  ])("does not roll back if the operator %s", async (_what, isAcknowledged) => {
    const here = world(steps, { received: true });
    here.service.onSend = () => void here.runner.stop(here.last().runId);
    // Write 6 falls between the stop request and the end of the run.
    here.journal.killAt = { write: 6, when: "after" };
    await here.run().catch(() => undefined);
    here.options.isStillHeld = true;
    here.restart();
    const { state, runId, acts } = here.last();
    expect([state, acts.at(-1)?.kind]).toEqual(["stopped", "stop-asked"]);
    if (isAcknowledged) here.runner.acknowledge(runId, "seen");
    await here.runner.takeUpLeft();
    await here.idle();
    expect(here.service.sends).toEqual(["turn on stopped"]);
  });

  it("does not roll back if the operator acknowledged the run while the hosts were being queried", async () => {
    const here = world(steps, { received: true });
    here.journal.killAt = { write: 6, when: "after" };
    await here.run().catch(() => undefined);
    here.options.isStillHeld = true;
    here.restart();
    const takenUp = here.runner.takeUpLeft();
    here.runner.acknowledge(here.last().runId, "seen");
    await takenUp;
    await here.idle();
    expect([here.last().state, here.service.sends]).toEqual(["stopped", ["turn on stopped"]]);
  });
});
