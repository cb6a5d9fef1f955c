import { canaryName } from "../../../api/clients";
import { parseAddress } from "../../server/model/address";
import { createRedisCanary } from "../../server/clients/canary";
import { getReplicaState } from "../../server/model/server";
import { recallLastLeader } from "../../../shared/safety/last-leader";
import { rememberMaster } from "../model/leadership";
import { findReplicationSource, isFenced, listMasters, type ReplicationSnapshot } from "../snapshot";

function followsAnotherMaster(snapshot: ReplicationSnapshot): boolean {
  const { servers } = snapshot;
  return (
    servers.every((server) => getReplicaState(server) !== null) &&
    servers.some((server) => !isFenced(server) && findReplicationSource(snapshot, server) === null)
  );
}

/** A replaced master that returns while its successor is down is the only master, but not the one on record. */
export const replicationCanary = createRedisCanary<ReplicationSnapshot>("redis-replication", (snapshot) => {
  if (listMasters(snapshot).length > 1) return "two-masters";
  if (followsAnotherMaster(snapshot)) return "follower";
  const last = recallLastLeader(rememberMaster(snapshot).value);
  const master = snapshot.servers.find(({ member }) => member === last?.member) ?? null;
  const members = snapshot.servers
    .filter((server) => !isFenced(server))
    .map((server) => ({ server, address: parseAddress(server.memberConfig.settings.announced) }));
  return [{ key: canaryName, possibleKeys: [canaryName], master, members }];
});
