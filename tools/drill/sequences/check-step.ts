import { setTimeout as pause } from "node:timers/promises";
import { createMessage } from "../../../contract/i18n/message";
import { assessRunLoss, describeLoss } from "../../../contract/logic/data-loss";
import { isFindingSeenOnlyOnce } from "../../../contract/logic/findings";
import type { Assessment } from "../../../contract/model/assessment";
import type { RunRecord } from "../../../contract/model/recovery";
import { collectAnnouncements, countSecondLeaderWrites, isReplacedLeader, type ApprovedPlan } from "./announcements";
import { describeRun } from "../evidence";
import { listRowDifferences, listViolations, type Violation } from "./invariants";
import { checkLossClaims, type CheckedClaim, type LossClaim } from "./loss-claims";
import { listProblems } from "../operator";
import { holdsRows, takeSurvey, type Scene } from "./scene";

/** How long a cluster may take no writes while it is shown as healthy, or after a run was verified. */
const graceMs = 15_000;
const makesLeaderPattern = /\/(?:failover|forced-failover|takeover|switchover|start-primary)/;
const writesWillFailPattern = /warning\.(?:commits-(?:will|still)-wait|writes-will-fail)$/;

export interface StepCheck {
  readonly violations: readonly Violation[];
  readonly seen: Assessment;
  readonly canWrite: boolean;
  /** The number of acknowledged writes that the leader lacks, announced or not. Null if no leader's rows were read. */
  readonly lostCount: number | null;
  readonly secondLeaderWriteCount: number;
  /** What Evenkeel now says about each change of leader of the round. */
  readonly claims: readonly CheckedClaim[];
  /** All runs of the round so far. */
  readonly runs: readonly RunRecord[];
}

/**
 * Waits until the outcome of a step is known, and checks the invariants. `checkedRuns` holds the runs that earlier
 * checks covered. With `isLast`, a replaced leader that is the only one to take writes counts as the leader.
 */
export async function checkStep(scene: Scene, checkedRuns: Set<string>, isLast = false): Promise<StepCheck> {
  const { writer } = scene;
  const { seen, runs, canWrite: wasWritable } = await waitForVerdict(scene);
  const newRuns = runs.filter(({ runId }) => !checkedRuns.has(runId));
  for (const run of newRuns) {
    checkedRuns.add(run.runId);
    scene.note(`  ${describeRun(run)}`);
  }
  const { upcoming } = await scene.evenkeel.ask("automatic:read", { clusterId: scene.clusterId });
  if (upcoming?.heldBy != null) scene.note(`  automatic recovery is held: ${JSON.stringify(upcoming.heldBy)}`);
  const verified = newRuns.filter((run) => promisesWrites(scene, run)).map(({ action }) => action);
  const canWrite = wasWritable || (verified.length > 0 && (await writer.waitForWrite(graceMs)) !== null);
  const writes = [...writer.writes];
  const { servers } = await takeSurvey(scene);
  const plans = runs.flatMap((run) => scene.approved.get(run.runId) ?? describeAutomaticPlan(run));
  const announced = collectAnnouncements({ ...scene, writes: writer.writes, plans });
  const lastAtMs = writes.at(-1)?.acknowledgedAt ?? 0;
  const writable = [...servers].filter(
    ([host, { isLeader }]) => isLeader && writes.some((one) => one.host === host && one.sentAt > lastAtMs - 2_500),
  );
  const current = writable.filter(([host]) => !isReplacedLeader(announced, writes, host));
  const leaders = !canWrite ? [] : current.length === 0 && isLast ? writable : current;
  const storedIds = leaders.length === 0 ? null : new Set(leaders.flatMap(([, { ids }]) => [...ids]));
  const lostCount = storedIds === null ? null : writes.filter(({ id }) => !storedIds.has(id)).length;
  const hosts = canWrite ? writable.map(([host]) => host).join(", ") : "none";
  scene.note(`  writes on ${hosts}, ${lostCount ?? "unknown"} lost; ${[seen.level, ...listProblems(seen)].join(", ")}`);
  const claims = checkLossClaims(listLossClaims(scene, runs), { ...writer, surveys: scene.surveys });
  const violations = [
    ...claims.flatMap(({ violation }) => violation ?? []),
    ...listViolations({ writes, canWrite, storedIds, announced, verified, isGreen: isGreen(seen) }),
    ...(isLast && isGreen(seen) && scene.subject.comparesReplicas === true ? listRowDifferences(servers) : []),
  ];
  const secondLeaderWriteCount = countSecondLeaderWrites(announced, writes);
  return { violations, seen, canWrite, lostCount, secondLeaderWriteCount, claims, runs };
}

