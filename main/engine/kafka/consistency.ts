import type { Consistency, FactTable } from "../../../contract/model/consistency";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import { factTable } from "../shared/fact-table";
import { figureOf, nothing } from "../shared/figure-of";
import { compareWitnesses } from "../shared/witnesses";
import { behindMs, progressOf, type Group, type Progress } from "./groups";
import { nameOfPartition, type OwnView } from "./answers";
import { describePartitions } from "./consistency-partitions";
import { failedOn, lostWithFailed } from "./directories";
import { controllersOf, nameOf, unwatchedBrokers, usesZooKeeper, type KafkaSnapshot, type Server } from "./snapshot";

const listedPartitions = 200;
const listedGroups = 200;
const listedTransactions = 200;

export function kafkaConsistency(snapshot: KafkaSnapshot): Consistency {
  const brokers = snapshot.servers.filter(({ site }) => site.settings.isBroker);
  return {
    witnesses: [
      ...leaderWitnesses(snapshot),
      // Compare the brokers' views, because a broker that is cut off from the controllers keeps serving stale metadata.
      compareWitnesses("kafka/claim.brokers", brokers, ({ layout }) =>
        figureOf(layout, "text", (told) => told.brokers.map(({ id }) => nameOf(snapshot, id)).join(", ")),
      ),
    ],
    tables: [partitionTable(snapshot), groupTable(snapshot), transactionTable(snapshot), directoryTable(snapshot)],
    maps: [],
    ...describePartitions(snapshot),
  };
}

function leaderWitnesses(snapshot: KafkaSnapshot): Consistency["witnesses"] {
  const named = ({ leader }: { readonly leader: number | null }) =>
    leader === null || leader < 0 ? sentence("kafka/follows-nobody") : nameOf(snapshot, leader);
  if (usesZooKeeper(snapshot))
    return [compareWitnesses("kafka/claim.leader", snapshot.servers, ({ served }) => figureOf(served, "text", named))];
  const controllers = controllersOf(snapshot);
  const viewOf = (unit: "text" | "count", pick: (view: OwnView) => string | number | Sentence) => (one: Server) =>
    figureOf(one.ownView, unit, snapshot.gone.has(one.nodeId) ? () => sentence("kafka/view-of-the-past") : pick);
  return [
    compareWitnesses("kafka/claim.leader", controllers, viewOf("text", named)),
    compareWitnesses(
      "kafka/claim.epoch",
      controllers,
      viewOf("count", ({ epoch }) => epoch),
    ),
  ];
}

/** Builds the table of partitions that are under-replicated or have no leader. */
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

/** Returns true if every broker has returned all the given readings. Readings from a fenced broker do not count. */
function isToldByAll(snapshot: KafkaSnapshot, readingsOf: (server: Server) => readonly Reading<unknown>[]): boolean {
  const tells = (one: Server): boolean =>
    one.standing.kind !== "fenced" && readingsOf(one).every(({ kind }) => kind === "value");
  const brokers = snapshot.servers.filter(({ site }) => site.settings.isBroker);
  return unwatchedBrokers(snapshot).length === 0 && brokers.every(tells);
}

/** Builds the consumer group table, like `kafka-consumer-groups --describe` but summed over each group's partitions. */
function groupTable(snapshot: KafkaSnapshot): FactTable {
  const { groups, servers } = snapshot;
  const brokers = servers.filter(({ site }) => site.settings.isBroker);
  return factTable({
    name: "kafka/table.groups",
    rows: groups.slice(0, listedGroups).map((of) => ({ subject: of.name, from: of.evidence, of })),
    columns: [
      ["kafka/column.state", "text", ({ state }) => state],
      ["kafka/column.waiting", "count", (group) => group.waiting ?? whyNoLag(group)],
      ["kafka/column.behind", "duration", lately((group) => behindMs(group) ?? sentence("kafka/no-new-messages"))],
      ["kafka/column.read", "per-second", lately((_group, { read, seconds }) => read / seconds)],
      [
        "kafka/column.growth",
        "per-second",
        lately((_group, { waiting, waitingBefore, seconds }) => (waiting - waitingBefore) / seconds),
      ],
    ],
    complete: groups.length <= listedGroups && isToldByAll(snapshot, ({ groupReadings }) => groupReadings),
    evidence: brokers.flatMap(({ groupReadings }) => groupReadings.map(({ evidence }) => evidence.id)),
  });
}

const whyNoLag = ({ committed }: Group): Sentence =>
  sentence(committed?.size === 0 ? "kafka/nothing-committed" : "kafka/offsets-untold");

/**
 * Creates a getter for a value computed from two readings. The value is withheld if some partitions' offsets are
 * unknown, because a partial value would look too good.
 */
function lately(pick: (group: Group, progress: Progress) => number | Sentence): (group: Group) => number | Sentence {
  return (group) => {
    if (group.waiting === null) return whyNoLag(group);
    const progress = progressOf(group);
    return progress === null ? sentence("kafka/needs-two-readings") : pick(group, progress);
  };
}

/** Builds the table of open transactions that block `read_committed` consumers. */
function transactionTable(snapshot: KafkaSnapshot): FactTable {
  const { transactions, servers } = snapshot;
  const brokers = servers.filter(({ site }) => site.settings.isBroker);
  // List only long-running transactions, because a busy cluster always has some that have just started.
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
      lasting.length <= listedTransactions && isToldByAll(snapshot, ({ transactionReadings }) => transactionReadings),
    evidence: brokers.flatMap(({ transactionReadings }) => transactionReadings.map(({ evidence }) => evidence.id)),
  });
}

/** Builds the table of each broker's log directories, including the number of replicas lost in failed directories. */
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
    complete:
      unwatchedBrokers(snapshot).length === 0 && brokers.every(({ directories }) => directories.kind === "value"),
    evidence: brokers.map(({ directories }) => directories.evidence.id),
  });
}

/**
 * Counts the replicas in a broker's failed directory. Returns null if several directories failed, because Kafka does
 * not report which replica was in which.
 */
function lostCount(snapshot: KafkaSnapshot, server: Server): number | null {
  return failedOn(server).length === 1 ? (lostWithFailed(snapshot, server)?.length ?? null) : null;
}
