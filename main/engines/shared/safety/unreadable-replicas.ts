import { createMessage } from "../../../../contract/i18n/message";
import type { ServerEngineId } from "../messages";
import { stateEffect } from "../../api/plan-parts";
import type { PlannedSteps } from "../../api/recovery";

/**
 * Returns a data loss warning for a failover if some replicas are unreachable. Those replicas may hold acknowledged
 * writes that the replica being promoted lacks, for example if a synchronous standby crashed together with its primary.
 */
export function warnAboutUnreachableReplicas(
  engine: ServerEngineId,
  member: string,
  unresponsive: readonly string[],
): Pick<PlannedSteps, "warnings" | "effects"> {
  return unresponsive.length === 0
    ? { warnings: [] }
    : stateEffect(
        "possible-loss",
        createMessage(`${engine}/warning.copies-left-out`, { member, members: unresponsive.join(", ") }),
      );
}
