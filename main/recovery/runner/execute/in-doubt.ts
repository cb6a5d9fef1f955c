import type { Cluster } from "../../../../contract/model/inventory";
import type { OperatorActionOnRun, RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import type { ExecutionDeps } from "./live-run";
import { RecoveryError } from "../recovery-error";
import type { RunStore } from "../journal/run-store";
import { isStepInFlight, isRunUnresolved } from "../journal/run-state";
import { resolveInDoubtRun } from "./resolve-run";

export interface UnknownRunOutcomeResolverDeps extends ExecutionDeps {
  /** Looks up a saved cluster by ID. Returns null if the cluster has been removed. */
  readonly getCluster: (clusterId: string) => Cluster | null;
}

/**
 * Determines the outcome of in-doubt recovery runs, which sent a command without confirming its result. This is tried
 * at an operator's request, after the app restarts, and when a host reconnects.
 */
export interface UnknownRunOutcomeResolver {
  readonly resolve: (runId: string, operatorActions: readonly OperatorActionOnRun[]) => Promise<RunRecord>;
  readonly queryOutcome: (runId: string) => Promise<RunRecord>;
  readonly hostIsBack: (clusterId: string) => Promise<void>;
}

/**
 * The delay before each attempt to determine a run's outcome after a host reconnects. Several attempts are needed,
 * because a host becomes reachable before its services are up.
 */
const resolveRetryDelaysMs = [0, 5_000, 15_000, 60_000];

export function createUnknownRunOutcomeResolver(
  deps: UnknownRunOutcomeResolverDeps,
  { barred, openRun, presented, getRunById, write }: RunStore,
): UnknownRunOutcomeResolver {
  const resolvingClusters = new Set<string>();

  async function resolve(runId: string, operatorActions: readonly OperatorActionOnRun[]): Promise<RunRecord> {
    const run = getRunById(runId);
    if (run.state !== "in-doubt") return presented(run);
    if (barred !== null) throw new RecoveryError("refused", barred);
    const change = await resolveInDoubtRun(deps, getRunCluster(deps, run), run);
    const now = getRunById(runId);
    // If the run is no longer in doubt, a concurrent call has already determined its outcome.
    if (now.state !== "in-doubt") return presented(now);
    return write({ ...now, ...change, acts: [...now.acts, ...operatorActions] });
  }

  /**
   * Retries resolving a run whose outcome is unknown, and returns the run once the outcome is known or its pending
   * commands have timed out. A command that its host never received is cancelled, so that it cannot run later.
   */
  async function queryOutcome(runId: string): Promise<RunRecord> {
    const inFlightSteps = getRunById(runId).steps.filter(isStepInFlight);
    const until = deps.clock.monotonicMs() + Math.max(0, ...inFlightSteps.map(({ step }) => step.deadlineMs));
    for (;;) {
      const run = await resolve(runId, []).catch(() => getRunById(runId));
      if (run.state !== "in-doubt" || deps.clock.monotonicMs() > until) return run;
      await deps.pause(deps.pollEveryMs);
    }
  }

  async function hostIsBack(clusterId: string): Promise<void> {
    if (barred !== null || resolvingClusters.has(clusterId)) return;
    resolvingClusters.add(clusterId);
    try {
      for (const pauseMs of resolveRetryDelaysMs) {
        if (pauseMs > 0) await deps.pause(pauseMs);
        const run = openRun(clusterId);
        if (run === null || !isRunUnresolved(await resolve(run.runId, []))) return;
      }
    } finally {
      resolvingClusters.delete(clusterId);
    }
  }

  return { resolve, queryOutcome, hostIsBack };
}

export function getRunCluster(deps: UnknownRunOutcomeResolverDeps, run: RunRecord): Cluster {
  const cluster = deps.getCluster(run.clusterId);
  if (cluster === null)
    throw new RecoveryError("not-found", createMessage("recovery/cluster-gone", { name: run.clusterName }));
  return cluster;
}
