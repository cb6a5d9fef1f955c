import type { Cluster } from "../../../contract/model/inventory";
import type { RecoveryOptionValues, Plan, PlanResponse, RunRecord } from "../../../contract/model/recovery";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { listResumableSteps } from "../../../contract/logic/resumable-steps";
import {
  revalidatePlan,
  assertPlanConfirmed,
  assertCommandRecordsWritable,
  type PlanConfirmation,
  type PendingPlan,
} from "./plan/approval";
import { checkNoRunBlocksFencing, listRecentRuns, findNewRunBlocker } from "./plan/guards";
import { getRunCluster, createUnknownRunOutcomeResolver } from "./execute/in-doubt";
import {
  draftRecoveryPlan,
  draftUndoPlan,
  buildResumeRequest,
  dailyRunCountWarningThreshold,
  type PlanningDeps,
  type RecoveryPlanRequest,
} from "./plan/planning";
import type { Lease } from "./ports";
import { RecoveryError } from "./recovery-error";
import { openRunStore, type RunAmendment } from "./journal/run-store";
import { createOperatorAuditEntry, createRunRecord, appendUndoSteps, type RunApproval } from "./journal/run-record";
import type { RecoveryRunnerDeps } from "./runner-deps";
import { createRunExecutor } from "./execute/run-executor";
import { isRiskAccepted, type AcceptedRisk } from "./plan/accepted-risk";
import type { OldLeaderAwaitingFencing } from "./journal/deferred-fences";
import type { LossComparison } from "../../../contract/model/plan-effects";
import { omitAdviceToSave } from "../../../contract/logic/saved-writes";
import { compareBeforeReturn } from "./plan/compare-replaced";
import type { ComposedRecovery } from "./plan/composed";
import { draftResumePlan } from "./plan/resume";
import { findRunToOvertake } from "./give-way";
import { isJobScope } from "./host-scope";
import type { SharedReads } from "../../remote/ssh/shared-reads";

export type RunParent = Pick<RunRecord, "operationId" | "rehearsal" | "isAutomatic">;

export interface RecoveryRunner {
  plan(
    cluster: Cluster,
    action: string | ComposedRecovery,
    target: string,
    options?: RecoveryOptionValues,
  ): Promise<PlanResponse>;
  /**
   * Builds a trial plan from the given cluster snapshot, so that the preflight check can tell whether the recovery
   * would be possible. The plan is not saved, so it cannot be approved. Trials with the same `reads` ask each host
   * each question once.
   */
  rehearse(
    cluster: Cluster,
    action: string | ComposedRecovery,
    target: string,
    snapshot: unknown,
    reads?: SharedReads,
  ): Promise<PlanResponse>;
  /** Plans the rest of an interrupted run: the remaining servers of a rolling operation, or the steps after a promotion. */
  planRest(runId: string): Promise<PlanResponse>;
  /**
   * Plans the fencing (shutting out) of an old leader that was unreachable during a failover. The operator's
   * approval of the failover also covers this plan.
   */
  planDeferredFence(cluster: Cluster, fence: OldLeaderAwaitingFencing): Promise<PlanResponse>;
  /** Plans the second half of a rehearsal. An election is asked for `leader`, if the engine can do that. */
  planWayBack(cluster: Cluster, action: string, target: string, leader: string): Promise<PlanResponse>;
  /** Plans the undo of a run's changes. */
  planUndo(runId: string): Promise<PlanResponse>;
  /**
   * Approves a plan and resolves once its run has started. Progress is emitted as events. Throws RecoveryError if the
   * run does not start.
   */
  approve(planId: string, fingerprint: string, typed: string, reason: string, parent?: RunParent): Promise<RunRecord>;
  amend(runId: string, change: RunAmendment): RunRecord;
  /** Returns which read-only setting applies to the cluster, or null if none does. */
  explainReadOnly(clusterId: string): Message | null;
  /**
   * Approves and starts a plan without an operator. Refuses if the same action has run too often recently, or if the
   * plan may lose more data than was accepted in advance.
   */
  approveAutomatically(
    plan: Plan,
    reason: string,
    canStillStart: () => boolean,
    accepted?: AcceptedRisk,
  ): Promise<RunRecord>;
  /** Returns the reason that a plan needs an operator's approval, or null if it may start automatically. */
  explainManualApproval(plan: Plan, accepted?: AcceptedRisk): Message | null;
  /** Resolves with the run once it has finished and released its lease. */
  ended(runId: string): Promise<RunRecord>;
  /**
   * Waits up to a few seconds for finished runs to release their leases (cluster locks). A lease left behind would
   * block other Evenkeel instances for a minute.
   */
  waitForLeaseRelease(): Promise<void>;
  /** Returns what a run of this process is waiting for, if it has said so. */
  findWait(runId: string): Message | null;
  /** Requests that no further steps are sent. The step in progress is still verified as usual. */
  stop(runId: string): RunRecord;
  /**
   * Tries to determine the outcome of a run that ended with an unknown result, by polling the cluster and querying its
   * hosts.
   */
  resolve(runId: string): Promise<RunRecord>;
  /**
   * Called when one of the cluster's hosts reconnects. If a run on that cluster ended with an unknown outcome, tries to
   * determine the outcome now.
   */
  hostIsBack(clusterId: string): Promise<void>;
  acknowledge(runId: string, note: string): RunRecord;
  /** Records what a replaced leader held in the failover that replaced it, whose loss is then known. */
  addComparison(clusterId: string, comparison: LossComparison): void;
  /** Returns the latest record of each run of a cluster, oldest first. */
  runs(clusterId: string): readonly RunRecord[];
  /** Returns the runs of all clusters as they are stored, oldest first. */
  listStoredRuns(): readonly RunRecord[];
  openRun(clusterId: string): RunRecord | null;
  /**
   * Returns true if the cluster has a recovery that is approved, running or unresolved. SSH logins must not be changed
   * during that time.
   */
  isRecoveryActive(clusterId: string): boolean;
  /** Returns the reason that this process cannot start, resolve or acknowledge runs, or null if it can. */
  barred(): Message | null;
  /**
   * Returns the hash of the journal's last line. Each line's hash includes the previous one, so this value covers the
   * whole journal.
   */
  journalHead(): string;
  /** Returns the reason that some runs cannot be read from the journal, or null if all can. */
  journalProblem(): Message | null;
  /**
   * Rolls back the runs that were interrupted between two steps when the app exited, if their plans approved a rollback
   * and their leases are still held.
   */
  rollBackInterruptedRuns(): Promise<void>;
  /** Records the end of the runs that a failed journal write cut short. Those that still cannot be written are kept. */
  recordAbandonedRuns(): void;
  /** Discards all pending plans, because their assumptions may no longer be true. */
  dropPlans(): void;
}

