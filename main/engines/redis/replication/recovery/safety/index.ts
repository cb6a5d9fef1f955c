import type { PlanLookup } from "../../../../api/recovery";
import { type StartRole, describeRedisStart } from "../../../server/recovery/next-start/start-facts";
import type { DiscardedWrites, EngineSafetyFacts } from "../../../../api/safety";
import { formatAddress } from "../../../server/model/address";
import { describeOwnWrites } from "../../../server/recovery/next-start/own-writes";
import { readServerFiles } from "../../../server/recovery/next-start/server-files";
import {
  findSavedRole,
  getSavedMasterAddress,
  createReplicaRoleCheck,
} from "../../../server/recovery/next-start/saved-role";
import { describeResyncedWrites } from "../../../server/recovery/resync";
import { getServerInfo } from "../../../server/model/server";
import { listRedisStartChecks } from "../../../server/recovery/next-start/checks";
import {
  type ReplicationServer,
  type ReplicationSnapshot,
  findServer,
  findSoleMaster,
  listDirectReplicas,
  listMasters,
  findReplicationSource,
  unreachableMasterAddressForFencing,
} from "../../snapshot";
import { listFutureFollowers, listTakeoverGroups } from "../../model/candidates";
import { describeOutage, describeRivalry } from "../../model/leadership";
import { describeStrandedWrites } from "./stranded-writes";
import { findSaveObstacle, getAnnouncedAddress } from "../steps";
import { listRedisConnections } from "../../../server/recovery/takeover/connections";
import { readRedisWork } from "../../../server/recovery/work-in-flight";

export const replicationSafety: EngineSafetyFacts<ReplicationSnapshot> = {
  listTakeoverGroups,
  listConnections: (snapshot, occasion) =>
    listRedisConnections(
      {
        engine: "redis-replication",
        servers: snapshot.servers,
        findSource: (replica) => findReplicationSource(snapshot, replica),
        listFollowers: (successor) => [...listMasters(snapshot), ...listFutureFollowers(snapshot, successor)],
        findAddress: getAnnouncedAddress,
      },
      occasion,
    ),
  readWorkInFlight: (snapshot, interruption, lookUp) =>
    readRedisWork(findServer(snapshot, interruption.member), interruption, lookUp),
  describeOutage,
  describeRivalry,
  describeStrandedWrites,
  describeDiscardedWrites,
  describeOverwrittenWrites: (snapshot, member, lookUp) => {
    const [server, master] = [findServer(snapshot, member), findSoleMaster(snapshot)];
    if (server === null || master === null) return null;
    return describeResyncedWrites("redis-replication", server, master, () =>
      describeStrandedWrites(snapshot, member, lookUp),
    );
  },
  // Only a plan can read the data files.
  describeStart: (snapshot, member, lookUp) => {
    const server = findServer(snapshot, member);
    return server === null || lookUp === undefined
      ? null
      : describeRedisStart("redis-replication", server, predictStartRole(snapshot, server, lookUp), lookUp);
  },
  listStartChecks: (snapshot, member) => {
    const server = findServer(snapshot, member);
    if (server === null || snapshot.servers.length === 1 || findSoleMaster(snapshot) === null)
      return listRedisStartChecks(server);
    const source = findReplicationSource(snapshot, server) ?? findSoleMaster(snapshot);
    // In a rolling restart, the master's own source is not known yet.
    const hosts =
      source === null || source === server
        ? []
        : [getAnnouncedAddress(source).host, ...source.memberConfig.settings.addresses.split(" ")];
    return [...listRedisStartChecks(server), createReplicaRoleCheck(server, hosts, findSaveObstacle(server) !== null)];
  },
};

/** A fenced master is saved as the replica of an address that does not exist. */
export function describeDiscardedWrites(
  snapshot: ReplicationSnapshot,
  member: string,
  lookUp: PlanLookup,
): DiscardedWrites | null {
  const [server, master] = [findServer(snapshot, member), findSoleMaster(snapshot)];
  if (server === null || master === null) return null;
  const files = readServerFiles(server, lookUp);
  const isFenced = files !== null && getSavedMasterAddress(files) === formatAddress(unreachableMasterAddressForFencing);
  if (!isFenced && findSavedRole(server, lookUp) === "replica") return null;
  return describeOwnWrites("redis-replication", server, master, lookUp);
}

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
