import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import {
  ValueUnavailableError,
  type KafkaCall,
  type KafkaResourceSelector,
  type Probe,
  type Readings,
} from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { createServiceManagerProbe, type ServiceManagerState } from "../../shared/control/service-manager";
import { createActivityProbe, type ProcessActivityStats } from "../../shared/process/process-activity";
import { buildLivenessScript, parseLiveness, type ProcessRunningState } from "../../shared/process/process-liveness";
import { createBlockedThreadsProbe, type BlockedThreads } from "../../shared/process/blocked-threads";
import { createDiskSpaceProbe, lacksDiskSizes, type LogDisks } from "../recovery/placement/disk-space";
import { clientFacingConfigKeys, parseClientFacingSettings, type ClientFacingSettings } from "./listeners";
import { buildKafkaRequest, buildControllerRequest, getLogDirectoryPaths, type KafkaMemberConfig } from "../settings";
import {
  type KafkaClusterMetadata,
  parseClusterMetadata,
  metadataResponseFields,
  type ControllerQuorum,
  parseQuorum,
  type Reassignments,
  parseReassignments,
  type TopicConfigs,
  parseTopicConfigs,
  type ReplicationThrottleSetting,
  parseThrottleRates,
  type LogDirectory,
  parseLogDirectories,
  type ClusterDescription,
  parseClusterDescription,
  type LocalQuorumState,
  parseLocalQuorumState,
  brokerResourceType,
  monitoredTopicSettingNames,
  throttleRateSettings,
} from "./parsers";
import {
  type ConsumerGroupListing,
  parseConsumerGroups,
  type PartitionOffsets,
  parseCommittedOffsets,
  parseEndOffsets,
  parseConsumerAssignments,
  parseServerSideAssignments,
  type ConsumerGroupAssignments,
  type CommittedOffsets,
} from "./group-parsers";
import {
  buildReadHighWatermarksScript,
  parseHighWatermarks,
  parseEligibleLeaders,
  type EligibleLeaders,
} from "./offline-parsers";
import { createDiskInspectionProbe, type LogDirectoryDiskState } from "./on-disk";
import {
  parseIdleProducers,
  parsePartitionTransactions,
  parseCoordinatorTransactions,
  type TransactionSeenByPartitionLeader,
  type TransactionSeenByCoordinator,
} from "./transaction-parsers";
import { createTrafficProbe, networkProbe, type SentBytesByInterface, type TrafficCounters } from "./traffic";
import { createProcessResourceUsageProbe, type ProcessResourceUsage } from "./usage";
import { parseVersions, type ServerVersions } from "./versions";
import { findZooKeeperOutage } from "../../shared/quorum/zookeeper-status";
import { createZooKeeperProbes, listZooKeeperServerStatuses } from "./zookeeper";

export interface KafkaProbes extends Readonly<Record<string, Probe<unknown>>> {
  /**
   * The `DescribeCluster` probe, which shows whether the server is serving. Every broker and controller answers it
   * without contacting other servers.
   */
  readonly served: Probe<ClusterDescription>;
  readonly layout: Probe<KafkaClusterMetadata>;
  readonly quorum: Probe<ControllerQuorum>;
  /**
   * The state of the controller quorum, requested through a broker, which forwards the request to the active
   * controller. Used if Evenkeel cannot query that controller directly.
   */
  readonly quorumByBroker: Probe<ControllerQuorum>;
  readonly moving: Probe<Reassignments>;
  readonly configs: Probe<TopicConfigs>;
  readonly rates: Probe<readonly ReplicationThrottleSetting[]>;
  readonly misadvertised: Probe<ClientFacingSettings>;
  readonly directories: Probe<readonly LogDirectory[]>;
  readonly groups: Probe<readonly ConsumerGroupListing[]>;
  /** The same list in every poll, because a rebalance can be over in seconds. */
  readonly groupStates: Probe<readonly ConsumerGroupListing[]>;
  readonly committed: Probe<CommittedOffsets>;
  readonly ends: Probe<PartitionOffsets>;
  /** The first offset that each partition still has. */
  readonly starts: Probe<PartitionOffsets>;
  /**
   * The partition assignments of groups that use client-side assignment. `assignedByBroker` covers groups that use
   * server-side assignment.
   */
  readonly assigned: Probe<ConsumerGroupAssignments>;
  readonly assignedByBroker: Probe<ConsumerGroupAssignments>;
  /** The open transactions that block `read_committed` consumers, as reported by the partition leaders. */
  readonly openWrites: Probe<readonly TransactionSeenByPartitionLeader[]>;
  readonly transactions: Probe<readonly TransactionSeenByCoordinator[]>;
  readonly idleProducers: Probe<ReadonlyMap<number, string>>;
  readonly eligible: Probe<EligibleLeaders>;
  /** The end offsets of this broker's replicas of leaderless partitions. */
  readonly ownEnds: Probe<PartitionOffsets>;
  /** The high watermarks that a stopped broker left in its checkpoint files. */
  readonly checkpoint: Probe<PartitionOffsets>;
  readonly versions: Probe<ServerVersions>;
  readonly usage: Probe<ProcessResourceUsage>;
  readonly blockedThreads: Probe<BlockedThreads>;
  readonly onDisk: Probe<readonly LogDirectoryDiskState[]>;
  readonly diskSpace: Probe<LogDisks>;
  readonly traffic: Probe<TrafficCounters>;
  readonly network: Probe<SentBytesByInterface>;
  readonly ownView: Probe<LocalQuorumState>;
  readonly liveness: Probe<ProcessRunningState>;
  readonly activity: Probe<ProcessActivityStats>;
  readonly serviceManager: Probe<ServiceManagerState>;
}

