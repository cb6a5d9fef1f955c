import type { TopicRetention } from "../../../../contract/model/consistency";
import { createMessage } from "../../../../contract/i18n/message";
import { parseJsonObject, type JsonFieldReader } from "../../../remote/probe/parse/json";
import { requireField } from "../../../remote/probe/parse/optional";
import { ValueUnavailableError, ParseError } from "../../../remote/probe/probe";

/** Parses a Kafka response. Throws `ValueUnavailableError` if the response contains an error code. */
export function parseKafkaResponse(what: string, text: string): JsonFieldReader {
  const response = parseJsonObject(what, text);
  throwOnErrorCode(response);
  return response;
}

/** Kafka's `NOT_LEADER_OR_FOLLOWER` error code. A standby controller returns it when asked to describe the quorum. */
export const notLeaderErrorCode = 6;
/** `UNKNOWN_TOPIC_OR_PARTITION`: the topic was deleted after it was listed. */
export const unknownTopicErrorCode = 3;

export function throwOnErrorCode(part: JsonFieldReader): void {
  const error = part.has("errorCode") ? part.number("errorCode") : 0;
  if (error === notLeaderErrorCode) throw new ValueUnavailableError(createMessage("kafka/not-leading"));
  if (error !== 0) throw new ValueUnavailableError(createMessage("kafka/answered-error", { error }));
}

export interface Partition {
  readonly topic: string;
  readonly index: number;
  /** The leader's broker ID, or -1 if the partition has no leader. */
  readonly leader: number;
  /** The broker IDs of the replicas. The first is the preferred leader. */
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
}

export interface KafkaClusterMetadata {
  /** The active brokers. Fenced brokers are not listed. */
  readonly brokers: readonly {
    readonly id: number;
    readonly host: string;
    readonly port: number | null;
    readonly rack: string | null;
  }[];
  readonly partitions: readonly Partition[];
}

const partitionFields = { errorCode: {}, partitionIndex: {}, leaderId: {}, replicaNodes: {}, isrNodes: {} };
export const metadataResponseFields = {
  errorCode: {},
  brokers: { nodeId: {}, host: {}, port: {}, rack: {} },
  topics: { name: {}, partitions: partitionFields },
};

/**
 * Caches recently parsed `Metadata` responses, newest first. One entry would not be enough, because brokers return
 * different responses while partitions are changing.
 */
let layoutCache: readonly { readonly text: string; readonly layout: KafkaClusterMetadata }[] = [];
const maxCachedLayouts = 4;

/**
 * Parses a `Metadata` response:
 * `{"brokers":[{"nodeId":1,"host":"k1","rack":"rack-1"}],"topics":[{"name":"orders","partitions":[…]}]}`. All brokers
 * usually return the same text, so the result is cached and shared. Separate copies would take gigabytes for a large
 * cluster.
 */
export function parseClusterMetadata(text: string): KafkaClusterMetadata {
  const known = layoutCache.find((one) => one.text === text);
  const layout = known?.layout ?? parseUncachedLayout(text);
  layoutCache = [known ?? { text, layout }, ...layoutCache.filter((one) => one !== known)].slice(0, maxCachedLayouts);
  return layout;
}

function parseUncachedLayout(text: string): KafkaClusterMetadata {
  const response = parseKafkaResponse("the partitions", text);
  requireField("the partitions", response, "brokers");
  requireField("the partitions", response, "topics");
  return {
    brokers: response
      .objects("brokers")
      .map((broker) => ({
        id: broker.count("nodeId"),
        host: broker.text("host"),
        port: broker.countOrNull("port"),
        rack: broker.textOrNull("rack"),
      }))
      .sort((one, other) => one.id - other.id),
    partitions: reuseUnchangedPartitions(
      response
        .objects("topics")
        .map((found) => [found.text("name"), found] as const)
        // Sort the topics by name. Each broker returns them in a different order, which would make identical metadata
        // and plans compare as different.
        .sort(([one], [other]) => (one < other ? -1 : 1))
        .flatMap(([topic, found]) =>
          requireField("a topic", found, "partitions")
            .objects("partitions")
            .map((partition) => ({
              topic,
              index: partition.count("partitionIndex"),
              leader: readLeader(partition),
              replicas: requireField("a partition", partition, "replicaNodes").numbers("replicaNodes"),
              inSync: requireField("a partition", partition, "isrNodes").numbers("isrNodes"),
            }))
            .sort((one, other) => one.index - other.index),
        ),
    ),
  };
}

