import type { FailureImpact } from "../../../../../contract/model/tolerance";
import { createMessage } from "../../../../../contract/i18n/message";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { assessFailoverImpact } from "../../../shared/safety/failover-impact";
import { getClusterReplicaLagMetric } from "../views/metrics";
import { formatSlotRanges } from "./topology";
import {
  isClusterLayoutUnreliable,
  isReplicaStateUnknown,
  getNodeName,
  findClusterNode,
  getNodeTimeoutMs,
  type ClusterSnapshot,
  type Shard,
} from "../snapshot";
import { countsAsRedundancy } from "../recovery/safety";
import { applyMasterSettings } from "../../server/model/failure-impact";

/**
 * Predicts the impact of losing each member. A failed master is replaced by one of its own replicas, elected by the
 * other masters.
 */
export function assessRedisClusterFailureImpact(
  snapshot: ClusterSnapshot,
  downMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  if (snapshot.leading === null || isClusterLayoutUnreliable(snapshot)) return [];
  const voting = snapshot.shards.filter(({ master }) => master.failure === "none");
  const majority = Math.floor(snapshot.shards.length / 2) + 1;
  return voting.flatMap((shard) => {
    const others = voting.filter((one) => one !== shard && !downMembers.has(getNodeName(snapshot, one.master)));
    return assessShardFailureImpact(snapshot, shard, others.length >= majority, downMembers);
  });
}

function assessShardFailureImpact(
  snapshot: ClusterSnapshot,
  { master, replicas }: Shard,
  hasVotes: boolean,
  downMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const leader = getNodeName(snapshot, master);
  const left = replicas.filter((one) => !downMembers.has(getNodeName(snapshot, one)));
  const succession = {
    leader,
    copies: replicas.filter(({ failure }) => failure === "none").map((one) => getNodeName(snapshot, one)),
    candidates: left.filter((one) => countsAsRedundancy(snapshot, one)).map((one) => getNodeName(snapshot, one)),
    mayMiss: left.some((one) => isReplicaStateUnknown(snapshot, one)),
    getCandidateLagBytes: (candidate: string) => {
      const node = findClusterNode(snapshot, candidate);
      return node === null ? null : getMetricNumber(getClusterReplicaLagMetric(snapshot, node));
    },
    waitedMs: snapshot.nodes.some(({ settings }) => settings.kind === "value") ? getNodeTimeoutMs(snapshot) : undefined,
  };
  const slots = formatSlotRanges(master.ranges);
  const noMajorityImpact = {
    level: "critical",
    outcome: createMessage("redis-cluster/gone.no-votes", { slots }),
  } as const;
  // Predict the failover for this shard. If no replica could replace the master, only that master's slots become
  // unavailable, so use a message that lists those slots.
  const impacts = assessFailoverImpact("redis-cluster", succession, hasVotes ? null : noMajorityImpact).map((one) =>
    one.outcome.code === "redis-cluster/gone.nobody"
      ? { ...one, outcome: createMessage("redis-cluster/gone.slots", { slots }) }
      : one,
  );
  const server = findClusterNode(snapshot, leader);
  const copies = succession.copies.flatMap((member) => findClusterNode(snapshot, member) ?? []);
  return server === null ? impacts : applyMasterSettings(impacts, { master: server, replicas: copies }, downMembers);
}
