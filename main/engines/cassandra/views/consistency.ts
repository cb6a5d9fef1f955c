import type {
  ClusterConsistencyReport,
  ConsistencyDetailsTable,
  CrossServerAgreementCheck,
} from "../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { buildDetailTable } from "../../shared/views/detail-table";
import { extractMetric, notApplicable } from "../../shared/views/metric-values";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import { listRepairableTables, getLastRepairTime } from "../model/repair/repair-status";
import { computeEffectiveOwnership } from "../model/ring";
import { buildRingMap } from "./ring-map";
import { isServingClients, type CassandraSnapshot, type CassandraNode, type RingMember } from "../snapshot";

export function assessCassandraConsistency(snapshot: CassandraSnapshot): ClusterConsistencyReport {
  const compareNodes = (name: string, getValue: (node: CassandraNode) => ObservedMetric): CrossServerAgreementCheck =>
    checkMembersAgreeOnValue(`cassandra/claim.${name}`, snapshot.nodes, getValue);
  return {
    witnesses: [
      compareNodes("schema", ({ local }) =>
        extractMetric(local, "text", ({ schema }) => schema ?? createMessage("cassandra/schema-untold")),
      ),
      compareNodes("ring", ({ readings: { peers } }) => extractMetric(peers, "count", (others) => others.length + 1)),
      compareNodes("down", (node) => describeDownPeers(snapshot, node)),
    ],
    tables: [
      buildNodeTable(snapshot),
      buildKeyspaceTable(snapshot),
      buildHintTable(snapshot),
      buildCompactionTable(snapshot),
      buildRepairTable(snapshot),
    ],
    maps: snapshot.ring === null ? [] : [buildRingMap(snapshot, snapshot.ring)],
  };
}

/** Returns the names of the peers that this node sees as down. */
function describeDownPeers({ ringMembers }: CassandraSnapshot, node: CassandraNode): ObservedMetric {
  return extractMetric(node.readings.gossip, "text", () => {
    const seen = ringMembers
      .filter((ringMember) => ringMember.node !== node)
      .map(({ details, name }) => [name, node.views.get(details.address)]);
    if (seen.some(([, view]) => view === undefined || view === "unknown"))
      return createMessage("cassandra/needs-two-readings");
    const down = seen.flatMap(([name, view]) => (view === "down" ? [name ?? ""] : []));
    return down.length === 0 ? "cassandra/nobody" : down.sort().join(", ");
  });
}

const listEvidenceIds = (
  { nodes }: CassandraSnapshot,
  pick: (readings: CassandraNode["readings"]) => { readonly evidence: { readonly id: string } },
): readonly string[] => nodes.map(({ readings }) => pick(readings).evidence.id);

function buildNodeTable(snapshot: CassandraSnapshot): ConsistencyDetailsTable {
  const { ringMembers, nodes } = snapshot;
  const evidence = listEvidenceIds(snapshot, ({ gossip }) => gossip);
  const from = evidence[0] ?? "";
  return buildDetailTable({
    name: "cassandra/table.nodes",
    rows: ringMembers.map((of) => ({ subject: of.name, from, of })),
    columns: [
      ["cassandra/column.address", "text", ({ details }) => details.address],
      ["cassandra/column.dataCentre", "text", ({ details }) => details.dataCentre],
      ["cassandra/column.rack", "text", ({ details }) => details.rack],
      ["cassandra/column.tokens", "count", ({ details }) => details.tokens.length],
      [
        "cassandra/column.notHeardBy",
        "text",
        ({ missedBy, seenAliveBy }) => {
          if (missedBy.length > 0) return missedBy.map(({ member }) => member).join(", ");
          return seenAliveBy.length > 0
            ? notApplicable("cassandra/heard-by-all")
            : createMessage("cassandra/needs-two-readings");
        },
      ],
    ],
    complete: ringMembers.length > 0 && nodes.every(isServingClients),
    evidence,
  });
}

/**
 * Builds a table of each keyspace's replication factor and per-node ownership, like "Owns (effective)" in `nodetool
 * status KEYSPACE`.
 */
