// The plans for one session or one consumer group. No poll lists their targets, so they are not among an engine's offers.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { offsetResetSchema, resetOffsetsAction } from "../../../../contract/model/consumers";
import type { Cluster } from "../../../../contract/model/inventory";
import type { PlanResponse, RecoveryOptionValues } from "../../../../contract/model/recovery";
import { mergePartialRecoveryPlans } from "../../../engines/api/plan-parts";
import { readOffsetMoves } from "../../../monitor/activity/consumers";
import type { ComposedRecovery } from "../../../recovery/runner/plan/composed";
import { composeSessionRecovery } from "../../../recovery/runner/plan/session-recovery";
import type { HandlerDeps } from "./handler-deps";

interface RowRequest {
  readonly action: string;
  readonly target: string;
  readonly options: RecoveryOptionValues | undefined;
}

/** Returns null for the action of any other recovery. */
export async function planForRow(
  deps: HandlerDeps,
  cluster: Cluster,
  request: RowRequest,
): Promise<PlanResponse | null> {
  const { action, target, options } = request;
  const recovery =
    action === resetOffsetsAction
      ? await composeOffsetReset(deps, cluster, request)
      : composeSessionRecovery(action, target, options);
  if (recovery === null) return null;
  return "code" in recovery
    ? { state: "refused", objections: [recovery] }
    : deps.runner.plan(cluster, recovery, target);
}

async function composeOffsetReset(
  deps: HandlerDeps,
  cluster: Cluster,
  { action, target: group, options }: RowRequest,
): Promise<ComposedRecovery | Message> {
  const reset = offsetResetSchema.safeParse(options).data;
  if (reset === undefined) return createMessage("consumers/no-position");
  const moves = await readOffsetMoves(deps, cluster, group, reset);
  if ("code" in moves) return moves;
  return {
    action,
    traits: ["acts-on-row"],
    baseEffect: "change",
    plan: ({ activity }, snapshot, lookUp) =>
      activity?.consumers?.planReset(snapshot, group, moves, lookUp) ?? mergePartialRecoveryPlans(),
  };
}
