import { type Message, createMessage } from "../../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../../api/recovery";
import type { StartFacts, TakeoverGroup } from "../../../../api/safety";
import { type StartRole, describeRedisStart } from "../../../server/recovery/next-start/start-facts";
import type { EngineSafetyFacts } from "../../../../api/safety";
import { rankTakeoverGroups } from "../../../../shared/safety/candidate-ranking";
import { getReplicaState, getReplicationInfo, isServerDown } from "../../../server/model/server";
import {
  hasNoCopy,
  listSetupEvidence,
  listSetupShortfalls,
  listSilenceShortfalls,
  listStateShortfalls,
} from "../../../server/recovery/takeover/shortfalls";
import { listRedisStartChecks } from "../../../server/recovery/next-start/checks";
import { listSuccessors, toShortfalls } from "../../../../shared/safety/takeover";
import { readServerFiles } from "../../../server/recovery/next-start/server-files";
import {
  type ClusterNode,
  type ClusterSnapshot,
  type Shard,
  assessReplicaDataFreshness,
  findClusterNode,
  findNodeById,
  getNodeName,
  hasLostAddress,
  hasNoFailoverFlag,
  isReplicaStateUnknown,
} from "../../snapshot";
import { describeDiscardedWrites } from "./former-master";
import { listConnections } from "./connections";
import type { ClusterNodesEntry } from "../../model/topology";
import { listClusterBusPrerequisites } from "../joining";
import { memoizeByObject } from "../../../../shared/memoize";
import { describeNamedMasters, describePossibleLeader } from "../../../server/recovery/takeover/demotion";
import type { PossibleLeader } from "../../../../shared/safety/leader-replacement";
import { readRedisWork } from "../../../server/recovery/work-in-flight";

const listShardGroups = memoizeByObject((snapshot: ClusterSnapshot): readonly TakeoverGroup[] =>
  snapshot.shards.map((shard) => describeTakeoverGroup(snapshot, shard)),
);

export const clusterSafety: EngineSafetyFacts<ClusterSnapshot> = {
  listTakeoverGroups: rankTakeoverGroups(listShardGroups),
  listConnections,
  describeDiscardedWrites,
  readWorkInFlight: (snapshot, interruption, lookUp) =>
    readRedisWork(findClusterNode(snapshot, interruption.member), interruption, lookUp),
  describeOutage: (snapshot, { member }) => {
    const masters = snapshot.shards
      .filter(({ master }) => findNodeById(snapshot, master.id)?.memberState.kind !== "serving")
      .map((shard) => describeFailedMaster(snapshot, shard))
      .filter((one) => member === undefined || one.member === member);
    return describeNamedMasters("redis-cluster", masters, member);
  },
  // Only a plan can read the data files.
  describeStart: (snapshot, member, lookUp) => {
    const node = findClusterNode(snapshot, member);
    if (node === null || lookUp === undefined) return null;
    return (
      describeForeignNode(snapshot, node, lookUp) ??
      describeRedisStart("redis-cluster", node, predictStartRole(snapshot, node, lookUp), lookUp)
    );
  },
  listStartChecks: (snapshot, member) => {
    const node = findClusterNode(snapshot, member);
    return node === null ? [] : [...listClusterBusPrerequisites(snapshot, node), ...listRedisStartChecks(node)];
  },
};

function describeFailedMaster(snapshot: ClusterSnapshot, { master }: Shard): PossibleLeader {
  const [node, member] = [findNodeById(snapshot, master.id), getNodeName(snapshot, master)];
  if (node !== null) return describePossibleLeader(node, []);
  // A server that answers under a new ID proves that its old node is gone.
  const isReset = snapshot.nodes.some(({ memberConfig }) => memberConfig.settings.nodeId === master.id);
  return { member, wasLeader: true, state: isReset ? "stopped" : "unreachable", receivers: [] };
}

/** By default this is the cluster's own view, in which the results of verifications play no part. */
export function isPromotableReplica(
  snapshot: ClusterSnapshot,
  replica: ClusterNodesEntry,
  groups = listShardGroups(snapshot),
): boolean {
  const group = groups[snapshot.shards.findIndex(({ master }) => master.id === replica.masterId)];
  return group !== undefined && listSuccessors(group).includes(getNodeName(snapshot, replica));
}

export function canAutoFailOver(snapshot: ClusterSnapshot, replica: ClusterNodesEntry): boolean {
  return isPromotableReplica(snapshot, replica) && !hasNoFailoverFlag(replica);
}

/** Like `canAutoFailOver`, but leaves out a copy that is known to differ. */
export function countsAsRedundancy(snapshot: ClusterSnapshot, replica: ClusterNodesEntry): boolean {
  return (
    isPromotableReplica(snapshot, replica, clusterSafety.listTakeoverGroups(snapshot)) && !hasNoFailoverFlag(replica)
  );
}

