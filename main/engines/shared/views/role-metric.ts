import type { ObservedMetric } from "../../../../contract/model/metric";
import type { Reading } from "../../../remote/probe/probe";
import type { ServerEngineId } from "../messages";
import { isMemberStateUnknown, type MemberWithProcess } from "../process/member-process";
import { createMetricWithValue, createMissingMetric } from "./metric-values";

/** Shows a member's role. `answer` is the reading that tells it, and `role` names it for a member that responds. */
export function buildRoleMetric(
  engine: ServerEngineId,
  { memberState, liveness }: Pick<MemberWithProcess, "memberState" | "liveness">,
  answer: Reading<unknown>,
  role: string = memberState.kind,
): ObservedMetric {
  if (memberState.kind === "stopped" || memberState.kind === "hung")
    return createMetricWithValue(`${engine}/role.${memberState.kind}`, "text", liveness.evidence.id);
  if (isMemberStateUnknown(memberState) && "reason" in memberState)
    return createMissingMetric(memberState.reason, answer.evidence.id);
  return createMetricWithValue(`${engine}/role.${role}`, "text", answer.evidence.id);
}
