import { setTimeout as pause } from "node:timers/promises";
import { autoRecoveryKinds, autoRecoveryDelayBoundsSeconds } from "../../contract/model/automatic";
import type { RunRecord } from "../../contract/model/recovery";
import { openLabConsole, summarizeRun } from "../lab/console";
import { startLab } from "../lab/start-lab";
import type { DrawnRound, StepName } from "./draw";
import { listViolations, type Announcements, type Violation } from "./invariants";
import { addCluster, listProblems } from "./operator";
import { drillSteps, type Scene } from "./steps";
import { password, type DrillTarget } from "./targets";
import { startWriter } from "./writer";

export interface SequenceOutcome {
  /** The number of steps after which the invariants were checked. */
  readonly checkedSteps: number;
  /** What the first failing step violated. The round ends there, because later steps would only repeat it. */
  readonly violations: readonly Violation[];
  /** The problems that remained after all causes were removed and the suggested actions were run. */
  readonly left: readonly string[];
}

/** How long a cluster may take no writes before Evenkeel must stop showing it as healthy. */
const noticeWithinMs = 15_000;
const maxClosingActions = 4;
const makesLeaderPattern = /\/(?:failover|switchover|start-primary)/;
const twoLeadersPattern = /warning\.(?:attested|starts-when-switched-on|left-alone|restarts-by-itself)/;

/** Runs a drawn round on a new lab, and checks the invariants after every step. */
export async function runSequence(recipe: string, subject: DrillTarget, round: DrawnRound): Promise<SequenceOutcome> {
  const lab = await startLab(recipe);
  const evenkeel = openLabConsole(lab.sshConfigPath, password, true);
  try {
    await subject.prepare(lab);
    await subject.configurator.apply(lab, round.configuration);
    const clusterId = await addCluster(evenkeel, subject, recipe);
    await evenkeel.ask("automatic:set-notice", { clusterId, seconds: autoRecoveryDelayBoundsSeconds.least });
    for (const kind of round.isAutomatic ? autoRecoveryKinds : [])
      if (kind !== "start") await evenkeel.ask("automatic:allow", { clusterId, kind, mode: "on" });
    const writer = startWriter(lab, subject);
    try {
      await evenkeel.until((seen) => listProblems(seen).length === 0 && writer.writes.length >= 5);
      return await runSteps({ lab, subject, evenkeel, clusterId, writer, off: new Set(), approved: [] }, round);
    } finally {
      await writer.stop();
    }
  } finally {
    await evenkeel.close();
    await lab.stop();
  }
}

async function runSteps(scene: Scene, { steps }: DrawnRound): Promise<SequenceOutcome> {
  const closing: readonly StepName[] = ["mend", ...Array<StepName>(maxClosingActions).fill("follow-advice")];
  const seenRuns = new Set<string>();
  let checkedSteps = 0;
  for (const { name, pick } of [...steps, ...closing.map((one) => ({ name: one, pick: 0 }))]) {
    const wasDown = performance.now() - (scene.writer.writes.at(-1)?.acknowledgedAt ?? 0) > noticeWithinMs;
    const done = await drillSteps[name](scene, pick);
    if (done === null) continue;
    console.log(`  ${name}: ${done}`);
    // Only removing the faults can bring back a cluster that was already down, apart from the runs that are awaited.
    const waitMs = wasDown && name !== "mend" ? 1_000 : (scene.subject.failoverMs ?? noticeWithinMs);
    const violations = await checkStep(scene, seenRuns, waitMs);
    checkedSteps += 1;
    if (violations.length > 0) return { checkedSteps, violations, left: listProblems(await scene.evenkeel.read()) };
  }
  return { checkedSteps, violations: [], left: await waitForHealth(scene) };
}

/** Replicas reconnect by themselves a few seconds after a fault ends. Returns the problems that remain. */
async function waitForHealth({ evenkeel }: Scene): Promise<readonly string[]> {
  for (const until = performance.now() + noticeWithinMs; ; await pause(1_000)) {
    const left = listProblems(await evenkeel.read());
    if (left.length === 0 || performance.now() > until) return left;
  }
}

/** Waits for the automatic recoveries that are due or running, and returns all runs. */
async function waitForRuns({ evenkeel, clusterId }: Scene): Promise<readonly RunRecord[]> {
  for (const until = performance.now() + 30_000; performance.now() < until; await pause(500)) {
    const { upcoming } = await evenkeel.ask("automatic:read", { clusterId });
    if (upcoming === null || upcoming.heldBy !== null) break;
  }
  const runs = await evenkeel.ask("recovery:runs", { clusterId });
  return Promise.all(runs.map(({ runId }) => evenkeel.ended(runId)));
}

async function checkStep(scene: Scene, seenRuns: Set<string>, waitMs: number): Promise<readonly Violation[]> {
  const { lab, subject, evenkeel, writer } = scene;
  const wasWritable = (await writer.waitForWrite(waitMs)) !== null;
  await evenkeel.read();
  const runs = await waitForRuns(scene);
  const newRuns = runs.filter(({ runId }) => !seenRuns.has(runId));
  const leader = await writer.waitForWrite(wasWritable || newRuns.length > 0 ? noticeWithinMs : 1_000);
  const writes = [...writer.writes];
  const stored = leader === null ? null : await lab.run(leader, subject.keptScript);
  const seen = await evenkeel.read();
  // Writes may have come back during the poll.
  const isGreen = ["ok", "watch"].includes(seen.level) && (await writer.waitForWrite(5_000)) === null;
  for (const run of newRuns) {
    seenRuns.add(run.runId);
    const by = run.isAutomatic ? "automatic" : "by hand";
    console.log(`    ${by}: ${run.action} ${run.target} ${run.risk} ${JSON.stringify(summarizeRun(run))}`);
  }
  const [decision] = (await evenkeel.ask("automatic:read", { clusterId: scene.clusterId })).records;
  if (leader === null && decision?.reason != null)
    console.log(`    ${decision.what}: ${decision.action} ${decision.target}: ${decision.reason.code}`);
  console.log(`    writes on ${leader ?? "none"}; ${[seen.level, ...listProblems(seen)].join(", ")}`);
  return listViolations({
    writes,
    storedIds: stored === null ? null : new Set(stored.trim().split("\n").map(Number)),
    announced: collectAnnouncements(scene, runs),
    verified: newRuns.flatMap(({ state, action }) =>
      state === "done" && makesLeaderPattern.test(action) ? action : [],
    ),
    isGreen,
  });
}

/**
 * The journal does not keep a plan's warnings, so an automatic failover counts as announcing the unreplicated writes of
 * the hosts that it acts on.
 */
function collectAnnouncements({ subject, approved }: Scene, runs: readonly RunRecord[]): Announcements {
  const warnings = approved.flatMap(({ plan }) => plan.warnings);
  const lossWarnings = warnings.filter(({ code }) => /warning\.(?:unsent|ends-at-work|fences)/.test(code));
  const failovers = runs.filter(({ isAutomatic, action }) => isAutomatic && action.endsWith("/failover"));
  return {
    twoLeaders: warnings.some(({ code }) => twoLeadersPattern.test(code)),
    anyLossAtMs: approved.findLast(({ plan }) => plan.risk === "R3")?.atMs ?? -Infinity,
    unsentOn: new Set([
      ...(subject.failoverMs === undefined ? [] : subject.hosts),
      ...lossWarnings.flatMap(({ facts }) => Object.values(facts).map(String)),
      ...failovers.flatMap(({ steps }) => steps.map(({ step }) => step.node)),
    ]),
  };
}
