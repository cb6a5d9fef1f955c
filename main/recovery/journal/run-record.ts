import type { Act, RunRecord } from "../../../contract/model/recovery";
import type { Clock } from "../../clock";
import { stepsToUndo } from "../plan/guards";
import { moved } from "../execute/live-run";
import type { Draft } from "../plan/planning";
import type { Lease } from "../ports";
import { waiting } from "./run-state";

export interface Signer {
  readonly clock: Clock;
  /** The local account name of the operator. */
  readonly operator: string;
}

export type Approval = Pick<RunRecord, "reason" | "isAutomatic">;

export function act(
  { clock, operator }: Signer,
  kind: Act["kind"],
  note: string,
  fingerprint: string | null = null,
): Act {
  return { kind, operator, at: clock.nowMs(), monotonicMs: Math.round(clock.monotonicMs()), fingerprint, note };
}

export function recordOf(
  parts: Signer,
  { plan, cluster }: Pick<Draft, "plan" | "cluster">,
  runId: string,
  by: Approval,
): RunRecord {
  return {
    runId,
    clusterId: cluster.clusterId,
    clusterName: cluster.name,
    action: plan.action,
    target: plan.target,
    risk: plan.risk,
    state: "approved",
    fingerprint: plan.fingerprint,
    // An automatic run is attributed to Evenkeel, acting on behalf of the operator.
    operator: by.isAutomatic === true ? `Evenkeel (${parts.operator})` : parts.operator,
    ...by,
    approvedAt: parts.clock.nowMs(),
    endedAt: null,
    lease: null,
    leaseId: null,
    origin: plan.assumptions,
    goal: plan.goal,
    ...(plan.rolling !== undefined && { rolling: plan.rolling }),
    steps: plan.steps.map((step) => ({ ...waiting, step, undoes: null })),
    acts: [act(parts, "approved", by.reason, plan.fingerprint)],
    verdict: null,
    wayBackEndedBy: null,
    undoObstacle: null,
    byHand: null,
    needsAcknowledgement: false,
    acknowledgement: null,
  };
}

export function withUndo(
  parts: Signer,
  run: RunRecord,
  { plan }: Draft,
  { reach, id }: Lease,
  reason: string,
): RunRecord {
  const taken = stepsToUndo(run);
  const steps = plan.steps.map((step, at) => ({ ...waiting, step, undoes: taken[at]?.index ?? null }));
  return {
    ...run,
    ...moved(run, "undoing"),
    steps: [...run.steps, ...steps],
    acts: [...run.acts, act(parts, "undo-approved", reason, plan.fingerprint)],
    lease: reach,
    leaseId: id,
    endedAt: null,
    verdict: null,
    needsAcknowledgement: false,
    acknowledgement: null,
  };
}
