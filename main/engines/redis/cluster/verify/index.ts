import { createRedisComparison } from "../../server/verify";
import { requireLeader } from "../../../shared/verify/units";
import { findNodeById, type ClusterSnapshot } from "../snapshot";

export const clusterComparison = createRedisComparison<ClusterSnapshot>(
  ({ nodes }) => nodes,
  (snapshot) => {
    requireLeader(snapshot.shards[0]);
    return snapshot.shards.map(({ master, replicas }) => ({
      // A shard is named by its first slots, which outlast a failover.
      name: master.ranges
        .slice(0, 1)
        .map(({ from, to }) => `${from}-${to}${master.ranges.length > 1 ? ",…" : ""}`)
        .join(),
      master: findNodeById(snapshot, master.id),
      masterId: master.id,
      servers: [master, ...replicas]
        .flatMap(({ id }) => findNodeById(snapshot, id) ?? [])
        .sort((one, other) => one.member.localeCompare(other.member)),
    }));
  },
);