/** The threads that serve the requests of clients and followers. Older versions name them without `data-plane`. */
const requestThreadNames = ["data-plane-kafka", "kafka-request-handler"];

const requestTimeoutMs = 4_000;

const maxResponseBytes = 32 << 20;

const settingsIntervalMs = 30_000;

/**
 * The polling interval for consumer groups. It is long so that consumers that commit only once per batch do not appear
 * stalled.
 */
const groupsIntervalMs = 60_000;
const maxFollowedGroups = 1_000;

/** The Kafka transaction states in which a producer has no open transaction. */
const finishedTransactionStates = ["Empty", "CompleteCommit", "CompleteAbort"];
const idleProducerFields = { errorCode: {}, transactionStates: { transactionalId: {}, producerId: {} } };

/**
 * The client name and version sent in `ApiVersions` requests. Without them, Kafka does not report its feature versions.
 */
const clientIdentity = { clientSoftwareName: "evenkeel", clientSoftwareVersion: "1" };

/** Creates a placeholder for a probe that does not apply to this kind of server. */
function createInapplicableProbe<T>(reason: MessageCode): Probe<T> {
  return {
    ask: { kind: "read", script: ":" },
    everyMs: groupsIntervalMs,
    parse: () => {
      throw new ValueUnavailableError(createMessage(reason));
    },
  };
}

/** Builds a request for one broker's own settings, which no other broker can report. */
const buildBrokerConfigRequest = (nodeId: number, configurationKeys: readonly string[]) =>
  ({
    request: "DescribeConfigs",
    body: { resources: [{ resourceType: brokerResourceType, resourceName: String(nodeId), configurationKeys }] },
  }) as const;

const describeQuorumRequest = {
  request: "DescribeQuorum",
  body: { topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }] },
} as const;

const isAmongFirstBrokers = (count: number, { brokers }: KafkaClusterMetadata, nodeId: number): boolean =>
  brokers.slice(0, count).some(({ id }) => id === nodeId);

/**
 * Returns true if the broker has a failed log directory. Evenkeel inspects a broker's disks only in that case, because
 * during a recovery the inspection starts processes on the host at every poll.
 */
const hasFailedDirectory = ({ directories }: Readings<KafkaProbes>): boolean =>
  directories.kind === "value" && directories.value.some(({ hasFailed }) => hasFailed);

/** The host's network counters are read only as a substitute, if the broker has no source for its own counters. */
function createTrafficProbes(memberConfig: KafkaMemberConfig): Pick<KafkaProbes, "traffic" | "network"> {
  if (!memberConfig.settings.isBroker)
    return { traffic: createInapplicableProbe("kafka/no-broker"), network: createInapplicableProbe("kafka/no-broker") };
  const traffic = createTrafficProbe(memberConfig);
  return traffic === null
    ? { traffic: createInapplicableProbe("kafka/no-metrics-source"), network: networkProbe }
    : { traffic, network: createInapplicableProbe("kafka/has-metrics-source") };
}

function createKafkaProbe<T>(call: KafkaCall, parse: (text: string) => T): Probe<T> {
  return { ask: call, parse, deadlineMs: requestTimeoutMs, maxBytes: maxResponseBytes };
}

/** Returns a factory for broker-only probes that run at most once every `everyMs`. */
function createBrokerProbeFactory(memberConfig: KafkaMemberConfig, everyMs = 0) {
  return <T>(call: Parameters<typeof buildKafkaRequest>[1], parse: (text: string) => T): Probe<T> =>
    memberConfig.settings.isBroker
      ? { ...createKafkaProbe(buildKafkaRequest(memberConfig, call), parse), everyMs }
      : createInapplicableProbe("kafka/no-broker");
}

