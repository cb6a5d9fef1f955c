import * as fc from "fast-check";
import { createMessage } from "../../../../contract/i18n/message";
import { pollClusterMembers } from "../../../../main/fleet/inventory/gather";
import { RecoveryError } from "../../../../main/recovery/runner/recovery-error";
import { createRecoveryRunner } from "../../../../main/recovery/runner/runner";
import { assessMembers } from "../../../../tools/record/evaluate-case";
import { createFakeClock } from "../../../support/fake-clock";
import { fakeLease, fakeLeases } from "../../../support/fake-leases";
import { createLedger } from "./ledger";

/** Draws a key of `weights`. A failing sequence shrinks towards the first. */
export const drawWeighted = (weights) =>
  fc.constantFrom(...Object.entries(weights).flatMap(([value, weight]) => Array(weight).fill(value)));

/** Draws three to six rounds. In each, faults happen, time passes, and the operator may run one of the offered actions. */
export function drawRounds({ faultWeights, actionWeights }) {
  const sometimes = (arbitrary, weight, otherwise) =>
    fc.oneof({ arbitrary: fc.constant(null), weight: otherwise }, { arbitrary, weight });
  const drawFault = (victims) =>
    fc.record({ kind: drawWeighted(faultWeights), victim: drawWeighted(victims), pick: fc.nat(2) });
  const round = fc.record({
    fault: sometimes(drawFault({ leader: 3, replica: 1 }), 4, 1),
    // This one is repaired at the end of the round, so its member misses whatever happened meanwhile.
    passingFault: sometimes(drawFault({ replica: 5, leader: 1 }), 2, 3),
    repair: sometimes(fc.nat(2), 1, 3),
    waitMs: fc.constantFrom(2_000, 6_000, 16_000, 70_000),
    restartsEvenkeel: sometimes(fc.constant(true), 1, 4),
    action: sometimes(fc.record({ pick: fc.nat(Object.values(actionWeights).length * 60), target: fc.nat(2) }), 7, 1),
    midway: sometimes(
      fc.record({
        afterCommands: fc.integer({ min: 1, max: 5 }),
        event: fc.oneof(fc.constant("Evenkeel exits"), drawFault({ leader: 1, replica: 1 })),
      }),
      1,
      3,
    ),
  });
  return fc.noBias(fc.array(round, { minLength: 3, maxLength: 6, size: "max" }));
}

/**
 * Plays the rounds on a model of a cluster. The engine, the assessment and the recovery runner are the real ones; only
 * the servers are simulated. Returns what happened and the invariants that were broken.
 */
