import { setTimeout as pause } from "node:timers/promises";
import type { Assessment } from "../../../contract/model/assessment";
import { autoRecoveryDelayBoundsSeconds } from "../../../contract/model/automatic";
import type { Lab } from "../../lab/start-lab";
import type { Configuration } from "../drill-target";
import { countNames, type RoundOutcome } from "../kind";
import { addCluster, allowAutomaticRecoveries, listAdvice, listProblems } from "../operator";
import { bootSavedHosts } from "../saved-cluster";
import type { Stage } from "../stage";
import { requireWrite } from "../writer";
import { checkStep, waitForRuns, type StepCheck } from "./check-step";
import type { DrawnRound, StepName } from "./draw";
import { buildControlScript, buildStartScript, getRestartDelaySeconds } from "./process-control";
import { createScene, describeSurvey, listImpairedHosts, takeSurvey, type Scene } from "./scene";
import { drillSteps, returnAbsentReplicas, runFirst } from "./steps";
import type { SequenceTarget } from "./target";

const startTimeoutMs = 90_000;
/** How long the cluster has to become healthy by itself after the faults are removed, and after each action. */
const healWithinMs = 60_000;
const lateElectionMs = 20_000;
/** How long a host that has returned may take to boot, be fenced and be compared. */
const compareWithinMs = 150_000;
const maxClosingActions = 8;

/** Resets the cluster, runs a drawn round on it, and checks the invariants after every step. */
export async function playSequence(stage: Stage, subject: SequenceTarget, round: DrawnRound): Promise<RoundOutcome> {
  const { lab, note } = stage;
  const { configuration } = round;
  await resetCluster(lab, subject, configuration);
  note("booted");
  const [evenkeel, writer] = [stage.openConsole(), stage.startWriter(subject, configuration)];
  const booted = createScene({ lab, subject, evenkeel, writer, note, configuration });
  stage.addEvidence("surveys", () => booted.surveys.map(describeSurvey));
  stage.addEvidence("warnings", () => [...booted.approved].map(([runId, { warnings }]) => ({ runId, warnings })));
  await waitForServers(booted);
  note("writable");
  const scene = { ...booted, clusterId: await addCluster(evenkeel, subject) };
  const noticeSeconds = autoRecoveryDelayBoundsSeconds.least;
  await allowAutomaticRecoveries(evenkeel, scene.clusterId, configuration["automatic"], noticeSeconds);
  await evenkeel.until((seen) => listProblems(seen).length === 0, startTimeoutMs);
  await takeSurvey(scene);
  note("healthy");
  const checks: StepCheck[] = [];
  const left = await runSteps(scene, round, checks);
  return summarizeChecks(scene, checks, left);
}

async function resetCluster(lab: Lab, subject: SequenceTarget, configuration: Configuration): Promise<void> {
  const { hosts, configurator } = subject;
  const { control } = configuration;
  const controlScript = buildControlScript(subject, control);
  await bootSavedHosts(lab, (host) => `${configurator.buildScript(lab, host, configuration)}\n${controlScript}\n`);
  if (control === "by hand") await Promise.all(hosts.map((host) => lab.run(host, buildStartScript(subject, control))));
  await configurator.applyAfterBoot?.(lab, configuration);
}

/** Discovery finds only the servers that run and replicate, and only the units that have finished starting. */
async function waitForServers(scene: Scene): Promise<void> {
  const { lab, writer, subject } = scene;
  await requireWrite(writer, startTimeoutMs);
  for (const until = performance.now() + startTimeoutMs; ; await pause(500)) {
    const servers = [...(await takeSurvey(scene)).servers.values()];
    const copyCount = servers.filter(({ ids }) => ids.size > 0).length;
    if (servers.length === subject.hosts.length && copyCount >= 2) break;
    if (performance.now() > until) throw new Error(`only ${servers.length} servers answered after the boot`);
  }
  await Promise.all(subject.hosts.map((host) => lab.attempt(host, "systemctl is-system-running --wait")));
}

/** Adds a check to `checks` after each step. Returns the problems that remain at the end of the round. */
async function runSteps(
  scene: Scene,
  { steps, endsAtComparison }: DrawnRound,
  checks: StepCheck[],
): Promise<readonly string[]> {
  const checkedRuns = new Set<string>();
  /** Returns false if an invariant is violated. The round ends there, because later checks would only repeat it. */
  const check = async (isLast = false): Promise<boolean> => {
    checks.push(await checkStep(scene, checkedRuns, isLast));
    return checks.at(-1)?.violations.length === 0;
  };
  const checkAfter = (done: string): Promise<boolean> => {
    scene.note(done);
    return check();
  };
  for (const { name, pick } of [...steps, { name: "mend", pick: 0 } as const]) {
    const done = await drillSteps[name](scene, pick);
    if (done === null) continue;
    scene.note(`${name}: ${done}`);
    await takeSurvey(scene);
    if (checks.at(-1)?.canWrite !== false) await scene.writer.waitForWrite(getSelfRecoveryMs(scene, name));
    if (!(await check())) return [];
    await returnAbsentReplicas(scene);
  }
  const left = endsAtComparison ? await waitForComparisons(scene) : await followAdviceToHealth(scene, checkAfter);
  if (left === null) return [];
  // A round that ends healthy counts only if the rows of its last leader were compared with the writes.
  for (let tries = 0; tries < 3; tries += 1) {
    if (!(await check(true))) return [];
    if (left.length > 0 || checks.at(-1)?.lostCount !== null) return left;
    // Patroni may demote a leader some seconds after the faults were removed, and then elects the next one.
    await scene.writer.waitForWrite(lateElectionMs);
  }
  throw new Error("the rows of the last leader could not be read");
}

