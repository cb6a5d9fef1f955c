import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { getRunStateKey, listRunNotes } from "../../../../contract/logic/run-caveat";
import { runRecordSchema } from "../../../../contract/model/recovery";
import type { FakeStep } from "../../../support/fake-service";
import { createRunnerHarness } from "./runner-harness";
import { createExitWatch } from "../../../../main/recovery/runner/execute/watch-exits";

const switchover: readonly FakeStep[] = [
  { name: "stopped", undo: "by", takesBack: true },
  { name: "promoted", undo: "none", unlessSeen: { standby: true } },
  { name: "a-down", undo: "by", takesBack: true, part: "a" },
  { name: "a-moved", undo: "by", part: "a" },
  { name: "a-saved", undo: "by", part: "a" },
  { name: "b-moved", undo: "by", part: "b" },
  { name: "routed", undo: "needless" },
];

describe("an independent part that fails", () => {
  it.each(["not-sent", "problem-without-effect", "zero-without-effect"] as const)(
    "is rolled back alone and named, and the rest runs: %s",
    async (fault) => {
      const harness = createRunnerHarness(switchover);
      harness.service.faults.set("turn on a-moved", fault);
      const run = await harness.run();
      expect(harness.service.sends.slice(-3)).toEqual(["turn off a-down", "turn on b-moved", "turn on routed"]);
      expect([run.state, getRunStateKey(run), run.byHand]).toEqual(["failed", "done-partly", null]);
      expect(listRunNotes(runRecordSchema.parse(run)).map(([{ facts }]) => facts.name)).toEqual(["a-moved", "a-saved"]);
    },
  );

  it("does not hold up the rest if its outcome is unknown, and stays in doubt until its host answers", async () => {
    const harness = createRunnerHarness(switchover);
    harness.service.faults.set("turn on b-moved", "lost-without-effect");
    const { runId, state } = await harness.run();
    expect([state, harness.service.switches.routed]).toEqual(["in-doubt", true]);
    expect((await harness.runner.resolve(runId)).state).toBe("in-doubt");
    harness.service.memories.set(`${runId}.5`, { kind: "answered", output: "", problem: createMessage("fake/exit-1") });
    expect((await harness.runner.resolve(runId)).state).toBe("failed");
  });

  it("is not in doubt if the rest of the goal is missed too, and says what is missing", async () => {
    const harness = createRunnerHarness(switchover);
    harness.service.faults.set("turn on b-moved", "problem-without-effect");
    harness.service.onSend = (line) => line === "turn on routed" && (harness.service.switches.promoted = false);
    expect(await harness.run()).toMatchObject({
      state: "failed",
      verdict: { code: "recovery/done-partly-critical", facts: { name: "promoted" } },
    });
  });

  it("ends the run if the lease is lost", async () => {
    const harness = createRunnerHarness(switchover);
    harness.options.lostAfter = 3;
    expect([(await harness.run()).verdict?.code, harness.service.sends.length]).toEqual(["recovery/lease-lost", 3]);
  });

  it("is not rolled back for a later step's failure", async () => {
    const harness = createRunnerHarness(switchover);
    harness.service.faults.set("turn on routed", "problem-without-effect");
    expect([(await harness.run()).state, harness.service.sends.at(-1)]).toEqual(["failed", "turn on routed"]);
  });
});

it.each([
  ["problem-without-effect", true, "undone"],
  ["problem-without-effect", false, "failed"],
  ["lost-without-effect", true, "in-doubt"],
  ["zero-without-effect", true, "in-doubt"],
] as const)("gives the writes back only after an error and with proof: %s, proof %s", async (fault, standby, state) => {
  const harness = createRunnerHarness(switchover, { standby });
  harness.service.faults.set("turn on promoted", fault);
  expect([(await harness.run()).state, harness.service.switches.stopped]).toEqual([state, state !== "undone"]);
});

