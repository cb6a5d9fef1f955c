import { sentence } from "../../../contract/i18n/message";
import { parseJsonObject, type JsonObject } from "../../probe/parse/json";
import { requireField } from "../../probe/parse/optional";
import { NotThere, ParseError } from "../../probe/probe";

/** Throws NotThere for an error that the server answers. */
export function answered(what: string, text: string): JsonObject {
  const answer = parseJsonObject(what, text);
  refuse(answer);
  return answer;
}

/** `NOT_LEADER_OR_FOLLOWER`: of the controllers only the one that leads tells of the quorum. */
export const notLeader = 6;
/** `UNKNOWN_TOPIC_OR_PARTITION`: it was deleted since it was listed. */
export const deleted = 3;

export function refuse(part: JsonObject): void {
  const error = part.has("errorCode") ? part.number("errorCode") : 0;
  if (error === notLeader) throw new NotThere(sentence("kafka/not-leading"));
  if (error !== 0) throw new NotThere(sentence("kafka/answered-error", { error }));
}

export interface Partition {
  readonly topic: string;
  readonly index: number;
  /** -1 where nobody leads. */
  readonly leader: number;
  /** The first is the preferred leader. */
  readonly replicas: readonly number[];
  readonly inSync: readonly number[];
}

export interface Layout {
  /** Brokers in service; one that is fenced is not among them. */
  readonly brokers: readonly { readonly id: number; readonly host: string; readonly rack: string | null }[];
  readonly partitions: readonly Partition[];
}

const wantedOfPartition = { errorCode: {}, partitionIndex: {}, leaderId: {}, replicaNodes: {}, isrNodes: {} };
export const wantedOfLayout = {
  errorCode: {},
  brokers: { nodeId: {}, host: {}, rack: {} },
  topics: { name: {}, partitions: wantedOfPartition },
};

/** What was told last, the newest first. While partitions change brokers tell of them differently. */
let toldLast: readonly { readonly text: string; readonly layout: Layout }[] = [];
const mostTold = 4;

/**
 * `Metadata`: `{"brokers":[{"nodeId":1,"host":"k1","rack":"rack-1"}],"topics":[{"name":"orders","partitions":[…]}]}`. Sixty brokers tell the same
 * in every look: it is read once, and held once, which of a large cluster would be gigabytes.
 */
export function parseLayout(text: string): Layout {
  const known = toldLast.find((one) => one.text === text);
  const layout = known?.layout ?? layoutFrom(text);
  toldLast = [known ?? { text, layout }, ...toldLast.filter((one) => one !== known)].slice(0, mostTold);
  return layout;
}

