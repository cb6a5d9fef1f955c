import { describe, expect, it } from "vitest";
import { findNewRunBlocker } from "../../../../main/recovery/runner/plan/guards";
import { defaultPreferences } from "../../../../contract/model/preferences";
import { fakeCluster, type FakeStep } from "../../../support/fake-service";
import { createRunnerHarness } from "./runner-harness";

const two: readonly FakeStep[] = [
  { name: "a", undo: "by" },
  { name: "b", undo: "by" },
];
const refusal = (code: string): object => ({ sentence: { code } });

describe("a step that waits for a condition", () => {
  const steps: readonly FakeStep[] = [
    { name: "ended", undo: "none" },
    { name: "moved", undo: "none", needs: { calm: true }, awaits: { ready: true } },
  ];

  it.each([
    [20, "done"],
    [90, "failed"],
  ])(
    "is sent once the condition holds (after %i s), or gives up after a minute without being in doubt",
    async (readyAfterS, end) => {
      const harness = createRunnerHarness(steps, { ready: false, calm: true });
      const from = harness.clock.monotonicMs();
      harness.service.onLook = () =>
        (harness.service.switches.ready = harness.clock.monotonicMs() - from > readyAfterS * 1000);
      const run = await harness.run();
      expect([run.state, harness.service.sends.includes("turn on moved")]).toEqual([end, end === "done"]);
    },
  );

  it("stops waiting if another precondition fails", async () => {
    const harness = createRunnerHarness(steps, { ready: false, calm: true });
    harness.service.onSend = () => (harness.service.switches.calm = false);
    const from = harness.clock.monotonicMs();
    expect((await harness.run()).state).toBe("failed");
    expect(harness.clock.monotonicMs() - from).toBeLessThan(5_000);
  });
});

describe("a long-running command", () => {
  it("is polled while it runs, and its pending conditions are reported without deciding the outcome", async () => {
    const harness = createRunnerHarness([{ name: "copied", undo: "none", isLong: true }]);
    const { performer } = harness.service;
    const { perform } = performer;
    const from = harness.clock.monotonicMs();
    performer.perform = async (...sent) => {
      while (harness.clock.monotonicMs() - from < 60_000) await Promise.resolve();
      return perform(...sent);
    };
    expect((await harness.run()).state).toBe("done");
    const waited = harness.told.filter(({ steps }) => steps[0]?.state === "sent" && steps[0].reason !== null);
    expect(waited.length).toBeGreaterThan(2);
    expect(harness.service.sends).toEqual(["turn on copied"]);
  });

  it("has only a few minutes to show its effect after it exits, not its full time limit", async () => {
    const harness = createRunnerHarness([{ name: "a", undo: "by", isLong: true }]);
    harness.service.faults.set("turn on a", "zero-without-effect");
    const startedMs = harness.clock.monotonicMs();
    const { state, verdict, steps } = await harness.run();
    expect(harness.clock.monotonicMs() - startedMs).toBeLessThan(16 * 60_000);
    expect([state, verdict]).toEqual([
      "in-doubt",
      { code: "recovery/effect-not-shown", facts: { node: "n1", forMs: 900_000 } },
    ]);
    expect(steps[0]).toMatchObject({
      state: "unknown",
      reason: { code: "fake/other" },
      output: expect.stringContaining("done") as string,
    });
    // An effect that appears late still resolves the step.
    harness.service.switches["a"] = true;
    expect((await harness.runner.resolve(harness.last().runId)).state).toBe("done");
  });
});

