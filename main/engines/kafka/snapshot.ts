import type { Reachability } from "../../../contract/model/health";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Reading } from "../../remote/probe/probe";
import type { MemberProbeResults } from "../api/member";
import type { ServiceManagerState } from "../shared/control/service-manager";
import { classifyUnresponsiveMember, type UnresponsiveMemberState } from "../shared/process/member-process";
import { isCrashLooping, type ProcessRunningState } from "../shared/process/process-liveness";
import { findMajorityValue, findMostReportedValue } from "../shared/majority";
import { compareVersionToBound } from "../shared/versions";
import type { LogDisks } from "./recovery/placement/disk-space";
import { countWrittenMessages, type PartitionOffsets, type CommittedOffsets } from "./reading/group-parsers";
import { listConsumerGroups, listCurrentGroupStates, type ConsumerGroup } from "./model/groups";
import { isSamePartition, formatPartitionName } from "./reading/parsers";
import type { ClientFacingSettings } from "./reading/listeners";
import { listLeaderlessPartitions, type OfflinePartition } from "./model/offline";
import type { LogDirectoryDiskState } from "./reading/on-disk";
import {
  countPartitionsPerBroker,
  emptyPartitionCounts,
  type BrokerPartitionCounts,
  type PartitionWithIsrStatus,
} from "./model/partitions";
import type { BlockedThreads } from "../shared/process/blocked-threads";
import type { KafkaProbes } from "./reading/probes";
import type {
  TopicConfigs,
  KafkaClusterMetadata,
  LogDirectory,
  Reassignments,
  LocalQuorumState,
  ControllerQuorum,
  ClusterDescription,
  ReplicationThrottleSetting,
} from "./reading/parsers";
import { trackRejoins, type RejoinHistory } from "./model/rejoins";
import { computeRackDistribution, type RackDistribution } from "./recovery/placement/racks";
import type { KafkaMemberConfig, kafkaSettings } from "./settings";
import { formatTruncatedList } from "./model/name-lists";
import type { TransactionSeenByPartitionLeader } from "./reading/transaction-parsers";
import { listOpenTransactions, type OpenTransaction } from "./model/transactions";
import type { SentBytesByInterface, TrafficCounters } from "./reading/traffic";
import { computeRatePerSecond, computeDiskReadDelta, type ProcessResourceUsage } from "./reading/usage";
import type { ServerVersions } from "./reading/versions";
import { findZooKeeperOutage } from "../shared/quorum/zookeeper-status";
import { listZooKeeperServerStatuses, type ZooKeeperServerStatus } from "./reading/zookeeper";

/**
 * The current state of a server. A fenced broker is running and responding, but the controllers have taken it out of
 * service.
 */
export type KafkaServerState =
  | { readonly kind: "broker" | "controller" | "combined" | "fenced" }
  | UnresponsiveMemberState;

export interface KafkaServer {
  readonly memberConfig: KafkaMemberConfig;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly memberState: KafkaServerState;
  readonly nodeId: number;
  readonly served: Reading<ClusterDescription>;
  readonly layout: Reading<KafkaClusterMetadata>;
  readonly quorum: Reading<ControllerQuorum>;
  readonly quorumByBroker: Reading<ControllerQuorum>;
  readonly moving: Reading<Reassignments>;
  readonly configs: Reading<TopicConfigs>;
  readonly rates: Reading<readonly ReplicationThrottleSetting[]>;
  /**
   * True if a partition reassignment was in progress at the previous poll, or if that poll could not read the list of
   * reassignments.
   */
  readonly wasMoving: boolean;
  readonly misadvertised: Reading<ClientFacingSettings>;
  /** The result of listing the consumer groups, and the last earlier result that succeeded, or else the first failure. */
  readonly groupLists: { readonly now: Reading<unknown>; readonly before: Reading<unknown> | undefined };
  readonly zooKeepers: readonly ZooKeeperServerStatus[];
  readonly directories: Reading<readonly LogDirectory[]>;
  readonly onDisk: Reading<readonly LogDirectoryDiskState[]>;
  readonly groupReadings: readonly Reading<unknown>[];
  readonly openWrites: Reading<readonly TransactionSeenByPartitionLeader[]>;
  readonly transactionReadings: readonly Reading<unknown>[];
  readonly ends: Reading<PartitionOffsets>;
  /**
   * The rate of messages written to the partitions that this broker leads. Null until the broker has been polled twice.
   */
  readonly messagesPerSecond: number | null;
  readonly usage: Reading<ProcessResourceUsage>;
  readonly blockedThreads: Reading<BlockedThreads>;
  readonly diskReadBytesPerSecond: number | null;
  readonly diskSpace: Reading<LogDisks>;
  readonly traffic: Reading<TrafficCounters>;
  readonly network: Reading<SentBytesByInterface>;
  /** The previous readings, which give the traffic rates and show whether a difference in metadata or a wait for the disk lasts. */
  readonly previous:
    | Pick<ServerReadings["readings"], "traffic" | "ends" | "network" | "directories" | "layout" | "blockedThreads">
    | undefined;
  readonly versions: Reading<ServerVersions>;
  readonly ownView: Reading<LocalQuorumState>;
  readonly liveness: Reading<ProcessRunningState>;
  readonly serviceManager: Reading<ServiceManagerState>;
  readonly keepsRestarting: boolean;
}