/** An engine that fails over without a plan breaks the chain of leaders, from which the client tells what a run lost. */
function listLossClaims({ subject }: Scene, runs: readonly RunRecord[]): readonly LossClaim[] {
  if (subject.failoverMs !== undefined) return [];
  const clockOffsetMs = Date.now() - performance.now();
  return runs
    .filter(({ steps }) => steps.some(({ state, promotes }) => state === "kept" && promotes !== undefined))
    .map((run) => ({
      ...assessRunLoss(run),
      said: describeLoss(assessRunLoss(run)),
      successor: run.target,
      atMs: run.approvedAt - clockOffsetMs,
      endedAtMs: (run.endedAt ?? Infinity) - clockOffsetMs,
    }));
}

const isGreen = ({ level }: Assessment): boolean => level === "ok" || level === "watch";

/** Polls until no automatic recovery is due, and a write is acknowledged or the cluster is not shown as healthy. */
async function waitForVerdict(scene: Scene) {
  const { evenkeel, writer } = scene;
  for (let until = performance.now() + graceMs, runCount = -1; ;) {
    const isLate = performance.now() > until;
    const [seen, host] = await Promise.all([evenkeel.read(), writer.waitForWrite(isLate ? 5_000 : 1_000)]);
    const { runs, hasWaited } = await waitForRuns(scene);
    const isUnsure = seen.findings.some(isFindingSeenOnlyOnce) || (host === null && isGreen(seen));
    if (hasWaited && runs.length > runCount) [until, runCount] = [performance.now() + graceMs, runs.length];
    else if (!isUnsure || isLate) return { seen, runs, canWrite: host !== null };
  }
}

/** Waits for the automatic recoveries that are due or running, and returns all runs. */
export async function waitForRuns({ evenkeel, clusterId }: Scene) {
  let hasWaited = false;
  for (const until = performance.now() + 30_000; performance.now() < until; await pause(300)) {
    const { upcoming } = await evenkeel.ask("automatic:read", { clusterId });
    if (upcoming === null || upcoming.heldBy !== null) break;
    hasWaited = true;
  }
  const runs = await evenkeel.ask("recovery:runs", { clusterId });
  hasWaited ||= runs.some(({ endedAt }) => endedAt === null);
  return { runs: await Promise.all(runs.map(({ runId }) => evenkeel.ended(runId))), hasWaited };
}

function promisesWrites(scene: Scene, { runId, state, verdict, action, target }: RunRecord): boolean {
  // Nobody sees the plan of an automatic run, so its verdict must say so.
  const isWarned =
    scene.approved.get(runId)?.warnings.some(({ code }) => writesWillFailPattern.test(code)) ??
    verdict?.code === "recovery/done-still-critical";
  const isOtherShard = action.startsWith("redis-cluster/") && !holdsRows(scene, target);
  const isVerified = state === "done" || verdict?.code === "recovery/done-partly";
  return isVerified && makesLeaderPattern.test(action) && !isWarned && !isOtherShard;
}

/** The journal keeps a plan's effects but not its other warnings. A fence always warns of the writes that only its target has. */
function describeAutomaticPlan({ action, target, effects = [], approvedAt, endedAt }: RunRecord): ApprovedPlan {
  const warning = {
    "postgresql/fence-primary": createMessage("postgresql/warning.fences", { member: target, primary: "" }),
    "mysql/fence-primary": createMessage("mysql/warning.fences", { member: target, primary: "" }),
  }[action];
  const clockOffsetMs = Date.now() - performance.now();
  return {
    atMs: approvedAt - clockOffsetMs,
    endedAtMs: (endedAt ?? Infinity) - clockOffsetMs,
    warnings: [...effects.map(({ message }) => message), ...(warning === undefined ? [] : [warning])],
    isSwitchover: false,
  };
}