describe("a plan's preconditions", () => {
  const rests = { primary: true, quorum: true, standby: true, automation: false };
  for (const [fact, value] of Object.entries(rests))
    it(`a change to ${fact} between plan and run is reported, the run is refused, and nothing is sent`, async () => {
      const harness = createRunnerHarness(two, { ...rests }, rests);
      const plan = await harness.plan();
      harness.service.switches[fact] = !value;
      await expect(harness.approve(plan)).rejects.toMatchObject({
        sentence: { code: "fake/other", facts: { name: fact, value: !value } },
      });
      expect(harness.service.sends).toEqual([]);
      expect(harness.journal.lines).toEqual([]);
    });

  it("a change between two steps ends the run at that point", async () => {
    const harness = createRunnerHarness(
      [
        { name: "a", undo: "by" },
        { name: "b", undo: "by", needs: { quorum: true } },
      ],
      { quorum: true },
    );
    harness.service.onSend = () => (harness.service.switches.quorum = false);
    const run = await harness.run();
    expect([run.state, run.steps.map(({ state }) => state), harness.service.sends]).toEqual([
      "failed",
      ["kept", "skipped"],
      ["turn on a"],
    ]);
    expect(run.undoObstacle).toBeNull();
  });
});

describe("a wait step with no observable effect", () => {
  const steps: readonly FakeStep[] = [
    { name: "wait", undo: "needless", waits: true },
    { name: "b", undo: "by" },
  ];

  it.each([
    ["problem-without-effect", "failed", "broken"],
    ["lost-without-effect", "in-doubt", "unknown"],
  ] as const)(
    "does not count as done if its node reports %s, and no later step is sent",
    async (fault, state, step) => {
      const harness = createRunnerHarness(steps);
      harness.service.faults.set("turn on wait", fault);
      const run = await harness.run();
      expect([run.state, run.steps.map((one) => one.state), harness.service.sends]).toEqual([
        state,
        [step, "skipped"],
        ["turn on wait"],
      ]);
    },
  );

  it("is done when its node reports success", async () => {
    const harness = createRunnerHarness(steps);
    const run = await harness.run();
    expect(run.steps.map((one) => one.state)).toEqual(["kept", "kept"]);
  });
});

describe("an approval", () => {
  it("is refused if a host has no space to record commands, and nothing is sent", async () => {
    const harness = createRunnerHarness(two);
    const plan = await harness.plan();
    harness.service.isFull = true;
    await expect(harness.approve(plan)).rejects.toMatchObject(refusal("ssh/no-room"));
    expect([harness.service.sends, harness.journal.lines]).toEqual([[], []]);
  });

  it("must contain the fingerprint of the displayed plan", async () => {
    const harness = createRunnerHarness(two);
    const plan = await harness.plan();
    await expect(harness.approve({ ...plan, fingerprint: "0".repeat(64) })).rejects.toMatchObject(
      refusal("recovery/not-this-plan"),
    );
    expect(harness.service.sends).toEqual([]);
  });

  it.each(["", "Fake", "fake ", "fаke", "FAKE", "fake\n"])(
    "is refused if the typed confirmation is %j",
    async (typed) => {
      const harness = createRunnerHarness(two);
      const { planId, fingerprint } = await harness.plan();
      await expect(harness.runner.approve(planId, fingerprint, typed, "")).rejects.toMatchObject(
        refusal("recovery/not-confirmed"),
      );
      expect(harness.service.sends).toEqual([]);
    },
  );

  it("is valid for only one run", async () => {
    const harness = createRunnerHarness(two);
    const plan = await harness.plan();
    await harness.approve(plan);
    await expect(harness.approve(plan)).rejects.toMatchObject(refusal("recovery/plan-gone"));
  });

  it("is refused once the plan is fifteen minutes old", async () => {
    const harness = createRunnerHarness(two);
    const plan = await harness.plan();
    for (let at = 0; at < 1_900; at += 1) {
      harness.clock.pass(500);
      harness.trust.beat();
    }
    await expect(harness.approve(plan)).rejects.toMatchObject(refusal("recovery/plan-expired"));
  });

  it("is refused in read-only mode, as are a plan and an undo", async () => {
    expect(defaultPreferences.readOnly).toBe(false);
    const harness = createRunnerHarness(two);
    const plan = await harness.plan();
    harness.options.isReadOnly = true;
    await expect(harness.approve(plan)).rejects.toMatchObject(refusal("recovery/read-only"));
    await expect(harness.plan()).rejects.toMatchObject(refusal("recovery/read-only"));
    harness.options.isReadOnly = false;
    const { runId } = await harness.run();
    harness.options.isReadOnly = true;
    await expect(harness.planUndo(runId)).rejects.toMatchObject(refusal("recovery/read-only"));
  });
});

