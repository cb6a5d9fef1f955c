import type { PlanLookup } from "../api/recovery";
import { type StartRole, describeRedisStart } from "../shared/redis-server/next-start/start-facts";
import { cacheTakeoverGroups } from "../shared/safety/enforce";
import { findSavedRole } from "../shared/redis-server/next-start/saved-role";
import { getServerInfo } from "../shared/redis-server/server";
import { listRedisStartChecks } from "../shared/redis-server/next-start/checks";
import {
  type ReplicationServer,
  type ReplicationSnapshot,
  findServer,
  findSoleMaster,
  listDirectReplicas,
} from "./snapshot";
import { describeTakeoverGroup } from "./candidates";

export const replicationSafety = cacheTakeoverGroups<ReplicationSnapshot>({
  listTakeoverGroups: (snapshot) => [describeTakeoverGroup(snapshot)],
  // Only a plan can read the data files.
  describeStart: (snapshot, member, lookUp) => {
    const server = findServer(snapshot, member);
    return server === null || lookUp === undefined
      ? null
      : describeRedisStart("redis-replication", server, predictStartRole(snapshot, server, lookUp), lookUp);
  },
  listStartChecks: (snapshot, member) => listRedisStartChecks(findServer(snapshot, member)),
});

/** While a master runs, the plan makes the server its replica. */
export function predictStartRole(
  snapshot: ReplicationSnapshot,
  server: ReplicationServer,
  lookUp?: PlanLookup,
): StartRole {
  const master = findSoleMaster(snapshot);
  if (master !== null || findSavedRole(server, lookUp) === "replica") return { kind: "replica", master };
  const unread = snapshot.servers.filter((other) => other !== server && getServerInfo(other) === null);
  return { kind: "master", replicas: [...listDirectReplicas(snapshot, server), ...unread] };
}
