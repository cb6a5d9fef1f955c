import { createRedisServerRules } from "../server/health";
import { isListedAsReplica, type ClusterSnapshot } from "./snapshot";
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
  shardUnavailableHealthRule,
  slotsUnassignedRule,
  unfinishedSlotMigrationRule,
} from "./health/shards";
import {
  type RedisClusterRule,
  clusterDownRule,
  nodePartitionedRule,
  nodeNotInClusterRule,
  nodeForgottenRule,
  slotConflictRule,
  slotMapMismatchRule,
  createPeerFailureRule,
  nodeUnmonitoredRule,
  nodeProbeFailedRule,
  allNodesDownRule,
  loopbackRedirectRule,
} from "./health/views";

export const redisClusterHealthRules: readonly RedisClusterRule[] = [
  slotConflictRule,
  allNodesDownRule,
  clusterDownRule,
  shardWithoutMasterRule,
  masterRecoveringRule,
  shardUnavailableHealthRule,
  slotsUnassignedRule,
  nodeNotInClusterRule,
  nodeForgottenRule,
  nodePartitionedRule,
  unfinishedSlotMigrationRule,
  slotMapMismatchRule,
  loopbackRedirectRule,
  createPeerFailureRule("PeerFailed", "agreed"),
  createPeerFailureRule("PeerSuspected", "suspected"),
  nodeUnmonitoredRule,
  nodeProbeFailedRule,
  replicaLinkDownRule,
  replicaLaggingRule,
  shardWithoutReplicaRule,
  failoverDisabledRule,
  mastersOnOneHostRule,
  replicaOnMasterHostRule,
  ...createRedisServerRules<ClusterSnapshot>("redis-cluster", ({ nodes }) => nodes, isListedAsReplica),
];