describe("readings", () => {
  it("older than thirty seconds are not used for decisions", async () => {
    const harness = createRunnerHarness(two);
    harness.service.onLook = () => harness.clock.pass(1_500 * 21);
    await expect(harness.plan()).rejects.toMatchObject(refusal("recovery/readings-old"));
  });

  it("that fail before a step end the run with nothing sent", async () => {
    const harness = createRunnerHarness(two);
    const plan = await harness.plan();
    let polls = 0;
    harness.service.onLook = () => {
      polls += 1;
      if (polls > 1) throw new Error("nobody is responding");
    };
    await harness.approve(plan);
    await harness.idle();
    expect([harness.last().state, harness.service.sends]).toEqual(["refused", []]);
  });
});

describe("after a suspend or clock jump", () => {
  const interruptions: readonly (readonly [string, (harness: ReturnType<typeof createRunnerHarness>) => void])[] = [
    ["a gap of 3 s", ({ clock }) => clock.pass(3_000)],
    ["8 hours of sleep that only the wall clock shows", ({ clock }) => clock.set(8 * 3_600_000)],
    ["a clock set back by 10 s", ({ clock }) => clock.set(-10_000)],
    ["a process stopped for 10 s", ({ clock }) => clock.pass(10_000)],
    ["a day forward", ({ clock }) => clock.set(86_400_000)],
    ["a suspend reported by Electron", ({ trust }) => trust.suspended()],
    [
      "a suspend and resume reported by Electron",
      ({ trust }) => {
        trust.suspended();
        trust.resumed();
      },
    ],
  ];
  it.each(interruptions)(
    "%s: the plan is discarded, and planning and approval wait for a complete new poll",
    async (_name, leave) => {
      const harness = createRunnerHarness(two);
      const plan = await harness.plan();
      leave(harness);
      await expect(harness.approve(plan)).rejects.toThrow("recovery/");
      await expect(harness.plan()).rejects.toThrow("recovery/tilt");
      expect(harness.service.sends).toEqual([]);
      harness.trust.resumed();
      harness.clock.pass(100);
      harness.trust.roundRead(fakeCluster.clusterId, harness.clock.monotonicMs());
      await expect(harness.approve(plan)).rejects.toThrow("recovery/plan-gone");
      expect((await harness.run()).state).toBe("done");
    },
  );

  it("a poll that started earlier does not count", async () => {
    const harness = createRunnerHarness(two);
    const startedAt = harness.clock.monotonicMs();
    harness.clock.pass(5_000);
    harness.trust.beat();
    harness.trust.roundRead(fakeCluster.clusterId, startedAt);
    await expect(harness.plan()).rejects.toThrow("recovery/tilt.stood-still");
  });

  it("a run in progress sends no further step", async () => {
    const harness = createRunnerHarness(two);
    harness.service.onSend = () => harness.trust.suspended();
    const run = await harness.run();
    expect([run.state, run.verdict?.code, harness.service.sends]).toEqual([
      "stopped",
      "recovery/stopped-away",
      ["turn on a"],
    ]);
  });

  it("timely heartbeats with small clock drift are not treated as a clock jump", () => {
    const harness = createRunnerHarness(two);
    for (let at = 0; at < 10_000; at += 1) {
      harness.clock.pass(500 + (at % 7) * 100);
      harness.clock.set((at % 3) - 1);
      harness.trust.beat();
    }
    expect(harness.trust.count()).toBe(0);
  });
});

