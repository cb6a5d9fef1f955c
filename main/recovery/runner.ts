import type { Cluster } from "../../contract/model/inventory";
import type { Plan, PlanResponse, RunRecord } from "../../contract/model/recovery";
import { createMessage, type Message } from "../../contract/i18n/message";
import {
  revalidatePlan,
  assertPlanConfirmed,
  assertCommandsRecordable,
  type PlanConfirmation,
  type PendingPlan,
} from "./plan/approval";
import { executeRun, rollBackInterruptedRun } from "./execute/execute-run";
import { findInterruptedStep, listRecentRuns, findRunBlocker } from "./plan/guards";
import { getRunCluster, createInDoubtResolver, type InDoubtResolverDeps } from "./execute/in-doubt";
import type { LiveRun, RunExecution } from "./execute/live-run";
import {
  draftPlan,
  draftUndo,
  buildResumeRequest,
  dailyRunThreshold,
  type PlanDraft,
  type PlanningDeps,
  type RecoveryPlanRequest,
} from "./plan/planning";
import type { Lease, LeaseHolder, LeaseManager } from "./ports";
import { RecoveryError } from "./recovery-error";
import { openRunStore, type RunStoreDeps } from "./journal/run-store";
import {
  createOperatorEvent,
  createRunRecord,
  appendUndoSteps,
  type RunApproval,
  type OperatorContext,
} from "./journal/run-record";
import { listBusyNodes, skipUnsentSteps, wasSent } from "./journal/run-state";

export interface RunnerDeps extends PlanningDeps, RunStoreDeps, InDoubtResolverDeps, OperatorContext {
  /** The host name of this computer, shown to operators on other computers. */
  readonly desktop: string;
  readonly leases: LeaseManager;
  readonly isReadOnly: () => boolean;
}

export interface Runner {
  /** Plans a recovery. `command` is an optional custom command that runs on each host while its server is stopped. */
  plan(cluster: Cluster, action: string, target: string, command?: string): Promise<PlanResponse>;
  /** Plans from a given snapshot of the cluster's engine, for the preflight check. The plan is not saved, so it cannot be approved. */
  rehearse(cluster: Cluster, action: string, target: string, snapshot: unknown): Promise<PlanResponse>;
  /** Plans the rest of a rolling operation, for the members that a run did not reach. */
  planRest(runId: string): Promise<PlanResponse>;
  /** Plans the undo of a run's changes. */
  planUndo(runId: string): Promise<PlanResponse>;
  /**
   * Approves a plan and resolves once its run has started. Progress is emitted as events. Throws RecoveryError if the
   * run does not start.
   */
  approve(planId: string, fingerprint: string, typed: string, reason: string): Promise<RunRecord>;
  /**
   * Like `approve`, for an automatic recovery. A plan that may lose data (R3) or has run too often recently is refused,
   * because only an operator may approve it.
   */
  approveByItself(plan: Plan, reason: string, mayStillBegin: () => boolean): Promise<RunRecord>;
  /** Returns the reason that a plan needs an operator's approval, or null if it may start automatically. */
  whyNotByItself(plan: Plan): Message | null;
  /** Resolves with the run once it has finished and released its lease. */
  ended(runId: string): Promise<RunRecord>;
  /**
   * Waits a few seconds at most for finished runs to release their leases. Otherwise other Evenkeel instances would be
   * blocked for a minute.
   */
  givenBack(): Promise<void>;
  /** Requests that no further steps are sent. The step in progress is still verified as usual. */
  stop(runId: string): RunRecord;
  /** Resolves an in-doubt run, based only on fresh evidence from the cluster. */
  resolve(runId: string): Promise<RunRecord>;
  /**
   * Like `resolve`, but triggered when a host of the cluster reconnects. Does nothing if the cluster has no in-doubt
   * run.
   */
  hostIsBack(clusterId: string): Promise<void>;
  acknowledge(runId: string, note: string): RunRecord;
  /** Returns the latest record of each run of a cluster, oldest first. */
  runs(clusterId: string): readonly RunRecord[];
  openRun(clusterId: string): RunRecord | null;
  /**
   * Returns true from the approval of a plan, even before its run is in the journal, until the run is resolved. Logins
   * must not be changed during that time.
   */
  isUnderWay(clusterId: string): boolean;
  /** Returns the reason that this process cannot start, resolve or acknowledge runs, or null if it can. */
  barred(): Message | null;
  /** Returns the digest of the journal's last line, which covers the whole journal. */
  journalHead(): string;
  /** Returns the reason that some runs cannot be read from the journal, or null if all can. */
  journalProblem(): Message | null;
  /**
   * Rolls back the runs that were interrupted between two steps when the app exited, if their plans approved a rollback
   * and their leases are still held.
   */
  takeUpLeft(): Promise<void>;
  /** Discards all pending plans, because their assumptions may no longer be true. */
  dropPlans(): void;
}

