import { sentence, type Code } from "../../../contract/i18n/message";
import { NotThere, type KafkaCall, type KafkaList, type Probe, type Readings } from "../../probe/probe";
import { quote } from "../../ssh/quote";
import { keeperProbe, type Keeper } from "../shared/keeper";
import { activityProbe, type Activity } from "../shared/process-activity";
import { livenessScript, parseLiveness, type Liveness } from "../shared/process-liveness";
import { listenerSettings, parseMisadvertised } from "./listeners";
import { callOf, controllerCall, logDirectoriesOf, type KafkaSite } from "./settings";
import {
  type Layout,
  parseLayout,
  wantedOfLayout,
  type Quorum,
  parseQuorum,
  type Moving,
  parseMoving,
  type Configs,
  parseConfigs,
  type Throttle,
  parseRates,
  type LogDirectory,
  parseLogDirectories,
  type Served,
  parseServed,
  type OwnView,
  parseOwnView,
  brokerResource,
  topicSettings,
  throttleRates,
} from "./answers";
import {
  type ListedGroup,
  parseGroups,
  type Offsets,
  parseCommitted,
  parseEnds,
  parseAssigned,
  parseAssignedByBroker,
  type Assigned,
  type Committed,
} from "./group-answers";
import { checkpointScript, parseCheckpoint, parseEligible, type Eligible } from "./offline-answers";
import { onDiskProbe, type DirectoryOnDisk } from "./on-disk";
import {
  parseIdleProducers,
  parseOpenWrites,
  parseTransactions,
  type OpenWrite,
  type Transaction,
} from "./transaction-answers";
import { usageProbe, type Usage } from "./usage";
import { parseVersions, type Versions } from "./versions";
import { createZooKeeperProbes, findZooKeeperOutage, listZooKeeperViews } from "./zookeeper";

export interface KafkaProbes extends Readonly<Record<string, Probe<unknown>>> {
  /** Checks that the server is serving. Every broker and controller answers this request locally. */
  readonly served: Probe<Served>;
  readonly layout: Probe<Layout>;
  readonly quorum: Probe<Quorum>;
  /**
   * The active controller's quorum description, forwarded by a broker. Used if Evenkeel cannot query that controller
   * directly.
   */
  readonly quorumByBroker: Probe<Quorum>;
  readonly moving: Probe<Moving>;
  readonly configs: Probe<Configs>;
  readonly rates: Probe<readonly Throttle[]>;
  readonly misadvertised: Probe<readonly string[]>;
  readonly directories: Probe<readonly LogDirectory[]>;
  readonly groups: Probe<readonly ListedGroup[]>;
  readonly committed: Probe<Committed>;
  readonly ends: Probe<Offsets>;
  /**
   * The partition assignments of groups that use client-side assignment. `assignedByBroker` covers groups that use
   * server-side assignment.
   */
  readonly assigned: Probe<Assigned>;
  readonly assignedByBroker: Probe<Assigned>;
  /** The open transactions that block `read_committed` consumers, as reported by the partition leaders. */
  readonly openWrites: Probe<readonly OpenWrite[]>;
  readonly transactions: Probe<readonly Transaction[]>;
  readonly idleProducers: Probe<ReadonlyMap<number, string>>;
  readonly eligible: Probe<Eligible>;
  /** The end offsets of this broker's replicas of leaderless partitions. */
  readonly ownEnds: Probe<Offsets>;
  /** The high watermarks that a stopped broker left in its checkpoint files. */
  readonly checkpoint: Probe<Offsets>;
  readonly versions: Probe<Versions>;
  readonly usage: Probe<Usage>;
  readonly onDisk: Probe<readonly DirectoryOnDisk[]>;
  readonly ownView: Probe<OwnView>;
  readonly liveness: Probe<Liveness>;
  readonly activity: Probe<Activity>;
  readonly keeper: Probe<Keeper>;
}

const answerMs = 4_000;

const largeBytes = 32 << 20;

const settingsEveryMs = 30_000;

/**
 * The polling interval for consumer groups. It is long so that consumers that commit only once per batch do not appear
 * stalled.
 */
const groupsEveryMs = 60_000;

/** The Kafka transaction states in which a producer has no open transaction. */
const ended = ["Empty", "CompleteCommit", "CompleteAbort"];
const wantedOfIdle = { errorCode: {}, transactionStates: { transactionalId: {}, producerId: {} } };

