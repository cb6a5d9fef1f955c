import type { Consistency, FactTable, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf, nothing } from "../shared/figure-of";
import { compareWitnesses } from "../shared/witnesses";
import { judgedTables, lastRepaired } from "./repaired";
import { ownedShares } from "./ring";
import { ringMap } from "./ring-map";
import { isServing, type CassandraSnapshot, type Node, type Place } from "./snapshot";

export function cassandraConsistency(snapshot: CassandraSnapshot): Consistency {
  const claim = (name: string, says: (node: Node) => Figure): WitnessTable =>
    compareWitnesses(`cassandra/claim.${name}`, snapshot.nodes, says);
  return {
    witnesses: [
      claim("schema", ({ local }) =>
        figureOf(local, "text", ({ schema }) => schema ?? sentence("cassandra/schema-untold")),
      ),
      claim("ring", ({ readings: { peers } }) => figureOf(peers, "count", (others) => others.length + 1)),
      claim("down", (node) => downFor(snapshot, node)),
    ],
    tables: [
      nodeTable(snapshot),
      keyspaceTable(snapshot),
      hintTable(snapshot),
      compactionTable(snapshot),
      repairTable(snapshot),
    ],
    maps: snapshot.ring === null ? [] : [ringMap(snapshot, snapshot.ring)],
  };
}

/** Returns the names of the peers that this node sees as down. */
function downFor({ places }: CassandraSnapshot, node: Node): Figure {
  return figureOf(node.readings.gossip, "text", () => {
    const seen = places
      .filter((place) => place.node !== node)
      .map(({ told, name }) => [name, node.views.get(told.address)]);
    if (seen.some(([, view]) => view === undefined || view === "unknown"))
      return sentence("cassandra/needs-two-readings");
    const down = seen.flatMap(([name, view]) => (view === "down" ? [name ?? ""] : []));
    return down.length === 0 ? "cassandra/nobody" : down.sort().join(", ");
  });
}

const evidenceOf = (
  { nodes }: CassandraSnapshot,
  pick: (readings: Node["readings"]) => { readonly evidence: { readonly id: string } },
): readonly string[] => nodes.map(({ readings }) => pick(readings).evidence.id);

function nodeTable(snapshot: CassandraSnapshot): FactTable {
  const { places, nodes } = snapshot;
  const evidence = evidenceOf(snapshot, ({ gossip }) => gossip);
  const from = evidence[0] ?? "";
  return factTable({
    name: "cassandra/table.nodes",
    rows: places.map((of) => ({ subject: of.name, from, of })),
    columns: [
      ["cassandra/column.address", "text", ({ told }) => told.address],
      ["cassandra/column.dataCentre", "text", ({ told }) => told.dataCentre],
      ["cassandra/column.rack", "text", ({ told }) => told.rack],
      ["cassandra/column.tokens", "count", ({ told }) => told.tokens.length],
      [
        "cassandra/column.notHeardBy",
        "text",
        ({ missedBy, heardBy }) => {
          if (missedBy.length > 0) return missedBy.map(({ member }) => member).join(", ");
          return heardBy.length > 0
            ? nothing(sentence("cassandra/heard-by-all"))
            : sentence("cassandra/needs-two-readings");
        },
      ],
    ],
    complete: places.length > 0 && nodes.every(isServing),
    evidence,
  });
}

/**
 * Builds a table of each keyspace's replication factor and per-node ownership, like "Owns (effective)" in `nodetool
 * status KEYSPACE`.
 */
function keyspaceTable(snapshot: CassandraSnapshot): FactTable {
  const { keyspaces } = snapshot;
  const evidence = evidenceOf(snapshot, (readings) => readings.keyspaces);
  const from = evidence[0] ?? "";
  return factTable({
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
            : sentence("cassandra/placement-unknown");
        },
      ],
      ["cassandra/column.ownership", "text", ({ replicas }) => ownershipText(snapshot, replicas, ({ name }) => name)],
      [
        "cassandra/column.rackOwnership",
        "text",
        ({ replicas }) => ownershipText(snapshot, replicas, ({ told }) => `${told.dataCentre} ${told.rack}`),
      ],
    ],
    complete: keyspaces.length > 0,
    evidence,
  });
}

function ownershipText(
  { ring, places }: CassandraSnapshot,
  replicas: CassandraSnapshot["keyspaces"][number]["replicas"],
  ownerOf: (place: Place) => string,
): string | Sentence {
  if (ring === null || replicas.length === 0) return sentence("cassandra/placement-unknown");
  const shares = ownedShares(ring, replicas);
  const owned = new Map<string, number>();
  for (const [at, place] of places.entries())
    owned.set(ownerOf(place), (owned.get(ownerOf(place)) ?? 0) + (shares[at] ?? 0));
  return [...owned]
    .map(([owner, share]) => `${owner}: ${Math.round(share * 100)} %`)
    .sort()
    .join(", ");
}

function hintTable(snapshot: CassandraSnapshot): FactTable {
  const { nodes, places } = snapshot;
  return factTable({
    name: "cassandra/table.hints",
    rows: nodes.flatMap(({ member, readings: { hints } }) =>
      (hints.kind === "value" ? hints.value : []).map((of) => ({ subject: member, from: hints.evidence.id, of })),
    ),
    columns: [
      [
        "cassandra/column.for",
        "text",
        ({ hostId, address }) => places.find(({ told }) => told.hostId === hostId)?.name ?? address,
      ],
      ["cassandra/column.files", "count", ({ files }) => files],
      ["cassandra/column.since", "instant", ({ oldest }) => oldest ?? sentence("probe/not-told")],
    ],
    complete: nodes.every(({ readings: { hints } }) => hints.kind === "value"),
    evidence: evidenceOf(snapshot, ({ hints }) => hints),
  });
}

/** Builds a table of the running compactions, like `nodetool compactionstats`. */
function compactionTable(snapshot: CassandraSnapshot): FactTable {
  const { nodes } = snapshot;
  return factTable({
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
        ({ done, total }) => (total > 0 ? done / total : sentence("probe/not-told")),
      ],
    ],
    complete: nodes.every(({ readings: { tasks } }) => tasks.kind === "value"),
    evidence: evidenceOf(snapshot, ({ tasks }) => tasks),
  });
}

function repairTable(snapshot: CassandraSnapshot): FactTable {
  const evidence = evidenceOf(snapshot, ({ repairHistory }) => repairHistory);
  const from = evidence[0] ?? "";
  return factTable({
    name: "cassandra/table.repairs",
    rows: judgedTables(snapshot).map((of) => ({ subject: `${of.keyspace}.${of.table}`, from, of })),
    columns: [
      [
        "cassandra/column.repaired",
        "instant",
        (table) => lastRepaired(snapshot, table) ?? nothing(sentence("cassandra/never-repaired")),
      ],
      ["cassandra/column.within", "duration", ({ graceMs }) => graceMs],
    ],
    complete: snapshot.nodes.some(({ readings: { repairHistory } }) => repairHistory.kind === "value"),
    evidence,
  });
}