/** Kafka's `LISTENER_NOT_FOUND` error code. */
const listenerNotFoundErrorCode = 72;

/**
 * Returns the broker ID of a partition's leader. Throws on LISTENER_NOT_FOUND, because the partition would otherwise
 * look leaderless. That error means only that the leader lacks the listener that Evenkeel connects to.
 */
function readLeader(partition: JsonFieldReader): number {
  if (partition.has("errorCode") && partition.number("errorCode") === listenerNotFoundErrorCode)
    throw new ValueUnavailableError(createMessage("kafka/listener-not-on-all"));
  return partition.number("leaderId");
}

const isSameList = (one: readonly number[], other: readonly number[]): boolean =>
  one.length === other.length && one.every((id, at) => id === other[at]);

export function isSamePartition(one: Partition, other: Partition | undefined): boolean {
  if (one === other) return true;
  const isNamedSame = other !== undefined && one.topic === other.topic && one.index === other.index;
  return (
    isNamedSame &&
    one.leader === other.leader &&
    isSameList(one.replicas, other.replicas) &&
    isSameList(one.inSync, other.inSync)
  );
}

/** Replaces each unchanged partition with the equal object from the previously parsed metadata, to save memory. */
function reuseUnchangedPartitions(partitions: readonly Partition[]): readonly Partition[] {
  const before = layoutCache[0]?.layout.partitions ?? [];
  return partitions.map((one, at) => {
    const earlier = before[at];
    return earlier !== undefined && isSamePartition(one, earlier) ? earlier : one;
  });
}

export interface QuorumVoter {
  readonly id: number;
  /** The time since the voter was last caught up with the leader, or null if this Kafka version does not report it. */
  readonly behindMs: number | null;
}

export interface ControllerQuorum {
  readonly leader: number;
  readonly epoch: number;
  readonly voters: readonly QuorumVoter[];
  /**
   * True if the cluster runs a Kafka version before 3.9. Those brokers honour only per-broker replication throttles and
   * ignore a cluster-wide default.
   */
  readonly isBefore39: boolean;
  /**
   * The metadata lag of each broker and controller in milliseconds, by node ID. Null if this Kafka version does not
   * report it.
   */
  readonly read: ReadonlyMap<number, number | null>;
}

/**
 * Parses the controller quorum's leader, epoch and lags from a `DescribeQuorum` response:
 * `{"topics":[{"partitions":[{"errorCode":0,"leaderId":101,"leaderEpoch":6,"currentVoters":[…],"observers":[…]}]}]}`
 */
export function parseQuorum(text: string): ControllerQuorum {
  const what = "the controllers' quorum";
  const response = parseKafkaResponse(what, text);
  const [partition] = response.objects("topics")[0]?.objects("partitions") ?? [];
  if (partition === undefined) throw new ParseError(what, text);
  throwOnErrorCode(partition);
  if (partition.number("leaderId") < 0) throw new ValueUnavailableError(createMessage("kafka/not-leading"));
  const leader = partition.count("leaderId");
  const voters = requireField(what, partition, "currentVoters").objects("currentVoters");
  const readCaughtUpTime = (voter: JsonFieldReader): number =>
    voter.has("lastCaughtUpTimestamp") ? voter.number("lastCaughtUpTimestamp") : -1;
  const now = Math.max(...voters.map(readCaughtUpTime));
  const parseVoter = (one: JsonFieldReader): QuorumVoter => {
    const id = one.count("replicaId");
    return { id, behindMs: id === leader ? 0 : now < 0 ? null : Math.max(0, now - readCaughtUpTime(one)) };
  };
  return {
    leader,
    epoch: partition.count("leaderEpoch"),
    voters: voters.map(parseVoter),
    // A response without the `nodes` field comes from a Kafka version before 3.9.
    isBefore39: !response.has("nodes"),
    read: new Map(
      [...voters, ...partition.objects("observers")].map(parseVoter).map(({ id, behindMs }) => [id, behindMs]),
    ),
  };
}

