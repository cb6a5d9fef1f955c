import type { Reachability } from "../../../contract/model/health";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import type { Keeper } from "../shared/keeper";
import { notServing, type NotServing } from "../shared/member-process";
import { keepsRestarting, type Liveness } from "../shared/process-liveness";
import { toldByMajority, toldByMost } from "../shared/told-by-most";
import { compareVersion } from "../shared/versions";
import { written, type Offsets, type Committed } from "./group-answers";
import { groupsIn, type Group } from "./groups";
import { isSamePartition, nameOfPartition } from "./answers";
import { offlineIn, type Offline } from "./offline";
import type { DirectoryOnDisk } from "./on-disk";
import { heldByEach, holdsNothing, type Held, type JudgedPartition } from "./partitions";
import type { KafkaProbes } from "./probes";
import type { Configs, Layout, LogDirectory, Moving, OwnView, Quorum, Served, Throttle } from "./answers";
import { racksOf, type Racks } from "./racks";
import type { KafkaSite, kafkaSettings } from "./settings";
import { firstOf } from "./told";
import type { OpenWrite } from "./transaction-answers";
import { openTransactionsIn, type OpenTransaction } from "./transactions";
import { perSecond, readFromDisk, type Usage } from "./usage";
import type { Versions } from "./versions";
import { findZooKeeperOutage, listZooKeeperViews, type ZooKeeperView } from "./zookeeper";

/**
 * The current state of a server. A fenced broker is running and responding, but the controllers have taken it out of
 * service.
 */
export type Standing = { readonly kind: "broker" | "controller" | "combined" | "fenced" } | NotServing;

export interface Server {
  readonly site: KafkaSite;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly standing: Standing;
  readonly nodeId: number;
  readonly served: Reading<Served>;
  readonly layout: Reading<Layout>;
  readonly quorum: Reading<Quorum>;
  readonly quorumByBroker: Reading<Quorum>;
  readonly moving: Reading<Moving>;
  readonly configs: Reading<Configs>;
  readonly rates: Reading<readonly Throttle[]>;
  /** True if the previous poll showed a reassignment in progress, or could not read the reassignments. */
  readonly wasMoving: boolean;
  readonly misadvertised: Reading<readonly string[]>;
  readonly zooKeepers: readonly ZooKeeperView[];
  readonly directories: Reading<readonly LogDirectory[]>;
  readonly onDisk: Reading<readonly DirectoryOnDisk[]>;
  readonly groupReadings: readonly Reading<unknown>[];
  readonly openWrites: Reading<readonly OpenWrite[]>;
  readonly transactionReadings: readonly Reading<unknown>[];
  readonly ends: Reading<Offsets>;
  /** The rate of messages written to the partitions that this broker leads. Null until there are two readings. */
  readonly messagesPerSecond: number | null;
  readonly usage: Reading<Usage>;
  readonly diskReadBytesPerSecond: number | null;
  readonly versions: Reading<Versions>;
  readonly ownView: Reading<OwnView>;
  readonly liveness: Reading<Liveness>;
  readonly keeper: Reading<Keeper>;
  readonly keepsRestarting: boolean;
}

export interface KafkaSnapshot {
  readonly servers: readonly Server[];
  /**
   * The quorum as described by the active controller with the highest epoch. Null if no active controller was observed.
   */
  readonly quorum: Quorum | null;
  /**
   * The cluster layout as reported by most of the brokers that are caught up with the active controller. Null if there
   * is no such broker, because the others' metadata is stale.
   */
  readonly layout: { readonly brokers: Layout["brokers"]; readonly from: Server } | null;
  readonly zooKeeperOutage: ReturnType<typeof findZooKeeperOutage>;
  /**
   * The IDs of servers confirmed to be stopped or hung. Kafka lists them as in sync for a few more seconds, so checks
   * must exclude them.
   */
  readonly gone: ReadonlySet<number>;
  readonly partitions: readonly JudgedPartition[];
  readonly offline: readonly Offline[];
  readonly racks: Racks | null;
  readonly held: ReadonlyMap<number, Held>;
  readonly groups: readonly Group[];
  readonly transactions: readonly OpenTransaction[];
}

type Readings = MemberReadings<typeof kafkaSettings, KafkaProbes>;