describe("one recovery at a time", () => {
  it("a verified run holds back an automatic recovery, and no person", async () => {
    const harness = createRunnerHarness(two);
    await harness.run();
    Object.assign(harness.service.switches, { a: false, b: false });
    const automatic = harness.runner.approveAutomatically(await harness.plan(), "", () => true);
    await expect(automatic).rejects.toMatchObject(refusal("recovery/cooldown"));
    expect(harness.service.sends).toEqual(["turn on a", "turn on b"]);
    expect((await harness.run()).state).toBe("done");
  });

  it.each([
    ["failed", null],
    ["done", { code: "recovery/done-still-critical", facts: {} }],
  ])("a run that is %s and not verified holds back a person too", (state, verdict) => {
    const run = { state, verdict, action: "fake/on", steps: [], endedAt: 0, needsAcknowledgement: true };
    expect(findNewRunBlocker([run], 1)?.code).toBe("recovery/cooldown");
    expect(findNewRunBlocker([{ ...run, needsAcknowledgement: false }], 1)).toBeNull();
  });

  it("a plan is refused if a host's login changed after planning, and nothing is sent", async () => {
    const harness = createRunnerHarness(two);
    const plan = await harness.plan();
    harness.options.cluster = { ...fakeCluster, nodes: [{ node: "n1", login: { host: "n1", user: "ops" } }] };
    await expect(harness.approve(plan)).rejects.toMatchObject(refusal("recovery/plan-step-changed"));
    expect(harness.service.sends).toEqual([]);
  });

  it("a run counts as active from approval until it ends, even before its first journal line", async () => {
    const harness = createRunnerHarness(two);
    const { clusterId } = fakeCluster;
    const plan = await harness.plan();
    expect(harness.runner.isRecoveryActive(clusterId)).toBe(false);
    const approving = harness.approve(plan);
    expect([harness.runner.isRecoveryActive(clusterId), harness.runner.openRun(clusterId)]).toEqual([true, null]);
    await approving;
    expect(harness.runner.isRecoveryActive(clusterId)).toBe(true);
    await harness.idle();
    expect([harness.last().state, harness.runner.isRecoveryActive(clusterId)]).toEqual(["done", false]);
  });

  it("the third run on one target within a day needs a confirmation text that states the count", async () => {
    const harness = createRunnerHarness(two);
    for (let at = 0; at < 2; at += 1) {
      Object.assign(harness.service.switches, { a: false, b: false });
      harness.runner.acknowledge((await harness.run()).runId, "looked");
    }
    Object.assign(harness.service.switches, { a: false, b: false });
    const plan = await harness.plan();
    expect(plan.confirmation).toEqual({ kind: "type", text: "fake: run 3 on n1" });
    expect(plan.warnings[0]?.code).toBe("recovery/often");
    await expect(harness.runner.approve(plan.planId, plan.fingerprint, "fake", "")).rejects.toMatchObject(
      refusal("recovery/not-confirmed"),
    );
  });

  it("an acknowledged in-doubt run stays in doubt but no longer blocks other runs", async () => {
    const harness = createRunnerHarness(two);
    harness.service.faults.set("turn on a", "lost-without-effect");
    const { runId } = await harness.run();
    await expect(harness.run()).rejects.toMatchObject(refusal("recovery/another-run"));
    expect(harness.runner.acknowledge(runId, "looked").state).toBe("in-doubt");
    harness.service.faults.clear();
    expect((await harness.run()).state).toBe("done");
  });
});