export interface KafkaSnapshot {
  readonly servers: readonly KafkaServer[];
  /**
   * The quorum as described by the active controller with the highest epoch. Null if no active controller was observed.
   */
  readonly quorum: ControllerQuorum | null;
  /**
   * The active brokers (`brokers`), and the server whose metadata they were read from (`from`). Null if no broker's
   * metadata is up to date with the active controller.
   */
  readonly layout: { readonly brokers: KafkaClusterMetadata["brokers"]; readonly from: KafkaServer } | null;
  readonly zooKeeperOutage: ReturnType<typeof findZooKeeperOutage>;
  /**
   * The IDs of servers confirmed to be stopped or hung. Kafka lists them as in sync for a few more seconds, so checks
   * must exclude them.
   */
  readonly gone: ReadonlySet<number>;
  readonly partitions: readonly PartitionWithIsrStatus[];
  readonly offline: readonly OfflinePartition[];
  readonly racks: RackDistribution | null;
  readonly held: ReadonlyMap<number, BrokerPartitionCounts>;
  readonly groups: readonly ConsumerGroup[];
  readonly rejoins: ReadonlyMap<string, RejoinHistory>;
  readonly transactions: readonly OpenTransaction[];
}

type ServerReadings = MemberProbeResults<typeof kafkaSettings, KafkaProbes>;

export function buildKafkaSnapshot(members: readonly ServerReadings[]): KafkaSnapshot {
  const quorum = findLatestQuorum(members);
  const zooKeeperOutage =
    quorum === null
      ? findZooKeeperOutage(
          members.flatMap(({ memberConfig, readings }) => listZooKeeperServerStatuses(memberConfig, readings)),
        )
      : null;
  const reported =
    quorum === null
      ? (findZooKeeperModeLayout(members) ?? (zooKeeperOutage === "lost" ? findFrozenLayout(members) : null))
      : selectCurrentLayout(members, quorum);
  const inService = reported === null ? null : new Set(reported.layout.brokers.map(({ id }) => id));
  const servers = members.map((one) => buildServer(one, inService));
  const from = servers.find(({ member }) => member === reported?.member);
  const partitions = from === undefined || reported === null ? [] : evaluatePartitions(reported.layout, from);
  const downIds = new Set(
    servers.filter(({ memberState }) => ["stopped", "hung"].includes(memberState.kind)).map(({ nodeId }) => nodeId),
  );
  // Ignore fenced brokers, which keep reporting groups and end offsets that have since moved to other brokers.
  const serving = members.filter(({ memberConfig }) => inService?.has(memberConfig.settings.nodeId) ?? true);
  const groups = listConsumerGroups(serving);
  const nowMs = members[0]?.readings.served.evidence.takenAt ?? 0;
  return {
    servers,
    gone: downIds,
    quorum,
    zooKeeperOutage,
    layout: reported === null || from === undefined ? null : { brokers: reported.layout.brokers, from },
    partitions,
    offline: listLeaderlessPartitions(members, partitions, inService ?? new Set()),
    racks: reported === null ? null : computeRackDistribution(reported.layout.brokers, partitions, downIds),
    held: countPartitionsPerBroker(partitions, inService ?? new Set(), downIds),
    groups,
    rejoins: trackRejoins(members[0]?.memory, groups, listCurrentGroupStates(serving), nowMs),
    transactions: listOpenTransactions(serving, inService, partitions),
  };
}

