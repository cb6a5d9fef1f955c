import { createRedisServerRules } from "../shared/redis-server/health";
import type { ClusterSnapshot } from "./snapshot";
import {
  replicaLinkDownRule,
  replicaLaggingRule,
  shardWithoutReplicaRule,
  failoverDisabledRule,
  votesOnOneHostRule,
  replicaOnMasterHostRule,
} from "./health/replicas";
import {
  shardWithoutMasterRule,
  masterRecoveringRule,
  shardNotServedRule,
  slotsUnassignedRule,
  openSlotRule,
} from "./health/shards";
import {
  type RedisClusterRule,
  clusterDownRule,
  nodePartitionedRule,
  nodeNotInClusterRule,
  slotConflictRule,
  slotMapMismatchRule,
  createPeerFailureRule,
  nodeUnmonitoredRule,
  nodePartlyReadRule,
  allNodesDownRule,
} from "./health/views";

export const redisClusterHealthRules: readonly RedisClusterRule[] = [
  slotConflictRule,
  allNodesDownRule,
  clusterDownRule,
  shardWithoutMasterRule,
  masterRecoveringRule,
  shardNotServedRule,
  slotsUnassignedRule,
  nodeNotInClusterRule,
  nodePartitionedRule,
  openSlotRule,
  slotMapMismatchRule,
  createPeerFailureRule("PeerFailed", "degraded", "agreed"),
  createPeerFailureRule("PeerSuspected", "watch", "suspected"),
  nodeUnmonitoredRule,
  nodePartlyReadRule,
  replicaLinkDownRule,
  replicaLaggingRule,
  shardWithoutReplicaRule,
  failoverDisabledRule,
  votesOnOneHostRule,
  replicaOnMasterHostRule,
  ...createRedisServerRules<ClusterSnapshot>("redis-cluster", ({ nodes }) => nodes),
];