describe("a server that starts in the wrong role", () => {
  const start: FakeStep = { name: "started", undo: "by", wrongRole: { leads: true } };
  const restart: readonly FakeStep[] = [{ name: "stopped", undo: "by", takesBack: true }, start];

  it("is stopped, even after a stop request, and no rollback starts it again", async () => {
    const harness = createRunnerHarness(restart, { leads: true });
    harness.service.onSend = (line) => line === "turn on started" && harness.runner.stop(harness.last().runId);
    const run = await harness.run();
    expect(harness.service.sends).toEqual(["turn on stopped", "turn on started", "turn off started"]);
    expect([run.state, run.verdict?.code, run.byHand]).toEqual(["failed", "recovery/wrong-role", null]);
    expect(run.undoObstacle).not.toBeNull();
  });

  it.each([undefined, "a"])("is stopped if a rollback started it (independent part: %s)", async (part) => {
    const skipped = { ...start, part, reverses: "stopped", needs: { leads: false } };
    const harness = createRunnerHarness([{ ...restart[0], part }, skipped], { leads: false });
    harness.service.onSend = (line) =>
      Object.assign(harness.service.switches, { leads: true, started: line === "turn off stopped" });
    expect((await harness.run()).state).toBe("failed");
    expect(harness.service.sends).toEqual(["turn on stopped", "turn off stopped", "turn off started"]);
  });

  it.each([
    ["none", "recovery/done-partly", true],
    ["not-sent", "recovery/wrong-role-not-stopped", false],
  ] as const)(
    "lets the rest continue only once it is down (fault in the stop: %s)",
    async (fault, verdict, isRouted) => {
      const harness = createRunnerHarness(
        [
          { ...start, part: "a" },
          { name: "routed", undo: "needless" },
        ],
        { leads: true },
      );
      harness.service.faults.set("turn off started", fault);
      expect([(await harness.run()).verdict?.code, harness.service.switches.routed]).toEqual([verdict, isRouted]);
    },
  );

  it("is part of the fingerprint, as an independent part is", async () => {
    const plain: FakeStep = { name: "started", undo: "by" };
    const plans = await Promise.all(
      [plain, start, { ...plain, part: "a" }].map((step) => createRunnerHarness([step]).plan()),
    );
    expect(new Set(plans.map(({ fingerprint }) => fingerprint)).size).toBe(3);
  });
});

it.each([
  ["the awaited member exits", "a", Infinity, "recovery/member-exited"],
  ["it is replaced within seconds", "a", 3_000, "recovery/verified"],
  ["another member exits", "b", Infinity, "recovery/verified"],
])("a long wait ends early only for its own daemon: %s", async (_what, member, downMs, verdict) => {
  const harness = createRunnerHarness(
    [
      { name: "a", undo: "none", waits: true, until: { a: true } },
      { name: "b", undo: "by" },
    ],
    { "a runs": true, "b runs": true },
  );
  const { service, clock } = harness;
  let startedMs: number | undefined;
  service.faults.set("turn on a", "zero-without-effect");
  service.onLook = () => {
    if (service.sends.length === 0) return;
    startedMs ??= clock.monotonicMs();
    service.switches[`${member} runs`] = clock.monotonicMs() - startedMs > downMs;
    service.switches.a = clock.monotonicMs() - startedMs > 10_000;
  };
  expect((await harness.run()).verdict?.code).toBe(verdict);
});

it("names a failed command whose result no poll could tell from the state before it", async () => {
  const harness = createRunnerHarness([{ name: "fenced", undo: "by" }], { fenced: true });
  harness.service.faults.set("turn on fenced", "problem-without-effect");
  expect(
    listRunNotes(await harness.run())
      .flat()
      .map(({ code }) => code),
  ).toEqual(["recovery/note.unconfirmed", "fake/exit-1"]);
});

it("ends the final verification when a member that the goal needs exits", async () => {
  const harness = createRunnerHarness(
    [
      { name: "a", undo: "none" },
      { name: "b", undo: "by" },
    ],
    { "a runs": true },
  );
  harness.service.onSend = (line) =>
    line === "turn on b" && Object.assign(harness.service.switches, { a: false, "a runs": false });
  harness.service.onLook = () => harness.told.at(-1)?.state === "verifying" && harness.clock.pass(5_000);
  const run = await harness.run();
  expect([run.state, run.verdict?.code]).toEqual(["failed", "recovery/member-exited"]);
});

it.each([
  [{ member: "a" }, "unknown", "recovery/member-exited"],
  [{ members: "a, b" }, "stopped", "recovery/member-exited"],
  [{ members: "a, b" }, "unknown", undefined],
])("notices a started server that exits before it has a role: %j, with b %s", (facts, otherState, code) => {
  let nowMs = 0;
  const watch = createExitWatch({ monotonicMs: () => nowMs });
  const observe = (states) => ({
    listProcesses: () => Object.entries(states).map(([member, state]) => ({ member, node: member, state })),
    missing: (conditions) => conditions[0] ?? null,
  });
  const step = { postconditions: ["a", "b"].map((member) => createMessage("fake/has-process", { member })) };
  watch.excuseIntendedStops(observe({ a: "unknown", b: "unknown" }), step, { kind: "run", controls: { act: "start" } });
  const findExit = () =>
    watch.findExit(observe({ a: "stopped", b: otherState }), [createMessage("fake/serves", facts)]);
  expect(findExit()).toBeNull();
  nowMs += 6_000;
  expect(findExit()?.code).toBe(code);
});

it("waits for a step's awaited condition even if its result holds before it is sent", async () => {
  const harness = createRunnerHarness(
    [
      { name: "a", undo: "by" },
      { name: "b", undo: "by", awaits: { ready: true } },
    ],
    { b: true, ready: false },
  );
  const { service } = harness;
  let pollCount = 0;
  service.onLook = () => (service.switches.ready = service.sends.length > 0 && ++pollCount > 4);
  expect([(await harness.run()).state, service.sends]).toEqual(["done", ["turn on a", "turn on b"]]);
});
