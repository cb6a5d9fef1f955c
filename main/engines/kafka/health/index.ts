import type { FindingCode, AffectedResource } from "../../../../contract/model/health";
import { createMessage } from "../../../../contract/i18n/message";
import type { DetectedProblem, FindingRule } from "../../api/rules";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import {
  createMemberHealthRuleFactory,
  createProbeFailureRule,
  createDiffersFromMajorityRule,
} from "../../shared/health/member-rule";
import { formatPartitionName } from "../readings/parsers";
import { listFailedLogDirectories } from "../directories";
import { brokerAddressRules } from "./addresses";
import { consumerGroupRules } from "./groups";
import { availabilityHealthRules, offsetsTopic } from "./service";
import { configurationHealthRules } from "./setup";
import { stalledWritesRule } from "./stalled-writes";
import { listLiveInSyncReplicas, type PartitionWithIsrStatus } from "../partitions";
import { maxDiskUsageShare } from "../placement/placement";
import { kafkaQuorumAdapter, listPossibleActiveControllers, listQuorumResponseIds } from "../quorum";
import {
  listControllers,
  getPartitionCounts,
  getServerName,
  listNonPreferredLeaders,
  type KafkaSnapshot,
  type KafkaServer,
} from "../snapshot";
import { findLeftoverThrottle } from "../placement/throttle";
import {
  formatTruncatedList,
  summarizePartitionCountAndNames,
  isCanaryPartition,
  isUserPartition,
} from "../name-lists";

type Rule = FindingRule<KafkaSnapshot>;

const cluster: AffectedResource = { kind: "cluster" };
/**
 * Evenkeel warns if more than this fraction of partitions is not led by the preferred leader. The value matches the
 * default of Kafka's `leader.imbalance.per.broker.percentage`.
 */
const maxNonPreferredShare = 0.1;
const diskDegradedShare = 0.95;
const openFilesWatchShare = 0.8;
const joinServerNames = (servers: readonly KafkaServer[]): string => servers.map(({ member }) => member).join(", ");
const defineServerRule = createMemberHealthRuleFactory<
  "served" | "liveness" | "directories" | "usage",
  KafkaServer,
  KafkaSnapshot
>(({ servers }) => servers, "served");

/**
 * Defines a health rule that checks the partitions in the cluster metadata. The resulting alert names the first few
 * affected partitions.
 */