export async function simulate(model, configuration, rounds) {
  const clock = createFakeClock();
  const ledger = createLedger();
  const world = model.createWorld(configuration, clock, ledger);
  const log = [];
  const pass = (ms) => {
    for (let leftMs = ms; leftMs > 0;) {
      const stepMs = Math.min(leftMs, 1_000 - (clock.nowMs() % 1_000));
      clock.pass(stepMs);
      leftMs -= stepMs;
      if (clock.nowMs() % 1_000 === 0) world.tick();
    }
  };
  const evenkeel = openEvenkeel(model.engine, world, clock, pass, ledger);
  const inject = ({ kind, victim, pick }) => {
    const member = world.findVictim(victim, pick);
    if (member === undefined) return undefined;
    log.push(`${kind} ${member}`);
    world.inject(kind, member);
    return member;
  };
  const repair = (member) => {
    if (member === undefined) return;
    log.push(`repair ${member}`);
    world.repair(member);
  };

  /** Polls twice, as the monitor does before it reports a change, and checks the invariants. */
  async function assess(isSecondTry = false) {
    await evenkeel.poll("cycle");
    pass(4_000);
    const assessment = assessMembers(model.engine, "model", await evenkeel.poll("cycle"));
    log.push(`level ${assessment.level}`);
    if (assessment.level === "ok" && !world.canWrite()) {
      // A commit counts as hanging only if it has waited three seconds in two polls.
      if (!isSecondTry) return assess(true);
      ledger.violations.push("green, but the client cannot write");
    }
    world.checkData();
    return assessment;
  }

  async function recover({ action, target }, midway) {
    const answer = await evenkeel.plan(action, target);
    if (answer.state === "refused") return void log.push(`${action} ${target}: ${answer.objections[0].code}`);
    const { plan } = answer;
    log.push(`${action} ${target} ${plan.risk} [${plan.warnings.map(({ code }) => code.split("warning.")[1]).join()}]`);
    let [commandCount, isDisturbed] = [0, false];
    const run = await evenkeel.run(plan, ({ title }) => {
      log.push(`  ${title.code} ${title.facts.member ?? ""}`);
      world.accept(plan);
      if ((commandCount += 1) !== midway?.afterCommands) return "continue";
      if (midway.event === "Evenkeel exits") return (log.push(midway.event), "exit");
      isDisturbed = inject(midway.event) !== undefined;
      return "continue";
    });
    if (commandCount > 0) world.accept(plan);
    log.push(`${action} ${run?.state ?? "refused"} ${run?.verdict?.code ?? ""}`);
    if (run?.verdict?.code === "recovery/fault") ledger.violations.push(run.verdict.facts.problem);
    // A fault in the last seconds of a run may not show before the run ends.
    if (run?.verdict?.code === "recovery/verified" && !isDisturbed && !world.canWrite())
      ledger.violations.push("verified, but the client cannot write");
    world.checkData();
  }

  pass(3_000);
  await evenkeel.poll("cycle");
  for (const { fault, passingFault, repair: repaired, waitMs, restartsEvenkeel, action, midway } of rounds) {
    if (repaired !== null) repair(world.findVictim("broken", repaired));
    const absent = passingFault === null ? undefined : inject(passingFault);
    pass(2_000);
    if (fault !== null) inject(fault);
    await evenkeel.poll("cycle");
    pass(waitMs - 2_000);
    if (restartsEvenkeel) {
      log.push("Evenkeel restarts");
      await evenkeel.restart();
    }
    const assessment = await assess();
    const chosen = action === null ? undefined : chooseOffer(assessment, model.actionWeights, action);
    if (chosen !== undefined && ledger.violations.length === 0) await recover(chosen, midway);
    repair(absent);
    pass(2_000);
    if (ledger.violations.length > 0) return { log, violations: ledger.violations };
  }
  pass(30_000);
  await assess();
  return { log, violations: ledger.violations };
}

function chooseOffer({ recoveries }, weights, { pick, target }) {
  const offers = recoveries.flatMap(({ action, objections, targets }) => {
    const open = objections.length > 0 ? [] : targets.filter((one) => one.objections.length === 0);
    const weight = open.length === 0 ? 0 : (weights[action.split("/")[1]] ?? 0);
    return Array(weight).fill({ action, target: open[target % open.length]?.target });
  });
  return offers[pick % offers.length];
}

