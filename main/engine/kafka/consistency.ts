import type { Consistency, FactTable } from "../../../contract/consistency";
import { sentence } from "../../../contract/sentence";
import { factTable } from "../shared/fact-table";
import { figureOf, nothing } from "../shared/figure-of";
import { compareWitnesses } from "../shared/witnesses";
import { behindMs, progressOf } from "./groups";
import { nameOfPartition } from "./answers";
import { failedOn, lostWithFailed } from "./directories";
import { controllersOf, nameOf, usesZooKeeper, type KafkaSnapshot, type Server } from "./snapshot";

const listedPartitions = 200;
const listedGroups = 200;
const listedTransactions = 200;

export function kafkaConsistency(snapshot: KafkaSnapshot): Consistency {
  const brokers = snapshot.servers.filter(({ site }) => site.settings.isBroker);
  return {
    witnesses: [
      ...leaderWitnesses(snapshot),
      // One that is cut off from the controllers goes on telling its clients what it knew.
      compareWitnesses("kafka/claim.brokers", brokers, ({ layout }) =>
        figureOf(layout, "text", (told) => told.brokers.map(({ id }) => nameOf(snapshot, id)).join(", ")),
      ),
    ],
    tables: [partitionTable(snapshot), groupTable(snapshot), transactionTable(snapshot), directoryTable(snapshot)],
    maps: [],
  };
}

function leaderWitnesses(snapshot: KafkaSnapshot): Consistency["witnesses"] {
  const named = ({ leader }: { readonly leader: number | null }) =>
    leader === null || leader < 0 ? sentence("kafka/follows-nobody") : nameOf(snapshot, leader);
  if (usesZooKeeper(snapshot))
    return [compareWitnesses("kafka/claim.leader", snapshot.servers, ({ served }) => figureOf(served, "text", named))];
  const controllers = controllersOf(snapshot);
  return [
    compareWitnesses("kafka/claim.leader", controllers, ({ ownView }) => figureOf(ownView, "text", named)),
    compareWitnesses("kafka/claim.epoch", controllers, ({ ownView }) =>
      figureOf(ownView, "count", ({ epoch }) => epoch),
    ),
  ];
}

/** The partitions that lack a replica or a leader. */
function partitionTable(snapshot: KafkaSnapshot): FactTable {
  const from = snapshot.layout?.from.layout.evidence.id ?? "";
  const unwell = snapshot.partitions.filter(({ lacking, leader }) => lacking.length > 0 || leader < 0);
  const names = (ids: readonly number[]): string => ids.map((id) => nameOf(snapshot, id)).join(", ");
  return factTable({
    name: "kafka/table.partitions",
    rows: unwell.slice(0, listedPartitions).map((of) => ({ subject: nameOfPartition(of), from, of })),
    columns: [
      [
        "kafka/column.leader",
        "text",
        ({ leader }) => (leader < 0 ? nothing(sentence("kafka/nobody-leads")) : nameOf(snapshot, leader)),
      ],
      ["kafka/column.inSync", "text", ({ inSync }) => names(inSync)],
      ["kafka/column.lacking", "text", ({ lacking }) => names(lacking)],
    ],
    complete: snapshot.layout !== null && unwell.length <= listedPartitions,
    evidence: from === "" ? [] : [from],
  });
}

/** As `kafka-consumer-groups --describe` tells it, all partitions of a group together. */
function groupTable({ groups, servers }: KafkaSnapshot): FactTable {
  const brokers = servers.filter(({ site }) => site.settings.isBroker);
  return factTable({
    name: "kafka/table.groups",
    rows: groups.slice(0, listedGroups).map((of) => ({ subject: of.name, from: of.evidence, of })),
    columns: [
      ["kafka/column.state", "text", ({ state }) => state],
      ["kafka/column.waiting", "count", ({ waiting }) => waiting ?? sentence("kafka/offsets-untold")],
      [
        "kafka/column.behind",
        "duration",
        (group) =>
          behindMs(group) ?? sentence(group.since === null ? "kafka/needs-two-readings" : "kafka/no-new-messages"),
      ],
      [
        "kafka/column.read",
        "per-second",
        (group) => {
          const progress = progressOf(group);
          return progress === null || group.since === null
            ? sentence("kafka/needs-two-readings")
            : progress.read / group.since.seconds;
        },
      ],
    ],
    complete:
      groups.length <= listedGroups &&
      brokers.every(({ groupReadings }) => groupReadings.every(({ kind }) => kind === "value")),
    evidence: brokers.flatMap(({ groupReadings }) => groupReadings.map(({ evidence }) => evidence.id)),
  });
}

