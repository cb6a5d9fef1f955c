import { createRedisServerRules } from "../shared/redis-server/health";
import type { ClusterSnapshot } from "./snapshot";
import {
  replicaLinkDownRule,
  replicaLaggingRule,
  shardWithoutReplicaRule,
  failoverDisabledRule,
  mastersOnOneHostRule,
  replicaOnMasterHostRule,
} from "./health/replicas";
import {
  shardWithoutMasterRule,
  masterRecoveringRule,
  shardNotServedRule,
  slotsUnassignedRule,
  unfinishedSlotMigrationRule,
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
  incompleteNodeReadingsRule,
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
  unfinishedSlotMigrationRule,
  slotMapMismatchRule,
  createPeerFailureRule("PeerFailed", "degraded", "agreed"),
  createPeerFailureRule("PeerSuspected", "watch", "suspected"),
  nodeUnmonitoredRule,
  incompleteNodeReadingsRule,
  replicaLinkDownRule,
  replicaLaggingRule,
  shardWithoutReplicaRule,
  failoverDisabledRule,
  mastersOnOneHostRule,
  replicaOnMasterHostRule,
  ...createRedisServerRules<ClusterSnapshot>("redis-cluster", ({ nodes }) => nodes),
];