describe("stopping a run", () => {
  it("lets the current step be verified, sends nothing further, and offers the undo", async () => {
    const harness = createRunnerHarness(two);
    harness.service.onSend = () => harness.runner.stop(harness.last().runId);
    const run = await harness.run();
    expect([run.state, run.steps.map(({ state }) => state), run.undoObstacle]).toEqual([
      "stopped",
      ["kept", "skipped"],
      null,
    ]);
    expect(run.acts.map(({ kind, operator }) => [kind, operator])).toEqual([
      ["approved", "operator"],
      ["stop-asked", "operator"],
    ]);
    await harness.approve(await harness.planUndo(run.runId));
    await harness.idle();
    expect([harness.last().state, harness.service.sends]).toEqual(["undone", ["turn on a", "turn off a"]]);
  });

  it("interrupts a wait step, reports the pending condition, and lets earlier steps be rolled back", async () => {
    const harness = createRunnerHarness(
      [
        { name: "a", undo: "by" },
        { name: "wait", undo: "needless", waits: true, until: { copied: true } },
        { name: "b", undo: "by" },
      ],
      { copied: false },
    );
    const plan = await harness.plan();
    const from = harness.clock.monotonicMs();
    await harness.approve(plan);
    harness.service.onLook = () => {
      if (harness.last().state === "running" && harness.clock.monotonicMs() - from > 1_500)
        harness.runner.stop(harness.last().runId);
    };
    await harness.idle();
    const run = harness.last();
    expect([run.state, run.steps.map(({ state }) => state)]).toEqual(["stopped", ["kept", "skipped", "skipped"]]);
    expect(harness.clock.monotonicMs() - from).toBeLessThan(2_500);
    const waited = harness.told.filter(({ steps }) => steps[1]?.reason?.facts["name"] === "copied");
    expect(waited).toHaveLength(1);
    await harness.approve(await harness.planUndo(run.runId));
    await harness.idle();
    expect(harness.service.sends).toEqual(["turn on a", "turn on wait", "turn off a"]);
  });

  it("interrupts an undo, and the remaining steps can be undone later", async () => {
    const harness = createRunnerHarness(two);
    const { runId } = await harness.run();
    let isFirst = true;
    harness.service.onSend = () => {
      if (isFirst) harness.runner.stop(runId);
      isFirst = false;
    };
    await harness.approve(await harness.planUndo(runId));
    await harness.idle();
    expect([harness.last().state, harness.service.switches]).toEqual(["stopped", { a: true, b: false }]);
    await harness.approve(await harness.planUndo(runId));
    await harness.idle();
    expect([harness.last().state, harness.service.switches]).toEqual(["undone", { a: false, b: false }]);
  });

  it("still allows an undo after an app restart, while that run holds the host leases", async () => {
    const harness = createRunnerHarness(two);
    harness.service.onSend = () => harness.runner.stop(harness.last().runId);
    const { runId } = await harness.run();
    harness.restart();
    harness.options.heldFor = "of another desktop";
    await expect(harness.approve(await harness.planUndo(runId))).rejects.toMatchObject(refusal("recovery/lease-held"));
    harness.options.heldFor = runId;
    await harness.approve(await harness.planUndo(runId));
    await harness.idle();
    expect(harness.last().state).toBe("undone");
  });

  it("is not possible once the run has ended", async () => {
    const harness = createRunnerHarness(two);
    const { runId } = await harness.run();
    expect(() => harness.runner.stop(runId)).toThrow("recovery/nothing-to-stop");
  });
});

describe("the run record", () => {
  it("has the operator, computer, fingerprint and both clocks for every action, and contains no secret", async () => {
    const harness = createRunnerHarness(two);
    const { runId } = await harness.run();
    await harness.approve(await harness.planUndo(runId));
    await harness.idle();
    const run = harness.last();
    for (const act of run.acts)
      expect(act).toMatchObject({
        operator: "operator",
        at: expect.any(Number) as number,
        monotonicMs: expect.any(Number) as number,
      });
    expect(run.acts.map(({ fingerprint }) => fingerprint?.length)).toEqual([64, 64]);
    for (const { step } of run.steps) expect([step.reachedAs, step.runsAs]).toEqual(["root@n1:22", "root"]);
    expect(run.steps[0]?.output).toBe("password=[removed] done");
    expect(JSON.stringify(harness.journal.lines)).not.toContain("hunter2");
  });
});
