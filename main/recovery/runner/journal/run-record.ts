import {
  createCustomStepTest,
  listRecordedCommands,
  listRequestedCommands,
  listSavedCommands,
} from "../../../../contract/logic/custom-commands";
import { leadsTo } from "../../../../contract/logic/consequences";
import { isLeaderChange } from "../../../../contract/logic/traits";
import type { OperatorActionOnRun, RunRecord } from "../../../../contract/model/recovery";
import type { Clock } from "../../../base/clock";
import { listStepsToUndo } from "../plan/guards";
import { transitionRun } from "../execute/live-run";
import type { PlanDraft } from "../plan/planning";
import type { Lease } from "../ports";
import { initialStepState } from "./run-state";

export interface OperatorNameAndClock {
  readonly clock: Clock;
  /** The local account name of the operator. */
  readonly operator: string;
}

export type RunApproval = Pick<RunRecord, "reason" | "isAutomatic" | "operationId" | "rehearsal">;

export function createOperatorAuditEntry(
  { clock, operator }: OperatorNameAndClock,
  kind: OperatorActionOnRun["kind"],
  note: string,
  fingerprint: string | null = null,
): OperatorActionOnRun {
  return { kind, operator, at: clock.nowMs(), monotonicMs: Math.round(clock.monotonicMs()), fingerprint, note };
}

function createRunSteps(
  { plan, cluster }: Pick<PlanDraft, "plan" | "cluster">,
  earlierRuns: readonly RunRecord[],
): RunRecord["steps"] {
  const isCustom = createCustomStepTest([
    ...listSavedCommands(cluster),
    ...listRequestedCommands(plan),
    ...listRecordedCommands(earlierRuns),
  ]);
  return plan.steps.map((step) => ({ ...initialStepState, step, undoes: null, isCustom: isCustom(step) }));
}

export function createRunRecord(
  context: OperatorNameAndClock,
  {
    plan,
    cluster,
    traits,
    resumeData,
    handover,
    operationId = plan.planId,
  }: Pick<PlanDraft, "plan" | "cluster" | "traits" | "resumeData" | "handover" | "operationId">,
  runId: string,
  by: RunApproval,
  earlierRuns: readonly RunRecord[] = [],
): RunRecord {
  const refusal = plan.warnings.find((one) => leadsTo(one, "clients-refused now", "some-clients-refused now"));
  return {
    runId,
    clusterId: cluster.clusterId,
    clusterName: cluster.name,
    action: plan.action,
    ...(traits !== undefined && { traits }),
    target: plan.target,
    risk: plan.risk,
    ...(plan.effects !== undefined && plan.effects.length > 0 && { effects: plan.effects }),
    ...(plan.comparisons !== undefined && { comparisons: plan.comparisons }),
    ...(handover !== undefined && { handover }),
    ...(refusal !== undefined &&
      isLeaderChange(plan) && { clientWarning: { code: refusal.code, facts: refusal.facts } }),
    state: "approved",
    fingerprint: plan.fingerprint,
    // An automatic run is attributed to Evenkeel, acting on behalf of the operator.
    operator: by.isAutomatic === true ? `Evenkeel (${context.operator})` : context.operator,
    // A rolling plan begins an operation, unless it continues one or belongs to another.
    ...(plan.rolling !== undefined && { operationId }),
    ...by,
    approvedAt: context.clock.nowMs(),
    endedAt: null,
    lease: null,
    leaseId: null,
    origin: plan.assumptions,
    goal: plan.goal,
    ...(plan.rolling !== undefined && { rolling: plan.rolling }),
    ...(plan.deferredFences !== undefined && { deferredFences: plan.deferredFences }),
    ...(plan.fencesFor !== undefined && { fencesFor: plan.fencesFor }),
    steps: createRunSteps({ plan, cluster }, earlierRuns).map((step, index) => ({ ...step, ...resumeData?.[index] })),
    acts: [createOperatorAuditEntry(context, "approved", by.reason, plan.fingerprint)],
    verdict: null,
    wayBackEndedBy: null,
    undoObstacle: null,
    byHand: null,
    needsAcknowledgement: false,
    acknowledgement: null,
  };
}

export function appendUndoSteps(
  context: OperatorNameAndClock,
  run: RunRecord,
  { plan, cluster }: PlanDraft,
  { reach, id }: Lease,
  reason: string,
): RunRecord {
  const taken = listStepsToUndo(run);
  const steps = createRunSteps({ plan, cluster }, [run]).map((step, at) => ({
    ...step,
    undoes: taken[at]?.index ?? null,
  }));
  return {
    ...run,
    ...transitionRun(run, "undoing"),
    steps: [...run.steps, ...steps],
    acts: [...run.acts, createOperatorAuditEntry(context, "undo-approved", reason, plan.fingerprint)],
    lease: reach,
    leaseId: id,
    endedAt: null,
    verdict: null,
    needsAcknowledgement: false,
    acknowledgement: null,
  };
}
