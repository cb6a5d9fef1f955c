import type { ClusterConsistencyReport, ConsistencyDetailsTable } from "../../../../contract/model/consistency";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import { buildDetailTable } from "../../shared/views/detail-table";
import { extractMetric, notApplicable } from "../../shared/views/metric-values";
import { checkMembersAgreeOnValue } from "../../shared/views/member-agreement";
import {
  estimateConsumerLagMs,
  computeConsumerGroupProgress,
  type ConsumerGroup,
  type ConsumerGroupProgress,
} from "../model/groups";
import { formatPartitionName, type LocalQuorumState } from "../reading/parsers";
import { summarizePartitionHealth } from "./consistency-partitions";
import { listFailedLogDirectories, listLostReplicas } from "../model/directories";
import {
  listControllers,
  getServerName,
  listUnmonitoredBrokers,
  usesZooKeeper,
  type KafkaSnapshot,
  type KafkaServer,
} from "../snapshot";

const maxListedPartitions = 200;
const maxListedGroups = 200;
const maxListedTransactions = 200;

export function assessKafkaConsistency(snapshot: KafkaSnapshot): ClusterConsistencyReport {
  const brokers = snapshot.servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
  return {
    witnesses: [
      ...compareLeaderViews(snapshot),
      // Compare the broker list that each broker reports, because a broker that is cut off from the controllers keeps
      // serving stale metadata.
      checkMembersAgreeOnValue("kafka/claim.brokers", brokers, ({ layout }) =>
        extractMetric(layout, "text", (reportedLayout) =>
          reportedLayout.brokers.map(({ id }) => getServerName(snapshot, id)).join(", "),
        ),
      ),
    ],
    tables: [
      buildPartitionTable(snapshot),
      buildGroupTable(snapshot),
      buildTransactionTable(snapshot),
      buildDirectoryTable(snapshot),
    ],
    maps: [],
    ...summarizePartitionHealth(snapshot),
  };
}

function compareLeaderViews(snapshot: KafkaSnapshot): ClusterConsistencyReport["witnesses"] {
  const getLeaderName = ({ leader }: { readonly leader: number | null }) =>
    leader === null || leader < 0 ? createMessage("kafka/follows-nobody") : getServerName(snapshot, leader);
  if (usesZooKeeper(snapshot))
    return [
      checkMembersAgreeOnValue("kafka/claim.leader", snapshot.servers, ({ served }) =>
        extractMetric(served, "text", getLeaderName),
      ),
    ];
  const controllers = listControllers(snapshot);
  const createViewGetter =
    (unit: "text" | "count", pick: (view: LocalQuorumState) => string | number | Message) => (one: KafkaServer) =>
      extractMetric(
        one.ownView,
        unit,
        snapshot.gone.has(one.nodeId) ? () => createMessage("kafka/view-of-the-past") : pick,
      );
  return [
    checkMembersAgreeOnValue("kafka/claim.leader", controllers, createViewGetter("text", getLeaderName)),
    checkMembersAgreeOnValue(
      "kafka/claim.epoch",
      controllers,
      createViewGetter("count", ({ epoch }) => epoch),
    ),
  ];
}

/** Builds the table of partitions that are under-replicated or have no leader. */
function buildPartitionTable(snapshot: KafkaSnapshot): ConsistencyDetailsTable {
  const from = snapshot.layout?.from.layout.evidence.id ?? "";
  const unhealthy = snapshot.partitions.filter(({ lacking, leader }) => lacking.length > 0 || leader < 0);
  const names = (ids: readonly number[]): string => ids.map((id) => getServerName(snapshot, id)).join(", ");
  return buildDetailTable({
    name: "kafka/table.partitions",
    rows: unhealthy.slice(0, maxListedPartitions).map((of) => ({ subject: formatPartitionName(of), from, of })),
    columns: [
      [
        "kafka/column.leader",
        "text",
        ({ leader }) => (leader < 0 ? notApplicable("kafka/nobody-leads") : getServerName(snapshot, leader)),
      ],
      ["kafka/column.inSync", "text", ({ inSync }) => names(inSync)],
      ["kafka/column.lacking", "text", ({ lacking }) => names(lacking)],
    ],
    complete: snapshot.layout !== null && unhealthy.length <= maxListedPartitions,
    evidence: from === "" ? [] : [from],
  });
}

/**
 * Returns true if all brokers are monitored, none is fenced, and each has returned the data that `getReadings` selects.
 */
function isReportedByAllBrokers(
  snapshot: KafkaSnapshot,
  getReadings: (server: KafkaServer) => readonly Reading<unknown>[],
): boolean {
  const hasReported = (one: KafkaServer): boolean =>
    one.memberState.kind !== "fenced" && getReadings(one).every(({ kind }) => kind === "value");
  const brokers = snapshot.servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
  return listUnmonitoredBrokers(snapshot).length === 0 && brokers.every(hasReported);
}

