// The real runner and patch on a model of three servers, with a fake clock. The test replaces the readings of hosts.
import { setImmediate as turn } from "node:timers/promises";
import { createMessage } from "../../../../contract/i18n/message";
import { isActive, defaultApprovalMs } from "../../../../contract/logic/operation";
import { describeReplicaOffset } from "../../../../main/engines/api/data-position";
import { defineEngine } from "../../../../main/engines/api/engine";
import { createMetricWithValue } from "../../../../main/engines/shared/views/metric-values";
import { createOperationController } from "../../../../main/operations/shared/controller";
import { createPatchController } from "../../../../main/operations/patch/controller";
import { inheritDebts } from "../../../../main/operations/patch/debts";
import { digestSetup } from "../../../../main/operations/patch/gates";
import { findHostScope } from "../../../../main/recovery/runner/host-scope";
import { createRecoveryRunner } from "../../../../main/recovery/runner/runner";
import { emptyEngineDefaults } from "../../../support/empty-engine";
import { createFakeClock } from "../../../support/fake-clock";
import { createFakeJournal } from "../../../support/fake-journal";
import { fakeLeases } from "../../../support/fake-leases";
import { createMemoryState } from "../../../support/stores";

export const names = ["a", "b", "c"];
export const cluster = {
  clusterId: "fake",
  name: "fake",
  engine: "fake",
  addedAt: 0,
  nodes: names.map((node) => ({ node, login: { host: node } })),
  members: names.map((member) => ({ member, node: member, settings: {} })),
};
const holds = (state, member) => createMessage(`fake/${state}`, { member });

export function buildStep(verb, member, postcondition, extras = {}) {
  return {
    title: createMessage(`fake/${verb}`, { member }),
    node: member,
    effect: { kind: "run", command: { argv: [verb, member] } },
    changes: true,
    deadlineMs: 2_000,
    preconditions: [],
    postconditions: [holds(postcondition, member)],
    undo: { kind: "needless", reason: createMessage("fake/needless") },
    ...extras,
  };
}

export function buildTurn(member) {
  const start = buildStep("start", member, "runs", { rollingMember: member });
  const undo = { kind: "by", ...start };
  return [buildStep("stop", member, "stopped", { rollingMember: member, rollsBackOnFailure: true, undo }), start];
}

function buildAction(action, traits, listTargets, buildSteps) {
  const plan = (_now, member) => {
    const steps = buildSteps(member);
    return { steps, warnings: [], assumptions: [], goal: steps.at(-1).postconditions };
  };
  const fixed = { baseEffect: "interruption", answers: [], verifyWithinMs: 5_000, blockers: () => [] };
  return { ...fixed, action, traits, targets: listTargets, plan };
}

function listMembers({ leader, stopped }) {
  const getRole = (member) => (stopped.includes(member) ? "stopped" : member === leader ? "primary" : "replica");
  return names.map((member) => ({
    member,
    node: member,
    figures: [],
    role: createMetricWithValue(`fake/role.${getRole(member)}`, "text", "model"),
  }));
}