/** A server reports its features only to a client that sends its name and version. */
const client = { clientSoftwareName: "evenkeel", clientSoftwareVersion: "1" };

/** Creates a placeholder for a probe that does not apply to this kind of server. */
function notAsked<T>(reason: Code): Probe<T> {
  return {
    ask: { kind: "read", script: ":" },
    everyMs: groupsEveryMs,
    parse: () => {
      throw new NotThere(sentence(reason));
    },
  };
}

/** Builds a request for one broker's own settings, which no other broker can report. */
const settingsOf = (nodeId: number, configurationKeys: readonly string[]) =>
  ({
    request: "DescribeConfigs",
    body: { resources: [{ resourceType: brokerResource, resourceName: String(nodeId), configurationKeys }] },
  }) as const;

const ofQuorum = {
  request: "DescribeQuorum",
  body: { topics: [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }] },
} as const;

const isAmongFirst = (count: number, { brokers }: Layout, nodeId: number): boolean =>
  brokers.slice(0, count).some(({ id }) => id === nodeId);

/**
 * Limits the disk inspection to brokers with a failed directory. A recovery polls every second, possibly for hours, and
 * should not start processes on healthy brokers.
 */
const hasFailedDirectory = ({ directories }: Readings<KafkaProbes>): boolean =>
  directories.kind === "value" && directories.value.some(({ hasFailed }) => hasFailed);

function ask<T>(call: KafkaCall, parse: (text: string) => T): Probe<T> {
  return { ask: call, parse, deadlineMs: answerMs, maxBytes: largeBytes };
}

/** Returns a factory for broker-only probes that run at most once every `everyMs`. */
function askerOf(site: KafkaSite, everyMs = 0) {
  return <T>(call: Parameters<typeof callOf>[1], parse: (text: string) => T): Probe<T> =>
    site.settings.isBroker ? { ...ask(callOf(site, call), parse), everyMs } : notAsked("kafka/no-broker");
}

export function kafkaProbes(site: KafkaSite): KafkaProbes {
  const { isBroker, usesZooKeeper, nodeId, configFile, control, port } = site.settings;
  const ofBroker = askerOf(site);
  const process = { name: "java", words: ["kafka.Kafka", configFile].filter((one) => one !== ""), control };
  const cluster = callOf(site, { request: "DescribeCluster", body: { endpointType: isBroker ? 1 : 2 } });
  return {
    served: ask(cluster, (text) => parseServed(text, usesZooKeeper)),
    layout: ofBroker(
      { request: "Metadata", body: { topics: null, allowAutoTopicCreation: false }, wanted: wantedOfLayout },
      parseLayout,
    ),
    moving: ofBroker({ request: "ListPartitionReassignments", body: { topics: null } }, parseMoving),
    configs: createConfigsProbe(site),
    misadvertised: {
      ...askerOf(site, settingsEveryMs)(settingsOf(nodeId, listenerSettings), parseMisadvertised),
      asked: "in-cycles",
    },
    ...createZooKeeperProbes(site),
    rates: ofBroker(settingsOf(nodeId, throttleRates), parseRates),
    directories: ofBroker({ request: "DescribeLogDirs", body: { topics: null } }, parseLogDirectories),
    ...clientProbes(site),
    ...offlineProbes(site),
    ...controllerProbes(site),
    quorumByBroker: {
      ...ofBroker(ofQuorum, parseQuorum),
      // Query only a broker that has just had a response from a controller, because any other would time out. Two
      // brokers are enough.
      isNeeded: ({ layout, moving }: Readings<KafkaProbes>) =>
        !usesZooKeeper && moving.kind === "value" && layout.kind === "value" && isAmongFirst(2, layout.value, nodeId),
    },
    versions: {
      ...ask(callOf(site, { request: "ApiVersions", body: client }), parseVersions),
      everyMs: settingsEveryMs,
    },
    onDisk: isBroker ? { ...onDiskProbe(site), isNeeded: hasFailedDirectory } : notAsked("kafka/no-broker"),
    liveness: { ask: { kind: "read", script: livenessScript(process) }, parse: parseLiveness },
    usage: usageProbe(process),
    activity: activityProbe(process, port),
    keeper: keeperProbe(control),
  };
}