/** What keeps those back who read committed messages only. */
function transactionTable({ transactions, servers }: KafkaSnapshot): FactTable {
  const brokers = servers.filter(({ site }) => site.settings.isBroker);
  // Of a busy cluster there are always some that have just begun.
  const lasting = transactions.filter(({ isLasting }) => isLasting);
  return factTable({
    name: "kafka/table.transactions",
    rows: lasting.slice(0, listedTransactions).map((of) => ({ subject: of.partition, from: of.evidence, of })),
    columns: [
      [
        "kafka/column.transaction",
        "text",
        ({ standing }) =>
          standing.kind === "open"
            ? standing.name
            : standing.kind === "hanging"
              ? nothing(sentence("kafka/no-coordinator"))
              : standing.reason,
      ],
      ["kafka/column.idle", "duration", ({ idleMs }) => idleMs],
      ["kafka/column.heldBack", "count", ({ heldBack }) => heldBack ?? sentence("kafka/offsets-untold")],
      [
        "kafka/column.groups",
        "text",
        ({ groups }) => (groups.length === 0 ? nothing(sentence("kafka/nobody-waits")) : groups.join(", ")),
      ],
    ],
    complete:
      lasting.length <= listedTransactions &&
      brokers.every(({ transactionReadings }) => transactionReadings.every(({ kind }) => kind === "value")),
    evidence: brokers.flatMap(({ transactionReadings }) => transactionReadings.map(({ evidence }) => evidence.id)),
  });
}

/** Where each broker keeps its replicas, with what lay in those that have failed. */
function directoryTable(snapshot: KafkaSnapshot): FactTable {
  const brokers = snapshot.servers.filter(({ site }) => site.settings.isBroker);
  const all = brokers.flatMap((server) =>
    (server.directories.kind === "value" ? server.directories.value : []).map((directory) => ({ server, directory })),
  );
  return factTable({
    name: "kafka/table.directories",
    rows: all.map((of) => ({
      subject: `${of.server.member}:${of.directory.path}`,
      from: of.server.directories.evidence.id,
      of,
    })),
    columns: [
      [
        "kafka/column.state",
        "text",
        ({ directory: { hasFailed } }) => (hasFailed ? "kafka/directory.failed" : "kafka/directory.works"),
      ],
      [
        "kafka/column.replicas",
        "count",
        ({ server, directory }) =>
          directory.hasFailed
            ? (lostCount(snapshot, server) ?? sentence("kafka/partitions-untold"))
            : [...directory.sizes.values()].reduce((sum, own) => sum + own.size, 0),
      ],
      [
        "kafka/column.used",
        "bytes",
        ({ directory }) => (directory.hasFailed ? sentence("kafka/directory-unread") : directory.usedBytes),
      ],
      [
        "kafka/column.free",
        "bytes",
        ({ directory: { disk } }) => disk?.freeBytes ?? sentence("kafka/directory-unread"),
      ],
    ],
    complete: brokers.every(({ directories }) => directories.kind === "value"),
    evidence: brokers.map(({ directories }) => directories.evidence.id),
  });
}

/** Of several that have failed nobody tells what lay in which. */
function lostCount(snapshot: KafkaSnapshot, server: Server): number | null {
  return failedOn(server).length === 1 ? (lostWithFailed(snapshot, server)?.length ?? null) : null;
}
