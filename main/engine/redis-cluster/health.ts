import { serverRules } from "../shared/redis-server/health";
import type { ClusterSnapshot } from "./snapshot";
import {
  replicaLinkDown,
  replicaLagging,
  shardWithoutReplica,
  failoverOff,
  votesOnOneHost,
  replicaBesideMaster,
} from "./health/replicas";
import { shardWithoutMaster, masterBack, shardNotServed, slotsUnowned, slotOpen } from "./health/shards";
import {
  type Rule,
  clusterDown,
  nodeCutOff,
  nodeOutside,
  splitView,
  viewsDiffer,
  accusation,
  nodeUnwatched,
  nodePartlyRead,
  allNodesDown,
} from "./health/views";

export const redisClusterHealth: readonly Rule[] = [
  splitView,
  allNodesDown,
  clusterDown,
  shardWithoutMaster,
  masterBack,
  shardNotServed,
  slotsUnowned,
  nodeOutside,
  nodeCutOff,
  slotOpen,
  viewsDiffer,
  accusation("PeerFailed", "degraded", "agreed"),
  accusation("PeerSuspected", "watch", "suspected"),
  nodeUnwatched,
  nodePartlyRead,
  replicaLinkDown,
  replicaLagging,
  shardWithoutReplica,
  failoverOff,
  votesOnOneHost,
  replicaBesideMaster,
  ...serverRules<ClusterSnapshot>("redis-cluster", ({ nodes }) => nodes),
];
