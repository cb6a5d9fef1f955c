// The real runner and rehearsal on a model of two servers, for the moments that no lab can hit on demand.
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it, vi } from "vitest";
import { createWarning } from "../../../../contract/model/warning";
import { createMessage } from "../../../../contract/i18n/message";
import { listJournalledLeaderChanges } from "../../../../contract/logic/leader-changes";
import { findRunOfOutage } from "../../../../main/base/migrations/format-4/run-rules";
import { defineEngine } from "../../../../main/engines/api/engine";
import { createMetricWithValue } from "../../../../main/engines/shared/views/metric-values";
import { createOperationController } from "../../../../main/operations/shared/controller";
import { createRecoveryRunner } from "../../../../main/recovery/runner/runner";
import { createRehearsalHandlers } from "../../../../main/operations/rehearsal/start";
import { emptyEngineDefaults } from "../../../support/empty-engine";
import { createFakeClock } from "../../../support/fake-clock";
import { createFakeJournal } from "../../../support/fake-journal";
import { fakeLeases } from "../../../support/fake-leases";
import { fakeCluster } from "../../../support/fake-service";
import { createMemoryState } from "../../../support/stores";
import "../../../../tools/setup/all-engines";

const { clusterId } = fakeCluster;
const leads = (member: string) => createMessage("fake/leads", { member });
const failingStep = {
  title: createMessage("fake/tidy"),
  node: "n1",
  effect: { kind: "run", command: { argv: ["false"] } },
  changes: true,
  deadlineMs: 1_000,
  preconditions: [],
  postconditions: [leads("nobody")],
  undo: { kind: "needless", reason: createMessage("fake/needless") },
};

function createModel() {
  const world = {
    leader: "a",
    isBackBlocked: false,
    losesData: "",
    timeout: "1",
    readOnly: null,
    obstacles: [],
    warnings: [],
    failsAfterMove: false,
    onMove() {},
    readFault: () => ({}),
  };
  const listMembers = ({ leader }) =>
    ["a", "b"].map((member) => ({
      member,
      node: "n1",
      figures: [],
      role: createMetricWithValue(member === leader ? "fake/role.primary" : "fake/role.replica", "text", "model"),
    }));
  const switchover = {
    action: "fake/switchover",
    traits: ["switchover"],
    baseEffect: "interruption",
    answers: [],
    verifyWithinMs: 5_000,
    blockers: ({ leader, isBackBlocked }) => (leader === "b" && isBackBlocked ? [createMessage("fake/not-yet")] : []),
    targets: ({ leader }) => [{ target: leader === "a" ? "b" : "a", blockers: [], replacedLeader: leader }],
    assessWayBack: ({ obstacles }) => ({ blockers: obstacles }),
    plan: ({ leader, losesData, warnings, failsAfterMove }, target) => ({
      steps: [
        {
          title: createMessage("fake/move", { from: leader, to: target }),
          node: "n1",
          effect: { kind: "run", command: { argv: ["move", target] } },
          changes: true,
          deadlineMs: 1_000,
          preconditions: [leads(leader)],
          postconditions: [leads(target)],
          undo: { kind: "needless", reason: createMessage("fake/needless") },
        },
        ...(failsAfterMove && target === "b" ? [failingStep] : []),
      ],
      effects: losesData === target ? [{ kind: "possible-loss", message: createMessage("fake/loss") }] : [],
      warnings,
      assumptions: [leads(leader)],
      goal: [leads(target)],
    }),
  };
  const engine = defineEngine({
    ...emptyEngineDefaults,
    traits: { "fake/role.primary": ["leads"] },
    views: { ...emptyEngineDefaults.views, members: listMembers },
    recovery: {
      ...emptyEngineDefaults.recovery,
      actions: [
        switchover,
        {
          ...switchover,
          action: "fake/repair",
          traits: [],
          blockers: () => [],
          targets: () => [{ target: "b", blockers: [] }],
        },
      ],
      evaluateCondition: ({ leader }, { facts }) => (leader === facts.member ? null : createMessage("fake/other")),
    },
  });
  const clock = createFakeClock();
  const sent: string[] = [];
  const state = createMemoryState();
  let ids = 0;

  function start(journal = createFakeJournal()) {
    const closing = new AbortController();
    const shared = {
      clock,
      newId: () => `id-${(ids += 1)}`,
      pause: (ms: number) => turn().then(() => clock.pass(Math.min(ms, 1_000))),
      observer: { observe: () => Promise.resolve({ snapshot: { ...world }, takenAt: clock.nowMs() }) },
      getEngineForCluster: () => engine,
    };
    const runner = createRecoveryRunner({
      ...shared,
      journal,
      trust: { count: () => 0, explainStaleness: () => null, wasSuspendedSince: () => false },
      performer: {
        show: (_node, { command }) => command.argv.join(" "),
        account: () => "root",
        verify: () => Promise.resolve([]),
        whyNoRecord: () => Promise.resolve(null),
        perform: (_id, _step, { command }) => {
          if (command.argv[0] === "false")
            return Promise.resolve({ kind: "answered", output: "", problem: createMessage("fake/failed") });
          sent.push((world.leader = command.argv[1]));
          world.onMove();
          return Promise.resolve({ kind: "answered", output: "", problem: null });
        },
      },
      operator: "operator",
      desktop: "desktop",
      leases: fakeLeases,
      explainReadOnly: () => world.readOnly,
      getCluster: () => fakeCluster,
      reachedAs: () => Promise.resolve({ way: "root@n1:22", isOpen: true }),
      announce: () => undefined,
      pollEveryMs: 500,
      barred: null,
      isAlone: true,
    });
    const readState = () =>
      Promise.resolve({
        assessment: {
          engine: "fake",
          members: listMembers(world),
          findings: [],
          recoveries: [],
          consistency: { tables: [] },
        },
        rules: { consequences: {} },
        settings: [{ member: "a", group: "", values: new Map([["timeout", world.timeout]]), isFromFile: false }],
        unread: [],
      });
    const sample = () =>
      Promise.resolve({
        startedAt: clock.nowMs(),
        endedAt: clock.nowMs(),
        leader: world.leader,
        fault: null,
        leaders: [world.leader],
        clients: "served",
        ...(world.leader === "b" && world.readFault()),
      });
    const deps = {
      ...shared,
      runner,
      readState,
      refresh: turn,
      closing: closing.signal,
      state,
      findAssessment: () => null,
      findCluster: () => fakeCluster,
    };
    const operations = createOperationController(deps);
    const requests = createRehearsalHandlers(
      { ...deps, findCluster: () => fakeCluster, findAssessment: () => null, createSampler: () => sample },
      operations,
      () => undefined,
    );
    const plan = () => requests["rehearsal:plan"]({ clusterId });
    const approve = ({ out, fingerprint }) =>
      requests["rehearsal:approve"]({ planId: out.planId, fingerprint, typed: "fake", reason: "" });
    const findLast = () => listJournalledLeaderChanges(runner.runs(clusterId))[0];
    return {
      runner,
      journal,
      requests: { ...requests, ...operations.requests },
      closing,
      plan,
      approve,
      findLast,
      begin: async () => approve((await plan()).plan),
      waitForResult: () => vi.waitUntil(() => findLast().endedAt !== null && findLast(), 10_000),
      waitBetweenHalves: () => vi.waitUntil(() => runner.runs(clusterId)[0].rehearsal.waitsFor, { interval: 1 }),
    };
  }
  return { world, sent, clock, start, app: start() };
}

