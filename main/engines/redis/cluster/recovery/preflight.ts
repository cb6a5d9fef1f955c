import { createMessage } from "../../../../../contract/i18n/message";
import { mapProbeResultValue, type EnginePreflightConfig } from "../../../shared/plans/preflight";
import { simulateStarts } from "../../server/recovery/preflight";
import { findClusterNode, findNodeById, type ClusterSnapshot, type Shard } from "../snapshot";
import { clusterSafety } from "./safety";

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
      const targets = clusterSafety
        .listTakeoverGroups(snapshot)
        .filter((_group, at) => isLost(snapshot.shards[at]?.master.id ?? ""))
        .flatMap(
          ({ candidates }) => candidates.find(({ member }) => findClusterNode(now, member)?.own != null)?.member ?? [],
        );
      return { scenario, snapshot, recoveries: [{ action, targets }] };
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
