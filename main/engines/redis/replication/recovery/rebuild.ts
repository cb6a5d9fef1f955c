import { createRebuildAction, rebuildByTransaction } from "../../server/recovery/rebuild";
import {
  findReplicationSource,
  findSoleMaster,
  listReplicas,
  type ReplicationServer,
  type ReplicationSnapshot,
} from "../snapshot";

export const rebuildReplicaAction = createRebuildAction<ReplicationSnapshot, ReplicationServer>("redis-replication", {
  ...rebuildByTransaction("redis-replication"),
  listServers: listReplicas,
  findMaster: (snapshot, replica) => {
    const source = findReplicationSource(snapshot, replica);
    return source === findSoleMaster(snapshot) ? source : null;
  },
});