function buildKeyspaceTable(snapshot: CassandraSnapshot): ConsistencyDetailsTable {
  const { keyspaces } = snapshot;
  const evidence = listEvidenceIds(snapshot, (readings) => readings.keyspaces);
  const from = evidence[0] ?? "";
  return buildDetailTable({
    name: "cassandra/table.keyspaces",
    rows: keyspaces.map((of) => ({ subject: of.name, from, of })),
    columns: [
      [
        "cassandra/column.copies",
        "text",
        ({ replication }) => {
          if (replication.kind === "simple") return String(replication.copies);
          return replication.kind === "by-data-centre"
            ? [...replication.copies].map(([centre, count]) => `${centre}: ${count}`).join(", ")
            : createMessage("cassandra/placement-unknown");
        },
      ],
      ["cassandra/column.ownership", "text", ({ replicas }) => formatOwnership(snapshot, replicas, ({ name }) => name)],
      [
        "cassandra/column.rackOwnership",
        "text",
        ({ replicas }) => formatOwnership(snapshot, replicas, ({ details }) => `${details.dataCentre} ${details.rack}`),
      ],
    ],
    complete: keyspaces.length > 0,
    evidence,
  });
}

function formatOwnership(
  { ring, ringMembers }: CassandraSnapshot,
  replicas: CassandraSnapshot["keyspaces"][number]["replicas"],
  getOwner: (ringMember: RingMember) => string,
): string | Message {
  if (ring === null || replicas.length === 0) return createMessage("cassandra/placement-unknown");
  const shares = computeEffectiveOwnership(ring, replicas);
  const owned = new Map<string, number>();
  for (const [at, ringMember] of ringMembers.entries())
    owned.set(getOwner(ringMember), (owned.get(getOwner(ringMember)) ?? 0) + (shares[at] ?? 0));
  return [...owned]
    .map(([owner, share]) => `${owner}: ${Math.round(share * 100)} %`)
    .sort()
    .join(", ");
}

function buildHintTable(snapshot: CassandraSnapshot): ConsistencyDetailsTable {
  const { nodes, ringMembers } = snapshot;
  return buildDetailTable({
    name: "cassandra/table.hints",
    rows: nodes.flatMap(({ member, readings: { hints } }) =>
      (hints.kind === "value" ? hints.value : []).map((of) => ({ subject: member, from: hints.evidence.id, of })),
    ),
    columns: [
      [
        "cassandra/column.for",
        "text",
        ({ hostId, address }) => ringMembers.find(({ details }) => details.hostId === hostId)?.name ?? address,
      ],
      ["cassandra/column.files", "count", ({ files }) => files],
      ["cassandra/column.since", "instant", ({ oldest }) => oldest ?? createMessage("probe/not-told")],
    ],
    complete: nodes.every(({ readings: { hints } }) => hints.kind === "value"),
    evidence: listEvidenceIds(snapshot, ({ hints }) => hints),
  });
}

/** Builds a table of the running compactions, like `nodetool compactionstats`. */
function buildCompactionTable(snapshot: CassandraSnapshot): ConsistencyDetailsTable {
  const { nodes } = snapshot;
  return buildDetailTable({
    name: "cassandra/table.compactions",
    rows: nodes.flatMap(({ member, readings: { tasks } }) =>
      (tasks.kind === "value" ? tasks.value : []).map((of) => ({ subject: member, from: tasks.evidence.id, of })),
    ),
    columns: [
      ["cassandra/column.table", "text", ({ table }) => table],
      ["cassandra/column.kind", "text", ({ kind }) => kind],
      [
        "cassandra/column.progress",
        "ratio",
        ({ done, total }) => (total > 0 ? done / total : createMessage("probe/not-told")),
      ],
    ],
    complete: nodes.every(({ readings: { tasks } }) => tasks.kind === "value"),
    evidence: listEvidenceIds(snapshot, ({ tasks }) => tasks),
  });
}

function buildRepairTable(snapshot: CassandraSnapshot): ConsistencyDetailsTable {
  const evidence = listEvidenceIds(snapshot, ({ repairHistory }) => repairHistory);
  const from = evidence[0] ?? "";
  return buildDetailTable({
    name: "cassandra/table.repairs",
    rows: listRepairableTables(snapshot).map((of) => ({ subject: `${of.keyspace}.${of.table}`, from, of })),
    columns: [
      [
        "cassandra/column.repaired",
        "instant",
        (table) => getLastRepairTime(snapshot, table) ?? notApplicable("cassandra/never-repaired"),
      ],
      ["cassandra/column.within", "duration", ({ graceMs }) => graceMs],
    ],
    complete: snapshot.nodes.some(({ readings: { repairHistory } }) => repairHistory.kind === "value"),
    evidence,
  });
}