const maxPendingPlans = 50;

export function createRecoveryRunner(deps: RecoveryRunnerDeps): RecoveryRunner {
  const plans = new Map<string, PendingPlan>();
  const runStore = openRunStore(deps);
  const { left, barred, listRawRuns, listClusterRuns, write, getRunById, openRun } = runStore;
  const { resolve, queryOutcome, hostIsBack } = createUnknownRunOutcomeResolver(deps, runStore);
  const executor = createRunExecutor(deps, runStore, queryOutcome);

  function assertCanRecover(clusterId: string): void {
    const reason = barred ?? deps.explainReadOnly(clusterId) ?? deps.trust.explainStaleness(clusterId);
    if (reason !== null) throw new RecoveryError("refused", reason);
  }

  async function draftAndStore(again: PendingPlan["again"], first = again): Promise<PlanResponse> {
    const count = deps.trust.count();
    const drafted = await first([]);
    if ("objections" in drafted) return { state: "refused", objections: [...drafted.objections] };
    if (deps.trust.count() !== count) return { state: "refused", objections: [createMessage("recovery/readings-old")] };
    plans.set(drafted.draft.plan.planId, { draft: drafted.draft, again });
    for (const oldest of [...plans.keys()].slice(0, -maxPendingPlans)) plans.delete(oldest);
    return { state: "planned", plan: drafted.draft.plan };
  }

  async function plan(cluster: Cluster, planRequest: RecoveryPlanRequest): Promise<PlanResponse> {
    const { clusterId } = cluster;
    assertCanRecover(clusterId);
    const comparison = await compareBeforeReturn(deps, cluster, planRequest, listRawRuns(clusterId));
    if (comparison !== null) runStore.addComparison(clusterId, comparison);
    const request = { ...planRequest, comparison };
    const draftWith =
      (planning: PlanningDeps): PendingPlan["again"] =>
      (assumptions) =>
        draftRecoveryPlan(planning, getCurrentCluster(cluster), request, listRawRuns(clusterId), assumptions);
    // Nobody reviews a deferred fence, and the old leader accepts writes meanwhile. Its commands are therefore checked
    // on the host only once, at approval.
    const unchecked = { ...deps, performer: { ...deps.performer, verify: () => Promise.resolve([]) } };
    const [shared = [], rival, response] = await Promise.all([
      planRequest.fencesFor === undefined ? deps.facts?.listWarnings(cluster, planRequest.target) : [],
      executor.findRival(cluster, planRequest.action),
      draftAndStore(draftWith(deps), draftWith(planRequest.fencesFor === undefined ? deps : unchecked)),
    ]);
    // If another Evenkeel instance is running a recovery on this cluster, give that recovery as the reason for refusing
    // the plan. It is the likely cause of the cluster's current state.
    if (rival !== null) return { state: "refused", objections: [rival] };
    if (response.state === "refused") return response;
    const warnings = [...omitAdviceToSave(shared, response.plan), ...response.plan.warnings];
    return { ...response, plan: { ...response.plan, warnings } };
  }

  async function approve(
    planId: string,
    confirmed: PlanConfirmation,
    by: RunApproval,
    canStillStart: (fresh: Plan) => boolean = () => true,
  ): Promise<RunRecord> {
    const pending = plans.get(planId);
    if (pending === undefined) throw new RecoveryError("not-found", createMessage("recovery/plan-gone"));
    const { plan, cluster } = pending.draft;
    const { clusterId } = cluster;
    assertCanRecover(clusterId);
    assertPlanConfirmed(pending.draft, confirmed, deps.clock.nowMs());
    const overtaken = findRunToOvertake(listRawRuns(clusterId), plan, by.isAutomatic);
    if (overtaken !== undefined) {
      // A plan that no longer holds must not end the other run.
      await revalidatePlan(pending);
      await executor.giveWay(overtaken.runId);
    }
    if (executor.isBusy(clusterId)) throw new RecoveryError("refused", createMessage("recovery/another-run"));
    // The way back of a rehearsal repairs a first half that has failed.
    const isFirstHalf = ({ rehearsal }: RunRecord): boolean =>
      rehearsal !== undefined && rehearsal.rehearsalId === by.rehearsal?.rehearsalId;
    const others = listRawRuns(clusterId).filter((run) => run.runId !== plan.undoes && !isFirstHalf(run));
    const runBlocker =
      plan.fencesFor === undefined
        ? findNewRunBlocker(others, deps.clock.nowMs(), by.isAutomatic ? "automatic" : "person")
        : checkNoRunBlocksFencing(others, plan.fencesFor);
    if (runBlocker !== null) throw new RecoveryError("refused", runBlocker);
    plans.delete(planId);
    const runId = plan.undoes ?? deps.newId();
    let lease: Lease | null = null;
    executor.reserve(clusterId, runId);
    try {
      // Take the lease first, so that no other Evenkeel instance can change the cluster between the checks below and
      // the first step.
      lease = await executor.acquireLease(pending.draft, runId, by);
      const [fresh, hold = null] = await Promise.all([
        revalidatePlan(pending),
        by.isAutomatic && plan.fencesFor === undefined ? deps.facts?.findHold(cluster, plan) : null,
        assertCommandRecordsWritable(deps.performer, pending.draft),
      ]);
      assertCanRecover(clusterId);
      if (hold !== null) throw new RecoveryError("refused", hold);
      // Check at the last moment that the recovery has not been cancelled, because the checks above take several
      // seconds.
      if (!canStillStart(fresh.plan)) throw new RecoveryError("refused", createMessage("recovery/no-longer-wanted"));
      const run = write(
        plan.undoes === null
          ? { ...createRunRecord(deps, fresh, runId, by, others), lease: lease.reach, leaseId: lease.id }
          : appendUndoSteps(deps, getRunById(runId), fresh, lease, by.reason),
      );
      executor.start(fresh, run, lease, plan.undoes !== null);
      return run;
    } catch (error) {
      executor.unreserve(clusterId, runId);
      await lease?.release([]);
      throw error;
    }
  }

  /** Only the holder of the journal has closed the rehearsals that an exit interrupted. */
  function isRehearsing(clusterId: string): boolean {
    const rehearsal = listRawRuns(clusterId).at(-1)?.rehearsal;
    return barred === null && rehearsal !== undefined && rehearsal.result === undefined;
  }

  function explainManualApproval(plan: Plan, accepted: AcceptedRisk = {}): Message | null {
    const { clusterId, action, target, fencesFor } = plan;
    if (fencesFor !== undefined) return null;
    const recentRunCount = listRecentRuns(listRawRuns(clusterId), action, target, deps.clock.nowMs()).length;
    return !isRiskAccepted(plan, accepted) || recentRunCount >= dailyRunCountWarningThreshold
      ? createMessage("recovery/for-a-person", { action, target })
      : null;
  }

  /**
   * Returns the cluster's current configuration, for rebuilding a plan at approval. If the SSH logins have changed
   * since the review, the rebuilt plan differs and the approval is refused.
   */
  function getCurrentCluster(cluster: Cluster): Cluster {
    const { clusterId, name } = cluster;
    const now = isJobScope(clusterId) ? cluster : deps.getCluster(clusterId);
    if (now === null) throw new RecoveryError("not-found", createMessage("recovery/cluster-gone", { name }));
    return now;
  }

  return {
    plan: (cluster, action, target, options = {}) =>
      plan(cluster, { ...nameAction(action), target, options, leftOut: [] }),
    rehearse: (...request) => rehearse(deps, ...request),
    planRest: async (runId) => {
      const run = getRunById(runId);
      if (listResumableSteps(run).length > 0) {
        assertCanRecover(run.clusterId);
        await resolve(runId, []);
        return draftAndStore(() =>
          draftResumePlan(deps, getRunCluster(deps, run), getRunById(runId), listRawRuns(run.clusterId)),
        );
      }
      const rest = buildResumeRequest(run, listRawRuns(run.clusterId));
      return "code" in rest ? { state: "refused", objections: [rest] } : plan(getRunCluster(deps, run), rest);
    },
    planDeferredFence: (cluster, { action, member, failover }) =>
      plan(cluster, {
        action,
        target: member,
        leftOut: [],
        fencesFor: failover.runId,
        promoted: failover.target,
      }),
    planWayBack: (cluster, action, target, preferredSuccessor) =>
      plan(cluster, { action, target, leftOut: [], preferredSuccessor }),
    planUndo: async (runId) => {
      const { clusterId } = getRunCluster(deps, getRunById(runId));
      assertCanRecover(clusterId);
      return draftAndStore((assumptions) =>
        draftUndoPlan(
          deps,
          getRunCluster(deps, getRunById(runId)),
          getRunById(runId),
          listRawRuns(clusterId),
          assumptions,
        ),
      );
    },
    approve: (planId, fingerprint, typed, reason, parent) =>
      approve(planId, { fingerprint, typed }, { reason, ...parent }),
    amend: runStore.amend,
    explainReadOnly: deps.explainReadOnly,
    explainManualApproval,
    approveAutomatically: (plan, reason, canStillStart, accepted) => {
      const why = explainManualApproval(plan, accepted);
      if (why !== null) return Promise.reject(new RecoveryError("refused", why));
      const { planId, fingerprint, confirmation } = plan;
      const typed = confirmation.kind === "type" ? confirmation.text : "";
      return approve(
        planId,
        { fingerprint, typed },
        { reason, isAutomatic: true },
        (fresh) => canStillStart() && explainManualApproval(fresh, accepted) === null,
      );
    },
    ended: executor.ended,
    waitForLeaseRelease: executor.waitForLeaseRelease,
    findWait: executor.findWait,
    stop: executor.stop,
    resolve: (runId) => resolve(runId, [createOperatorAuditEntry(deps, "settle-asked", "")]),
    hostIsBack,
    acknowledge: (runId, note) => {
      const run = getRunById(runId);
      if (barred !== null) throw new RecoveryError("refused", barred);
      if (run.endedAt === null) throw new RecoveryError("refused", createMessage("recovery/not-ended"));
      const operatorActions = [...run.acts, createOperatorAuditEntry(deps, "acknowledged", note)];
      return write({ ...run, needsAcknowledgement: false, acknowledgement: note, acts: operatorActions });
    },
    addComparison: runStore.addComparison,
    runs: listClusterRuns,
    listStoredRuns: runStore.allRuns,
    openRun,
    isRecoveryActive: (clusterId) =>
      executor.isBusy(clusterId) || openRun(clusterId) !== null || isRehearsing(clusterId),
    barred: () => barred,
    journalHead: () => deps.journal.head(),
    journalProblem: () => deps.journal.problem(),
    rollBackInterruptedRuns: async () => {
      if (barred === null)
        await Promise.all(
          left
            .filter(({ steps }) => steps.some(({ step }) => step.takesBack || step.isTemporary))
            .map(executor.resumeInterruptedRun),
        );
    },
    recordAbandonedRuns: executor.recordAbandonedRuns,
    dropPlans: () => plans.clear(),
  };
}

function nameAction(action: string | ComposedRecovery): Pick<RecoveryPlanRequest, "action" | "composed"> {
  return typeof action === "string" ? { action } : { action: action.action, composed: action };
}

export async function rehearse(
  deps: Omit<PlanningDeps, "observer">,
  cluster: Cluster,
  action: string | ComposedRecovery,
  target: string,
  snapshot: unknown,
  reads: SharedReads = new Map(),
): Promise<PlanResponse> {
  const observer = { observe: () => Promise.resolve({ snapshot: snapshot as never, takenAt: deps.clock.nowMs() }) };
  const drafted = await draftRecoveryPlan(
    // The hosts that such a snapshot has lost may be running.
    { ...deps, ...deps.shareHostReads?.(reads), observer, listSignsOfLife: undefined },
    cluster,
    { ...nameAction(action), target, leftOut: [] },
    [],
    [],
  );
  return "objections" in drafted
    ? { state: "refused", objections: [...drafted.objections] }
    : { state: "planned", plan: drafted.draft.plan };
}
