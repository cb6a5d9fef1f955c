import type { RebootInspection } from "../../../api/reboot";
import type { PlanLookup } from "../../../api/recovery";
import { inspectRedisReboot } from "../../server/recovery/next-start/reboot";
import { findDataServerByAddress, findSentinelMember, findSoleMaster, type SentinelSnapshot } from "../snapshot";

export function inspectSentinelReboot(
  snapshot: SentinelSnapshot,
  member: string,
  lookUp: PlanLookup,
): RebootInspection {
  const server = findSentinelMember(snapshot, member);
  // A sentinel keeps its state in its configuration file, and its working directory is usually /tmp.
  if (server?.kind !== "data") return { keepsNoData: true };
  const master = findSoleMaster(snapshot);
  return inspectRedisReboot("redis-sentinel", server, lookUp, {
    isSource: (address) => master !== null && findDataServerByAddress(snapshot, address) === master,
  });
}
