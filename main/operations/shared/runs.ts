// Hands an operation's plans to the recovery runner, as far as the approval covers them.
import type { Message } from "../../../contract/i18n/message";
import { toNotes } from "../../../contract/logic/operation";
import type { Cluster } from "../../../contract/model/inventory";
import type { Plan, PlanResponse, RunRecord } from "../../../contract/model/recovery";
import { isTimeoutMessage } from "../../remote/probe/probe";
import { isHostScope } from "../../recovery/runner/host-scope";
import { RecoveryError } from "../../recovery/runner/recovery-error";
import { listOwnRuns, patienceMs, throwIfHalted, waitUntilClear, type Execution, type Obstacle } from "./execution";
import { findReasonToPlanAgain, type Purpose } from "./rules";

export interface RunRequest {
  readonly cluster: Pick<Cluster, "clusterId" | "name">;
  readonly purpose: Purpose;
  /** How long a refusal may last. */
  readonly patienceMs: number;
  /** Resolves to null if nothing is left to do. */
  readonly plan: () => Promise<PlanResponse | null>;
  /** Returns what the approval does not cover in the plan, which is made at its turn. */
  readonly review: (plan: Plan) => Obstacle | null;
  /** Replaces the plain approval, and resolves when the run has ended. */
  readonly run?: (approve: () => Promise<RunRecord>) => Promise<RunRecord>;
  readonly rehearsal?: RunRecord["rehearsal"];
  readonly noteObstacle?: (obstacle: Obstacle) => void;
}

type Attempt = { readonly run: RunRecord | null } | Obstacle;

/** Plans until nothing is refused, and runs that plan to its end. Resolves to null if it was needless. Throws Halt. */
export async function runWhenReady(execution: Execution, request: RunRequest): Promise<RunRecord | null> {
  let ended: RunRecord | null = null;
  await waitUntilClear(execution, request.purpose, async () => {
    const outcome = await tryToRun(execution, request);
    if ("run" in outcome) {
      ended = outcome.run;
      return null;
    }
    request.noteObstacle?.(outcome);
    return outcome;
  });
  return ended;
}

async function tryToRun(execution: Execution, request: RunRequest): Promise<Attempt> {
  const { clusterId } = request.cluster;
  try {
    return await planAndRun(execution, request);
  } catch (error) {
    if (!(error instanceof RecoveryError)) throw error;
    // After a suspend, the runner plans nothing until the cluster has been polled.
    if (!isHostScope(clusterId)) await execution.deps.refresh(clusterId);
    return toRefusal(request, [error.sentence]);
  }
}

function toRefusal(request: RunRequest, reasons: readonly Message[]): Obstacle {
  const leastMs = reasons.some(isTimeoutMessage) ? patienceMs.busy : 0;
  return { notes: toNotes(request.cluster.name, reasons), patienceMs: Math.max(request.patienceMs, leastMs) };
}

async function planAndRun(execution: Execution, request: RunRequest): Promise<Attempt> {
  const { deps } = execution;
  const response = await request.plan();
  if (response === null) return { run: null };
  if (response.state === "refused") return toRefusal(request, response.objections);
  const unapproved = request.review(response.plan);
  if (unapproved !== null) return unapproved;

  const approve = (): Promise<RunRecord> => approvePlan(execution, request, response.plan);
  const run = await (request.run?.(approve) ?? deps.runner.ended((await approve()).runId));
  deps.closing.throwIfAborted();
  const delay = findReasonToPlanAgain(run, request.purpose);
  if (delay === null) return { run };
  acknowledge(execution, run);
  return toRefusal({ ...request, patienceMs: Math.max(request.patienceMs, patienceMs.busy) }, delay);
}

async function approvePlan(execution: Execution, { purpose, rehearsal }: RunRequest, plan: Plan): Promise<RunRecord> {
  const { deps, runReason, record } = execution;
  throwIfHalted(execution, purpose);
  const typed = plan.confirmation.kind === "type" ? plan.confirmation.text : "";
  const parent = { operationId: record.operationId, ...(rehearsal && { rehearsal }) };
  const run = await deps.runner.approve(plan.planId, plan.fingerprint, typed, runReason, parent);
  if (record.state === "pausing") stopRunsForPause(execution);
  return run;
}

/** A run that is verifying has no step left to stop. */
export function stopRunsForPause(execution: Execution): void {
  if (execution.stopsRunOnPause !== true) return;
  const runs = execution.clusterIds.flatMap((clusterId) => listOwnRuns(execution, clusterId));
  for (const { runId, endedAt, state } of runs)
    if (endedAt === null && state !== "verifying") execution.deps.runner.stop(runId);
}

/**
 * The operation reports its own failures, and the pause after a run would hold back both the return of the servers and a
 * failover. Only a change of leader that is in doubt is left to an operator.
 */
export function acknowledge({ deps, runReason }: Execution, run: RunRecord): void {
  if (run.state === "in-doubt" && run.handover !== undefined) return;
  if (run.needsAcknowledgement) deps.runner.acknowledge(run.runId, runReason);
}
