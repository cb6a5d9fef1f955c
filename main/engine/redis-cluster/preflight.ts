import { createMessage } from "../../../contract/i18n/message";
import { mapProbeResultValue, type EnginePreflightConfig } from "../shared/plans/preflight";
import { getReplicationInfo } from "../shared/redis-server/server";
import { simulateStarts } from "../shared/redis-server/preflight";
import { findNodeById, type ClusterSnapshot, type Shard } from "./snapshot";

export const redisClusterPreflight: EnginePreflightConfig<ClusterSnapshot> = {
  routine: ["redis-cluster/failover", "redis-cluster/restart-node", "redis-cluster/rolling-restart"],
  roleBlockers: ["redis-cluster/fail-over-first"],
  outages: (simulator) => {
    const { now } = simulator;
    const loseMasters = (shards: readonly Shard[], action: string) => {
      const masters = shards.flatMap(({ master }) => findNodeById(now, master.id)?.member ?? []);
      const killed = simulator.kill(masters);
      const isLost = (id: string): boolean => shards.some(({ master }) => master.id === id);
      const snapshot = {
        ...killed,
        nodes: killed.nodes.map((node) => ({
          ...node,
          state: mapProbeResultValue(node.state, (state) => ({ ...state, isOk: false })),
        })),
        shards: killed.shards.map((shard) =>
          isLost(shard.master.id) ? { ...shard, master: { ...shard.master, failure: "agreed" as const } } : shard,
        ),
      };
      const scenario = createMessage("discover/scenario.leader-down", { member: masters.join(", ") });
      return {
        scenario,
        snapshot,
        recoveries: [{ action, targets: shards.flatMap((shard) => chooseCandidate(now, shard)) }],
      };
    };
    // Simulate the loss of a single master only with three or more shards. With fewer, the remaining masters have no
    // majority to elect a replacement.
    const votable = now.shards.length < 3 ? [] : now.shards;
    return [
      ...simulateStarts(simulator, "redis-cluster/start-node", now.nodes),
      ...votable.map((shard) => loseMasters([shard], "redis-cluster/forced-failover")),
      ...(now.shards.length === 0 ? [] : [loseMasters(now.shards, "redis-cluster/takeover")]),
    ];
  },
};

/** Returns the most up-to-date replica, which is the one that a failover is allowed to promote. */
function chooseCandidate({ nodes }: ClusterSnapshot, { master }: Shard): readonly string[] {
  return nodes
    .filter(({ own }) => own?.masterId === master.id)
    .toSorted(
      (one, other) => (getReplicationInfo(other)?.offsetBytes ?? 0) - (getReplicationInfo(one)?.offsetBytes ?? 0),
    )
    .slice(0, 1)
    .map(({ member }) => member);
}