/** Connects the real runner to the model. A restart keeps only the journal. */
function openEvenkeel(engine, world, clock, pass, ledger) {
  const { members } = world;
  const nodes = [...new Set(members.map(({ node }) => node))].map((node) => ({ node, login: { host: node } }));
  const cluster = { clusterId: "model", name: "model", engine: engine.id, nodes, members, addedAt: 0 };
  const reader = createReader(engine, world, clock);
  const runs = new Map();
  const outcomes = new Map();
  let [previous, idCount, exitCount, afterCommand] = [null, 0, 0, null];

  async function poll(purpose) {
    pass(100);
    previous = await pollClusterMembers(reader, reader.engine, members, previous, purpose);
    return previous.members;
  }

  const notSent = (node) => ({ kind: "not-sent", reason: createMessage("ssh/link-lost", { node, problem: "" }) });
  function perform(id, step, effect, _leaseId, latestAt) {
    if (!world.isReachable(step.node) || clock.nowMs() > latestAt) return Promise.resolve(notSent(step.node));
    let said = null as string | null;
    try {
      said = world.perform(step, effect);
    } catch (error) {
      // The runner would record this as an unknown outcome and hide the gap in the model.
      ledger.violations.push(`the model failed: ${error.stack}`);
    }
    const problem = said === null ? null : createMessage("probe/service-refuses", { problem: said });
    outcomes.set(id, { kind: "answered", output: said ?? "", problem });
    if (afterCommand?.(step) !== "exit") return Promise.resolve(outcomes.get(id));
    exitCount += 1;
    return never();
  }

  const start = (exitCountAtStart = exitCount) =>
    createRecoveryRunner({
      journal: { write: (run) => runs.set(run.runId, run), runs: () => [...runs.values()], problem: () => null },
      observer: {
        observe: async () => ({ snapshot: engine.reading.snapshot(await poll("recovery")), takenAt: clock.nowMs() }),
      },
      performer: {
        show: (_node, effect) => effect.kind,
        account: () => "root",
        verify: () => Promise.resolve([]),
        readStartFailure: () => Promise.resolve(null),
        whyNoRecord: () => Promise.resolve(null),
        perform,
        recall: (id, { node }) => Promise.resolve(outcomes.get(id) ?? notSent(node)),
      },
      newId: () => `id-${(idCount += 1)}`,
      clock,
      // The simulated clock jumps, which the real tracker would take for a suspended computer.
      trust: { count: () => 0, explainStaleness: () => null, wasSuspendedSince: () => false },
      pause: (ms) => (exitCount === exitCountAtStart ? Promise.resolve(pass(ms)) : never()),
      operator: "operator",
      desktop: "desktop",
      leases: { ...fakeLeases, resume: () => Promise.resolve(fakeLease) },
      explainReadOnly: () => null,
      getEngineForCluster: () => ({ id: engine.id, open: (use) => use(engine) }),
      getCluster: () => cluster,
      reachedAs: (_cluster, node) => Promise.resolve({ way: node, isOpen: true }),
      announce: () => undefined,
      pollEveryMs: 2_000,
      barred: null,
      isAlone: true,
    });
  let runner = start();

  async function restart() {
    [previous, afterCommand, runner] = [null, null, start()];
    await runner.rollBackInterruptedRuns();
  }

  /** Approves a plan and returns its run once the operator has acknowledged it, or null if the approval was refused. */
  async function run({ planId, fingerprint, confirmation }, onCommand) {
    const exited = new Promise((resolve) => {
      afterCommand = (step) => {
        const next = onCommand(step);
        if (next === "exit") resolve(next);
        return next;
      };
    });
    const started = await runner
      .approve(planId, fingerprint, confirmation.text ?? "", "model")
      .catch((error: unknown) => {
        if (error instanceof RecoveryError) return null;
        throw error;
      });
    if (started === null) return null;
    if ((await Promise.race([runner.ended(started.runId), exited])) === "exit") {
      pass(5_000);
      await restart();
    }
    if (runs.get(started.runId).state === "in-doubt") await runner.resolve(started.runId);
    return runner.acknowledge(started.runId, "seen");
  }

  return { poll, restart, run, plan: (action, target) => runner.plan(cluster, action, target) };
}

/** Answers the engine's probes from the model, and skips the probes that the real probe runner would skip. */
function createReader(engine, world, clock) {
  const probesByMember = new Map();
  const getProbes = (config) =>
    probesByMember.get(config.member) ??
    probesByMember.set(config.member, engine.reading.probes(config)).get(config.member);
  const unreachableSince = new Map();
  const getLinkState = (node) => {
    if (world.isReachable(node))
      return (unreachableSince.delete(node), { state: "ready", roundTripMs: 1, certifiedUntil: null });
    if (!unreachableSince.has(node)) unreachableSince.set(node, clock.nowMs());
    return { state: "broken", error: new Error("no route"), since: unreachableSince.get(node) };
  };

  function take({ node }, member, probes, _cached, purpose) {
    const { process, values } = world.read(member);
    const readings = {};
    const read = (name, probe) => {
      if (probe.asked === (purpose === "recovery" ? "in-cycles" : "for-recoveries")) return skipped;
      if (probe.isNeeded?.(readings) === false) return skipped;
      if (!world.isReachable(node)) return fail("ssh/link-lost");
      if (probe.asked === "when-silent" && process !== "frozen") return skipped;
      const isServiceCall = probe.ask.kind !== "read" && probe.ask.kind !== "run";
      if (isServiceCall && process !== "running")
        return fail(process === "frozen" ? "wire/silent" : "ssh/dial-refused");
      return name in values ? { kind: "value", value: values[name] } : fail("probe/not-told");
    };
    const results = {};
    for (const name in probes) {
      const evidence = { id: `${node}/${member}/${name}`, node, takenAt: clock.nowMs() };
      readings[name] = { ...read(name, probes[name]), evidence };
      results[name] = { reading: readings[name] };
    }
    return Promise.resolve(results);
  }

  return {
    engine: { settings: engine.settings, reading: { probes: getProbes } },
    access: { node: (node) => ({ node, state: () => getLinkState(node) }) },
    take,
  };
}

/** A process that has exited receives no response and no timer event. */
const never = () => new Promise(() => undefined);
const skipped = { kind: "not-there", reason: createMessage("probe/asked-seldom") };
const fail = (code) => ({ kind: "failed", reason: createMessage(code) });
