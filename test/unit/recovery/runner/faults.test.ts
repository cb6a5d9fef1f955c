import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import {
  sendFaults,
  fakeCluster,
  createSwitchCondition,
  type SendFault,
  type FakeStep,
} from "../../../support/fake-service";
import { createRunnerHarness, type RunnerHarness } from "./runner-harness";

const two: readonly FakeStep[] = [
  { name: "a", undo: "by" },
  { name: "b", undo: "by", needs: { a: true } },
];

/** The expected run and step states for each fault that can hit a send. */
const endings: Readonly<Record<SendFault, readonly [RunRecord["state"], RunRecord["steps"][number]["state"]]>> = {
  none: ["done", "kept"],
  "not-sent": ["failed", "skipped"],
  "lost-with-effect": ["done", "kept"],
  "lost-without-effect": ["in-doubt", "unknown"],
  "problem-with-effect": ["done", "kept"],
  "problem-without-effect": ["failed", "broken"],
  "zero-without-effect": ["in-doubt", "unknown"],
  "throws-with-effect": ["done", "kept"],
};

describe(`each of ${sendFaults.length} faults at each of 4 sends`, () => {
  for (const fault of sendFaults)
    for (const [at, name] of ["a", "b"].entries()) {
      it(`${fault} while sending step ${at + 1}`, async () => {
        const harness = createRunnerHarness(two);
        harness.service.faults.set(`turn on ${name}`, fault);
        const run = await harness.run();
        const [state, step] = endings[fault];
        expect(run.steps[at]?.state).toBe(step);
        expect(run.state).toBe(fault === "not-sent" && at === 0 ? "refused" : state);
        expect(new Set(harness.service.sends).size).toBe(harness.service.sends.length);
      });

      it(`${fault} while undoing step ${at + 1}`, async () => {
        const harness = createRunnerHarness(two);
        const { runId } = await harness.run();
        harness.service.faults.set(`turn off ${name}`, fault);
        await harness.approve(await harness.planUndo(runId));
        await harness.idle();
        const [state] = endings[fault];
        const expected = state === "done" ? "undone" : fault === "not-sent" ? "stopped" : state;
        expect(harness.last().state).toBe(expected);
        expect(new Set(harness.service.sends).size).toBe(harness.service.sends.length);
      });
    }

  it("exit code 0 without an effect never counts as success", async () => {
    const harness = createRunnerHarness(two);
    harness.service.faults.set("turn on b", "zero-without-effect");
    expect((await harness.run()).verdict).toEqual({ code: "fake/other", facts: { name: "b", value: false } });
  });
});

describe("late evidence", () => {
  it("resolves the step using only the journal, after an app restart", async () => {
    const harness = createRunnerHarness([...two, { name: "c", undo: "by" }]);
    harness.service.faults.set("turn on b", "lost-without-effect");
    const { runId } = await harness.run();
    harness.restart();
    expect((await harness.runner.resolve(runId)).state).toBe("in-doubt");
    harness.service.switches.b = true;
    const run = await harness.runner.resolve(runId);
    expect([run.state, run.steps.map(({ state }) => state)]).toEqual(["stopped", ["kept", "kept", "skipped"]]);
    harness.restart();
    await harness.approve(await harness.planUndo(runId));
    await harness.idle();
    expect([harness.last().state, harness.service.switches]).toEqual(["undone", { a: false, b: false, c: false }]);
  });

  it("resolves the step when a host returns, without sending anything or recording an operator request", async () => {
    const harness = createRunnerHarness(two);
    harness.service.faults.set("turn on b", "lost-without-effect");
    const { clusterId, acts } = await harness.run();
    const sent = [...harness.service.sends];
    await harness.runner.hostIsBack(clusterId);
    expect(harness.last().state).toBe("in-doubt");
    harness.service.switches.b = true;
    await harness.runner.hostIsBack(clusterId);
    expect([harness.last().state, harness.last().acts, harness.service.sends]).toEqual(["done", acts, sent]);
  });

  it("resolves the whole run if its goal is reached", async () => {
    const harness = createRunnerHarness(two);
    harness.service.faults.set("turn on b", "lost-without-effect");
    const { runId } = await harness.run();
    harness.restart();
    harness.service.switches.b = true;
    expect((await harness.runner.resolve(runId)).state).toBe("done");
  });

  it("does not count the unchanged initial state as the goal of a restart that never ran", async () => {
    const restart: readonly FakeStep[] = [
      { name: "stopped", undo: "by", takesBack: true },
      { name: "started", undo: "none" },
    ];
    const harness = createRunnerHarness(restart, { up: true });
    harness.service.faults.set("turn on stopped", "lost-without-effect");
    const { runId } = await harness.run();
    const lines = harness.journal.lines.map((line) => ({ ...line, goal: [createSwitchCondition("up", true)] }));
    harness.resume({
      lines,
      switches: harness.service.switches,
      sends: harness.service.sends,
      monotonicMs: harness.clock.monotonicMs(),
    });
    expect((await harness.runner.resolve(runId)).state).toBe("in-doubt");
    harness.service.memories.set(`${runId}.0`, { kind: "not-sent", reason: createMessage("fake/not-sent") });
    const run = await harness.runner.resolve(runId);
    expect([run.state, run.verdict?.code]).toEqual(["stopped", "recovery/settled-never-ran"]);
  });

  it("is not inferred from failed readings", async () => {
    const harness = createRunnerHarness(two);
    harness.service.faults.set("turn on b", "lost-without-effect");
    const { runId } = await harness.run();
    harness.service.onLook = () => {
      throw new Error("nobody is responding");
    };
    await expect(harness.runner.resolve(runId)).rejects.toThrow("nobody is responding");
    expect(harness.last().state).toBe("in-doubt");
  });
});

