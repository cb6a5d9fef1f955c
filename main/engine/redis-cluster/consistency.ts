import type { Consistency, FactTable, SlotMap, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf, nothing } from "../shared/figure-of";
import { lagTime, slowCallTable } from "../shared/redis-server/figures";
import { isUndetermined, replicationOf } from "../shared/redis-server/server";
import { compareWitnesses } from "../shared/witnesses";
import { layoutText } from "./health/views";
import { lagBytes } from "./members";
import {
  claimants,
  contested,
  nameOf,
  nameOfId,
  nodeById,
  unowned,
  type ClusterNode,
  type ClusterSnapshot,
} from "./snapshot";
import { countSlots, showRanges, slotCount } from "./topology";

export function redisClusterConsistency(snapshot: ClusterSnapshot): Consistency {
  const claim = (name: string, says: (node: ClusterNode) => Figure): WitnessTable =>
    compareWitnesses(`redis-cluster/claim.${name}`, snapshot.nodes, says);
  const count = (name: string, pick: (state: ClusterState) => number): WitnessTable =>
    claim(name, ({ state }) => figureOf(state, "count", pick));
  return {
    witnesses: [
      claim("state", ({ state }) => figureOf(state, "text", ({ isOk }) => (isOk ? "ok" : "fail"))),
      claim("masters", ({ nodes }) =>
        figureOf(nodes, "text", (all) => layoutText(snapshot, all) || sentence("redis-cluster/no-masters-known")),
      ),
      count("currentEpoch", ({ currentEpoch }) => currentEpoch),
      count("knownNodes", ({ knownNodeCount }) => knownNodeCount),
      count("slotsAssigned", ({ assignedSlotCount }) => assignedSlotCount),
    ],
    tables: [
      shardTable(snapshot),
      replicaTable(snapshot),
      openSlotTable(snapshot),
      accusationTable(snapshot),
      slowCallTable("redis-cluster", snapshot.nodes),
    ],
    maps: [slotMap(snapshot)],
  };
}

type ClusterState = NonNullable<ClusterSnapshot["leading"]>["state"];

function shardTable(snapshot: ClusterSnapshot): FactTable {
  const from = snapshot.leading?.node.nodes.evidence.id ?? null;
  const shards = from === null ? [] : snapshot.shards;
  return factTable({
    name: "redis-cluster/table.shards",
    rows: shards.map((of) => ({ subject: nameOf(snapshot, of.master), from: from ?? "", of })),
    columns: [
      ["redis-cluster/column.slots", "text", ({ master }) => showRanges(master.ranges)],
      ["redis-cluster/column.slotCount", "count", ({ master }) => countSlots(master.ranges)],
      [
        "redis-cluster/column.replicas",
        "text",
        ({ replicas }) =>
          replicas.length === 0
            ? nothing(sentence("redis-cluster/no-replica"))
            : replicas.map((one) => nameOf(snapshot, one)).join(", "),
      ],
      ["redis-cluster/column.configEpoch", "count", ({ master }) => master.configEpoch],
    ],
    complete: from !== null,
    evidence: from === null ? [] : [from],
  });
}

function replicaTable(snapshot: ClusterSnapshot): FactTable {
  const replicas = snapshot.nodes.filter((node) => replicationOf(node)?.role === "replica");
  const isUp = (node: ClusterNode): boolean => {
    const replication = replicationOf(node);
    return replication?.role === "replica" && replication.isLinkUp;
  };
  return factTable({
    name: "redis-cluster/table.replicas",
    rows: replicas.map((of) => ({ subject: of.member, from: of.info.evidence.id, of })),
    columns: [
      [
        "redis-cluster/column.master",
        "text",
        ({ own }) =>
          own?.masterId == null ? sentence("redis-cluster/master-does-not-tell") : nameOfId(snapshot, own.masterId),
      ],
      ["redis-cluster/column.link", "text", (node) => `redis-cluster/link.${isUp(node) ? "up" : "down"}`],
      ["redis-cluster/column.lagBytes", "bytes", (node) => lagBytes(snapshot, node)],
      ["redis-cluster/column.lagTime", "duration", (node) => lagTime("redis-cluster", node)],
      ["redis-cluster/column.history", "text", (node) => historyOf(snapshot, node)],
    ],
    complete: !snapshot.nodes.some(isUndetermined),
    evidence: snapshot.nodes.map((node) => node.info.evidence.id),
  });
}