export function snapshotKafka(members: readonly Readings[]): KafkaSnapshot {
  const quorum = quorumIn(members);
  const zooKeeperOutage =
    quorum === null
      ? findZooKeeperOutage(members.flatMap(({ site, readings }) => listZooKeeperViews(site, readings)))
      : null;
  const told =
    quorum === null
      ? (layoutByZooKeeper(members) ?? (zooKeeperOutage === "lost" ? findFrozenLayout(members) : null))
      : bestLayout(members, quorum);
  const inService = told === null ? null : new Set(told.layout.brokers.map(({ id }) => id));
  const servers = members.map((one) => serverOf(one, inService));
  const from = servers.find(({ member }) => member === told?.member);
  const partitions = from === undefined || told === null ? [] : judged(told.layout, from);
  const gone = new Set(
    servers.filter(({ standing }) => ["stopped", "hung"].includes(standing.kind)).map(({ nodeId }) => nodeId),
  );
  // Ignore fenced brokers, which keep reporting groups and end offsets that have since moved to other brokers.
  const serving = members.filter(({ site }) => inService?.has(site.settings.nodeId) ?? true);
  return {
    servers,
    gone,
    quorum,
    zooKeeperOutage,
    layout: told === null || from === undefined ? null : { brokers: told.layout.brokers, from },
    partitions,
    offline: offlineIn(members, partitions, inService ?? new Set()),
    racks: told === null ? null : racksOf(told.layout.brokers, partitions),
    held: heldByEach(partitions, inService ?? new Set(), gone),
    groups: groupsIn(serving),
    transactions: openTransactionsIn(serving, inService, partitions),
  };
}

function quorumIn(members: readonly Readings[]): Quorum | null {
  const told = [
    ...members.map(({ readings }) => readings.quorum),
    ...members.map(({ readings }) => readings.quorumByBroker),
  ].flatMap((one) => (one.kind === "value" ? [one.value] : []));
  return told.sort((one, other) => other.epoch - one.epoch)[0] ?? null;
}

/**
 * The metadata lag beyond which a broker's layout is ignored. A broker cut off from the controllers keeps reporting
 * stale metadata with every replica in sync.
 */
const mostBehindMs = 30_000;
/** The metadata lag that even a healthy server reaches occasionally. */
export const usuallyBehindMs = 2_000;
/**
 * The number of brokers whose layouts are compared. A single broker may be wrong, and comparing all brokers of a large
 * cluster on every poll is too slow.
 */
const comparedBrokers = 3;

/**
 * Returns the majority layout among the first few caught-up brokers. If none is caught up, returns the layout of the
 * least lagging broker within `mostBehindMs`.
 */
function bestLayout(
  members: readonly Readings[],
  { read }: Quorum,
): { readonly member: string; readonly layout: Layout } | null {
  const told = members.flatMap(({ site, readings: { layout } }) => {
    const behindMs = read.get(site.settings.nodeId) ?? Infinity;
    return layout.kind === "value" && behindMs <= mostBehindMs
      ? [{ member: site.member, layout: layout.value, behindMs }]
      : [];
  });
  const upToDate = told.filter(({ behindMs }) => behindMs <= usuallyBehindMs).slice(0, comparedBrokers);
  if (upToDate.length === 0) return told.sort((one, other) => one.behindMs - other.behindMs)[0] ?? null;
  const firstAlike = ({ layout }: (typeof upToDate)[number]): number =>
    upToDate.findIndex((one) => isSameLayout(one.layout, layout));
  return toldByMost(upToDate.map((says) => ({ says, text: String(firstAlike(says)), epoch: 0 })));
}

/**
 * Returns the controller's layout in ZooKeeper mode. A broker counts as the controller only if it names itself and most
 * responding brokers agree.
 */
function layoutByZooKeeper(members: readonly Readings[]): ReturnType<typeof bestLayout> {
  const brokers = members.filter(({ site }) => site.settings.usesZooKeeper);
  const namedBy = ({ readings: { served } }: Readings): readonly string[] =>
    served.kind === "value" ? [String(served.value.leader)] : [];
  const named = toldByMajority(brokers.flatMap(namedBy));
  const controller = brokers.find((one) => String(one.site.settings.nodeId) === named && namedBy(one)[0] === named);
  const layout = controller?.readings.layout;
  return controller === undefined || layout?.kind !== "value"
    ? null
    : { member: controller.site.member, layout: layout.value };
}