function definePartitionRule(
  code: FindingCode,
  selectPartitions: (snapshot: KafkaSnapshot) => readonly PartitionWithIsrStatus[],
): Rule {
  const isOutage = code === "kafka/PartitionsOffline" || code === "kafka/PartitionsReadOnly";
  return {
    code,
    find: (snapshot): readonly DetectedProblem[] => {
      const found = selectPartitions(snapshot);
      if (found.length === 0 || snapshot.layout === null) return [];
      // The canary's topic alone is named only to explain why its writes fail.
      if (!isOutage && found.every(isCanaryPartition)) return [];
      return [
        {
          subject: cluster,
          facts: {
            ...summarizePartitionCountAndNames(found),
            ...(isOutage && describeOutage(snapshot, found)),
            ...(code === "kafka/PartitionsOffline" && describeRefusedWrites(snapshot, found)),
          },
          evidence: [snapshot.layout.from.layout.evidence.id],
        },
      ];
    },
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

export const kafkaHealthRules: readonly Rule[] = [
  {
    code: "kafka/NoQuorum",
    find: (snapshot) => {
      const controllers = listControllers(snapshot);
      // Check that a majority of controllers is alive instead of trusting the reported leader. A leader keeps its role
      // for several seconds after losing its majority, and indefinitely before Kafka 3.7.
      const voters = snapshot.quorum?.voters ?? [];
      const hasMajority =
        snapshot.quorum !== null &&
        (voters.length === 0 || voters.filter(({ id }) => !snapshot.gone.has(id)).length * 2 > voters.length);
      if (hasMajority || controllers.length === 0) return [];
      const downControllers = controllers.filter(
        ({ memberState }) => memberState.kind === "stopped" || memberState.kind === "hung",
      );
      const seen = {
        subject: cluster,
        facts: { controllers: controllers.length, gone: joinServerNames(downControllers) },
        evidence: controllers.map(({ quorum }) => quorum.evidence.id),
      };
      const unknown = snapshot.quorum === null ? listPossibleActiveControllers(snapshot) : [];
      return unknown.length === 0
        ? [seen]
        : [{ ...seen, unconfirmedReason: createMessage("kafka/controllers-unread", { members: unknown.join(", ") }) }];
    },
  },
  createDiffersFromMajorityRule("kafka/OfAnotherCluster", ({ servers }) =>
    servers.flatMap(({ member, served }) =>
      served.kind === "value" ? [{ member, says: served.value.clusterId, evidence: served.evidence.id }] : [],
    ),
  ),
  {
    code: "kafka/PartitionsNotTold",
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
  definePartitionRule("kafka/PartitionsOffline", listOfflinePartitions),
  definePartitionRule("kafka/PartitionsReadOnly", listReadOnlyPartitions),
  definePartitionRule("kafka/PartitionsLackReplicas", ({ partitions }) =>
    partitions.filter(({ lacking }) => lacking.length > 0),
  ),
  // Reports partitions whose in-sync replica count has fallen to exactly `min.insync.replicas`. A partition with all
  // replicas in sync is skipped, because being at the minimum is then a configuration choice and not a failure.
  definePartitionRule("kafka/PartitionsAtMinimum", ({ partitions }) =>
    partitions.filter((one) => one.lacking.length > 0 && !isOffline(one) && one.inSync.length === one.least),
  ),
  defineServerRule("kafka/HasLastCopies", ({ nodeId, memberState }, { offline }) => {
    // Skip a working broker. If it holds the last copy of an offline partition, the cause can only be a failed log
    // directory, and the LogDirectoryFailed rule reports that.
    if (memberState.kind === "broker" || memberState.kind === "combined") return null;
    const own = offline.filter(({ eligible }) => eligible.includes(nodeId));
    return own.length === 0 ? null : { facts: summarizePartitionCountAndNames(own) };
  }),
  definePartitionRule("kafka/PartitionsShareRack", ({ racks, layout }) => {
    const moving = layout?.from.moving;
    // Skip partitions that are being reassigned, because they temporarily have both their old and new replicas.
    return (racks?.crowded ?? []).filter(
      (one) => moving?.kind !== "value" || !moving.value.has(formatPartitionName(one)),
    );
  }),
  definePartitionRule("kafka/LeadersNotPreferred", (snapshot) => {
    const found = listNonPreferredLeaders(snapshot);
    return found.length > maxNonPreferredShare * snapshot.partitions.length ? found : [];
  }),
  defineServerRule("kafka/ServerStopped", ({ memberState }) =>
    memberState.kind === "stopped" ? { of: "liveness" } : null,
  ),
  defineServerRule("kafka/ServerHung", ({ memberState }) =>
    memberState.kind === "hung" && "pid" in memberState ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
  ),
  defineServerRule("kafka/BrokerFenced", ({ memberState }) => (memberState.kind === "fenced" ? {} : null)),
  {
    code: "kafka/ServerNotRead",
    find: ({ servers }) =>
      listMembersInUnknownState(servers).map(({ member, memberState, served }) => ({
        subject: { kind: "member", member },
        facts: { member },
        evidence: [served.evidence.id],
        unconfirmedReason: "reason" in memberState ? memberState.reason : createMessage("kafka/partitions-untold"),
      })),
  },
  createProbeFailureRule("kafka/ServerPartlyRead", ({ servers }) =>
    servers
      .filter(({ memberState }) => ["broker", "combined", "fenced"].includes(memberState.kind))
      .map(({ member, memberConfig, layout, directories, configs, moving, groupReadings, openWrites }) => ({
        member,
        readings: [
          layout,
          directories,
          configs,
          // Report a failure of the reassignment query (`moving`) only in KRaft mode. In ZooKeeper mode, only the
          // controller answers that query, so it is expected to fail on other brokers.
          ...(memberConfig.settings.usesZooKeeper ? [] : [moving]),
          ...groupReadings,
          // Include the query for open transactions (`openWrites`) only if the broker rejected it. If the broker did
          // not respond at all, the failed query for end offsets already reports that.
          ...(openWrites.kind === "not-there" ? [openWrites] : []),
        ],
      })),
  ),
  {
    code: "kafka/ControllersBehind",
    find: (snapshot) => {
      const voters = snapshot.quorum?.voters ?? [];
      const close = new Set(kafkaQuorumAdapter.inSync(snapshot).map(({ member }) => member));
      // Ignore running controllers whose lag is unknown, because Kafka before 3.3 does not report it.
      const behind = voters
        .filter(({ id, behindMs }) => behindMs !== null || snapshot.gone.has(id))
        .map(({ id }) => getServerName(snapshot, id))
        .filter((name) => !close.has(name));
      if (behind.length === 0) return [];
      const evidence = listQuorumResponseIds(snapshot);
      return [{ subject: cluster, facts: { members: behind.join(", "), voters: voters.length }, evidence }];
    },
  },
  defineServerRule("kafka/LogDirectoryFailed", (server) => {
    const failed = listFailedLogDirectories(server).map(({ path }) => path);
    return failed.length === 0 ? null : { facts: { directories: failed.join(", ") }, of: "directories" };
  }),
  defineServerRule("kafka/LogDirectoryFull", ({ directories }) => {
    const shares = (directories.kind === "value" ? directories.value : []).flatMap(({ path, disk }) =>
      disk === null ? [] : [{ path, used: 1 - disk.freeBytes / disk.totalBytes, freeBytes: disk.freeBytes }],
    );
    const [fullest] = shares.sort((one, other) => other.used - one.used);
    if (fullest === undefined || fullest.used < maxDiskUsageShare) return null;
    const { path, freeBytes, used } = fullest;
    return { facts: { path, freeBytes }, level: used < diskDegradedShare ? "watch" : "degraded", of: "directories" };
  }),
  defineServerRule("kafka/BrokerEmpty", ({ memberState, nodeId }, snapshot) => {
    const { layout, partitions } = snapshot;
    const serves = memberState.kind === "broker" || memberState.kind === "combined";
    // Skip a new cluster, which has too few partitions to give every broker one.
    if (!serves || layout === null || partitions.length < layout.brokers.length) return null;
    return getPartitionCounts(snapshot, nodeId).replicas === 0 ? {} : null;
  }),
  {
    code: "kafka/ThrottleLeft",
    find: (snapshot) => {
      const left = findLeftoverThrottle(snapshot);
      if (left === null || snapshot.layout === null) return [];
      const { topics, bytesPerSecond } = left;
      const params = { count: topics.length, topics: formatTruncatedList(topics), bytesPerSecond };
      return [{ subject: cluster, facts: params, evidence: [snapshot.layout.from.configs.evidence.id] }];
    },
  },
  defineServerRule("kafka/FilesNearLimit", ({ usage }) => {
    if (usage.kind !== "value") return null;
    const { openFiles, maxFiles } = usage.value;
    return openFiles < openFilesWatchShare * maxFiles ? null : { facts: { openFiles, maxFiles }, of: "usage" };
  }),
  ...availabilityHealthRules,
  stalledWritesRule,
  ...configurationHealthRules,
  ...brokerAddressRules,
  ...consumerGroupRules,
  defineServerRule("kafka/KeepsRestarting", (server) => (server.keepsRestarting ? { of: "liveness" } : null)),
];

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