/**
 * Checks whether a replica has the same replication ID as its master. After a failover, the master's previous ID also
 * matches.
 */
function historyOf(snapshot: ClusterSnapshot, node: ClusterNode): string | Sentence {
  const own = replicationOf(node);
  const master = node.own?.masterId == null ? null : nodeById(snapshot, node.own.masterId);
  const written = master === null ? null : replicationOf(master);
  if (own === null || written === null) return sentence("redis-cluster/master-does-not-tell");
  const isSame = own.replicationId === written.replicationId || own.replicationId === written.earlierReplicationId;
  return isSame ? "redis-cluster/history.same" : "redis-cluster/history.other";
}

function openSlotTable(snapshot: ClusterSnapshot): FactTable {
  return factTable({
    name: "redis-cluster/table.openSlots",
    rows: snapshot.nodes.flatMap(({ member, nodes, own }) =>
      (own?.openSlots ?? []).map((of) => ({ subject: member, from: nodes.evidence.id, of })),
    ),
    columns: [
      ["redis-cluster/column.slot", "count", ({ slot }) => slot],
      ["redis-cluster/column.direction", "text", ({ direction }) => `redis-cluster/${direction}`],
      ["redis-cluster/column.peer", "text", ({ peerId }) => nameOfId(snapshot, peerId)],
    ],
    complete: !snapshot.nodes.some(isUndetermined),
    evidence: snapshot.nodes.map((node) => node.nodes.evidence.id),
  });
}

/** Lists which nodes each node reports as failing, which shows the shape of a network partition. */
function accusationTable(snapshot: ClusterSnapshot): FactTable {
  return factTable({
    name: "redis-cluster/table.accusations",
    rows: snapshot.nodes.flatMap(({ member, nodes }) =>
      (nodes.kind === "value" ? nodes.value : [])
        .filter(({ failure }) => failure !== "none")
        .map((of) => ({ subject: member, from: nodes.evidence.id, of })),
    ),
    columns: [
      ["redis-cluster/column.accused", "text", (node) => nameOf(snapshot, node)],
      ["redis-cluster/column.failure", "text", ({ failure }) => `redis-cluster/failure.${failure}`],
    ],
    complete: !snapshot.nodes.some(isUndetermined),
    evidence: snapshot.nodes.map((node) => node.nodes.evidence.id),
  });
}

function slotMap(snapshot: ClusterSnapshot): SlotMap {
  const masterCount = snapshot.shards.length;
  return {
    name: "redis-cluster/map.slots",
    slotCount,
    owners: snapshot.shards.map(({ master }) => ({
      owner: nameOf(snapshot, master),
      ranges: master.ranges.map(({ from, to }) => ({ from, to })),
    })),
    marks: [
      ...(snapshot.leading === null ? [] : unowned(snapshot)).map(({ from, to }) => ({
        from,
        to,
        state: "unowned" as const,
        says: sentence("redis-cluster/mark.unowned"),
      })),
      ...contested(snapshot).map(({ range: { from, to }, by }) => ({
        from,
        to,
        state: "contested" as const,
        says: sentence("redis-cluster/mark.contested", { members: by.map(({ member }) => member).join(", ") }),
      })),
      ...snapshot.nodes.flatMap((node) =>
        (node.own?.openSlots ?? []).map(({ slot, direction, peerId }) => ({
          from: slot,
          to: slot,
          state: direction,
          says: sentence(`redis-cluster/mark.${direction}`, { member: node.member, peer: nameOfId(snapshot, peerId) }),
        })),
      ),
    ],
    whatIf:
      masterCount === 0
        ? []
        : [
            {
              change: sentence("redis-cluster/what-if.joins", { masters: masterCount + 1 }),
              slotCount: Math.floor(slotCount / (masterCount + 1)),
            },
            ...snapshot.shards.map(({ master }) => ({
              change: sentence("redis-cluster/what-if.leaves", { member: nameOf(snapshot, master) }),
              slotCount: countSlots(master.ranges),
            })),
          ],
    complete: snapshot.leading !== null && claimants(snapshot).length >= masterCount,
    evidence: snapshot.nodes.map((node) => node.nodes.evidence.id),
  };
}