/**
 * Returns any broker's layout while ZooKeeper is down. No leader can change then, so this is what clients see, even if
 * the controller is down.
 */
function findFrozenLayout(members: readonly Readings[]): ReturnType<typeof bestLayout> {
  return (
    members.flatMap(({ site: { member }, readings: { layout } }) =>
      layout.kind === "value" ? [{ member, layout: layout.value }] : [],
    )[0] ?? null
  );
}

/**
 * Returns true if ZooKeeper names the broker that supplied the layout as the controller. A controller that has lost its
 * session keeps claiming the role, with stale metadata.
 */
export function isControllerConfirmed({ layout, zooKeeperOutage }: KafkaSnapshot): boolean {
  const isNamed = ({ controller }: ZooKeeperView): boolean =>
    controller?.kind === "value" && controller.value === layout?.from.nodeId;
  return zooKeeperOutage === null && layout !== null && layout.from.zooKeepers.some(isNamed);
}

export function usesZooKeeper({ servers, quorum }: KafkaSnapshot): boolean {
  // Also require that there is no KRaft quorum, because a retired ZooKeeper-mode broker may remain in the inventory
  // after a migration.
  return quorum === null && servers.some(({ site }) => site.settings.usesZooKeeper);
}

function isSameLayout(one: Layout, other: Layout): boolean {
  return (
    one.partitions.length === other.partitions.length &&
    one.partitions.every((partition, at) => isSamePartition(partition, other.partitions[at])) &&
    JSON.stringify(one.brokers) === JSON.stringify(other.brokers)
  );
}

function judged({ partitions }: Layout, { moving, configs, versions }: Server): readonly JudgedPartition[] {
  const isCapped = versions.kind !== "value" || compareVersion(versions.value.release, "3.7") !== -1;
  const adding = moving.kind === "value" ? moving.value : new Map<string, readonly number[]>();
  const least = configs.kind === "value" ? configs.value.leastInSync : new Map<string, number>();
  return partitions.map((partition) => {
    const { topic, index, leader, replicas, inSync } = partition;
    const added = adding.size === 0 ? [] : (adding.get(nameOfPartition(partition)) ?? []);
    const lacking = replicas.filter((id) => !inSync.includes(id) && !added.includes(id));
    const asked = least.get(topic);
    // Since Kafka 3.7, `min.insync.replicas` is capped at the partition's replica count.
    const needed = asked === undefined ? null : Math.min(asked, isCapped ? replicas.length : Infinity);
    // Copy the fields individually, because an object spread is several times slower for tens of thousands of
    // partitions.
    return { topic, index, leader, replicas, inSync, lacking, least: needed };
  });
}

function serverOf({ site, reachability, readings, previous }: Readings, inService: ReadonlySet<number> | null): Server {
  return {
    site,
    member: site.member,
    node: site.node,
    reachability,
    standing: standingOf(site, readings, previous, inService),
    nodeId: site.settings.nodeId,
    ...readings,
    zooKeepers: listZooKeeperViews(site, readings),
    wasMoving: previous?.moving.kind !== "value" || previous.moving.value.size > 0,
    groupReadings: [
      readings.groups,
      exposeDeniedGroups(readings.committed),
      readings.ends,
      readings.assigned,
      readings.assignedByBroker,
    ],
    transactionReadings: [readings.openWrites, readings.transactions, readings.idleProducers],
    messagesPerSecond: perSecond(previous?.ends, readings.ends, written),
    diskReadBytesPerSecond: perSecond(previous?.usage, readings.usage, readFromDisk),
    keepsRestarting: keepsRestarting(previous?.liveness, readings.liveness),
  };
}

/**
 * Reports the reading as incomplete if access to some groups was denied. The offsets of the other groups are still
 * used.
 */
function exposeDeniedGroups(committed: Reading<Committed>): Reading<unknown> {
  if (committed.kind !== "value" || committed.value.denied.length === 0) return committed;
  const reason = sentence("kafka/groups-denied", { groups: firstOf(committed.value.denied) });
  return { kind: "not-there", reason, evidence: committed.evidence };
}

