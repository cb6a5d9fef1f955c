import type { Cluster } from "../../../../contract/model/inventory";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { executeRun, rollBackInterruptedRun } from "./execute-run";
import { executeAndRestoreSettings, restoreSettings } from "./restore-settings";
import { findInterruptedStep, listUnrestoredSteps, wasOvertaken } from "../plan/guards";
import type { ActiveRecoveryRunHandle, RunExecutionContext } from "./live-run";
import type { PlanDraft } from "../plan/planning";
import type { Lease, LeaseHolder, StepOutcome } from "../ports";
import { RecoveryError } from "../recovery-error";
import type { openRunStore } from "../journal/run-store";
import { createOperatorAuditEntry, createRunRecord, type RunApproval } from "../journal/run-record";
import { listNodesWithRunningSteps, skipUnsentSteps, wasStepSent } from "../journal/run-state";
import { closeInterruptedRuns } from "./resolve-run";
import type { RecoveryRunnerDeps } from "../runner-deps";
import { createExitWatch } from "./watch-exits";

const leaseReleaseWaitMs = 4_000;

interface RunControl {
  stopRequested: boolean;
  /** What the run has last reported that it waits for. The journal does not have it. */
  waitsFor?: Message | null;
  /** Ends the wait for the run's custom command, if it is waiting for one. */
  leaveCommand?: () => void;
}