function findLatestQuorum(members: readonly ServerReadings[]): ControllerQuorum | null {
  const reported = [
    ...members.map(({ readings }) => readings.quorum),
    ...members.map(({ readings }) => readings.quorumByBroker),
  ].flatMap((one) => (one.kind === "value" ? [one.value] : []));
  return reported.sort((one, other) => other.epoch - one.epoch)[0] ?? null;
}

/**
 * A broker's metadata is ignored if it lags the active controller by more than this. A broker cut off from the
 * controllers keeps reporting every replica as in sync.
 */
const maxMetadataLagMs = 30_000;
/** A server counts as caught up if its metadata lags the active controller by at most this much. */
export const normalMetadataLagMs = 2_000;
/**
 * The number of brokers whose metadata is compared on each poll. A single broker may be wrong, and comparing all
 * brokers of a large cluster is too slow.
 */
const maxComparedBrokers = 3;

/**
 * Chooses which broker's cluster metadata to trust. Among the first few brokers that are caught up with the active
 * controller, it picks the metadata that most of them report. If no broker is caught up, it picks the broker with the
 * least lag, up to `maxMetadataLagMs`.
 */
function selectCurrentLayout(
  members: readonly ServerReadings[],
  { read }: ControllerQuorum,
): { readonly member: string; readonly layout: KafkaClusterMetadata } | null {
  const reported = members.flatMap(({ memberConfig, readings: { layout } }) => {
    const behindMs = read.get(memberConfig.settings.nodeId) ?? Infinity;
    return layout.kind === "value" && behindMs <= maxMetadataLagMs
      ? [{ member: memberConfig.member, layout: layout.value, behindMs }]
      : [];
  });
  const upToDate = reported.filter(({ behindMs }) => behindMs <= normalMetadataLagMs).slice(0, maxComparedBrokers);
  if (upToDate.length === 0) return reported.sort((one, other) => one.behindMs - other.behindMs)[0] ?? null;
  const findFirstMatchingIndex = ({ layout }: (typeof upToDate)[number]): number =>
    upToDate.findIndex((one) => isSameLayout(one.layout, layout));
  return findMostReportedValue(
    upToDate.map((replicaState) => ({
      says: replicaState,
      text: String(findFirstMatchingIndex(replicaState)),
      epoch: 0,
    })),
  );
}

/**
 * Returns the cluster metadata reported by the controller broker in ZooKeeper mode. A broker counts as the controller
 * only if it names itself and most responding brokers agree.
 */
function findZooKeeperModeLayout(members: readonly ServerReadings[]): ReturnType<typeof selectCurrentLayout> {
  const brokers = members.filter(({ memberConfig }) => memberConfig.settings.usesZooKeeper);
  const getReportedController = ({ readings: { served } }: ServerReadings): readonly string[] =>
    served.kind === "value" ? [String(served.value.leader)] : [];
  const named = findMajorityValue(brokers.flatMap(getReportedController));
  const controller = brokers.find(
    (one) => String(one.memberConfig.settings.nodeId) === named && getReportedController(one)[0] === named,
  );
  const layout = controller?.readings.layout;
  return controller === undefined || layout?.kind !== "value"
    ? null
    : { member: controller.memberConfig.member, layout: layout.value };
}

/**
 * Returns the cluster metadata of any responding broker, for use while ZooKeeper is down. Leaders cannot change without
 * ZooKeeper, so this is what clients see.
 */
function findFrozenLayout(members: readonly ServerReadings[]): ReturnType<typeof selectCurrentLayout> {
  return (
    members.flatMap(({ memberConfig: { member }, readings: { layout } }) =>
      layout.kind === "value" ? [{ member, layout: layout.value }] : [],
    )[0] ?? null
  );
}

/**
 * Returns true if ZooKeeper confirms that the snapshot's metadata comes from the current controller. A broker's own
 * claim is not enough: a controller that has lost its ZooKeeper session keeps claiming the role and serves stale
 * metadata.
 */