const traits = { "fake/role.primary": ["leads"], "fake/role.stopped": ["stopped"] };
const anyEngine = defineEngine({
  ...emptyEngineDefaults,
  traits,
  model: {
    ...emptyEngineDefaults.model,
    listReplicaPositions: ({ leader, behind }) =>
      names.map((member) => describeReplicaOffset({ member, source: leader }, 1, behind.includes(member) ? 0 : 1)),
  },
  views: { ...emptyEngineDefaults.views, members: listMembers },
  recovery: {
    ...emptyEngineDefaults.recovery,
    actions: [
      buildAction(
        "fake/restart",
        ["start"],
        () => names.map((target) => ({ target, blockers: [] })),
        (member) => [
          buildStep("stop", member, "stopped", { stops: member }),
          buildStep("start", member, "runs", { starts: member }),
        ],
      ),
      buildAction(
        "fake/rolling-restart",
        [],
        () => [{ target: "all", blockers: [] }],
        () => ["c", "b"].flatMap(buildTurn),
      ),
      buildAction(
        "fake/drain",
        ["drain"],
        ({ workers }) => workers.map((target) => ({ target, blockers: [] })),
        (member) => [buildStep("drain", member, "drained")],
      ),
      buildAction(
        "fake/end-drain",
        ["ends-drain"],
        ({ drained }) => drained.map((target) => ({ target, blockers: [] })),
        (member) => [buildStep("admit", member, "admitted"), buildStep("start", member, "runs", { starts: member })],
      ),
      buildAction(
        "fake/switchover",
        ["switchover"],
        ({ leader, stopped }) =>
          names
            .filter((one) => one !== leader && !stopped.includes(one))
            .map((target) => ({ target, blockers: [], replacedLeader: leader })),
        (member) => [buildStep("move", member, "leads")],
      ),
    ],
    evaluateCondition: ({ leader, stopped, drained }, { code, facts: { member } }) => {
      const states = {
        "fake/leads": leader === member,
        "fake/stopped": stopped.includes(member),
        "fake/drained": drained.includes(member),
        "fake/admitted": !drained.includes(member),
        "fake/runs": !stopped.includes(member),
      };
      return states[code] ? null : createMessage("fake/not-so", { member });
    },
  },
});

const effects = {
  stop: (world, member) => void (world.stopped = [...world.stopped, member]),
  start: (world, member) => void (world.stopped = world.stopped.filter((one) => one !== member)),
  drain: (world, member) => void Object.assign(world, { drained: [member], stopped: [...world.stopped, member] }),
  admit: (world) => void (world.drained = []),
  move: (world, member) => void (world.leader = member),
};

function describeCommand(node, { argv }) {
  if (argv[0] !== "/bin/sh") return argv.join(" ");
  return `${argv[2].endsWith("reboot") ? "reboot" : "command"} ${node}`;
}

function createRunner(model) {
  const { world, clock, sent, succeeded } = model;
  let ids = 0;
  const perform = async (_id, { node }, { command }) => {
    const text = describeCommand(node, command);
    sent.push(text);
    if ((await model.onSend(text)) === "fail")
      return { kind: "answered", output: "", problem: createMessage("fake/failed") };
    effects[text.split(" ")[0]]?.(world, node);
    succeeded.push(text);
    return { kind: "answered", output: "", problem: null };
  };
  return createRecoveryRunner({
    clock,
    pause: model.pause,
    newId: () => `id-${(ids += 1)}`,
    observer: { observe: () => Promise.resolve({ snapshot: { ...world }, takenAt: clock.nowMs() }) },
    getEngineForCluster: () => anyEngine,
    journal: createFakeJournal(),
    trust: { count: () => 0, explainStaleness: () => null, wasSuspendedSince: () => false },
    performer: {
      show: (_node, { command }) => command.argv.join(" "),
      account: () => "root",
      verify: () => Promise.resolve([]),
      whyNoRecord: () => Promise.resolve(null),
      readStartFailure: () => Promise.resolve(null),
      perform,
      recall: () => Promise.resolve({ kind: "answered", output: "", problem: null }),
    },
    operator: "operator",
    desktop: "desktop",
    leases: fakeLeases,
    explainReadOnly: () => null,
    getCluster: (id) => findHostScope([cluster], id) ?? cluster,
    reachedAs: (_cluster, node) => Promise.resolve({ way: node, isOpen: true }),
    announce: (run) => model.noteRun?.(run),
    pollEveryMs: 500,
    barred: null,
    isAlone: true,
  });
}

function buildPatch(clock, operationId, order, work) {
  return {
    operationId,
    clusterIds: ["fake"],
    expiresAt: clock.nowMs() + defaultApprovalMs,
    settled: [],
    state: "running",
    work: {
      command: "update",
      reboots: true,
      rebootTimeoutMs: 60_000,
      returnsRoles: true,
      lastStartAt: null,
      outForMs: null,
      ...work,
    },
    operator: "operator",
    reason: "Authorization: CAB-4711",
    approvedAt: clock.nowMs(),
    updatedAt: clock.nowMs(),
    waves: order.map((node) => ({ hosts: [{ node, clusters: ["fake"] }], moves: [] })),
    hosts: order.map((node) => ({ node, state: "waiting", before: null, after: null })),
    limits: { harms: [], outages: [], stayingLeaders: [] },
    setup: digestSetup([cluster]),
    isReturning: false,
    ...Object.fromEntries(
      ["leftOut", "interruptions", "waitsFor", "problems", "remains", "knownFaults", "windows"].map((key) => [key, []]),
    ),
  };
}

