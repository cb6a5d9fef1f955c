// The findings about the partitions' leaders and replicas.
import { createMessage } from "../../../../contract/i18n/message";
import type { FindingGroup } from "../../api/findings";
import type { FindingRule, DetectedProblem } from "../../api/rules";
import { partitionsLackReplicasChecks } from "./diagnostics";
import { checkAutomaticRebalance } from "./diagnostics/leaders";
import {
  isCanaryPartition,
  summarizePartitionCountAndNames,
  isUserPartition,
  formatTruncatedList,
} from "../model/name-lists";
import { type PartitionWithIsrStatus, listLiveInSyncReplicas } from "../model/partitions";
import { formatPartitionName } from "../reading/parsers";
import { type KafkaSnapshot, listNonPreferredLeaders } from "../snapshot";
import { cluster, serverFindingCodes, defineServerRule, offsetsTopic } from "./common";

type Rule = FindingRule<KafkaSnapshot>;
/**
 * Evenkeel warns if more than this fraction of partitions is not led by the preferred leader. The value matches the
 * default of Kafka's `leader.imbalance.per.broker.percentage`.
 */
const maxNonPreferredShare = 0.1;

/**
 * Defines a health rule that checks the partitions in the cluster metadata. The resulting alert names the first few
 * affected partitions.
 */
function definePartitionRule(
  selectPartitions: (snapshot: KafkaSnapshot) => readonly PartitionWithIsrStatus[],
  describeAsOutage?: (snapshot: KafkaSnapshot, found: readonly PartitionWithIsrStatus[]) => DetectedProblem["facts"],
): Rule {
  return (snapshot): readonly DetectedProblem[] => {
    const found = selectPartitions(snapshot);
    if (found.length === 0 || snapshot.layout === null) return [];
    // The canary's topic alone is named only to explain why its writes fail.
    if (describeAsOutage === undefined && found.every(isCanaryPartition)) return [];
    return [
      {
        subject: cluster,
        facts: { ...summarizePartitionCountAndNames(found), ...describeAsOutage?.(snapshot, found) },
        evidence: [snapshot.layout.from.layout.evidence.id],
      },
    ];
  };
}

/** A dead broker stays in the ISR until the controller notices, but it acknowledges no write. */
function listReadOnlyPartitions({ partitions, gone }: KafkaSnapshot): readonly PartitionWithIsrStatus[] {
  return partitions.filter((one) => !isOffline(one) && one.least !== null && countLiveReplicas(one, gone) < one.least);
}

/** Offline partitions are the headline of an outage, which must also cover those that only refuse writes. */
function describeRefusedWrites(
  snapshot: KafkaSnapshot,
  offline: readonly PartitionWithIsrStatus[],
): DetectedProblem["facts"] {
  const readOnly = listReadOnlyPartitions(snapshot);
  const topics = [...new Set([...offline, ...readOnly].filter(isUserPartition).map(({ topic }) => topic))];
  if (readOnly.length === 0 || topics.length === 0) return {};
  return { headline: "kafka/writes-refused", topics: formatTruncatedList(topics), readOnlyCount: readOnly.length };
}