const listCodes = (messages) => messages.map(({ code }) => code);

describe("a rehearsal", () => {
  it("shows both halves, runs them on one approval, and leaves nothing to acknowledge", async () => {
    const { app, sent } = createModel();
    const { plan } = await app.plan();
    expect(plan.back.steps).toEqual([createMessage("fake/move", { from: "b", to: "a" })]);
    await expect(app.approve({ ...plan, fingerprint: plan.out.fingerprint })).rejects.toThrow("not-this-plan");

    await app.approve(plan);

    expect(await app.waitForResult()).toMatchObject({ kind: "rehearsal", outcome: "done", from: "a", to: "b" });
    expect(sent).toEqual(["b", "a"]);
    expect(app.runner.runs(clusterId).map((run) => run.needsAcknowledgement)).toEqual([false, false]);
    expect(app.runner.isRecoveryActive(clusterId)).toBe(false);
  });

  it("sends nothing if the way back has become impossible since the review", async () => {
    const { app, world, sent } = createModel();
    const { plan } = await app.plan();
    world.obstacles = [createMessage("fake/excluded")];
    await expect(app.approve(plan)).rejects.toThrow("fake/excluded");
    expect(listCodes((await app.plan()).objections)).toEqual(["rehearsal/no-way-back", "fake/excluded"]);
    expect(sent).toEqual([]);
  });

  it.each([
    ["data-lost now", "may-lose-data"],
    ["data-lost unchecked", "may-lose-data"],
    ["replication-stops now", "would-harm"],
    ["work-ended now", "would-harm"],
    ["some-clients-refused now", "would-harm"],
    ["start-fails now", "would-harm"],
  ])("is refused for any warning that declares %s", async (consequence, refusal) => {
    const { app, world } = createModel();
    world.warnings = [createWarning("fake/pause", ["clients-refused during-run"])];
    expect((await app.plan()).objections).toBeUndefined();
    world.warnings.push(createWarning("fake/harm", [consequence]));
    expect(listCodes((await app.plan()).objections)).toEqual([`rehearsal/${refusal}`, "fake/harm"]);
  });

  it("is refused if its first half may lose data", async () => {
    const { app, world } = createModel();
    world.losesData = "b";
    expect(listCodes((await app.plan()).objections)).toEqual(["rehearsal/may-lose-data", "fake/loss"]);
  });

  it.each([
    ["may lose data", { losesData: "a" }, "fake/loss"],
    ["stays blocked", { isBackBlocked: true }, "fake/not-yet"],
    ["meets read-only mode", { readOnly: createMessage("recovery/read-only") }, "recovery/read-only"],
  ])("stops with the new leader if the way back %s", async (_what, change, code) => {
    const { app, world, sent } = createModel();
    world.onMove = () => void Object.assign(world, change);
    await app.begin();
    const { outcome, notes } = await app.waitForResult();
    expect([outcome, sent]).toEqual(["stopped", ["b"]]);
    expect(listCodes(notes)).toEqual(expect.arrayContaining([code, "rehearsal/left-with"]));
    expect(app.runner.runs(clusterId)[0].needsAcknowledgement).toBe(true);
  });

  const refusal = { fault: createMessage("fake/Refusing"), clients: "refused" };
  it.each([
    ["stay refused", () => refusal, ["b", "a"], "rehearsal/went-back"],
    ["are refused for a moment", (sinceEndMs) => (sinceEndMs < 2_000 ? refusal : {}), ["b"], "rehearsal/serves"],
    ["are served despite a fault", () => ({ ...refusal, clients: "served" }), ["b"], "fake/Refusing"],
  ])("decides on the way back after a failed half if clients %s", async (_what, readFault, moves, code) => {
    const { app, world, sent, clock } = createModel();
    world.failsAfterMove = true;
    world.readFault = () => readFault(clock.nowMs() - (app.runner.runs(clusterId).at(-1).endedAt ?? Infinity));
    await app.begin();
    const { outcome, notes } = await app.waitForResult();
    expect([outcome, sent]).toEqual(["failed", moves]);
    expect(listCodes(notes)).toContain(code);
  });

  it("can be stopped between the halves, and then owes the role until it is abandoned", async () => {
    const { app, world, sent } = createModel();
    world.isBackBlocked = true;
    const { operationId } = await app.begin();
    await app.waitBetweenHalves();
    expect(app.runner.isRecoveryActive(clusterId)).toBe(true);

    await app.requests["operation:pause"]({ operationId });
    world.isBackBlocked = false;

    expect(await app.waitForResult()).toMatchObject({ outcome: "stopped" });
    expect(sent).toEqual(["b"]);
    const owes = [{ message: createMessage("operation/owes.role", { member: "a" }) }];
    expect(await app.requests["operation:list"]()).toMatchObject([{ operationId, state: "stopped", owes }]);
    await app.requests["operation:abandon"]({ operationId });
    expect(await app.requests["operation:list"]()).toMatchObject([{ state: "abandoned", owes: [] }]);
  });

  it("gives way to a recovery between the halves", async () => {
    const { app, world, sent } = createModel();
    world.isBackBlocked = true;
    await app.begin();
    await app.waitBetweenHalves();

    const { plan } = await app.runner.plan(fakeCluster, "fake/repair", "b");
    await app.runner.ended((await app.runner.approve(plan.planId, plan.fingerprint, "fake", "")).runId);

    const { outcome, notes } = await app.waitForResult();
    expect([outcome, sent]).toEqual(["stopped", ["b", "b"]]);
    expect(listCodes(notes)).toContain("operation/overtaken");
  });

  it("names a setting that is not as it was", async () => {
    const { app, world } = createModel();
    world.onMove = () => void (world.timeout = "2");
    await app.begin();
    const { outcome, notes } = await app.waitForResult();
    expect(outcome).toBe("differs");
    expect(notes.at(-1).facts).toEqual({ member: "a", setting: "timeout", old: "1", value: "2" });
  });

  it("is reported as interrupted after an exit between the halves", async () => {
    const { app, world, start } = createModel();
    world.isBackBlocked = true;
    await app.begin();
    await app.waitBetweenHalves();
    app.closing.abort();

    const { outcome, notes, interruptions } = start(createFakeJournal([...app.journal.lines])).findLast();

    expect([outcome, interruptions[0].state]).toEqual(["interrupted", "measured"]);
    expect(notes).toEqual([
      createMessage("rehearsal/exited.between"),
      createMessage("rehearsal/left-with", { from: "a", to: "b" }),
    ]);
  });

  it("makes an outage in the history of an earlier version planned only if that ends with it", async () => {
    const { app } = createModel();
    await app.begin();
    const { startedAt, endedAt } = await app.waitForResult();
    const isPlanned = (change) =>
      findRunOfOutage(
        { episodes: [] },
        { runs: app.runner.runs(clusterId), fromMs: startedAt + 1, untilMs: endedAt, end: "over", ...change },
      ) !== undefined;

    expect(isPlanned({})).toBe(true);
    expect(isPlanned({ untilMs: endedAt + 60_000 })).toBe(false);
    expect(isPlanned({ end: "lasts" })).toBe(false);
    expect(isPlanned({ fromMs: startedAt - 1 })).toBe(false);
  });
});
