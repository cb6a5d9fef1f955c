import type { RebootInspection } from "../../../api/reboot";
import type { PlanLookup } from "../../../api/recovery";
import { parseAddress } from "../../server/model/address";
import { inspectRedisReboot } from "../../server/recovery/next-start/reboot";
import { findMemberByAddress, findReplicationSource, findServer, type ReplicationSnapshot } from "../snapshot";

export function inspectReplicationReboot(
  snapshot: ReplicationSnapshot,
  member: string,
  lookUp: PlanLookup,
): RebootInspection {
  const server = findServer(snapshot, member);
  if (server === null) return {};
  const source = findReplicationSource(snapshot, server);
  return inspectRedisReboot("redis-replication", server, lookUp, {
    hasPersistenceFinding: true,
    isSource: (address) =>
      source !== null && findMemberByAddress(snapshot.servers, server.memberConfig, parseAddress(address)) === source,
  });
}