/** Builds the consumer group table, like `kafka-consumer-groups --describe` but summed over each group's partitions. */
function buildGroupTable(snapshot: KafkaSnapshot): ConsistencyDetailsTable {
  const { groups, servers } = snapshot;
  const brokers = servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
  return buildDetailTable({
    name: "kafka/table.groups",
    rows: groups.slice(0, maxListedGroups).map((of) => ({ subject: of.name, from: of.evidence, of })),
    columns: [
      ["kafka/column.state", "text", ({ state }) => state],
      ["kafka/column.waiting", "count", (group) => group.waiting ?? explainMissingLag(group)],
      [
        "kafka/column.behind",
        "duration",
        createProgressGetter((group) => estimateConsumerLagMs(group) ?? createMessage("kafka/no-new-messages")),
      ],
      ["kafka/column.read", "per-second", createProgressGetter((_group, { read, seconds }) => read / seconds)],
      [
        "kafka/column.growth",
        "per-second",
        createProgressGetter((_group, { waiting, waitingBefore, seconds }) => (waiting - waitingBefore) / seconds),
      ],
    ],
    complete:
      groups.length <= maxListedGroups && isReportedByAllBrokers(snapshot, ({ groupReadings }) => groupReadings),
    evidence: brokers.flatMap(({ groupReadings }) => groupReadings.map(({ evidence }) => evidence.id)),
  });
}

const explainMissingLag = ({ committed }: ConsumerGroup): Message =>
  createMessage(committed?.size === 0 ? "kafka/nothing-committed" : "kafka/offsets-untold");

/**
 * Returns a function that computes one cell of the consumer group table, such as a group's read rate. The cell holds an
 * explanation instead of a number if the group's lag is unknown or the group has been polled only once.
 */
function createProgressGetter(
  pick: (group: ConsumerGroup, progress: ConsumerGroupProgress) => number | Message,
): (group: ConsumerGroup) => number | Message {
  return (group) => {
    if (group.waiting === null) return explainMissingLag(group);
    const progress = computeConsumerGroupProgress(group);
    return progress === null ? createMessage("kafka/needs-two-readings") : pick(group, progress);
  };
}

/** Builds the table of open transactions that block `read_committed` consumers. */
function buildTransactionTable(snapshot: KafkaSnapshot): ConsistencyDetailsTable {
  const { transactions, servers } = snapshot;
  const brokers = servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
  // List only long-running transactions, because a busy cluster always has some that have just started.
  const lasting = transactions.filter(({ isLasting }) => isLasting);
  return buildDetailTable({
    name: "kafka/table.transactions",
    rows: lasting.slice(0, maxListedTransactions).map((of) => ({ subject: of.partition, from: of.evidence, of })),
    columns: [
      [
        "kafka/column.transaction",
        "text",
        ({ memberState }) =>
          memberState.kind === "open"
            ? memberState.name
            : memberState.kind === "hanging"
              ? notApplicable("kafka/no-coordinator")
              : memberState.reason,
      ],
      ["kafka/column.idle", "duration", ({ idleMs }) => idleMs],
      ["kafka/column.heldBack", "count", ({ heldBack }) => heldBack ?? createMessage("kafka/offsets-untold")],
      [
        "kafka/column.groups",
        "text",
        ({ groups }) => (groups.length === 0 ? notApplicable("kafka/nobody-waits") : groups.join(", ")),
      ],
    ],
    complete:
      lasting.length <= maxListedTransactions &&
      isReportedByAllBrokers(snapshot, ({ transactionReadings }) => transactionReadings),
    evidence: brokers.flatMap(({ transactionReadings }) => transactionReadings.map(({ evidence }) => evidence.id)),
  });
}

/** Builds the table of each broker's log directories, including the number of replicas lost in failed directories. */
function buildDirectoryTable(snapshot: KafkaSnapshot): ConsistencyDetailsTable {
  const brokers = snapshot.servers.filter(({ memberConfig }) => memberConfig.settings.isBroker);
  const all = brokers.flatMap((server) =>
    (server.directories.kind === "value" ? server.directories.value : []).map((directory) => ({ server, directory })),
  );
  return buildDetailTable({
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
            ? (countLostReplicas(snapshot, server) ?? createMessage("kafka/partitions-untold"))
            : [...directory.sizes.values()].reduce((sum, own) => sum + own.size, 0),
      ],
      [
        "kafka/column.used",
        "bytes",
        ({ directory }) => (directory.hasFailed ? createMessage("kafka/directory-unread") : directory.usedBytes),
      ],
      [
        "kafka/column.free",
        "bytes",
        ({ directory: { disk } }) => disk?.freeBytes ?? createMessage("kafka/directory-unread"),
      ],
    ],
    complete:
      listUnmonitoredBrokers(snapshot).length === 0 && brokers.every(({ directories }) => directories.kind === "value"),
    evidence: brokers.map(({ directories }) => directories.evidence.id),
  });
}

/**
 * Counts the replicas in a broker's failed log directory. Returns null if several directories failed, because Kafka
 * does not report which directory held each lost replica.
 */
function countLostReplicas(snapshot: KafkaSnapshot, server: KafkaServer): number | null {
  return listFailedLogDirectories(server).length === 1 ? (listLostReplicas(snapshot, server)?.length ?? null) : null;
}