export const partitionFindings = {
  "kafka/PartitionsNotTold": {
    level: "unknown",
    kind: "data",
    consequences: [],
    find: ({ layout, servers }) =>
      layout !== null
        ? []
        : [
            {
              subject: cluster,
              facts: {},
              evidence: servers.map((server) => server.layout.evidence.id),
              unconfirmedReason: createMessage(
                servers.some((server) => server.layout.kind === "value")
                  ? "kafka/partitions-of-the-past"
                  : "kafka/partitions-untold",
              ),
            },
          ],
  },
  "kafka/PartitionsOffline": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    explains: ["kafka/HasLastCopies", ...serverFindingCodes, "kafka/PartitionsLackReplicas"],
    checks: "states-its-cause",
    find: definePartitionRule(listOfflinePartitions, (snapshot, found) => ({
      ...describeOutage(snapshot, found),
      ...describeRefusedWrites(snapshot, found),
    })),
  },
  "kafka/PartitionsReadOnly": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    explains: [...serverFindingCodes, "kafka/PartitionsLackReplicas"],
    checks: "states-its-cause",
    find: definePartitionRule(listReadOnlyPartitions, describeOutage),
  },
  "kafka/PartitionsLackReplicas": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: ["replication-stops now"],
    explains: ["kafka/PartitionsAtMinimum"],
    checks: partitionsLackReplicasChecks,
    find: definePartitionRule(({ partitions }) => partitions.filter(({ lacking }) => lacking.length > 0)),
  },
  // Reports partitions whose in-sync replica count has fallen to exactly `min.insync.replicas`. A partition with all
  // replicas in sync is skipped, because being at the minimum is then a configuration choice and not a failure.
  "kafka/PartitionsAtMinimum": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: ["some-clients-refused on-failure"],
    checks: "states-its-cause",
    find: definePartitionRule(({ partitions }) =>
      partitions.filter((one) => one.lacking.length > 0 && !isOffline(one) && one.inSync.length === one.least),
    ),
  },
  "kafka/HasLastCopies": {
    level: "degraded",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: defineServerRule(({ nodeId, memberState }, { offline }) => {
      // Skip a working broker. If it holds the last copy of an offline partition, the cause can only be a failed log
      // directory, and the LogDirectoryFailed rule reports that.
      if (memberState.kind === "broker" || memberState.kind === "combined") return null;
      const own = offline.filter(({ eligible }) => eligible.includes(nodeId));
      return own.length === 0 ? null : { facts: summarizePartitionCountAndNames(own) };
    }),
  },
  "kafka/PartitionsShareRack": {
    level: "watch",
    kind: "placement",
    consequences: [],
    find: definePartitionRule(({ racks, layout }) => {
      const moving = layout?.from.moving;
      // Skip partitions that are being reassigned, because they temporarily have both their old and new replicas.
      return (racks?.crowded ?? []).filter(
        (one) => moving?.kind !== "value" || !moving.value.has(formatPartitionName(one)),
      );
    }),
  },
  "kafka/LeadersNotPreferred": {
    level: "watch",
    kind: "placement",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkAutomaticRebalance],
    find: definePartitionRule((snapshot) => {
      const found = listNonPreferredLeaders(snapshot);
      return found.length > maxNonPreferredShare * snapshot.partitions.length ? found : [];
    }),
  },
} satisfies FindingGroup<"kafka", KafkaSnapshot>;

/** Counts the in-sync replicas that are running. If none is, the partition is about to be reported as offline instead. */
function countLiveReplicas(partition: PartitionWithIsrStatus, downIds: ReadonlySet<number>): number {
  return listLiveInSyncReplicas(partition, downIds).length || partition.inSync.length;
}

/** Returns the parameters that adapt the meaning and the remedy of an outage to these partitions. */
function describeOutage(
  { layout, gone }: KafkaSnapshot,
  found: readonly PartitionWithIsrStatus[],
): DetectedProblem["facts"] {
  const topology: DetectedProblem["facts"] = found.some(({ topic }) => topic === offsetsTopic)
    ? { topology: "offsets" }
    : {};
  if (found.some(isOffline)) return topology;
  if (found.every(({ replicas, least }) => replicas.length < (least ?? 0))) return { ...topology, cause: "settings" };
  const running = new Set(layout?.brokers.map(({ id }) => id).filter((id) => !gone.has(id)));
  return found.every(({ replicas }) => replicas.every((id) => running.has(id)))
    ? { ...topology, cause: "lag" }
    : topology;
}

function isOffline({ leader }: PartitionWithIsrStatus): boolean {
  return leader < 0;
}

/**
 * Lists the offline partitions. While ZooKeeper is down no new leader is elected, so the metadata may still name a
 * leader that is down.
 */
function listOfflinePartitions({
  partitions,
  gone,
  zooKeeperOutage,
}: KafkaSnapshot): readonly PartitionWithIsrStatus[] {
  return partitions.filter((one) => isOffline(one) || (zooKeeperOutage === "lost" && gone.has(one.leader)));
}
