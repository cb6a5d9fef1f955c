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
  /** That it serves; every broker and controller answers it by itself. */
  readonly served: Probe<Served>;
  readonly layout: Probe<Layout>;
  readonly quorum: Probe<Quorum>;
  /** The leading controller's own answer too, which a broker has fetched: for where this desktop cannot ask that controller. */
  readonly quorumByBroker: Probe<Quorum>;
  readonly moving: Probe<Moving>;
  readonly configs: Probe<Configs>;
  readonly rates: Probe<readonly Throttle[]>;
  readonly misadvertised: Probe<readonly string[]>;
  readonly directories: Probe<readonly LogDirectory[]>;
  readonly groups: Probe<readonly ListedGroup[]>;
  readonly committed: Probe<Committed>;
  readonly ends: Probe<Offsets>;
  /** Of groups that share the partitions out among themselves, and of those that their broker does it for. */
  readonly assigned: Probe<Assigned>;
  readonly assignedByBroker: Probe<Assigned>;
  /** What holds back consumers that read committed messages, as the leaders of the partitions know it. */
  readonly openWrites: Probe<readonly OpenWrite[]>;
  readonly transactions: Probe<readonly Transaction[]>;
  readonly idleProducers: Probe<ReadonlyMap<number, string>>;
  readonly eligible: Probe<Eligible>;
  /** Of its copies of partitions without a leader. */
  readonly ownEnds: Probe<Offsets>;
  /** What a stopped broker left on its disk of how far its partitions were. */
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

/** Consumers commit every few seconds; those that commit once in a batch shall not look as if they stood still. */
const groupsEveryMs = 60_000;

/** Kafka's words for a producer's last transaction when none is open. */
const ended = ["Empty", "CompleteCommit", "CompleteAbort"];
const wantedOfIdle = { errorCode: {}, transactionStates: { transactionalId: {}, producerId: {} } };

/** A server tells its features only to a client that names itself. */
const client = { clientSoftwareName: "evenkeel", clientSoftwareVersion: "1" };

/** A probe that this kind of server has no answer to. */
function notAsked<T>(reason: Code): Probe<T> {
  return {
    ask: { kind: "read", script: ":" },
    everyMs: groupsEveryMs,
    parse: () => {
      throw new NotThere(sentence(reason));
    },
  };
}

/** Of one broker, which nobody else tells. */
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

/** A recovery looks every second, for hours where partitions are moved: no process is started for that on a broker whose disks are well. */
const hasFailedDirectory = ({ directories }: Readings<KafkaProbes>): boolean =>
  directories.kind === "value" && directories.value.some(({ hasFailed }) => hasFailed);

function ask<T>(call: KafkaCall, parse: (text: string) => T): Probe<T> {
  return { ask: call, parse, deadlineMs: answerMs, maxBytes: largeBytes };
}

/** Makes probes that only a broker answers, asked no more often than this. */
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
      // Only of one that a controller has just answered: any other would be waited for in vain. Two are enough.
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

/** A broker reads topic settings from ZooKeeper. While that is down, each such request would block one of its few request threads. */
function createConfigsProbe(site: KafkaSite): Probe<Configs> {
  const probe = askerOf(site, settingsEveryMs)(
    { request: "DescribeConfigs", body: {}, ofEvery: { topic: topicSettings } },
    parseConfigs,
  );
  if (!site.settings.usesZooKeeper) return probe;
  return { ...probe, isNeeded: (others) => findZooKeeperOutage(listZooKeeperViews(site, others)) === null };
}

/** Consumer groups and transactions. */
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

/** What tells of partitions without a leader costs nothing while there are none. */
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
    // All tell the same of it, and each would first list every partition there is: three are enough.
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
      // Not of one that hangs: its disk may, and the shell would with it.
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
