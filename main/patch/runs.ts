// Hands a patch's plans to the recovery runner, as far as the approval covers them.
import { createMessage, type Message } from "../../contract/i18n/message";
import { removeDuplicates } from "../../contract/logic/lists";
import type { Cluster } from "../../contract/model/inventory";
import type { Plan, PlanResponse, RunRecord } from "../../contract/model/recovery";
import { isTimeoutMessage } from "../probe/probe";
import { isHostScope } from "../recovery/host-scope";
import { wasStepSent } from "../recovery/journal/run-state";
import { RecoveryError } from "../recovery/recovery-error";
import { patienceMs, PatchHalt, waitUntilClear, type Execution, type Obstacle } from "./execution";
import { listDataRisks, listLastingHarms, toNotes } from "./harm";
import type { StoredPatch } from "./store";

export interface RunRequest {
  readonly cluster: Cluster;
  readonly direction: "out" | "back";
  /** How long a refusal may last. */
  readonly patienceMs: number;
  readonly plan: () => Promise<PlanResponse>;
  /** Replaces the plain approval, and resolves when the run has ended. */
  readonly run?: (approve: () => Promise<RunRecord>) => Promise<RunRecord>;
}

/** The reason marks a run in the journal as this patch's, so that none is missed after a crash. */
export function formatRunReason({ patchId, reason }: StoredPatch): string {
  const mark = `patch ${patchId.slice(0, 8)}`;
  return reason === "" ? mark : `${reason.slice(0, 1_900)} (${mark})`;
}

export function listOwnRuns({ deps, patch }: Execution, clusterId: string): readonly RunRecord[] {
  return deps.runner.runs(clusterId).filter(({ reason }) => reason === formatRunReason(patch));
}

/** Plans until nothing is refused, and runs that plan. Throws PatchHalt unless it succeeds or is needless. */
export async function runWhenReady(execution: Execution, request: RunRequest): Promise<void> {
  const { clusterId } = request.cluster;
  await waitUntilClear(execution, request.direction, async () => {
    try {
      return await planAndRun(execution, request);
    } catch (error) {
      if (!(error instanceof RecoveryError)) throw error;
      // After a suspend, the runner plans nothing until the cluster has been polled.
      if (!isHostScope(clusterId)) await execution.deps.monitor.refresh(clusterId);
      return toRefusal(request, [error.sentence]);
    }
  });
}

function toRefusal(request: RunRequest, reasons: readonly Message[]): Obstacle {
  const leastMs = reasons.some(isTimeoutMessage) ? patienceMs.busy : 0;
  return { notes: toNotes(request.cluster.name, reasons), patienceMs: Math.max(request.patienceMs, leastMs) };
}

export function findUnapprovedHarm({ limits }: StoredPatch, name: string, plans: readonly Plan[]): Obstacle | null {
  const harms = plans.flatMap(listLastingHarms).filter(({ key }) => !limits.harms.includes(key));
  if (harms.length === 0) return null;
  return {
    notes: toNotes(name, [...harms.map(({ message }) => message), createMessage("patch/not-approved")]),
    patienceMs: patienceMs.work,
  };
}

async function planAndRun(execution: Execution, request: RunRequest): Promise<Obstacle | null> {
  const { deps, patch } = execution;
  const response = await request.plan();
  if (response.state === "refused")
    return response.objections[0]?.code === "recovery/nothing-to-do" ? null : toRefusal(request, response.objections);
  const { plan } = response;
  if (plan.risk === "R3") return toRefusal(request, listDataRisks(plan));
  const harm = request.direction === "out" ? findUnapprovedHarm(patch, request.cluster.name, [plan]) : null;
  if (harm !== null) return harm;

  const approve = (): Promise<RunRecord> => {
    deps.closing.throwIfAborted();
    const typed = plan.confirmation.kind === "type" ? plan.confirmation.text : "";
    return deps.runner.approve(plan.planId, plan.fingerprint, typed, formatRunReason(patch));
  };
  const run = await (request.run?.(approve) ?? deps.runner.ended((await approve()).runId));
  deps.closing.throwIfAborted();
  acknowledge(execution, run);
  const delay = findReasonToPlanAgain(run, request.direction);
  if (delay !== null)
    return toRefusal({ ...request, patienceMs: Math.max(request.patienceMs, patienceMs.busy) }, delay);
  if (run.state !== "done") throw new PatchHalt(toNotes(request.cluster.name, describeFailure(run)));
  return null;
}

/**
 * A run that was refused, or whose host was too busy to be sent a step, has not failed for good. Only a plan that leads
 * `back` fits itself to the steps that are done. Returns null if the run must not be repeated.
 */
export function findReasonToPlanAgain(
  { state, acts, steps, verdict }: RunRecord,
  direction: RunRequest["direction"],
): readonly Message[] | null {
  if (state === "done" || state === "in-doubt" || acts.some(({ kind }) => kind === "stop-asked")) return null;
  if (state === "refused") return [verdict ?? []].flat();
  if (steps.filter(wasStepSent).some((one) => direction === "out" || one.state !== "kept")) return null;
  const timeouts = steps.flatMap((one) => (one.state === "skipped" && one.reason) || []).filter(isTimeoutMessage);
  return timeouts.length > 0 ? timeouts : null;
}

/**
 * The patch reports its own failures, and the pause after a run would hold back both the return of the servers and a
 * failover. Only a change of leader that is in doubt is left to an operator.
 */
export function acknowledge({ deps, patch }: Execution, run: RunRecord): void {
  if (run.state === "in-doubt" && run.handover !== undefined) return;
  if (run.needsAcknowledgement) deps.runner.acknowledge(run.runId, formatRunReason(patch));
}

export function describeFailure({ runId, action, target, steps, verdict }: RunRecord): readonly Message[] {
  const reason = steps.find((one) => one.state !== "kept" && one.reason !== null)?.reason ?? verdict;
  const run = createMessage("patch/run-failed", { act: `${action}.on`, target, id: runId.slice(0, 8) });
  return removeDuplicates([run, reason ?? []].flat());
}
