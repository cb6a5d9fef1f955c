import type { RecoveryRiskLevel } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ServerEngineId } from "../messages";

/**
 * Returns a data loss warning for a failover if some replicas are unreachable. Those replicas may hold acknowledged
 * writes that the replica being promoted lacks, for example if a synchronous standby crashed together with its primary.
 */
export function warnAboutUnreachableReplicas(
  engine: ServerEngineId,
  member: string,
  unresponsive: readonly string[],
): { readonly warnings: readonly Message[]; readonly risk?: RecoveryRiskLevel & "R3" } {
  return unresponsive.length === 0
    ? { warnings: [] }
    : {
        warnings: [createMessage(`${engine}/warning.copies-left-out`, { member, members: unresponsive.join(", ") })],
        risk: "R3",
      };
}
