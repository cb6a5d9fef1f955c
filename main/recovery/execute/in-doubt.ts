import type { Cluster } from "../../../contract/model/inventory";
import type { Act, RunRecord } from "../../../contract/model/recovery";
import { sentence } from "../../../contract/i18n/message";
import type { ExecutionParts } from "./live-run";
import { RecoveryError } from "../recovery-error";
import type { RunBook } from "../journal/run-book";
import { isAtWork, isUnsettled } from "../journal/run-state";
import { settled } from "./settle";

export interface DoubtParts extends ExecutionParts {
  /** Returns null if the cluster is no longer in the inventory. */
  readonly clusterOf: (clusterId: string) => Cluster | null;
}

/** Resolves in-doubt runs. It is triggered by an operator's request, a restart of the app, or a host reconnecting. */
export interface Doubts {
  readonly resolve: (runId: string, acts: readonly Act[]) => Promise<RunRecord>;
  readonly told: (runId: string) => Promise<RunRecord>;
  readonly hostIsBack: (clusterId: string) => Promise<void>;
}

/** The delays before each attempt to resolve a run, because a host becomes reachable before its services are up. */
const settleAfterMs = [0, 5_000, 15_000, 60_000];

export function createDoubts(parts: DoubtParts, { barred, openRun, presented, runNamed, write }: RunBook): Doubts {
  const settling = new Set<string>();

  async function resolve(runId: string, acts: readonly Act[]): Promise<RunRecord> {
    const run = runNamed(runId);
    if (run.state !== "in-doubt") return presented(run);
    if (barred !== null) throw new RecoveryError("refused", barred);
    const change = await settled(parts, clusterOfRun(parts, run), run);
    const now = runNamed(runId);
    // A concurrent call has already resolved the run.
    if (now.state !== "in-doubt") return presented(now);
    return write({ ...now, ...change, acts: [...now.acts, ...acts] });
  }

  /**
   * Waits until the nodes report the outcome of the commands that were in flight when the app exited. A command that
   * never arrived is withdrawn on its node.
   */
  async function told(runId: string): Promise<RunRecord> {
    const atWork = runNamed(runId).steps.filter(isAtWork);
    const until = parts.clock.monotonicMs() + Math.max(0, ...atWork.map(({ step }) => step.deadlineMs));
    for (;;) {
      const run = await resolve(runId, []).catch(() => runNamed(runId));
      if (run.state !== "in-doubt" || parts.clock.monotonicMs() > until) return run;
      await parts.pause(parts.lookEveryMs);
    }
  }

  async function hostIsBack(clusterId: string): Promise<void> {
    if (barred !== null || settling.has(clusterId)) return;
    settling.add(clusterId);
    try {
      for (const pauseMs of settleAfterMs) {
        if (pauseMs > 0) await parts.pause(pauseMs);
        const run = openRun(clusterId);
        if (run === null || !isUnsettled(await resolve(run.runId, []))) return;
      }
    } finally {
      settling.delete(clusterId);
    }
  }

  return { resolve, told, hostIsBack };
}

export function clusterOfRun(parts: DoubtParts, run: RunRecord): Cluster {
  const cluster = parts.clusterOf(run.clusterId);
  if (cluster === null)
    throw new RecoveryError("not-found", sentence("recovery/cluster-gone", { name: run.clusterName }));
  return cluster;
}
