import { describe, expect, it } from "vitest";
import { defaultPreferences } from "../../../contract/model/preferences";
import { fakeCluster, type FakeStep } from "../../support/fake-service";
import { world } from "./world";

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
      const here = world(steps, { ready: false, calm: true });
      const from = here.clock.monotonicMs();
      here.service.onLook = () => (here.service.switches.ready = here.clock.monotonicMs() - from > readyAfterS * 1000);
      const run = await here.run();
      expect([run.state, here.service.sends.includes("turn on moved")]).toEqual([end, end === "done"]);
    },
  );

  it("stops waiting if another precondition fails", async () => {
    const here = world(steps, { ready: false, calm: true });
    here.service.onSend = () => (here.service.switches.calm = false);
    const from = here.clock.monotonicMs();
    expect((await here.run()).state).toBe("failed");
    expect(here.clock.monotonicMs() - from).toBeLessThan(5_000);
  });
});

describe("a long-running command", () => {
  it("is polled while it runs, and its pending conditions are reported without deciding the outcome", async () => {
    const here = world([{ name: "copied", undo: "none", isLong: true }]);
    const { performer } = here.service;
    const { perform } = performer;
    const from = here.clock.monotonicMs();
    performer.perform = async (...sent) => {
      while (here.clock.monotonicMs() - from < 60_000) await Promise.resolve();
      return perform(...sent);
    };
    expect((await here.run()).state).toBe("done");
    const waited = here.told.filter(({ steps }) => steps[0]?.state === "sent" && steps[0].reason !== null);
    expect(waited.length).toBeGreaterThan(2);
    expect(here.service.sends).toEqual(["turn on copied"]);
  });

  it("has only a few minutes to show its effect after it exits, not its full time limit", async () => {
    const here = world([{ name: "a", undo: "by", isLong: true }]);
    here.service.faults.set("turn on a", "zero-without-effect");
    const begunMs = here.clock.monotonicMs();
    const { state, verdict, steps } = await here.run();
    expect(here.clock.monotonicMs() - begunMs).toBeLessThan(16 * 60_000);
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
    here.service.switches["a"] = true;
    expect((await here.runner.resolve(here.last().runId)).state).toBe("done");
  });
});