export function isControllerConfirmedByZooKeeper({ layout, zooKeeperOutage }: KafkaSnapshot): boolean {
  const isNamed = ({ controller }: ZooKeeperServerStatus): boolean =>
    controller?.kind === "value" && controller.value === layout?.from.nodeId;
  return zooKeeperOutage === null && layout !== null && layout.from.zooKeepers.some(isNamed);
}

export function usesZooKeeper({ servers, quorum }: KafkaSnapshot): boolean {
  // A cluster with a KRaft quorum is not in ZooKeeper mode, even if a retired ZooKeeper-mode broker remains in the
  // inventory after a migration.
  return quorum === null && servers.some(({ memberConfig }) => memberConfig.settings.usesZooKeeper);
}

function isSameLayout(one: KafkaClusterMetadata, other: KafkaClusterMetadata): boolean {
  return (
    one.partitions.length === other.partitions.length &&
    one.partitions.every((partition, at) => isSamePartition(partition, other.partitions[at])) &&
    JSON.stringify(one.brokers) === JSON.stringify(other.brokers)
  );
}

function evaluatePartitions(
  { partitions }: KafkaClusterMetadata,
  { moving, configs, versions }: KafkaServer,
): readonly PartitionWithIsrStatus[] {
  const isCapped = versions.kind !== "value" || compareVersionToBound(versions.value.release, "3.7") !== -1;
  const adding = moving.kind === "value" ? moving.value : new Map<string, readonly number[]>();
  const least = configs.kind === "value" ? configs.value.leastInSync : new Map<string, number>();
  return partitions.map((partition) => {
    const { topic, index, leader, replicas, inSync } = partition;
    const added = adding.size === 0 ? [] : (adding.get(formatPartitionName(partition)) ?? []);
    const lacking = replicas.filter((id) => !inSync.includes(id) && !added.includes(id));
    const configuredMinIsr = least.get(topic);
    // Since Kafka 3.7, `min.insync.replicas` is capped at the partition's replica count.
    const needed =
      configuredMinIsr === undefined ? null : Math.min(configuredMinIsr, isCapped ? replicas.length : Infinity);
    // Copy the fields individually, because an object spread is several times slower for tens of thousands of
    // partitions.
    return { topic, index, leader, replicas, inSync, lacking, least: needed };
  });
}

function buildServer(
  { memberConfig, reachability, readings, previous }: ServerReadings,
  inService: ReadonlySet<number> | null,
): KafkaServer {
  return {
    memberConfig,
    member: memberConfig.member,
    node: memberConfig.node,
    reachability,
    memberState: computeServerState(memberConfig, readings, previous, inService),
    nodeId: memberConfig.settings.nodeId,
    ...readings,
    previous,
    zooKeepers: listZooKeeperServerStatuses(memberConfig, readings),
    groupLists: { now: readings.groups, before: previous?.groups },
    wasMoving: previous?.moving.kind !== "value" || previous.moving.value.size > 0,
    groupReadings: [
      readings.groups,
      exposeDeniedGroups(readings.committed),
      readings.ends,
      readings.assigned,
      readings.assignedByBroker,
    ],
    transactionReadings: [readings.openWrites, readings.transactions, readings.idleProducers],
    messagesPerSecond: computeRatePerSecond(previous?.ends, readings.ends, countWrittenMessages),
    diskReadBytesPerSecond: computeRatePerSecond(previous?.usage, readings.usage, computeDiskReadDelta),
    keepsRestarting: isCrashLooping(previous?.liveness, readings.liveness),
  };
}

/**
 * Turns the result of the committed offsets query into a failure if access to any consumer group was denied, so that
 * the user sees the denial. Lag calculations use the original result, which still has the other groups' offsets.
 */
function exposeDeniedGroups(committed: Reading<CommittedOffsets>): Reading<unknown> {
  if (committed.kind !== "value" || committed.value.denied.length === 0) return committed;
  const reason = createMessage("kafka/groups-denied", { groups: formatTruncatedList(committed.value.denied) });
  return { kind: "not-there", reason, evidence: committed.evidence };
}

/**
 * Returns true if the response to `DescribeQuorum` shows that the server is a working controller. `DescribeCluster`
 * cannot be relied on here: a controller answers it only if Kafka is 3.7 or newer, the upgrade is finalized, and the
 * user has the ALTER permission.
 */