const maxPendingPlans = 50;
const leaseReleaseWaitMs = 4_000;

export function createRunner(deps: RunnerDeps): Runner {
  const plans = new Map<string, PendingPlan>();
  const activeRuns = new Map<string, { stopAsked: boolean }>();
  const executions = new Map<string, Promise<void>>();
  const busyClusters = new Set<string>();
  /** The IDs of the runs that hold a lease or are acquiring one. */
  const leasedRuns = new Set<string>();
  const runStore = openRunStore(deps);
  const { left, barred, allRuns, rawRunsOf, presented, runsOf, write, runNamed, openRun } = runStore;
  const { resolve, told, hostIsBack } = createInDoubtResolver(deps, runStore);

  function assertCanRecover(clusterId: string): void {
    const reason = barred ?? (deps.isReadOnly() ? createMessage("recovery/read-only") : deps.trust.doubt(clusterId));
    if (reason !== null) throw new RecoveryError("refused", reason);
  }

  async function draftAndStore(again: PendingPlan["again"]): Promise<PlanResponse> {
    const count = deps.trust.count();
    const drafted = await again([]);
    if ("objections" in drafted) return { state: "refused", objections: [...drafted.objections] };
    if (deps.trust.count() !== count) return { state: "refused", objections: [createMessage("recovery/readings-old")] };
    plans.set(drafted.draft.plan.planId, { draft: drafted.draft, again });
    for (const oldest of [...plans.keys()].slice(0, -maxPendingPlans)) plans.delete(oldest);
    return { state: "planned", plan: drafted.draft.plan };
  }

  async function plan(cluster: Cluster, planRequest: RecoveryPlanRequest): Promise<PlanResponse> {
    const { clusterId } = cluster;
    assertCanRecover(clusterId);
    const [rival, answer] = await Promise.all([
      deps.leases.rival(cluster, buildLeaseHolder(cluster, "", planRequest.action), isRunInactive),
      draftAndStore((restsOn) =>
        draftPlan(deps, getCurrentCluster(cluster), planRequest, rawRunsOf(clusterId), restsOn),
      ),
    ]);
    // Report another instance's run first, because it probably explains the cluster's current state.
    return rival === null ? answer : { state: "refused", objections: [rival] };
  }

  async function rehearse(cluster: Cluster, action: string, target: string, snapshot: unknown): Promise<PlanResponse> {
    const observer = { observe: () => Promise.resolve({ snapshot: snapshot as never, takenAt: deps.clock.nowMs() }) };
    const drafted = await draftPlan(
      { ...deps, observer },
      cluster,
      { action, target, command: "", leftOut: [] },
      [],
      [],
    );
    return "objections" in drafted
      ? { state: "refused", objections: [...drafted.objections] }
      : { state: "planned", plan: drafted.draft.plan };
  }

  async function approve(
    planId: string,
    confirmed: PlanConfirmation,
    by: RunApproval,
    mayStillBegin = (): boolean => true,
  ): Promise<RunRecord> {
    const pending = plans.get(planId);
    if (pending === undefined) throw new RecoveryError("not-found", createMessage("recovery/plan-gone"));
    const { plan, cluster } = pending.draft;
    const { clusterId } = cluster;
    assertCanRecover(clusterId);
    assertPlanConfirmed(pending.draft, confirmed, deps.clock.nowMs());
    if (busyClusters.has(clusterId)) throw new RecoveryError("refused", createMessage("recovery/another-run"));
    const others = rawRunsOf(clusterId).filter(({ runId }) => runId !== plan.undoes);
    const runBlocker = findRunBlocker(others, deps.clock.nowMs());
    if (runBlocker !== null) throw new RecoveryError("refused", runBlocker);
    plans.delete(planId);
    busyClusters.add(clusterId);
    const runId = plan.undoes ?? deps.newId();
    let lease: Lease | null = null;
    leasedRuns.add(runId);
    try {
      // Take the lease first, so that no other Evenkeel instance can change the cluster between the checks below and
      // the first step.
      lease = await acquireLease(pending.draft, runId, by);
      const [fresh] = await Promise.all([
        revalidatePlan(pending),
        assertCommandsRecordable(deps.performer, pending.draft),
      ]);
      assertCanRecover(clusterId);
      // Check this last, because the preceding checks took several seconds.
      if (!mayStillBegin()) throw new RecoveryError("refused", createMessage("recovery/no-longer-wanted"));
      const run = write(
        plan.undoes === null
          ? { ...createRunRecord(deps, fresh, runId, by), lease: lease.reach, leaseId: lease.id }
          : appendUndoSteps(deps, runNamed(runId), fresh, lease, by.reason),
      );
      start(fresh, run, lease, plan.undoes !== null);
      return run;
    } catch (error) {
      busyClusters.delete(clusterId);
      leasedRuns.delete(runId);
      await lease?.release([]);
      throw error;
    }
  }

  function whyNotByItself({ clusterId, action, target, risk }: Plan): Message | null {
    const recentRunCount = listRecentRuns(rawRunsOf(clusterId), action, target, deps.clock.nowMs()).length;
    return risk === "R3" || recentRunCount >= dailyRunThreshold
      ? createMessage("recovery/for-a-person", { action, target })
      : null;
  }

  function buildLeaseHolder({ name }: Cluster, runId: string, action: string): LeaseHolder {
    return { runId, operator: deps.operator, desktop: deps.desktop, action, cluster: name };
  }

  /**
   * Returns true if a run is in this journal and is not executing here. No other process can be executing it, because
   * the journal has only one writer.
   */
  function isRunInactive(runId: string): boolean {
    return !leasedRuns.has(runId) && allRuns().some((run) => run.runId === runId);
  }

  /**
   * Acquires the lease for a run. If that is refused, records the refused run in the journal and throws RecoveryError.
   */
  async function acquireLease({ plan, cluster }: PlanDraft, runId: string, by: RunApproval): Promise<Lease> {
    const needed = plan.steps.map(({ node }) => node);
    // A lease left by a run must not block the undo of that same run.
    const isStaleHolder = (other: string): boolean => other === runId || isRunInactive(other);
    const taken = await deps.leases.take(cluster, needed, buildLeaseHolder(cluster, runId, plan.action), isStaleHolder);
    if (!("refused" in taken)) return taken;
    const verdict = taken.refused;
    if (plan.undoes === null) {
      const run = createRunRecord(deps, { plan, cluster }, runId, by);
      write({ ...run, state: "refused", steps: skipUnsentSteps(run.steps), endedAt: deps.clock.nowMs(), verdict });
    }
    throw new RecoveryError("refused", verdict);
  }

  function start(draft: PlanDraft, run: RunRecord, lease: Lease, isUndo: boolean): void {
    const { cluster, effects, plan, verifyWithinMs } = draft;
    const from = run.steps.length - effects.length;
    const work: RunExecution = {
      cluster,
      lease,
      from,
      effects,
      isUndo,
      goal: plan.goal,
      watchMs: plan.watchMs,
      verifyWithinMs,
      wayBack: null,
    };
    const execution = executeWithLease(run, lease, (live) => executeRun(deps, live, work));
    executions.set(
      run.runId,
      execution.finally(() => executions.delete(run.runId)),
    );
  }

  /** Executes `work` for a run, then releases the lease. `work` must not throw. */
  async function executeWithLease(
    { runId, clusterId }: RunRecord,
    lease: Lease,
    work: (live: LiveRun) => Promise<void>,
  ): Promise<void> {
    const control = { stopAsked: false };
    activeRuns.set(runId, control);
    await work({
      run: () => runNamed(runId),
      record: (change) => void write({ ...runNamed(runId), ...change }),
      tell: (told) => deps.announce(presented(told)),
      isStopAsked: () => control.stopAsked,
    });
    activeRuns.delete(runId);
    busyClusters.delete(clusterId);
    leasedRuns.delete(runId);
    const { steps } = runNamed(runId);
    await lease.release(listBusyNodes(steps));
  }

  async function resumeInterruptedRun({ runId, clusterId, leaseId, action, steps }: RunRecord): Promise<void> {
    const cluster = deps.clusterOf(clusterId);
    if (cluster === null || leaseId === null || deps.isReadOnly()) return;
    const needed = steps.filter(wasSent).map(({ step }) => step.node);
    const lease = await deps.leases.resume(cluster, needed, buildLeaseHolder(cluster, runId, action), leaseId);
    if (lease === null) return;
    const run = await told(runId);
    const at = findInterruptedStep(run);
    if (at === null || busyClusters.has(clusterId)) return lease.release(listBusyNodes(run.steps));
    busyClusters.add(clusterId);
    leasedRuns.add(runId);
    await executeWithLease(run, lease, (live) => rollBackInterruptedRun(deps, live, { cluster, lease }, at));
  }

  /**
   * Returns the cluster's current configuration. If its logins changed after a plan was reviewed, replanning gives a
   * different plan, which is refused.
   */
  function getCurrentCluster({ clusterId, name }: Cluster): Cluster {
    const now = deps.clusterOf(clusterId);
    if (now === null) throw new RecoveryError("not-found", createMessage("recovery/cluster-gone", { name }));
    return now;
  }

  return {
    plan: (cluster, action, target, command = "") => plan(cluster, { action, target, command, leftOut: [] }),
    rehearse,
    planRest: async (runId) => {
      const run = runNamed(runId);
      const rest = buildResumeRequest(run, rawRunsOf(run.clusterId));
      return "code" in rest ? { state: "refused", objections: [rest] } : plan(getRunCluster(deps, run), rest);
    },
    planUndo: async (runId) => {
      const { clusterId } = getRunCluster(deps, runNamed(runId));
      assertCanRecover(clusterId);
      return draftAndStore((restsOn) =>
        draftUndo(deps, getRunCluster(deps, runNamed(runId)), runNamed(runId), rawRunsOf(clusterId), restsOn),
      );
    },
    approve: (planId, fingerprint, typed, reason) => approve(planId, { fingerprint, typed }, { reason }),
    whyNotByItself,
    approveByItself: (plan, reason, mayStillBegin) => {
      const why = whyNotByItself(plan);
      if (why !== null) return Promise.reject(new RecoveryError("refused", why));
      const { planId, fingerprint, confirmation } = plan;
      const typed = confirmation.kind === "type" ? confirmation.text : "";
      return approve(planId, { fingerprint, typed }, { reason, isAutomatic: true }, mayStillBegin);
    },
    ended: async (runId) => {
      await executions.get(runId);
      return presented(runNamed(runId));
    },
    givenBack: async () => {
      const ending = [...executions].filter(([runId]) => runNamed(runId).endedAt !== null).map(([, one]) => one);
      if (ending.length > 0) await Promise.race([Promise.all(ending), deps.pause(leaseReleaseWaitMs)]);
    },
    stop: (runId) => {
      const run = runNamed(runId);
      const control = activeRuns.get(runId);
      if (control === undefined || run.state === "verifying")
        throw new RecoveryError("refused", createMessage("recovery/nothing-to-stop"));
      if (control.stopAsked) return presented(run);
      // Set the flag before writing, so that an unwritable journal cannot prevent the operator from stopping the run.
      control.stopAsked = true;
      return write({ ...run, acts: [...run.acts, createOperatorEvent(deps, "stop-asked", "")] });
    },
    resolve: (runId) => resolve(runId, [createOperatorEvent(deps, "settle-asked", "")]),
    hostIsBack,
    acknowledge: (runId, note) => {
      const run = runNamed(runId);
      if (barred !== null) throw new RecoveryError("refused", barred);
      if (run.endedAt === null) throw new RecoveryError("refused", createMessage("recovery/not-ended"));
      const acts = [...run.acts, createOperatorEvent(deps, "acknowledged", note)];
      return write({ ...run, needsAcknowledgement: false, acknowledgement: note, acts });
    },
    runs: runsOf,
    openRun,
    isUnderWay: (clusterId) => busyClusters.has(clusterId) || openRun(clusterId) !== null,
    barred: () => barred,
    journalHead: () => deps.journal.head(),
    journalProblem: () => deps.journal.problem(),
    takeUpLeft: async () => {
      if (barred === null)
        await Promise.all(
          left.filter(({ steps }) => steps.some(({ step }) => step.takesBack)).map(resumeInterruptedRun),
        );
    },
    dropPlans: () => plans.clear(),
  };
}