function describeTakeoverGroup(snapshot: ClusterSnapshot, shard: Shard): TakeoverGroup {
  const owner = findNodeById(snapshot, shard.master.id);
  const master = owner?.memberState.kind === "serving" ? owner : null;
  // A replica's own report counts too, because the reference view may be behind.
  const own = snapshot.nodes.flatMap((node) => (node.own?.masterId === shard.master.id ? node.own : []));
  const entries = [...shard.replicas, ...own.filter(({ id }) => !shard.replicas.some((one) => one.id === id))];
  const running = entries
    .flatMap(({ id }) => findNodeById(snapshot, id) ?? [])
    .filter((one) => getReplicaState(one) !== null);
  const candidates = entries.map((entry) => {
    const member = getNodeName(snapshot, entry);
    const node = running.find(({ id }) => id === entry.id);
    if (node === undefined)
      return {
        member,
        shortfalls: toShortfalls(
          isReplicaStateUnknown(snapshot, entry) ? "unread" : "down",
          createMessage("redis-cluster/is-not-replica", { member }),
        ),
      };
    const params = { member, master: getNodeName(snapshot, shard.master) };
    const isLinked =
      getReplicaState(node)?.isLinkUp === true ||
      (owner !== null && isServerDown(owner) && assessReplicaDataFreshness(snapshot, node)?.kind === "current");
    const isSeen = entry.failure === "none" && !hasLostAddress(entry) && shard.replicas.includes(entry);
    const shortfalls = [
      ...listStateShortfalls("redis-cluster", node),
      ...toShortfalls(
        "down",
        master === null && hasNoCopy(node) ? createMessage("redis-cluster/never-copied", params) : null,
      ),
      ...toShortfalls(
        "not-replicating",
        isLinked ? null : createMessage("redis-cluster/link-is-down", params),
        isSeen ? null : createMessage("redis-cluster/not-seen-by-others", { member }),
      ),
      ...toShortfalls("behind-peer", master === null ? checkHasHighestOffset(snapshot, member) : null),
      ...listSilenceShortfalls("redis-cluster", node, master),
      ...listSetupShortfalls(
        "redis-cluster",
        node,
        master,
        running.filter((one) => one !== node),
      ),
    ];
    return { member, shortfalls };
  });
  return {
    leader: master?.member ?? null,
    candidates,
    evidence: [...(master === null ? [] : [master]), ...running].flatMap(listSetupEvidence),
  };
}

/**
 * Checks that no other responding replica of the same master has a higher replication offset. Promoting a replica that
 * is behind would lose the writes that it lacks.
 */
export function checkHasHighestOffset(now: ClusterSnapshot, member: string): Message | null {
  const node = findClusterNode(now, member);
  const own = node === null ? null : getReplicationInfo(node);
  if (node?.own == null || own?.role !== "replica") return createMessage("redis-cluster/is-not-replica", { member });
  for (const other of now.nodes) {
    if (other === node || other.own?.masterId !== node.own.masterId) continue;
    const otherReplication = getReplicationInfo(other);
    if (otherReplication?.role === "replica" && otherReplication.offsetBytes > own.offsetBytes)
      return createMessage("redis-cluster/another-has-more", {
        member,
        other: other.member,
        bytes: otherReplication.offsetBytes - own.offsetBytes,
      });
  }
  return null;
}

/** While no node responds, the roles come from the nodes.conf files. */
export function predictStartRole(snapshot: ClusterSnapshot, node: ClusterNode, lookUp?: PlanLookup): StartRole {
  const { leading, shards, nodes } = snapshot;
  if (leading !== null) {
    const shard = shards.find(({ master }) => master.id === node.id);
    const masterId = leading.known.find(({ id }) => id === node.id)?.masterId ?? "";
    if (shard === undefined) return { kind: "replica", master: findNodeById(snapshot, masterId) };
    const replicas = shard.replicas.flatMap(({ id }) => findNodeById(snapshot, id) ?? []);
    const unmonitored = shard.replicas
      .filter(({ id }) => findNodeById(snapshot, id) === null)
      .map((one) => getNodeName(snapshot, one));
    return { kind: "master", replicas, unmonitored };
  }
  const readSaved = (one: ClusterNode) => readServerFiles(one, lookUp)?.dataFiles?.clusterNode ?? null;
  const saved = readSaved(node);
  if (saved?.masterId != null) return { kind: "replica", master: null };
  const replicas = nodes.filter(
    (one) => one !== node && (readSaved(one) === null || readSaved(one)?.masterId === node.id),
  );
  return { kind: saved === null ? "unknown" : "master", replicas };
}

/** Describes a stopped server whose directory has the identity of another node. */
function describeForeignNode(snapshot: ClusterSnapshot, node: ClusterNode, lookUp: PlanLookup): StartFacts | null {
  const files = isServerDown(node) ? readServerFiles(node, lookUp) : null;
  // An unknown start option may name another file in a directory that several nodes share.
  const id = files?.isComplete === true ? files.dataFiles?.clusterNode?.id : undefined;
  const { leading } = snapshot;
  if (id === undefined || id === node.id || leading === null) return null;
  // The inventory keeps the old ID of a node that was reset and added again.
  if (findNodeById(snapshot, id) === null && leading.known.some((one) => one.id === id)) return null;
  return {
    member: node.member,
    data: { kind: "present", clusterId: id },
    role: { kind: "follower", isOverwritten: true },
    peers: [{ member: leading.node.member, state: "running", data: { kind: "present", clusterId: node.id } }],
    explain: () => [createMessage("redis-cluster/other-node", { member: node.member, id })],
  };
}