function summarizeChecks(
  { writer, refusals }: Scene,
  checks: readonly StepCheck[],
  left: readonly string[],
): RoundOutcome {
  const { violations, runs, claims, secondLeaderWriteCount } = checks[checks.length - 1];
  return {
    failures: [
      ...violations.map(({ invariant, detail }) => `violated "${invariant}": ${detail}`),
      ...left.map((problem) => `not healed: ${problem}`),
    ],
    counts: {
      checks: checks.length,
      "recoveries refused": refusals.length,
      "rounds with a new leader": Number(new Set(writer.writes.map(({ host }) => host)).size > 1),
      writes: writer.writes.length,
      "writes lost, announced or not": checks.findLast(({ lostCount }) => lostCount !== null)?.lostCount ?? 0,
      "writes on an announced second leader": secondLeaderWriteCount,
      ...countNames(runs.map(({ action, state }) => `run: ${action} ${state}`)),
      ...countNames(
        claims.map(({ kind, lostCount }) => `said: ${kind}; lost: ${lostCount === 0 ? "nothing" : "writes"}`),
      ),
    },
    details: { refusals, claims: claims.map(({ said, lostCount }) => ({ said, lostCount })) },
  };
}

/** Waits until each leader that a failover could not reach has been compared. Returns those that were not, as problems. */
async function waitForComparisons({ evenkeel, clusterId }: Scene): Promise<readonly string[]> {
  for (const until = performance.now() + compareWithinMs; ; await pause(500)) {
    const runs = await evenkeel.ask("recovery:runs", { clusterId });
    const left = runs
      .filter(({ state, deferredFences, comparisons }) => state === "done" && deferredFences && !comparisons)
      .map(({ target }) => `the leader that ${target} replaced was not compared`);
    if (left.length === 0 || performance.now() > until) return left;
  }
}

/** Returns how long the engine or systemd may need to restore writes after this step, or 0 if neither can. */
function getSelfRecoveryMs(scene: Scene, step: StepName): number {
  const { subject, configuration } = scene;
  if (!step.startsWith("leader-")) return 0;
  const lastSurvey = scene.surveys.at(-1);
  const downCount = subject.hosts.filter((host) => lastSurvey?.servers.has(host) !== true).length;
  const canFailOver = downCount <= 1 && listImpairedHosts(scene).length <= 1 && configuration["noFailover"] !== "yes";
  if (subject.failoverMs !== undefined && canFailOver) return subject.failoverMs;
  // With a longer delay, the next step races with the restart.
  return step === "leader-killed" && getRestartDelaySeconds(configuration["control"] ?? "") === 0 ? 10_000 : 0;
}

/**
 * Runs the suggested actions until the cluster is healthy and takes writes. Returns the problems that remain, or null
 * if `checkAfter` reports a violation.
 */
async function followAdviceToHealth(
  scene: Scene,
  checkAfter: (done: string) => Promise<boolean>,
): Promise<readonly string[] | null> {
  const { evenkeel, writer } = scene;
  const done: string[] = [];
  for (let until = performance.now() + healWithinMs, runCount = 0; ; await pause(500)) {
    // The time that an automatic recovery takes is not the operator's.
    const { runs } = await waitForRuns(scene);
    if (runs.length > runCount) [until, runCount] = [performance.now() + healWithinMs, runs.length];
    // On a busy machine a write can take more than a second, so the last try waits longer before it reports none.
    const isLate = performance.now() > until;
    const [seen, host] = await Promise.all([evenkeel.read(), writer.waitForWrite(isLate ? 5_000 : 1_000)]);
    const left = [...listProblems(omitWaitingStandby(seen)), ...(host === null ? ["no server takes writes"] : [])];
    if (left.length === 0 || isLate) return left;
    // The operator knows that all hosts are on, and waits until Evenkeel has reconnected to them.
    if (left.some((one) => one.includes(" linux/")) || done.length >= maxClosingActions) continue;
    // The operator also gives the engine a moment, and does not run the same action for a third time.
    const advice = listAdvice(seen, 2_000).filter(
      ({ action, target }) => done.filter((one) => one === `${action} ${target}`).length < 2,
    );
    const ran = await runFirst(scene, advice);
    if (ran === null) continue;
    done.push(ran);
    if (!(await checkAfter(`closing advice: ${ran}`))) return null;
    until = performance.now() + healWithinMs;
  }
}

/** A delayed standby that restarted or was given a new primary does not stream until its delay of an hour is over. */
function omitWaitingStandby(seen: Assessment): Assessment {
  const waiting = seen.recoveries
    .flatMap(({ targets }) => targets)
    .filter(({ objections }) => objections.some(({ code }) => code === "postgresql/waits-out-delay"));
  const findings = seen.findings.filter(
    ({ code, facts }) =>
      !/StandbyNotStreaming|TimelineDiffers/.test(code) || !waiting.some(({ target }) => target === facts["member"]),
  );
  return { ...seen, findings };
}