describe("the node's record of an in-doubt step", () => {
  /** Creates a run whose second step was lost without effect, then restarts the app. */
  async function createInDoubtRun(): Promise<{ here: RunnerHarness; runId: string }> {
    const here = createRunnerHarness([...two, { name: "c", undo: "by" }]);
    here.service.faults.set("turn on b", "lost-without-effect");
    const { runId } = await here.run();
    here.restart();
    return { here, runId };
  }

  it("can prove that the step never ran, so the run is stopped and the step is marked as not sent", async () => {
    const { here, runId } = await createInDoubtRun();
    here.service.memories.set(`${runId}.1`, { kind: "not-sent", reason: createMessage("fake/not-sent") });
    const run = await here.runner.resolve(runId);
    expect([run.state, run.steps.map(({ state }) => state)]).toEqual(["stopped", ["kept", "skipped", "skipped"]]);
    expect(run.verdict?.code).toBe("recovery/settled-never-ran");
    expect(here.service.sends).toEqual(["turn on a", "turn on b"]);
  });

  it("can show a failure, so the run fails with the node's output and secrets redacted", async () => {
    const { here, runId } = await createInDoubtRun();
    const problem = createMessage("fake/exit-1");
    here.service.memories.set(`${runId}.1`, { kind: "answered", output: "password=hunter2 no", problem });
    const run = await here.runner.resolve(runId);
    expect([run.state, run.verdict, run.steps[1]?.state]).toEqual(["failed", problem, "broken"]);
    expect(run.steps[1]?.output).not.toContain("hunter2");
    await here.approve(await here.planUndo(runId));
    await here.idle();
    expect([here.last().state, here.service.switches]).toEqual(["undone", { a: false, b: false, c: false }]);
  });

  it.each([
    ["in-doubt", { kind: "unknown", reason: createMessage("fake/rebooted") }],
    ["failed", { kind: "answered", output: "", problem: createMessage("fake/exit-1") }],
    ["done", { kind: "answered", output: "", problem: null }],
  ])("alone decides a last command that no poll can show: %s", async (state, record) => {
    const here = createRunnerHarness([
      { name: "a", undo: "none" },
      { name: "hook", undo: "needless", waits: true },
    ]);
    here.service.faults.set("turn on hook", "lost-without-effect");
    const { runId } = await here.run();
    here.restart();
    here.service.switches.hook = true;
    here.service.memories.set(`${runId}.1`, record);
    const verdict = record.reason ?? record.problem ?? expect.anything();
    expect(await here.runner.resolve(runId)).toMatchObject({ state, verdict });
  });

  it("of a successful exit resolves nothing until a reading shows the effect", async () => {
    const { here, runId } = await createInDoubtRun();
    here.service.memories.set(`${runId}.1`, { kind: "answered", output: "done", problem: null });
    const run = await here.runner.resolve(runId);
    expect([run.state, run.steps[1]?.state, run.steps[1]?.output]).toEqual(["in-doubt", "unknown", "done"]);
  });

  it("that the step never ran keeps the run from claiming an external change as its own", async () => {
    const { here, runId } = await createInDoubtRun();
    here.service.memories.set(`${runId}.1`, { kind: "not-sent", reason: createMessage("fake/not-sent") });
    here.service.switches.b = true;
    const run = await here.runner.resolve(runId);
    // The switch was turned on externally, so this run must not roll it back.
    expect([run.state, run.steps[1]?.state, run.verdict?.code]).toEqual([
      "stopped",
      "skipped",
      "recovery/settled-by-others",
    ]);
  });

  it("is not read through a different login, which has separate records", async () => {
    const { here, runId } = await createInDoubtRun();
    here.service.memories.set(`${runId}.1`, { kind: "not-sent", reason: createMessage("fake/not-sent") });
    here.options.reachedAs = "admin@n1:22";
    expect((await here.runner.resolve(runId)).state).toBe("in-doubt");
  });
});