/** The partitions being reassigned, keyed by `topic-index`, with the replicas that are still being added. */
export type Reassignments = ReadonlyMap<string, readonly number[]>;

export const formatPartitionName = ({ topic, index }: Pick<Partition, "topic" | "index">): string =>
  `${topic}-${index}`;

/** Parses a `ListPartitionReassignments` response. */
export function parseReassignments(text: string): Reassignments {
  return new Map(
    parseKafkaResponse("partitions that are being moved", text)
      .objects("topics")
      .flatMap((topic) =>
        topic.objects("partitions").map((partition) => {
          const name = formatPartitionName({ topic: topic.text("name"), index: partition.count("partitionIndex") });
          return [name, partition.numbers("addingReplicas")] as const;
        }),
      ),
  );
}

/**
 * A replication throttle setting on a topic, on one broker, or on all brokers. The resource name is empty for a setting
 * on all brokers.
 */
export interface ReplicationThrottleSetting {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly name: string;
  readonly value: string;
}

export const topicResourceType = 2;
export const brokerResourceType = 4;
export const throttledReplicaSettings = [
  "leader.replication.throttled.replicas",
  "follower.replication.throttled.replicas",
];
export const throttleRateSettings = ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];

export interface TopicConfigs {
  /** The `min.insync.replicas` of each topic: the number of in-sync replicas required for a write with `acks=all`. */
  readonly leastInSync: ReadonlyMap<string, number>;
  /** The topics that have unclean leader election enabled. */
  readonly unclean: readonly string[];
  readonly throttles: readonly ReplicationThrottleSetting[];
  readonly retentions: ReadonlyMap<string, TopicRetention>;
}

const retentionSettings = ["cleanup.policy", "retention.ms", "retention.bytes"];
const uncleanElectionSetting = "unclean.leader.election.enable";
export const monitoredTopicSettingNames = [
  "min.insync.replicas",
  uncleanElectionSetting,
  ...throttledReplicaSettings,
  ...retentionSettings,
];

/** Parses the `DescribeConfigs` response for all topics. */
export function parseTopicConfigs(text: string): TopicConfigs {
  const topics = parseKafkaResponse("the topics' settings", text)
    .objects("results")
    .filter((topic) => topic.number("errorCode") !== unknownTopicErrorCode);
  topics.forEach(throwOnErrorCode);
  return {
    leastInSync: new Map(
      topics.map((topic) => {
        const value = Number(findConfigValue(topic, "min.insync.replicas"));
        if (!Number.isInteger(value) || value < 1) throw new ParseError("min.insync.replicas", text);
        return [topic.text("resourceName"), value];
      }),
    ),
    unclean: topics
      .filter((topic) => findConfigValue(topic, uncleanElectionSetting)?.toLowerCase() === "true")
      .map((topic) => topic.text("resourceName")),
    throttles: topics.flatMap((topic) => parseThrottles(topic, throttledReplicaSettings)),
    retentions: new Map(topics.flatMap(parseRetention)),
  };
}

/** The limits apply only if the policy includes `delete`, and -1 is no limit. */
function parseRetention(topic: JsonFieldReader): readonly (readonly [string, TopicRetention])[] {
  const [policy, ms, bytes] = retentionSettings.map((name) => findConfigValue(topic, name));
  if (policy == null || ms == null || bytes == null) return [];
  const toLimit = (text: string): number | null =>
    policy.includes("delete") && Number(text) >= 0 ? Number(text) : null;
  return [
    [topic.text("resourceName"), { ms: toLimit(ms), bytes: toLimit(bytes), isCompacted: policy.includes("compact") }],
  ];
}

const findConfigValue = (resource: JsonFieldReader, name: string): string | null =>
  resource
    .objects("configs")
    .find((one) => one.text("name") === name)
    ?.textOrNull("value") ?? null;

/** Parses the throttle rates from a broker's `DescribeConfigs` response, which includes a rate only if one is set. */
export function parseThrottleRates(text: string): readonly ReplicationThrottleSetting[] {
  const brokers = parseKafkaResponse("the broker's replication throttle", text).objects("results");
  brokers.forEach(throwOnErrorCode);
  return brokers.flatMap((broker) => parseThrottles(broker, throttleRateSettings));
}

/** The `configSource` value of a setting that was set as the default for all brokers. */
const clusterDefaultConfigSource = 3;