/**
 * Returns true if the server handled `DescribeQuorum` as a controller. That request always works, whereas
 * `DescribeCluster` on a controller needs Kafka 3.7, a finalized upgrade and the ALTER permission.
 */
function answersAsController(quorum: Reading<Quorum>): boolean {
  return quorum.kind === "value" || quorum.reason.code === "kafka/not-leading";
}

function standingOf(
  { member, settings }: KafkaSite,
  { served, quorum, liveness, activity }: Readings["readings"],
  previous: Readings["previous"],
  inService: ReadonlySet<number> | null,
): Standing {
  const isDeclined =
    served.kind !== "value" && ["wire/request-unknown", "kafka/answered-error"].includes(served.reason.code);
  if (isDeclined && !settings.isBroker && answersAsController(quorum)) return { kind: "controller" };
  if (served.kind !== "value")
    return notServing("kafka", member, served.reason, {
      liveness,
      activity,
      activityBefore: previous?.activity,
      receivers: [],
    });
  if (!settings.isBroker) return { kind: "controller" };
  if (inService !== null && !inService.has(settings.nodeId)) return { kind: "fenced" };
  return { kind: settings.controllerPort === 0 ? "broker" : "combined" };
}

export function serverIn({ servers }: KafkaSnapshot, member: string): Server | null {
  return servers.find((server) => server.member === member) ?? null;
}

/**
 * Returns the reason why a broker lacks the given reading, or null if all brokers have it. An empty result is
 * conclusive only if all brokers reported.
 */
export function whyUntold(
  servers: readonly Server[],
  readingOf: (server: Server) => Reading<unknown>,
): Sentence | null {
  for (const server of servers) {
    const reading = readingOf(server);
    if (server.site.settings.isBroker && reading.kind !== "value") return reading.reason;
  }
  return null;
}

/**
 * Returns the broker that admin requests are sent to: the first active broker, which forwards them to the controller.
 * The choice is deterministic so that a plan is identical when it is rebuilt for approval.
 */
export function speakerIn({ servers, layout }: KafkaSnapshot): Server | null {
  // In ZooKeeper mode, only the controller accepts these requests.
  if (layout?.from.site.settings.usesZooKeeper === true) return layout.from;
  return servers.find(({ standing }) => standing.kind === "broker" || standing.kind === "combined") ?? null;
}

/**
 * Returns the inventory name of the server with this node ID, or the ID itself if the server is not in the inventory.
 */
export function nameOf({ servers }: KafkaSnapshot, id: number): string {
  return servers.find(({ nodeId }) => nodeId === id)?.member ?? String(id);
}

/** Lists the active brokers that are not in the inventory and are therefore not monitored. */
export function unwatchedBrokers({ layout, servers }: KafkaSnapshot): Layout["brokers"] {
  return (layout?.brokers ?? []).filter(({ id }) => !servers.some(({ nodeId }) => nodeId === id));
}

/** Lists the brokers and controllers that are not in the inventory, with the host name if known: `k4 (4)`, `104`. */
export function unwatchedIn(snapshot: KafkaSnapshot): readonly string[] {
  const brokers = unwatchedBrokers(snapshot);
  const known = new Set([...snapshot.servers.map(({ nodeId }) => nodeId), ...brokers.map(({ id }) => id)]);
  const voters = (snapshot.quorum?.voters ?? []).filter(({ id }) => !known.has(id));
  return [...brokers.map(({ id, host }) => `${host} (${id})`), ...voters.map(({ id }) => String(id))];
}

export function controllersOf({ servers }: KafkaSnapshot): readonly Server[] {
  return servers.filter(({ site }) => site.settings.controllerPort !== 0);
}

/** Lists the partitions that are not led by their preferred replica although that replica is in sync. */
export function notPreferred({ partitions }: KafkaSnapshot): readonly JudgedPartition[] {
  return partitions.filter(
    ({ leader, replicas: [first = -1], inSync }) => leader >= 0 && leader !== first && inSync.includes(first),
  );
}

/** Returns a broker's partition counts, which are all zero if the partitions are unknown. */
export function heldBy({ held }: KafkaSnapshot, id: number): Held {
  return held.get(id) ?? holdsNothing;
}
