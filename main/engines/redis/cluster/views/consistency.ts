import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  SlotMap,
  CrossServerAgreementCheck,
} from "../../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../../contract/model/metric";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { buildDetailTable } from "../../../shared/views/detail-table";
import { extractMetric, notApplicable } from "../../../shared/views/metric-values";
import { getLagTimeMetric, buildSlowLogTable } from "../../server/views/metrics";
import { isServerStateUnknown, getReplicationInfo } from "../../server/model/server";
import { checkMembersAgreeOnValue } from "../../../shared/views/member-agreement";
import { formatSlotLayout } from "../health/views";
import { getClusterReplicaLagMetric } from "./metrics";
import {
  listSlotOwningMasters,
  findSlotConflicts,
  getNodeName,
  getNodeNameById,
  findNodeById,
  findUnassignedSlots,
  type ClusterNode,
  type ClusterSnapshot,
} from "../snapshot";
import { countSlots, formatSlotRanges, slotCount } from "../model/topology";

export function assessRedisClusterConsistency(snapshot: ClusterSnapshot): ClusterConsistencyReport {
  const compareValue = (name: string, getValue: (node: ClusterNode) => ObservedMetric): CrossServerAgreementCheck =>
    checkMembersAgreeOnValue(`redis-cluster/claim.${name}`, snapshot.nodes, getValue);
  const count = (name: string, pick: (state: ClusterState) => number): CrossServerAgreementCheck =>
    compareValue(name, ({ state }) => extractMetric(state, "count", pick));
  return {
    witnesses: [
      compareValue("state", ({ state }) => extractMetric(state, "text", ({ isOk }) => (isOk ? "ok" : "fail"))),
      compareValue("masters", ({ nodes }) =>
        extractMetric(
          nodes,
          "text",
          (all) => formatSlotLayout(snapshot, all) || createMessage("redis-cluster/no-masters-known"),
        ),
      ),
      count("currentEpoch", ({ currentEpoch }) => currentEpoch),
      count("knownNodes", ({ knownNodeCount }) => knownNodeCount),
      count("slotsAssigned", ({ assignedSlotCount }) => assignedSlotCount),
    ],
    tables: [
      buildShardTable(snapshot),
      buildReplicaTable(snapshot),
      buildOpenSlotTable(snapshot),
      buildFailureReportTable(snapshot),
      buildSlowLogTable("redis-cluster", snapshot.nodes),
    ],
    maps: [buildSlotMap(snapshot)],
  };
}

type ClusterState = NonNullable<ClusterSnapshot["leading"]>["state"];

function buildShardTable(snapshot: ClusterSnapshot): ConsistencyDetailsTable {
  const from = snapshot.leading?.node.nodes.evidence.id ?? null;
  const shards = from === null ? [] : snapshot.shards;
  return buildDetailTable({
    name: "redis-cluster/table.shards",
    rows: shards.map((of) => ({ subject: getNodeName(snapshot, of.master), from: from ?? "", of })),
    columns: [
      ["redis-cluster/column.slots", "text", ({ master }) => formatSlotRanges(master.ranges)],
      ["redis-cluster/column.slotCount", "count", ({ master }) => countSlots(master.ranges)],
      [
        "redis-cluster/column.replicas",
        "text",
        ({ replicas }) =>
          replicas.length === 0
            ? notApplicable("redis-cluster/no-replica")
            : replicas.map((one) => getNodeName(snapshot, one)).join(", "),
      ],
      ["redis-cluster/column.configEpoch", "count", ({ master }) => master.configEpoch],
    ],
    complete: from !== null,
    evidence: from === null ? [] : [from],
  });
}

function buildReplicaTable(snapshot: ClusterSnapshot): ConsistencyDetailsTable {
  const replicas = snapshot.nodes.filter((node) => getReplicationInfo(node)?.role === "replica");
  const isUp = (node: ClusterNode): boolean => {
    const replication = getReplicationInfo(node);
    return replication?.role === "replica" && replication.isLinkUp;
  };
  return buildDetailTable({
    name: "redis-cluster/table.replicas",
    rows: replicas.map((of) => ({ subject: of.member, from: of.info.evidence.id, of })),
    columns: [
      [
        "redis-cluster/column.master",
        "text",
        ({ own }) =>
          own?.masterId == null
            ? createMessage("redis-cluster/master-does-not-tell")
            : getNodeNameById(snapshot, own.masterId),
      ],
      ["redis-cluster/column.link", "text", (node) => `redis-cluster/link.${isUp(node) ? "up" : "down"}`],
      ["redis-cluster/column.lagBytes", "bytes", (node) => getClusterReplicaLagMetric(snapshot, node)],
      ["redis-cluster/column.lagTime", "duration", (node) => getLagTimeMetric("redis-cluster", node)],
      ["redis-cluster/column.history", "text", (node) => compareReplicationHistory(snapshot, node)],
    ],
    complete: !snapshot.nodes.some(isServerStateUnknown),
    evidence: snapshot.nodes.map((node) => node.info.evidence.id),
  });
}