function parseThrottles(resource: JsonFieldReader, names: readonly string[]): readonly ReplicationThrottleSetting[] {
  return resource.objects("configs").flatMap((config) => {
    const [name, value] = [config.text("name"), config.textOrNull("value") ?? ""];
    if (value === "" || !names.includes(name)) return [];
    const resourceName =
      config.number("configSource") === clusterDefaultConfigSource ? "" : resource.text("resourceName");
    return [{ resourceType: resource.number("resourceType"), resourceName, name, value }];
  });
}

export interface LogDirectory {
  readonly path: string;
  /** True if the broker took the directory offline because of a read or write error. */
  readonly hasFailed: boolean;
  readonly usedBytes: number;
  /**
   * Partition sizes by topic and partition index. A partition that is moving between two directories of a broker
   * appears in both.
   */
  readonly sizes: ReadonlyMap<string, ReadonlyMap<number, number>>;
  /** The disk capacity, or null if this Kafka version does not report it or the directory has failed. */
  readonly disk: { readonly totalBytes: number; readonly freeBytes: number } | null;
}

/** Kafka's `KAFKA_STORAGE_ERROR` error code. */
const storageErrorCode = 56;

/**
 * Parses each log directory's status and sizes from a `DescribeLogDirs` response:
 * `{"results":[{"errorCode":0,"logDir":"/var/lib/kafka/a","topics":[…],"totalBytes":…,"usableBytes":…}]}`
 */
export function parseLogDirectories(text: string): readonly LogDirectory[] {
  const results = parseKafkaResponse("the log directories", text).objects("results");
  // An empty list means that permission was denied, because every broker has a log directory. Kafka before 3.2 returns
  // no error in that case.
  if (results.length === 0) throw new ValueUnavailableError(createMessage("kafka/directories-denied"));
  return results.map((directory) => {
    const hasFailed = directory.number("errorCode") === storageErrorCode;
    if (!hasFailed) throwOnErrorCode(directory);
    const total = directory.has("totalBytes") ? directory.number("totalBytes") : -1;
    const sizes = new Map(
      directory
        .objects("topics")
        .map((topic) => [
          topic.text("name"),
          new Map(topic.objects("partitions").map((one) => [one.count("partitionIndex"), one.count("partitionSize")])),
        ]),
    );
    return {
      path: directory.text("logDir"),
      hasFailed,
      usedBytes: [...sizes.values()].flatMap((own) => [...own.values()]).reduce((sum, size) => sum + size, 0),
      sizes,
      disk:
        total <= 0 || !directory.has("usableBytes")
          ? null
          : { totalBytes: total, freeBytes: directory.number("usableBytes") },
    };
  });
}

/** A server's response to `DescribeCluster`, which is used to check that the server is serving. */
export interface ClusterDescription {
  /**
   * The ID of the active controller, or -1 if there is none. Null for a KRaft broker, which returns an arbitrary broker
   * in this field.
   */
  readonly leader: number | null;
  readonly clusterId: string;
}

/**
 * Parses the cluster ID and active controller from a `DescribeCluster` response:
 * `{"errorCode":0,"endpointType":2,"clusterId":"ZXZlbmtlZWwta2Fma2EtMQ","controllerId":102,"brokers":[…]}`
 */
export function parseClusterDescription(text: string, usesZooKeeper: boolean): ClusterDescription {
  const response = parseKafkaResponse("the server's cluster metadata", text);
  const isOfController = usesZooKeeper || (response.has("endpointType") && response.number("endpointType") === 2);
  return { leader: isOfController ? response.number("controllerId") : null, clusterId: response.text("clusterId") };
}

/** The quorum leader and epoch as recorded in a controller's local state file. */
export interface LocalQuorumState {
  readonly leader: number;
  readonly epoch: number;
}

/**
 * Parses the leader and epoch from a controller's `quorum-state` file:
 * `{"leaderId":102,"leaderEpoch":11,"votedId":-1,"data_version":1}`
 */
export function parseLocalQuorumState(text: string): LocalQuorumState {
  if (text.trim() === "closed") throw new ValueUnavailableError(createMessage("kafka/file-closed"));
  const state = parseJsonObject("the controller's own view", text);
  return { leader: state.number("leaderId"), epoch: state.count("leaderEpoch") };
}