describe("a route to a node that changed after approval", () => {
  it("is not used: later steps are not sent, and both routes are reported", async () => {
    const harness = createRunnerHarness(two);
    Object.defineProperty(harness.options, "reachedAs", {
      get: () => (harness.told.at(-1)?.steps[0]?.state === "kept" ? "root@other:22" : "root@n1:22"),
    });
    const run = await harness.run();
    expect([run.state, run.steps.map(({ state }) => state)]).toEqual(["failed", ["kept", "skipped"]]);
    expect(run.steps[1]?.reason).toEqual(
      createMessage("recovery/way-changed", { node: "n1", before: "root@n1:22", after: "root@other:22" }),
    );
    expect(harness.service.sends).toHaveLength(1);
  });

  it("leaves a sent step unknown, regardless of readings from the other host", async () => {
    const harness = createRunnerHarness(two);
    Object.defineProperty(harness.options, "reachedAs", {
      get: () => (harness.service.sends.length === 0 ? "root@n1:22" : "root@other:22"),
    });
    const run = await harness.run();
    expect([run.state, run.steps.map(({ state }) => state)]).toEqual(["in-doubt", ["unknown", "skipped"]]);
    expect(run.steps[0]?.reason).toEqual(
      createMessage("recovery/judged-elsewhere", { node: "n1", before: "root@n1:22", after: "root@other:22" }),
    );
  });

  it("does not let readings from the other host verify the run's goal", async () => {
    const harness = createRunnerHarness(two);
    Object.defineProperty(harness.options, "reachedAs", {
      get: () => (harness.told.at(-1)?.state === "verifying" ? "root@other:22" : "root@n1:22"),
    });
    const run = await harness.run();
    expect([run.state, run.steps.map(({ state }) => state)]).toEqual(["in-doubt", ["kept", "kept"]]);
    expect(run.verdict?.code).toBe("recovery/judged-elsewhere");
  });

  it("does not let readings from the other host mark a step as already undone", async () => {
    const harness = createRunnerHarness(two);
    const { runId } = await harness.run();
    const plan = await harness.planUndo(runId);
    harness.service.switches.b = false;
    let asked = 0;
    Object.defineProperty(harness.options, "reachedAs", {
      get: () => ((asked += 1) > plan.steps.length ? "root@other:22" : "root@n1:22"),
    });
    await harness.approve(plan);
    await harness.idle();
    expect(harness.last().steps.map(({ state }) => state)).not.toContain("already");
    expect(harness.service.sends).toHaveLength(2);
  });
});

/** Counts the journal lines that a run writes from approval to completion, optionally including its undo. */
async function countJournalWrites(withUndo: boolean): Promise<number> {
  const harness = createRunnerHarness(two);
  await walk(harness, withUndo);
  return harness.journal.lines.length;
}

async function walk(harness: RunnerHarness, withUndo: boolean): Promise<void> {
  const { runId } = await harness.run();
  if (!withUndo) return;
  await harness.approve(await harness.planUndo(runId));
  await harness.idle();
}

const writes = await countJournalWrites(true);

describe(`a disk that fills up at each of ${writes} journal writes`, () => {
  for (let at = 1; at <= writes; at += 1)
    it(`from write ${at}: no command is sent without a journal line, and the next start reports the true state`, async () => {
      const harness = createRunnerHarness(two);
      harness.journal.fullFrom = at;
      await attempted(() => walk(harness, true));
      await harness.idle();
      expectSendsJournalled(harness);
      harness.restart();
      expectAccurateRuns(harness);
    });
});