export function createKafkaProbes(memberConfig: KafkaMemberConfig): KafkaProbes {
  const { isBroker, usesZooKeeper, nodeId, configFile, control, port } = memberConfig.settings;
  const createBrokerProbe = createBrokerProbeFactory(memberConfig);
  const process = { name: "java", words: ["kafka.Kafka", configFile].filter((one) => one !== ""), control };
  const cluster = buildKafkaRequest(memberConfig, {
    request: "DescribeCluster",
    body: { endpointType: isBroker ? 1 : 2 },
  });
  return {
    served: createKafkaProbe(cluster, (text) => parseClusterDescription(text, usesZooKeeper)),
    layout: createBrokerProbe(
      { request: "Metadata", body: { topics: null, allowAutoTopicCreation: false }, wanted: metadataResponseFields },
      parseClusterMetadata,
    ),
    moving: createBrokerProbe({ request: "ListPartitionReassignments", body: { topics: null } }, parseReassignments),
    configs: createConfigsProbe(memberConfig),
    misadvertised: {
      ...createBrokerProbeFactory(memberConfig, settingsIntervalMs)(
        buildBrokerConfigRequest(nodeId, clientFacingConfigKeys),
        parseClientFacingSettings,
      ),
      asked: "in-cycles",
    },
    ...createZooKeeperProbes(memberConfig),
    rates: createBrokerProbe(buildBrokerConfigRequest(nodeId, throttleRateSettings), parseThrottleRates),
    directories: createBrokerProbe({ request: "DescribeLogDirs", body: { topics: null } }, parseLogDirectories),
    ...createClientProbes(memberConfig),
    ...createOfflineProbes(memberConfig),
    ...createControllerProbes(memberConfig),
    quorumByBroker: {
      ...createBrokerProbe(describeQuorumRequest, parseQuorum),
      // Ask at most two brokers for the state of the controller quorum, because all brokers forward the request to the
      // same controller. To avoid a timeout, ask a broker only if its reassignment query (`moving`) succeeded, which
      // shows that it can reach a controller.
      isNeeded: ({ layout, moving }: Readings<KafkaProbes>) =>
        !usesZooKeeper &&
        moving.kind === "value" &&
        layout.kind === "value" &&
        isAmongFirstBrokers(2, layout.value, nodeId),
    },
    versions: {
      ...createKafkaProbe(
        buildKafkaRequest(memberConfig, { request: "ApiVersions", body: clientIdentity }),
        parseVersions,
      ),
      everyMs: settingsIntervalMs,
    },
    onDisk: isBroker
      ? { ...createDiskInspectionProbe(memberConfig), isNeeded: hasFailedDirectory }
      : createInapplicableProbe("kafka/no-broker"),
    diskSpace: {
      ...createDiskSpaceProbe(memberConfig),
      isNeeded: ({ directories }: Readings<KafkaProbes>) => lacksDiskSizes(directories),
    },
    ...createTrafficProbes(memberConfig),
    liveness: { ask: { kind: "read", script: buildLivenessScript(process) }, parse: parseLiveness },
    usage: createProcessResourceUsageProbe(process),
    blockedThreads: isBroker
      ? createBlockedThreadsProbe(process, requestThreadNames)
      : createInapplicableProbe("kafka/no-broker"),
    activity: createActivityProbe(process, port),
    serviceManager: createServiceManagerProbe(control),
  };
}

/**
 * Creates the topic settings probe, which is skipped while ZooKeeper is down. A broker reads these settings from
 * ZooKeeper, so each request would block one of its few request threads.
 */
function createConfigsProbe(memberConfig: KafkaMemberConfig): Probe<TopicConfigs> {
  const probe = createBrokerProbeFactory(memberConfig, settingsIntervalMs)(
    { request: "DescribeConfigs", body: {}, ofEvery: { topic: monitoredTopicSettingNames } },
    parseTopicConfigs,
  );
  if (!memberConfig.settings.usesZooKeeper) return probe;
  return {
    ...probe,
    isNeeded: (others) => findZooKeeperOutage(listZooKeeperServerStatuses(memberConfig, others)) === null,
  };
}

