import { createMessage } from "../../../../contract/i18n/message";
import type { ClusterLoadDistribution, RunningDataTransfer } from "../../../../contract/model/balance";
import { memoizeByObject } from "../../shared/memoize";
import { getDetailValue } from "../../shared/rest/details";
import { distributeMetric } from "../../shared/views/shares";
import { listAwarenessAttributes, listExclusions } from "../reading/cluster-settings";
import { getValue } from "../reading/response";
import { type SearchNode, type SearchSnapshot, findZone, getTier, isInCluster, listDataNodes } from "../snapshot";
import { dataNodeMetrics, nodeMetrics } from "./metrics";

export function isExcluded({ settings }: SearchSnapshot, { identity }: SearchNode): boolean {
  return settings !== null && identity.kind === "value" && listExclusions(settings, identity.value).length > 0;
}

/** Names the group within which the server spreads shards evenly: a tier and, with allocation awareness, a zone. */
const mapGroups = memoizeByObject((snapshot: SearchSnapshot): ReadonlyMap<SearchNode, string> => {
  // Before data tiers, clusters marked their hot and warm nodes with attributes such as these.
  const tierAttributes = ["data", "box_type", "temp", "tier", "node_type"];
  const names = [...tierAttributes, ...(snapshot.settings === null ? [] : listAwarenessAttributes(snapshot.settings))];
  const nameGroup = (node: SearchNode): string =>
    [getTier(node), ...names.map((name) => getValue(node.identity)?.attributes.get(name))].join(" ");
  const taking = listDataNodes(snapshot).filter((node) => isInCluster(node) && !isExcluded(snapshot, node));
  return new Map(taking.map((node) => [node, nameGroup(node)]));
});

export function listComparablePeers(snapshot: SearchSnapshot, node: SearchNode): readonly SearchNode[] {
  const groups = mapGroups(snapshot);
  const own = groups.get(node);
  return [...groups].flatMap(([other, group]) => (group === own && other !== node ? other : []));
}

/** The distributions have no limit, because their mean would mix tiers. `ShardsUneven` and `HotNode` compare within groups. */
export function assessSearchBalance(snapshot: SearchSnapshot): readonly ClusterLoadDistribution[] {
  const nodes = listDataNodes(snapshot);
  const zones = new Map(nodes.map((node) => [node.member, findZone(snapshot, node)]));
  const { shards, store, disk, requests } = dataNodeMetrics;
  return Object.entries({ shards, store, disk, requests, cpu: nodeMetrics.cpu }).map(([name, metric]) => {
    const distribution = distributeMetric(`elasticsearch/balance.${name}`, metric, nodes, snapshot);
    const shares = distribution.shares.map((share) => {
      const group = zones.get(share.member);
      return group === undefined ? share : { ...share, group };
    });
    return { ...distribution, shares };
  });
}

const maxShownTransfers = 20;

export function listShardTransfers({ master }: SearchSnapshot): readonly RunningDataTransfer[] {
  const transfers = getValue(master?.readings.health)?.transfers;
  return ((transfers && getDetailValue(transfers)) ?? [])
    .toSorted((one, other) => other.totalBytes - one.totalBytes)
    .slice(0, maxShownTransfers)
    .map(({ shard, source, target, totalBytes, copiedBytes }) => ({
      id: `${shard} ${target}`,
      title: createMessage("elasticsearch/transfer", { shard, source, target }),
      leftBytes: totalBytes - copiedBytes,
      totalBytes,
      pause: null,
    }));
}