export function createModel() {
  const clock = createFakeClock();
  const world = { leader: "a", stopped: [], behind: [], workers: [], drained: [], needsReboot: true };
  const model = {
    world,
    clock,
    sent: [],
    succeeded: [],
    episodes: [],
    windows: new Set(),
    notices: [],
    onSend: (_text) => undefined,
  };
  model.pause = (ms) => turn().then(() => clock.pass(ms));
  const runner = createRunner(model);
  const base = {
    clock,
    runner,
    pause: model.pause,
    closing: new AbortController().signal,
    refresh: () => Promise.resolve(),
    state: createMemoryState(),
    findAssessment: () => assess(),
    findCluster: () => (model.isRemoved ? null : cluster),
  };
  const operations = createOperationController(base);
  const assess = () => ({
    ...{ clusterId: "fake", name: "fake", nodes: [], setAside: [], findings: world.findings ?? [] },
    ifGone: names.map((member) => ({ member, level: "ok", outcome: createMessage("fake/serves") })),
    problems: (world.findings ?? []).map((root) => ({ root, headline: root, symptoms: [] })),
    takenAt: clock.nowMs() + 1,
    tookMs: 0,
    members: listMembers(world).map((one) => ({ ...one, roleTraits: traits[one.role.value] ?? [] })),
  });
  const deps = {
    ...base,
    operations,
    model,
    view: () =>
      anyEngine.open((engine) => ({
        cluster,
        engine,
        snapshot: { ...world },
        inspectBoots: () => Promise.resolve(world.bootRemarks ?? []),
      })),
    operator: "operator",
    log: { append: () => undefined },
    inventory: { read: () => [cluster] },
    getCluster: () => cluster,
    access: { retryNow: () => undefined },
    monitor: { refresh: base.refresh, latest: assess },
    past: { read: () => Promise.resolve({ episodes: model.episodes }) },
    followSettings: base.refresh,
    findRegression: () => Promise.resolve(world.regression ?? null),
    notify: (_cluster, [, ...reasons]) => void model.notices.push(...reasons.map(({ code }) => code)),
    windows: {
      isOpen: (node) => model.windows.has(node),
      begin: (node) => Promise.resolve(model.windows.add(node)),
      end: (node) => Promise.resolve(model.windows.delete(node)),
    },
  };
  let ledger;
  const register = (kind) => (ledger = operations.register(kind));
  const controller = createPatchController({ ...deps, operations: { ...operations, register } });
  const find = (patchId) => controller.list().find(({ operationId }) => operationId === patchId);
  const reopening = { ...controller.reopening, find };

  /** Resolves to the report once the patch has come to rest. */
  async function follow(starting) {
    const { patchId } = await starting;
    while (isActive(reopening.find(patchId))) await turn();
    return controller.toRun(reopening.find(patchId));
  }

  async function approve(order = ["b", "c", "a"], work = {}, change = {}) {
    clock.pass(1_000);
    const patch = {
      ...buildPatch(clock, `patch-${controller.list().length}`, order, work),
      ...inheritDebts(controller.list(), ["fake"]),
      ...change,
    };
    const run = await controller.start(patch);
    await controller.replaceEarlier(patch);
    return run;
  }

  async function switchOverByHand(target) {
    clock.pass(1_000);
    const { plan } = await runner.plan(cluster, "fake/switchover", target);
    return runner.ended((await runner.approve(plan.planId, plan.fingerprint, plan.confirmation.text, "")).runId);
  }

  const listOwed = (patchId) =>
    ledger
      .listOwed(reopening.find(patchId))
      .map(({ message }) => `${message.code.split(".")[1]} ${message.facts.member}`);
  return Object.assign(model, {
    deps,
    runner,
    assess,
    operations,
    controller,
    reopening,
    follow,
    approve,
    switchOverByHand,
    listOwed,
  });
}