/** Creates the probes for consumer groups and transactions. */
function createClientProbes(memberConfig: KafkaMemberConfig) {
  const { nodeId } = memberConfig.settings;
  const createSlowProbe = createBrokerProbeFactory(memberConfig, groupsIntervalMs);
  const ofEvery = <T>(
    request: KafkaCall["request"],
    list: KafkaResourceSelector,
    parse: (text: string) => T,
  ): Probe<T> => createSlowProbe({ request, body: {}, ofEvery: list }, parse);
  return {
    groups: createSlowProbe({ request: "ListGroups", body: {} }, parseConsumerGroups),
    groupStates: {
      ...createBrokerProbeFactory(memberConfig)({ request: "ListGroups", body: {} }, parseConsumerGroups),
      asked: "in-cycles" as const,
      isNeeded: ({ served, groups }: Readings<KafkaProbes>) =>
        served.kind === "value" &&
        groups.kind === "value" &&
        groups.value.length > 0 &&
        groups.value.length <= maxFollowedGroups,
    },
    committed: ofEvery("OffsetFetch", { group: "all" }, parseCommittedOffsets),
    assigned: ofEvery("DescribeGroups", { group: "classic" }, parseConsumerAssignments),
    assignedByBroker: ofEvery("ConsumerGroupDescribe", { group: "consumer" }, parseServerSideAssignments),
    ends: ofEvery("ListOffsets", { partitionLedBy: nodeId }, parseEndOffsets),
    starts: ofEvery("ListOffsets", { partitionLedBy: nodeId, isStart: true }, parseEndOffsets),
    openWrites: ofEvery("DescribeProducers", { partitionHeldBackOn: nodeId }, parsePartitionTransactions),
    transactions: ofEvery("DescribeTransactions", { transaction: "unfinished" }, parseCoordinatorTransactions),
    idleProducers: createSlowProbe(
      { request: "ListTransactions", body: { stateFilters: finishedTransactionStates }, wanted: idleProducerFields },
      parseIdleProducers,
    ),
  };
}

/** Creates the probes for leaderless partitions. They send no Kafka requests while every partition has a leader. */
function createOfflineProbes(
  memberConfig: KafkaMemberConfig,
): Pick<KafkaProbes, "eligible" | "ownEnds" | "checkpoint"> {
  const { nodeId } = memberConfig.settings;
  const createOfflineProbe = <T>(
    request: KafkaCall["request"],
    parse: (text: string) => T,
    isNeeded: (reportedLayout: KafkaClusterMetadata) => boolean,
  ): Probe<T> => ({
    ...createBrokerProbeFactory(memberConfig, settingsIntervalMs)(
      { request, body: {}, ofEvery: { partition: "offline" } },
      parse,
    ),
    isNeeded: ({ layout }: Readings<KafkaProbes>) => layout.kind === "value" && isNeeded(layout.value),
  });
  return {
    // Request the eligible leaders from only three brokers, because the request is expensive and all brokers return the
    // same result.
    eligible: createOfflineProbe(
      "DescribeTopicPartitions",
      parseEligibleLeaders,
      (reportedLayout) =>
        isAmongFirstBrokers(3, reportedLayout, nodeId) && reportedLayout.partitions.some(({ leader }) => leader < 0),
    ),
    ownEnds: createOfflineProbe("ListOffsets", parseEndOffsets, ({ partitions }) =>
      partitions.some(({ leader, replicas }) => leader < 0 && replicas.includes(nodeId)),
    ),
    checkpoint: {
      ask: { kind: "read", script: buildReadHighWatermarksScript(getLogDirectoryPaths(memberConfig)) },
      parse: parseHighWatermarks,
      everyMs: groupsIntervalMs,
      // Read the offset checkpoint file only if the broker is stopped. A hung broker may have a hung disk, which would
      // block the SSH shell.
      isNeeded: ({ liveness }: Readings<KafkaProbes>) =>
        memberConfig.settings.isBroker && liveness.kind === "value" && liveness.value.kind === "not-running",
    },
  };
}

function createControllerProbes(memberConfig: KafkaMemberConfig): Pick<KafkaProbes, "quorum" | "ownView"> {
  const { controllerPort, dataDirectory } = memberConfig.settings;
  if (controllerPort === 0)
    return {
      quorum: createInapplicableProbe("kafka/no-controller"),
      ownView: createInapplicableProbe("kafka/no-controller"),
    };
  const state = quoteShellArgs([`${dataDirectory}/__cluster_metadata-0/quorum-state`]);
  const script = `line=; [ -r ${state} ] && read -r line <${state}; [ "$line" ] && echo "$line" || echo closed`;
  return {
    quorum: createKafkaProbe(buildControllerRequest(memberConfig, describeQuorumRequest), parseQuorum),
    ownView: { ask: { kind: "read", script }, parse: parseLocalQuorumState },
  };
}