/**
 * Checks whether a replica has the same replication ID as its master. After a failover, the master's previous ID also
 * matches.
 */
function compareReplicationHistory(snapshot: ClusterSnapshot, node: ClusterNode): string | Message {
  const own = getReplicationInfo(node);
  const master = node.own?.masterId == null ? null : findNodeById(snapshot, node.own.masterId);
  const masterReplication = master === null ? null : getReplicationInfo(master);
  if (own === null || masterReplication === null) return createMessage("redis-cluster/master-does-not-tell");
  const isSame =
    own.replicationId === masterReplication.replicationId ||
    own.replicationId === masterReplication.earlierReplicationId;
  return isSame ? "redis-cluster/history.same" : "redis-cluster/history.other";
}

function buildOpenSlotTable(snapshot: ClusterSnapshot): ConsistencyDetailsTable {
  return buildDetailTable({
    name: "redis-cluster/table.openSlots",
    rows: snapshot.nodes.flatMap(({ member, nodes, own }) =>
      (own?.openSlots ?? []).map((of) => ({ subject: member, from: nodes.evidence.id, of })),
    ),
    columns: [
      ["redis-cluster/column.slot", "text", ({ slot }) => String(slot)],
      ["redis-cluster/column.direction", "text", ({ direction }) => `redis-cluster/${direction}`],
      ["redis-cluster/column.peer", "text", ({ peerId }) => getNodeNameById(snapshot, peerId)],
    ],
    complete: !snapshot.nodes.some(isServerStateUnknown),
    evidence: snapshot.nodes.map((node) => node.nodes.evidence.id),
  });
}

/**
 * Builds a table of which nodes each node reports as failing. During a network partition, it shows which nodes are cut
 * off from each other.
 */
function buildFailureReportTable(snapshot: ClusterSnapshot): ConsistencyDetailsTable {
  return buildDetailTable({
    name: "redis-cluster/table.accusations",
    rows: snapshot.nodes.flatMap(({ member, nodes }) =>
      (nodes.kind === "value" ? nodes.value : [])
        .filter(({ failure }) => failure !== "none")
        .map((of) => ({ subject: member, from: nodes.evidence.id, of })),
    ),
    columns: [
      ["redis-cluster/column.accused", "text", (node) => getNodeName(snapshot, node)],
      ["redis-cluster/column.failure", "text", ({ failure }) => `redis-cluster/failure.${failure}`],
    ],
    complete: !snapshot.nodes.some(isServerStateUnknown),
    evidence: snapshot.nodes.map((node) => node.nodes.evidence.id),
  });
}

function buildSlotMap(snapshot: ClusterSnapshot): SlotMap {
  const masterCount = snapshot.shards.length;
  return {
    name: "redis-cluster/map.slots",
    slotCount,
    owners: snapshot.shards.map(({ master }) => ({
      owner: getNodeName(snapshot, master),
      ranges: master.ranges.map(({ from, to }) => ({ from, to })),
    })),
    marks: [
      ...(snapshot.leading === null ? [] : findUnassignedSlots(snapshot)).map(({ from, to }) => ({
        from,
        to,
        state: "unowned" as const,
        says: createMessage("redis-cluster/mark.unowned"),
      })),
      ...findSlotConflicts(snapshot).map(({ range: { from, to }, by }) => ({
        from,
        to,
        state: "contested" as const,
        says: createMessage("redis-cluster/mark.contested", { members: by.map(({ member }) => member).join(", ") }),
      })),
      ...snapshot.nodes.flatMap((node) =>
        (node.own?.openSlots ?? []).map(({ slot, direction, peerId }) => ({
          from: slot,
          to: slot,
          state: direction,
          says: createMessage(`redis-cluster/mark.${direction}`, {
            member: node.member,
            peer: getNodeNameById(snapshot, peerId),
          }),
        })),
      ),
    ],
    whatIf:
      masterCount === 0
        ? []
        : [
            {
              change: createMessage("redis-cluster/what-if.joins", { masters: masterCount + 1 }),
              slotCount: Math.floor(slotCount / (masterCount + 1)),
            },
            ...snapshot.shards.map(({ master }) => ({
              change: createMessage("redis-cluster/what-if.leaves", { member: getNodeName(snapshot, master) }),
              slotCount: countSlots(master.ranges),
            })),
          ],
    complete: snapshot.leading !== null && listSlotOwningMasters(snapshot).length >= masterCount,
    evidence: snapshot.nodes.map((node) => node.nodes.evidence.id),
  };
}
