import { createMessage } from "../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../api/recovery";
import {
  createStartClusterAction,
  planSingleStart,
  type StartStage,
} from "../../../shared/start/cold-start/start-cluster";
import { readServerFiles } from "../../server/recovery/next-start/server-files";
import { describeRedisStage } from "../../server/recovery/next-start/start-stage";
import { clusterSafety } from "./safety";
import type { ClusterNode, ClusterSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { redisStartStopStepBuilders, startNodeAction } from "./restart";

/** All masters start before any replica, so that no replica replaces a master that was merely late. */
export const startCluster = createStartClusterAction<ClusterSnapshot, ClusterNode>({
  ...clusterSafety,
  engine: "redis-cluster",
  answers: ["redis-cluster/AllNodesDown", "redis-cluster/ClusterDown", "redis-cluster/NodeStopped"],
  listMembers: ({ nodes }) => nodes,
  listStages: (snapshot, lookUp) => {
    const findShardId = (node: ClusterNode): string =>
      (node.own ?? readSavedNode(node, lookUp))?.masterId ?? getNodeId(node, lookUp);
    return [...new Set(snapshot.nodes.map(findShardId))].map((id) => ({
      ...describeShard(
        snapshot,
        id,
        snapshot.nodes.filter((node) => findShardId(node) === id),
        lookUp,
      ),
      isOptional: true,
      joinsLast: true,
    }));
  },
});

function readSavedNode(
  node: ClusterNode,
  lookUp: PlanLookup,
): { readonly id: string; readonly masterId: string | null } | null {
  return readServerFiles(node, lookUp)?.dataFiles?.clusterNode ?? null;
}

function getNodeId(node: ClusterNode, lookUp: PlanLookup): string {
  return (node.own ?? readSavedNode(node, lookUp))?.id ?? node.id;
}

function describeShard(
  snapshot: ClusterSnapshot,
  id: string,
  members: readonly ClusterNode[],
  lookUp: PlanLookup,
): StartStage<ClusterNode> {
  const ownsNoSlots = snapshot.leading !== null && snapshot.shards.every(({ master }) => master.id !== id);
  if (ownsNoSlots || members.every((node) => (node.own ?? readSavedNode(node, lookUp)) === null))
    return {
      members,
      rule: { kind: "any" },
      isFormed: true,
      planStart: ({ member }) => planSingleStart(startNodeAction, snapshot, member, lookUp),
    };
  return describeRedisStage(
    "redis-cluster",
    {
      members,
      masters: members.filter((node) => getNodeId(node, lookUp) === id),
      planStart: (node, { isJoining }) => ({
        steps: [redisStartStopStepBuilders.start(node, [conditions.serving(node.member)])],
        goal: isJoining ? [conditions.hasSynced(node.member)] : [],
        blockers:
          readSavedNode(node, lookUp) === null
            ? [createMessage("redis-cluster/warning.no-node-file", { member: node.member })]
            : [],
      }),
    },
    lookUp,
  );
}
