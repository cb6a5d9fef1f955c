import { createMessage } from "../../../../../contract/i18n/message";
import type { HostPrerequisite } from "../../../api/recovery";
import { findContainer } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import { findNodeById, getNodeName, isUnknownToPeers, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import type { ClusterNodesEntry } from "../model/topology";

const maxDialledMasters = 5;

function isWorking(snapshot: ClusterSnapshot, { id, failure }: ClusterNodesEntry): boolean {
  return failure === "none" && findNodeById(snapshot, id)?.memberState.kind === "serving";
}

/**
 * Returns false if a start cannot make the node a working member: the other nodes have removed it, or it is a replica
 * whose master is down or cut off.
 */
export function canJoinWhenStarted(snapshot: ClusterSnapshot, node: ClusterNode): boolean {
  const shard = snapshot.shards.find(({ replicas }) => replicas.some(({ id }) => id === node.id));
  return !isUnknownToPeers(snapshot, node) && (shard === undefined || isWorking(snapshot, shard.master));
}

/**
 * Lists the test that the node's host can connect to the cluster bus of a working master. Without a majority of working
 * masters there is no test, because those masters may be the ones that are cut off, and this start may restore the
 * majority. A container may have a network of its own.
 */
export function listClusterBusPrerequisites(snapshot: ClusterSnapshot, node: ClusterNode): readonly HostPrerequisite[] {
  const masters = snapshot.shards
    .map(({ master }) => master)
    .filter((one) => isWorking(snapshot, one) && one.host !== "" && findNodeById(snapshot, one.id)?.node !== node.node);
  const isInContainer = findContainer(parseServiceControl(node.memberConfig.settings.control)) !== null;
  if (isInContainer || masters.length * 2 <= snapshot.shards.length) return [];
  const dialled = masters.slice(0, maxDialledMasters);
  const names = dialled.map((one) => `${getNodeName(snapshot, one)} (${one.host}:${one.busPort})`).join(", ");
  return [
    {
      kind: "reaches-any",
      targets: dialled.map(({ host, busPort }) => ({ kind: "tcp", host, port: busPort })),
      blocker: createMessage("redis-cluster/cannot-reach-peers", {
        node: node.node,
        member: node.member,
        masters: names,
      }),
    },
  ];
}