describe("a plan's preconditions", () => {
  const rests = { primary: true, quorum: true, standby: true, automation: false };
  for (const [fact, value] of Object.entries(rests))
    it(`a change to ${fact} between plan and run is reported, the run is refused, and nothing is sent`, async () => {
      const here = world(two, { ...rests }, rests);
      const plan = await here.plan();
      here.service.switches[fact] = !value;
      await expect(here.approve(plan)).rejects.toMatchObject({
        sentence: { code: "fake/other", facts: { name: fact, value: !value } },
      });
      expect(here.service.sends).toEqual([]);
      expect(here.journal.lines).toEqual([]);
    });

  it("a change between two steps ends the run at that point", async () => {
    const here = world(
      [
        { name: "a", undo: "by" },
        { name: "b", undo: "by", needs: { quorum: true } },
      ],
      { quorum: true },
    );
    here.service.onSend = () => (here.service.switches.quorum = false);
    const run = await here.run();
    expect([run.state, run.steps.map(({ state }) => state), here.service.sends]).toEqual([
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
  ] as const)("does not count as done if its node reports %s, and no later step is sent", async (fault, state, step) => {
    const here = world(steps);
    here.service.faults.set("turn on wait", fault);
    const run = await here.run();
    expect([run.state, run.steps.map((one) => one.state), here.service.sends]).toEqual([
      state,
      [step, "skipped"],
      ["turn on wait"],
    ]);
  });

  it("is done when its node reports success", async () => {
    const here = world(steps);
    const run = await here.run();
    expect(run.steps.map((one) => one.state)).toEqual(["kept", "kept"]);
  });
});

describe("an approval", () => {
  it("is refused if a host has no space to record commands, and nothing is sent", async () => {
    const here = world(two);
    const plan = await here.plan();
    here.service.isFull = true;
    await expect(here.approve(plan)).rejects.toMatchObject(refusal("ssh/no-room"));
    expect([here.service.sends, here.journal.lines]).toEqual([[], []]);
  });

  it("must contain the fingerprint of the displayed plan", async () => {
    const here = world(two);
    const plan = await here.plan();
    await expect(here.approve({ ...plan, fingerprint: "0".repeat(64) })).rejects.toMatchObject(
      refusal("recovery/not-this-plan"),
    );
    expect(here.service.sends).toEqual([]);
  });

  it.each(["", "Fake", "fake ", "fаke", "FAKE", "fake\n"])("is refused if the typed confirmation is %j", async (typed) => {
    const here = world(two);
    const { planId, fingerprint } = await here.plan();
    await expect(here.runner.approve(planId, fingerprint, typed, "")).rejects.toMatchObject(
      refusal("recovery/not-confirmed"),
    );
    expect(here.service.sends).toEqual([]);
  });

  it("is valid for only one run", async () => {
    const here = world(two);
    const plan = await here.plan();
    await here.approve(plan);
    await expect(here.approve(plan)).rejects.toMatchObject(refusal("recovery/plan-gone"));
  });

  it("is refused once the plan is fifteen minutes old", async () => {
    const here = world(two);
    const plan = await here.plan();
    for (let at = 0; at < 1_900; at += 1) {
      here.clock.pass(500);
      here.trust.beat();
    }
    await expect(here.approve(plan)).rejects.toMatchObject(refusal("recovery/plan-expired"));
  });

  it("is refused in read-only mode, as are a plan and an undo", async () => {
    expect(defaultPreferences.readOnly).toBe(false);
    const here = world(two);
    const plan = await here.plan();
    here.options.isReadOnly = true;
    await expect(here.approve(plan)).rejects.toMatchObject(refusal("recovery/read-only"));
    await expect(here.plan()).rejects.toMatchObject(refusal("recovery/read-only"));
    here.options.isReadOnly = false;
    const { runId } = await here.run();
    here.options.isReadOnly = true;
    await expect(here.planUndo(runId)).rejects.toMatchObject(refusal("recovery/read-only"));
  });
});

describe("readings", () => {
  it("older than thirty seconds are not used for decisions", async () => {
    const here = world(two);
    here.service.onLook = () => here.clock.pass(1_500 * 21);
    await expect(here.plan()).rejects.toMatchObject(refusal("recovery/readings-old"));
  });

  it("that fail before a step end the run with nothing sent", async () => {
    const here = world(two);
    const plan = await here.plan();
    let looks = 0;
    here.service.onLook = () => {
      looks += 1;
      if (looks > 1) throw new Error("nobody answers");
    };
    await here.approve(plan);
    await here.idle();
    expect([here.last().state, here.service.sends]).toEqual(["refused", []]);
  });
});

describe("after a suspend or clock jump", () => {
  const away: readonly (readonly [string, (here: ReturnType<typeof world>) => void])[] = [
    ["a gap of 3 s", ({ clock }) => clock.pass(3_000)],
    ["8 hours of sleep that only the wall clock shows", ({ clock }) => clock.set(8 * 3_600_000)],
    ["a clock set back by 10 s", ({ clock }) => clock.set(-10_000)],
    ["a process stopped for 10 s", ({ clock }) => clock.pass(10_000)],
    ["a day forward", ({ clock }) => clock.set(86_400_000)],
    ["a suspend told by the shell", ({ trust }) => trust.suspended()],
    [
      "a suspend and resume told by the shell",
      ({ trust }) => {
        trust.suspended();
        trust.resumed();
      },
    ],
  ];
  it.each(away)(
    "%s: the plan is discarded, and planning and approval wait for a complete new poll",
    async (_name, leave) => {
      const here = world(two);
      const plan = await here.plan();
      leave(here);
      await expect(here.approve(plan)).rejects.toThrow("recovery/");
      await expect(here.plan()).rejects.toThrow("recovery/tilt");
      expect(here.service.sends).toEqual([]);
      here.trust.resumed();
      here.clock.pass(100);
      here.trust.roundRead(fakeCluster.clusterId, here.clock.monotonicMs());
      await expect(here.approve(plan)).rejects.toThrow("recovery/plan-gone");
      expect((await here.run()).state).toBe("done");
    },
  );

  it("a poll that started earlier does not count", async () => {
    const here = world(two);
    const begunAt = here.clock.monotonicMs();
    here.clock.pass(5_000);
    here.trust.beat();
    here.trust.roundRead(fakeCluster.clusterId, begunAt);
    await expect(here.plan()).rejects.toThrow("recovery/tilt.stood-still");
  });

  it("a run in progress sends no further step", async () => {
    const here = world(two);
    here.service.onSend = () => here.trust.suspended();
    const run = await here.run();
    expect([run.state, run.verdict?.code, here.service.sends]).toEqual([
      "stopped",
      "recovery/stopped-away",
      ["turn on a"],
    ]);
  });

  it("timely heartbeats with small clock drift are not treated as a clock jump", () => {
    const here = world(two);
    for (let at = 0; at < 10_000; at += 1) {
      here.clock.pass(500 + (at % 7) * 100);
      here.clock.set((at % 3) - 1);
      here.trust.beat();
    }
    expect(here.trust.count()).toBe(0);
  });
});

describe("one recovery at a time", () => {
  it("50 consecutive attempts run only once until the operator acknowledges the run", async () => {
    const here = world(two);
    await here.run();
    for (let at = 0; at < 50; at += 1) {
      here.service.switches.a = false;
      await expect(here.run()).rejects.toMatchObject(refusal("recovery/cooldown"));
    }
    expect(here.service.sends).toEqual(["turn on a", "turn on b"]);
    here.runner.acknowledge(here.last().runId, "looked");
    here.service.switches.b = false;
    expect((await here.run()).state).toBe("done");
  });

  it("a plan is refused if a host's login changed after planning, and nothing is sent", async () => {
    const here = world(two);
    const plan = await here.plan();
    here.options.cluster = { ...fakeCluster, nodes: [{ node: "n1", login: { host: "n1", user: "ops" } }] };
    await expect(here.approve(plan)).rejects.toMatchObject(refusal("recovery/plan-step-changed"));
    expect(here.service.sends).toEqual([]);
  });

  it("a run counts as active from approval until it ends, even before its first journal line", async () => {
    const here = world(two);
    const { clusterId } = fakeCluster;
    const plan = await here.plan();
    expect(here.runner.isUnderWay(clusterId)).toBe(false);
    const approving = here.approve(plan);
    expect([here.runner.isUnderWay(clusterId), here.runner.openRun(clusterId)]).toEqual([true, null]);
    await approving;
    expect(here.runner.isUnderWay(clusterId)).toBe(true);
    await here.idle();
    expect([here.last().state, here.runner.isUnderWay(clusterId)]).toEqual(["done", false]);
  });

  it("the third run on one target within a day needs a confirmation text that says so", async () => {
    const here = world(two);
    for (let at = 0; at < 2; at += 1) {
      Object.assign(here.service.switches, { a: false, b: false });
      here.runner.acknowledge((await here.run()).runId, "looked");
    }
    Object.assign(here.service.switches, { a: false, b: false });
    const plan = await here.plan();
    expect(plan.confirmation).toEqual({ kind: "type", text: "fake: run 3 on n1" });
    expect(plan.warnings[0]?.code).toBe("recovery/often");
    await expect(here.runner.approve(plan.planId, plan.fingerprint, "fake", "")).rejects.toMatchObject(
      refusal("recovery/not-confirmed"),
    );
  });

  it("an acknowledged in-doubt run stays in doubt but no longer blocks other runs", async () => {
    const here = world(two);
    here.service.faults.set("turn on a", "lost-without-effect");
    const { runId } = await here.run();
    await expect(here.run()).rejects.toMatchObject(refusal("recovery/another-run"));
    expect(here.runner.acknowledge(runId, "looked").state).toBe("in-doubt");
    here.service.faults.clear();
    expect((await here.run()).state).toBe("done");
  });
});

describe("stopping a run", () => {
  it("lets the current step be verified, sends nothing further, and offers the undo", async () => {
    const here = world(two);
    here.service.onSend = () => here.runner.stop(here.last().runId);
    const run = await here.run();
    expect([run.state, run.steps.map(({ state }) => state), run.undoObstacle]).toEqual([
      "stopped",
      ["kept", "skipped"],
      null,
    ]);
    expect(run.acts.map(({ kind, operator }) => [kind, operator])).toEqual([
      ["approved", "operator"],
      ["stop-asked", "operator"],
    ]);
    await here.approve(await here.planUndo(run.runId));
    await here.idle();
    expect([here.last().state, here.service.sends]).toEqual(["undone", ["turn on a", "turn off a"]]);
  });

  it("interrupts a wait step, reports the pending condition, and lets earlier steps be rolled back", async () => {
    const here = world(
      [
        { name: "a", undo: "by" },
        { name: "wait", undo: "needless", waits: true, until: { copied: true } },
        { name: "b", undo: "by" },
      ],
      { copied: false },
    );
    const plan = await here.plan();
    const from = here.clock.monotonicMs();
    await here.approve(plan);
    here.service.onLook = () => {
      if (here.last().state === "running" && here.clock.monotonicMs() - from > 1_500)
        here.runner.stop(here.last().runId);
    };
    await here.idle();
    const run = here.last();
    expect([run.state, run.steps.map(({ state }) => state)]).toEqual(["stopped", ["kept", "skipped", "skipped"]]);
    expect(here.clock.monotonicMs() - from).toBeLessThan(2_500);
    const waited = here.told.filter(({ steps }) => steps[1]?.reason?.facts["name"] === "copied");
    expect(waited).toHaveLength(1);
    await here.approve(await here.planUndo(run.runId));
    await here.idle();
    expect(here.service.sends).toEqual(["turn on a", "turn on wait", "turn off a"]);
  });

  it("interrupts an undo, and the remaining steps can be undone later", async () => {
    const here = world(two);
    const { runId } = await here.run();
    let isFirst = true;
    here.service.onSend = () => {
      if (isFirst) here.runner.stop(runId);
      isFirst = false;
    };
    await here.approve(await here.planUndo(runId));
    await here.idle();
    expect([here.last().state, here.service.switches]).toEqual(["stopped", { a: true, b: false }]);
    await here.approve(await here.planUndo(runId));
    await here.idle();
    expect([here.last().state, here.service.switches]).toEqual(["undone", { a: false, b: false }]);
  });

  it("still allows an undo after an app restart, while that run holds the host leases", async () => {
    const here = world(two);
    here.service.onSend = () => here.runner.stop(here.last().runId);
    const { runId } = await here.run();
    here.restart();
    here.options.heldFor = "of another desktop";
    await expect(here.approve(await here.planUndo(runId))).rejects.toMatchObject(refusal("recovery/lease-held"));
    here.options.heldFor = runId;
    await here.approve(await here.planUndo(runId));
    await here.idle();
    expect(here.last().state).toBe("undone");
  });

  it("is not possible once the run has ended", async () => {
    const here = world(two);
    const { runId } = await here.run();
    expect(() => here.runner.stop(runId)).toThrow("recovery/nothing-to-stop");
  });
});

describe("the run record", () => {
  it("has the operator, computer, fingerprint and both clocks for every action, and contains no secret", async () => {
    const here = world(two);
    const { runId } = await here.run();
    await here.approve(await here.planUndo(runId));
    await here.idle();
    const run = here.last();
    for (const act of run.acts)
      expect(act).toMatchObject({
        operator: "operator",
        at: expect.any(Number) as number,
        monotonicMs: expect.any(Number) as number,
      });
    expect(run.acts.map(({ fingerprint }) => fingerprint?.length)).toEqual([64, 64]);
    for (const { step } of run.steps) expect([step.reachedAs, step.runsAs]).toEqual(["root@n1:22", "root"]);
    expect(run.steps[0]?.output).toBe("password=[removed] done");
    expect(JSON.stringify(here.journal.lines)).not.toContain("hunter2");
  });
});