function isRespondingAsController(quorum: Reading<ControllerQuorum>): boolean {
  return quorum.kind === "value" || quorum.reason.code === "kafka/not-leading";
}

function computeServerState(
  { member, settings }: KafkaMemberConfig,
  { served, quorum, liveness, activity }: ServerReadings["readings"],
  previous: ServerReadings["previous"],
  inService: ReadonlySet<number> | null,
): KafkaServerState {
  const isDeclined =
    served.kind !== "value" && ["wire/request-unknown", "kafka/answered-error"].includes(served.reason.code);
  if (isDeclined && !settings.isBroker && isRespondingAsController(quorum)) return { kind: "controller" };
  if (served.kind !== "value")
    return classifyUnresponsiveMember("kafka", member, served.reason, {
      liveness,
      activity,
      activityBefore: previous?.activity,
      receivers: [],
    });
  if (!settings.isBroker) return { kind: "controller" };
  if (inService !== null && !inService.has(settings.nodeId)) return { kind: "fenced" };
  return { kind: settings.controllerPort === 0 ? "broker" : "combined" };
}

export function findServer({ servers }: KafkaSnapshot, member: string): KafkaServer | null {
  return servers.find((server) => server.member === member) ?? null;
}

/** Returns the error of the first broker on which the selected probe failed, or null if it succeeded on all brokers. */
export function findBrokerProbeError(
  servers: readonly KafkaServer[],
  getReading: (server: KafkaServer) => Reading<unknown>,
): Message | null {
  for (const server of servers) {
    const reading = getReading(server);
    if (server.memberConfig.settings.isBroker && reading.kind !== "value") return reading.reason;
  }
  return null;
}

/**
 * Returns the broker that admin requests are sent to: the first active broker, which forwards them to the controller.
 * The choice is deterministic so that a plan is identical when it is rebuilt for approval.
 */
export function findBrokerForAdminRequests({ servers, layout }: KafkaSnapshot): KafkaServer | null {
  // In ZooKeeper mode, send admin requests to the controller broker, because other brokers reject them.
  if (layout?.from.memberConfig.settings.usesZooKeeper === true) return layout.from;
  return servers.find(({ memberState }) => memberState.kind === "broker" || memberState.kind === "combined") ?? null;
}

/**
 * Returns the inventory name of the server with this node ID, or the ID itself if the server is not in the inventory.
 */
export function getServerName({ servers }: KafkaSnapshot, id: number): string {
  return servers.find(({ nodeId }) => nodeId === id)?.member ?? String(id);
}

/** Lists the active brokers that are not in the inventory and are therefore not monitored. */
export function listUnmonitoredBrokers({ layout, servers }: KafkaSnapshot): KafkaClusterMetadata["brokers"] {
  return (layout?.brokers ?? []).filter(({ id }) => !servers.some(({ nodeId }) => nodeId === id));
}

/** Lists the brokers and controllers that are not in the inventory, with the host name if known: `k4 (4)`, `104`. */
export function listUnmonitoredServerNames(snapshot: KafkaSnapshot): readonly string[] {
  const brokers = listUnmonitoredBrokers(snapshot);
  const known = new Set([...snapshot.servers.map(({ nodeId }) => nodeId), ...brokers.map(({ id }) => id)]);
  const voters = (snapshot.quorum?.voters ?? []).filter(({ id }) => !known.has(id));
  return [...brokers.map(({ id, host }) => `${host} (${id})`), ...voters.map(({ id }) => String(id))];
}

export function listControllers({ servers }: KafkaSnapshot): readonly KafkaServer[] {
  return servers.filter(({ memberConfig }) => memberConfig.settings.controllerPort !== 0);
}

/** Lists the partitions that are not led by their preferred replica although that replica is running and in sync. */
export function listNonPreferredLeaders({ partitions, gone }: KafkaSnapshot): readonly PartitionWithIsrStatus[] {
  return partitions.filter(
    ({ leader, replicas: [first = -1], inSync }) =>
      leader >= 0 && leader !== first && inSync.includes(first) && !gone.has(first),
  );
}

/** Returns a broker's partition counts, which are all zero if the partitions are unknown. */
export function getPartitionCounts({ held }: KafkaSnapshot, id: number): BrokerPartitionCounts {
  return held.get(id) ?? emptyPartitionCounts;
}