/** Takes the lease for an approved run, executes it, and tracks which clusters have a run in progress. */
export function createRunExecutor(
  deps: RecoveryRunnerDeps,
  { allRuns, presented, write, getRunById }: ReturnType<typeof openRunStore>,
  refreshRun: (runId: string) => Promise<RunRecord>,
) {
  const activeRuns = new Map<string, RunControl>();
  const executions = new Map<string, Promise<void>>();
  const busyClusters = new Set<string>();
  /** The IDs of the runs that hold a lease or are acquiring one. */
  const leasedRuns = new Set<string>();
  /** The runs that have ended while the journal could not be written, so that it still shows them as running. */
  const abandonedRuns = new Set<string>();

  function reserve(clusterId: string, runId: string): void {
    busyClusters.add(clusterId);
    leasedRuns.add(runId);
  }

  function unreserve(clusterId: string, runId: string): void {
    busyClusters.delete(clusterId);
    leasedRuns.delete(runId);
  }

  function buildLeaseHolder({ name }: Cluster, runId: string, action: string): LeaseHolder {
    return { runId, operator: deps.operator, desktop: deps.desktop, action, cluster: name };
  }

  /**
   * Returns true if a run is in this installation's journal but is no longer executing. Any lease that such a run left
   * on a host is stale.
   */
  function isRunInactive(runId: string): boolean {
    return !leasedRuns.has(runId) && allRuns().some((run) => run.runId === runId);
  }

  /**
   * Acquires the lease for a run. If that is refused, records the refused run in the journal and throws RecoveryError.
   */
  async function acquireLease(
    { plan, cluster, operationId }: PlanDraft,
    runId: string,
    by: RunApproval,
  ): Promise<Lease> {
    const needed = plan.steps.map(({ node }) => node);
    // A lease (lock on the cluster) can be taken over if it belongs to one of this installation's runs that is no
    // longer executing. That includes this run's own ID, which is reused when a run is undone.
    const isStaleHolder = (other: string): boolean => other === runId || isRunInactive(other);
    const taken = await deps.leases.take(cluster, needed, buildLeaseHolder(cluster, runId, plan.action), isStaleHolder);
    if (!("refused" in taken)) return taken;
    const verdict = taken.refused;
    if (plan.undoes === null) {
      const run = createRunRecord(deps, { plan, cluster, operationId }, runId, by, allRuns());
      write({ ...run, state: "refused", steps: skipUnsentSteps(run.steps), endedAt: deps.clock.nowMs(), verdict });
    }
    throw new RecoveryError("refused", verdict);
  }

  function start(draft: PlanDraft, run: RunRecord, lease: Lease, isUndo: boolean): void {
    const { cluster, effects, plan, verifyWithinMs } = draft;
    const from = run.steps.length - effects.length;
    const work: RunExecutionContext = {
      cluster,
      lease,
      from,
      effects,
      isUndo,
      goal: plan.goal,
      watchMs: plan.watchMs,
      verifyWithinMs,
      values: new Map(),
      exits: createExitWatch(deps.clock),
      rollback: null,
    };
    const execution = executeWithLease(run, lease, async (live) => {
      if (deps.facts !== undefined) await deps.facts.noteStart(cluster, run);
      await executeAndRestoreSettings(deps, live, work, (held) => executeRun(deps, held, work));
    });
    executions.set(
      run.runId,
      execution.finally(() => executions.delete(run.runId)),
    );
  }

  /** Calls `work` to execute a recovery run, then releases the cluster lease. `work` must not throw. */
  async function executeWithLease(
    { runId, clusterId }: RunRecord,
    lease: Lease,
    work: (live: ActiveRecoveryRunHandle) => Promise<void>,
  ): Promise<void> {
    const control: RunControl = { stopRequested: false };
    activeRuns.set(runId, control);
    await work({
      run: () => getRunById(runId),
      record: (change) => {
        delete control.waitsFor;
        write({ ...getRunById(runId), ...change });
      },
      publish: (run) => {
        control.waitsFor = run.steps.findLast(({ reason }) => reason !== null)?.reason ?? null;
        deps.announce(presented(run));
      },
      isStopRequested: () => control.stopRequested,
      awaitCommand: (performing) => awaitCommand(runId, control, performing),
    });
    activeRuns.delete(runId);
    unreserve(clusterId, runId);
    const { steps, endedAt } = getRunById(runId);
    if (endedAt === null) abandonedRuns.add(runId);
    await lease.release(listNodesWithRunningSteps(steps));
  }

  /** A run that has left its command is in doubt until the command ends. */
  async function awaitCommand(
    runId: string,
    control: RunControl,
    performing: Promise<StepOutcome>,
  ): Promise<StepOutcome | null> {
    const left = new Promise<null>((resolve) => (control.leaveCommand = () => resolve(null)));
    const outcome = await Promise.race([performing, left]);
    if (outcome === null) void Promise.allSettled([performing, executions.get(runId)]).then(() => refreshRun(runId));
    return outcome;
  }

  /** Ends a harmless run without waiting for its command. */
  async function giveWay(runId: string): Promise<void> {
    const control = activeRuns.get(runId);
    if (control === undefined) return;
    write({ ...getRunById(runId), gaveWay: true });
    control.stopRequested = true;
    control.leaveCommand?.();
    await executions.get(runId);
  }

  async function resumeInterruptedRun({ runId, clusterId, leaseId, action, steps }: RunRecord): Promise<void> {
    const cluster = deps.getCluster(clusterId);
    if (cluster === null || leaseId === null || deps.explainReadOnly(clusterId) !== null) return;
    const needed = steps.filter(wasStepSent).map(({ step }) => step.node);
    const holder = buildLeaseHolder(cluster, runId, action);
    const lease = await deps.leases.resume(cluster, needed, holder, leaseId);
    if (lease === null) return restoreAfterLeaseExpired(cluster, holder);
    const run = await refreshRun(runId);
    const at = findInterruptedStep(run);
    if (at === null || busyClusters.has(clusterId)) return restoreInterruptedRun(cluster, run, lease);
    reserve(clusterId, runId);
    const held = { cluster, lease };
    await executeWithLease(run, lease, (live) =>
      executeAndRestoreSettings(deps, live, held, (own) => rollBackInterruptedRun(deps, own, held, at)),
    );
  }

  /** Unlike a rollback, restoring a setting is safe whatever has happened to the cluster, so a new lease will do. */
  async function restoreAfterLeaseExpired(cluster: Cluster, holder: LeaseHolder): Promise<void> {
    const run = getRunById(holder.runId);
    const needed = listUnrestoredSteps(run).map(({ undo }) => undo.node);
    if (needed.length === 0) return;
    const lease = await deps.leases.take(cluster, needed, holder, isRunInactive);
    if (!("refused" in lease)) await restoreInterruptedRun(cluster, getRunById(run.runId), lease);
  }

  async function restoreInterruptedRun(cluster: Cluster, run: RunRecord, lease: Lease): Promise<void> {
    const isDue = listUnrestoredSteps(run).length > 0 && !wasOvertaken(run, allRuns(), deps.clock.nowMs());
    if (!isDue || busyClusters.has(run.clusterId)) return lease.release(listNodesWithRunningSteps(run.steps));
    reserve(run.clusterId, run.runId);
    await executeWithLease(run, lease, (live) => restoreSettings(deps, live, { cluster, lease }, run));
  }

  function recordAbandonedRuns(): void {
    for (const runId of abandonedRuns) {
      const [ended] = closeInterruptedRuns([getRunById(runId)], deps.clock.nowMs());
      try {
        if (ended !== undefined) write({ ...ended, verdict: createMessage("recovery/interrupted-by-journal") });
        abandonedRuns.delete(runId);
      } catch (error) {
        if (!(error instanceof RecoveryError)) throw error;
      }
    }
  }

  return {
    recordAbandonedRuns,
    reserve,
    unreserve,
    acquireLease,
    start,
    giveWay,
    resumeInterruptedRun,
    isBusy: (clusterId: string): boolean => busyClusters.has(clusterId),
    findWait: (runId: string): Message | null => activeRuns.get(runId)?.waitsFor ?? null,
    findRival: (cluster: Cluster, action: string): Promise<Message | null> =>
      deps.leases.rival(cluster, buildLeaseHolder(cluster, "", action), isRunInactive),
    ended: async (runId: string): Promise<RunRecord> => {
      await executions.get(runId);
      return presented(getRunById(runId));
    },
    waitForLeaseRelease: async (): Promise<void> => {
      const ending = [...executions].filter(([runId]) => getRunById(runId).endedAt !== null).map(([, one]) => one);
      if (ending.length > 0) await Promise.race([Promise.all(ending), deps.pause(leaseReleaseWaitMs)]);
    },
    stop: (runId: string): RunRecord => {
      const run = getRunById(runId);
      const control = activeRuns.get(runId);
      if (control === undefined || run.state === "verifying")
        throw new RecoveryError("refused", createMessage("recovery/nothing-to-stop"));
      if (control.stopRequested) return presented(run);
      // Set the stop flag before writing to the journal, so that a failed write cannot prevent the operator from
      // stopping the run.
      control.stopRequested = true;
      return write({ ...run, acts: [...run.acts, createOperatorAuditEntry(deps, "stop-asked", "")] });
    },
  };
}