function layoutFrom(text: string): Layout {
  const answer = answered("the partitions", text);
  requireField("the partitions", answer, "brokers");
  requireField("the partitions", answer, "topics");
  return {
    brokers: answer
      .objects("brokers")
      .map((broker) => ({
        id: broker.count("nodeId"),
        host: broker.text("host"),
        rack: broker.textOrNull("rack"),
      }))
      .sort((one, other) => one.id - other.id),
    partitions: keptOnce(
      answer
        .objects("topics")
        .map((found) => [found.text("name"), found] as const)
        // Each broker has an order of its own, and what they tell is compared; so is a plan with the same one made again.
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

/** `LISTENER_NOT_FOUND` */
const listenerNotFound = 72;

/** Brokers that lack the caller's listener are left out of the answer and their partitions look leaderless, so none of it can be judged. */
function readLeader(partition: JsonObject): number {
  if (partition.has("errorCode") && partition.number("errorCode") === listenerNotFound)
    throw new NotThere(sentence("kafka/listener-not-on-all"));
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

/** Of partitions of which little has changed since, what is still so is not held once more. */
function keptOnce(partitions: readonly Partition[]): readonly Partition[] {
  const before = toldLast[0]?.layout.partitions ?? [];
  return partitions.map((one, at) => {
    const earlier = before[at];
    return earlier !== undefined && isSamePartition(one, earlier) ? earlier : one;
  });
}

export interface Voter {
  readonly id: number;
  /** How long ago it had all that the leader has; null where this version does not tell. */
  readonly behindMs: number | null;
}

export interface Quorum {
  readonly leader: number;
  readonly epoch: number;
  readonly voters: readonly Voter[];
  /** Before 3.9 brokers look only at what is set for each of them, not at a throttle for all. */
  readonly isBefore39: boolean;
  /** How long ago each broker and controller had all of the cluster's metadata that the leader has; null where this version does not tell. */
  readonly read: ReadonlyMap<number, number | null>;
}

/** `DescribeQuorum`: `{"topics":[{"partitions":[{"errorCode":0,"leaderId":101,"leaderEpoch":6,"currentVoters":[…],"observers":[…]}]}]}` */
export function parseQuorum(text: string): Quorum {
  const what = "the controllers' quorum";
  const answer = answered(what, text);
  const [partition] = answer.objects("topics")[0]?.objects("partitions") ?? [];
  if (partition === undefined) throw new ParseError(what, text);
  refuse(partition);
  if (partition.number("leaderId") < 0) throw new NotThere(sentence("kafka/not-leading"));
  const leader = partition.count("leaderId");
  const voters = requireField(what, partition, "currentVoters").objects("currentVoters");
  const caughtUp = (voter: JsonObject): number =>
    voter.has("lastCaughtUpTimestamp") ? voter.number("lastCaughtUpTimestamp") : -1;
  const now = Math.max(...voters.map(caughtUp));
  const behind = (one: JsonObject): Voter => {
    const id = one.count("replicaId");
    return { id, behindMs: id === leader ? 0 : now < 0 ? null : Math.max(0, now - caughtUp(one)) };
  };
  return {
    leader,
    epoch: partition.count("leaderEpoch"),
    voters: voters.map(behind),
    // 3.9 began to tell where the controllers are.
    isBefore39: !answer.has("nodes"),
    read: new Map([...voters, ...partition.objects("observers")].map(behind).map(({ id, behindMs }) => [id, behindMs])),
  };
}

/** Partitions that are being moved, by `topic-index`, with the replicas they are to get and do not have yet. */
export type Moving = ReadonlyMap<string, readonly number[]>;

export const nameOfPartition = ({ topic, index }: Pick<Partition, "topic" | "index">): string => `${topic}-${index}`;

/** `ListPartitionReassignments` */
export function parseMoving(text: string): Moving {
  return new Map(
    answered("partitions that are being moved", text)
      .objects("topics")
      .flatMap((topic) =>
        topic.objects("partitions").map((partition) => {
          const name = nameOfPartition({ topic: topic.text("name"), index: partition.count("partitionIndex") });
          return [name, partition.numbers("addingReplicas")] as const;
        }),
      ),
  );
}

/** A setting that slows copies down, as it stands at a topic, at one broker, or at all of them, whose name is empty. */
export interface Throttle {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly name: string;
  readonly value: string;
}

export const topicResource = 2;
export const brokerResource = 4;
export const throttleLists = ["leader.replication.throttled.replicas", "follower.replication.throttled.replicas"];
export const throttleRates = ["leader.replication.throttled.rate", "follower.replication.throttled.rate"];

export interface Configs {
  /** By topic, how many replicas must be in sync for a write that waits for all of them. */
  readonly leastInSync: ReadonlyMap<string, number>;
  /** Topics for which Kafka by itself elects a replica that is not in sync. */
  readonly unclean: readonly string[];
  readonly throttles: readonly Throttle[];
}

const uncleanSetting = "unclean.leader.election.enable";
export const topicSettings = ["min.insync.replicas", uncleanSetting, ...throttleLists];

/** `DescribeConfigs` of every topic */
export function parseConfigs(text: string): Configs {
  const topics = answered("the topics' settings", text)
    .objects("results")
    .filter((topic) => topic.number("errorCode") !== deleted);
  topics.forEach(refuse);
  return {
    leastInSync: new Map(
      topics.map((topic) => {
        const value = Number(settingOf(topic, "min.insync.replicas"));
        if (!Number.isInteger(value) || value < 1) throw new ParseError("min.insync.replicas", text);
        return [topic.text("resourceName"), value];
      }),
    ),
    unclean: topics
      .filter((topic) => settingOf(topic, uncleanSetting)?.toLowerCase() === "true")
      .map((topic) => topic.text("resourceName")),
    throttles: topics.flatMap((topic) => throttlesOf(topic, throttleLists)),
  };
}

const settingOf = (resource: JsonObject, name: string): string | null =>
  resource
    .objects("configs")
    .find((one) => one.text("name") === name)
    ?.textOrNull("value") ?? null;

/** `DescribeConfigs` of the broker itself, which tells of a rate only where one is set. */
export function parseRates(text: string): readonly Throttle[] {
  const brokers = answered("how fast the broker may copy", text).objects("results");
  brokers.forEach(refuse);
  return brokers.flatMap((broker) => throttlesOf(broker, throttleRates));
}

/** Where a value comes from that was set for all brokers at once. */
const ofAllBrokers = 3;

function throttlesOf(resource: JsonObject, names: readonly string[]): readonly Throttle[] {
  return resource.objects("configs").flatMap((config) => {
    const [name, value] = [config.text("name"), config.textOrNull("value") ?? ""];
    if (value === "" || !names.includes(name)) return [];
    const resourceName = config.number("configSource") === ofAllBrokers ? "" : resource.text("resourceName");
    return [{ resourceType: resource.number("resourceType"), resourceName, name, value }];
  });
}

export interface LogDirectory {
  readonly path: string;
  /** Taken out of service by the broker, because it could not be read or written. */
  readonly hasFailed: boolean;
  readonly usedBytes: number;
  /** By topic, and by the partition's index in it; one that moves to another directory of its broker lies in both. */
  readonly sizes: ReadonlyMap<string, ReadonlyMap<number, number>>;
  /** Null where this version does not tell, or the directory has failed. */
  readonly disk: { readonly totalBytes: number; readonly freeBytes: number } | null;
}

/** `KAFKA_STORAGE_ERROR` */
const storageError = 56;

/** `DescribeLogDirs`: `{"results":[{"errorCode":0,"logDir":"/var/lib/kafka/a","topics":[…],"totalBytes":…,"usableBytes":…}]}` */
export function parseLogDirectories(text: string): readonly LogDirectory[] {
  const results = answered("the log directories", text).objects("results");
  // Every broker has a directory. Before 3.2 a login without the right to describe them gets an empty list and no error.
  if (results.length === 0) throw new NotThere(sentence("kafka/directories-denied"));
  return results.map((directory) => {
    const hasFailed = directory.number("errorCode") === storageError;
    if (!hasFailed) refuse(directory);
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

/** What a server tells of its cluster when it is asked whether it serves. */
export interface Served {
  /** The leading controller as a controller knows it, -1 where it knows none; null from a broker without ZooKeeper, which names any broker. */
  readonly leader: number | null;
  readonly clusterId: string;
}

/** `DescribeCluster`: `{"errorCode":0,"endpointType":2,"clusterId":"ZXZlbmtlZWwta2Fma2EtMQ","controllerId":102,"brokers":[…]}` */
export function parseServed(text: string, usesZooKeeper: boolean): Served {
  const answer = answered("what the server knows of its cluster", text);
  const isOfController = usesZooKeeper || (answer.has("endpointType") && answer.number("endpointType") === 2);
  return { leader: isOfController ? answer.number("controllerId") : null, clusterId: answer.text("clusterId") };
}

/** Whom a controller takes for the leader, from its own disk. */
export interface OwnView {
  readonly leader: number;
  readonly epoch: number;
}

/** `{"leaderId":102,"leaderEpoch":11,"votedId":-1,"data_version":1}` */
export function parseOwnView(text: string): OwnView {
  if (text.trim() === "closed") throw new NotThere(sentence("kafka/file-closed"));
  const state = parseJsonObject("the controller's own view", text);
  return { leader: state.number("leaderId"), epoch: state.count("leaderEpoch") };
}