/**
 * Creates the topic settings probe, which is skipped while ZooKeeper is down. A broker reads these settings from
 * ZooKeeper, so each request would block one of its few request threads.
 */
function createConfigsProbe(site: KafkaSite): Probe<Configs> {
  const probe = askerOf(site, settingsEveryMs)(
    { request: "DescribeConfigs", body: {}, ofEvery: { topic: topicSettings } },
    parseConfigs,
  );
  if (!site.settings.usesZooKeeper) return probe;
  return { ...probe, isNeeded: (others) => findZooKeeperOutage(listZooKeeperViews(site, others)) === null };
}

/** Creates the probes for consumer groups and transactions. */
function clientProbes(site: KafkaSite) {
  const { nodeId } = site.settings;
  const seldom = askerOf(site, groupsEveryMs);
  const ofEvery = <T>(request: KafkaCall["request"], list: KafkaList, parse: (text: string) => T): Probe<T> =>
    seldom({ request, body: {}, ofEvery: list }, parse);
  return {
    groups: seldom({ request: "ListGroups", body: {} }, parseGroups),
    committed: ofEvery("OffsetFetch", { group: "all" }, parseCommitted),
    assigned: ofEvery("DescribeGroups", { group: "classic" }, parseAssigned),
    assignedByBroker: ofEvery("ConsumerGroupDescribe", { group: "consumer" }, parseAssignedByBroker),
    ends: ofEvery("ListOffsets", { partitionLedBy: nodeId }, parseEnds),
    openWrites: ofEvery("DescribeProducers", { partitionHeldBackOn: nodeId }, parseOpenWrites),
    transactions: ofEvery("DescribeTransactions", { transaction: "unfinished" }, parseTransactions),
    idleProducers: seldom(
      { request: "ListTransactions", body: { stateFilters: ended }, wanted: wantedOfIdle },
      parseIdleProducers,
    ),
  };
}

/** Creates the probes for leaderless partitions. They send no Kafka requests while every partition has a leader. */
function offlineProbes(site: KafkaSite): Pick<KafkaProbes, "eligible" | "ownEnds" | "checkpoint"> {
  const { nodeId } = site.settings;
  const ofOffline = <T>(
    request: KafkaCall["request"],
    parse: (text: string) => T,
    isNeeded: (told: Layout) => boolean,
  ): Probe<T> => ({
    ...askerOf(site, settingsEveryMs)({ request, body: {}, ofEvery: { partition: "offline" } }, parse),
    isNeeded: ({ layout }: Readings<KafkaProbes>) => layout.kind === "value" && isNeeded(layout.value),
  });
  return {
    // Query only three brokers, because all return the same result and each must first list every partition.
    eligible: ofOffline(
      "DescribeTopicPartitions",
      parseEligible,
      (told) => isAmongFirst(3, told, nodeId) && told.partitions.some(({ leader }) => leader < 0),
    ),
    ownEnds: ofOffline("ListOffsets", parseEnds, ({ partitions }) =>
      partitions.some(({ leader, replicas }) => leader < 0 && replicas.includes(nodeId)),
    ),
    checkpoint: {
      ask: { kind: "read", script: checkpointScript(logDirectoriesOf(site)) },
      parse: parseCheckpoint,
      everyMs: groupsEveryMs,
      // Read the checkpoint only on a stopped broker. A hung broker's disk may also be hung, which would block the
      // shell.
      isNeeded: ({ liveness }: Readings<KafkaProbes>) =>
        site.settings.isBroker && liveness.kind === "value" && liveness.value.kind === "not-running",
    },
  };
}

function controllerProbes(site: KafkaSite): Pick<KafkaProbes, "quorum" | "ownView"> {
  const { controllerPort, dataDirectory } = site.settings;
  if (controllerPort === 0)
    return { quorum: notAsked("kafka/no-controller"), ownView: notAsked("kafka/no-controller") };
  const state = quote([`${dataDirectory}/__cluster_metadata-0/quorum-state`]);
  const script = `line=; [ -r ${state} ] && read -r line <${state}; [ "$line" ] && echo "$line" || echo closed`;
  return {
    quorum: ask(controllerCall(site, ofQuorum), parseQuorum),
    ownView: { ask: { kind: "read", script }, parse: parseOwnView },
  };
}