describe(`the process is killed just before and just after each of ${writes} journal writes`, () => {
  for (const when of ["before", "after"] as const)
    for (let at = 1; at <= writes; at += 1)
      it(`${when} write ${at}: the next start reports the true state and resolves the run`, async () => {
        const harness = createRunnerHarness(two);
        harness.journal.killAt = { write: at, when };
        await attempted(() => walk(harness, true));
        await harness.idle();
        expectSendsJournalled(harness);
        harness.restart();
        expectAccurateRuns(harness);
        const run = harness.runner.runs(fakeCluster.clusterId).at(-1);
        if (run?.state !== "in-doubt") return;
        const settled = await harness.runner.resolve(run.runId);
        const { a, b } = harness.service.switches;
        if (settled.state === "done") expect([a, b]).toEqual([true, true]);
        if (settled.state === "undone") expect([a, b]).toEqual([false, false]);
      });
});

async function attempted(act: () => Promise<void>): Promise<void> {
  try {
    await act();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
  }
}

/** Expects that every sent command has a journal line and was sent only once. */
function expectSendsJournalled({ service, journal }: RunnerHarness): void {
  expect(new Set(service.sends).size).toBe(service.sends.length);
  for (const line of service.sends)
    expect(
      journal.lines.some(({ steps }) => steps.some(({ state, step }) => state === "sent" && step.shown === line)),
    ).toBe(true);
}

/** Expects that only in-doubt runs are open after a restart, and that each has a step that may have taken effect. */
function expectAccurateRuns({ runner, service }: RunnerHarness): void {
  for (const run of runner.runs(fakeCluster.clusterId)) {
    expect(["refused", "stopped", "done", "undone", "failed", "in-doubt"]).toContain(run.state);
    if (run.state === "refused") expect(service.sends).toEqual([]);
    for (const { state, step, undoes } of run.steps)
      if (state === "skipped" && undoes === null) expect(service.sends).not.toContain(step.shown);
  }
}

describe("plans of any shape", () => {
  const steps = fc.array(
    fc.record({
      undo: fc.constantFrom("by" as const, "needless" as const, "none" as const),
      fault: fc.constantFrom(...sendFaults),
    }),
    { minLength: 1, maxLength: 6 },
  );

  it(
    "300 random plans with random faults: steps are sent at most once and in order, and undo succeeds or explains why not",
    { timeout: 300_000 },
    async () => {
      await fc.assert(
        fc.property(steps, async (drawn) => {
          const harness = createRunnerHarness(drawn.map(({ undo }, at) => ({ name: `s${at}`, undo })));
          drawn.forEach(({ fault }, at) => harness.service.faults.set(`turn on s${at}`, fault));
          const run = await harness.run();
          expect(harness.service.sends).toEqual(
            drawn.map((_one, at) => `turn on s${at}`).slice(0, harness.service.sends.length),
          );
          if (run.state === "done") expect(Object.values(harness.service.switches).every(Boolean)).toBe(true);
          const barrier = run.steps.some(
            ({ state, step }) => (state === "kept" || state === "broken") && step.undo.kind === "none",
          );
          if (barrier && run.state !== "in-doubt" && run.state !== "refused")
            expect(run.undoObstacle?.code).toBe("fake/undo-none");
          if (run.undoObstacle !== null) return;
          await attempted(async () => void (await harness.approve(await harness.planUndo(run.runId))));
          await harness.idle();
          const after = harness.last();
          const takenBack = run.steps.every(({ state, step }) => state === "skipped" || step.undo.kind === "by");
          if (after.state === "undone" && takenBack)
            expect(Object.values(harness.service.switches).some(Boolean)).toBe(false);
          expect(JSON.stringify(harness.journal.lines)).not.toContain("hunter2");
        }),
        { numRuns: 300 },
      );
    },
  );
});

describe("an open run when the disk is too full to record its outcome", () => {
  it("is still reported as interrupted, blocks further writes, and continues once space is freed", async () => {
    const harness = createRunnerHarness(two);
    harness.journal.killAt = { write: 4, when: "after" };
    await harness.run().catch((error: unknown) => error);
    const open = harness.journal.runs().at(-1);
    expect(open?.state).toBe("running");
    harness.restart("full");
    const { runId, state, undoObstacle } = harness.last();
    expect(["in-doubt", "stopped"]).toContain(state);
    expect(undoObstacle?.code).toBe("recovery/journal-unwritable");
    await expect(harness.plan()).rejects.toMatchObject({ sentence: { code: "recovery/journal-unwritable" } });
    if (state === "in-doubt") await expect(harness.runner.resolve(runId)).rejects.toMatchObject({ kind: "refused" });
    harness.restart();
    expect(harness.last().state).toBe(state);
    expect(harness.journal.lines.at(-1)?.state).toBe(state);
  });
});
