import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";
import type { MemberReadings } from "../engine";
import type { Keeper } from "../shared/keeper";
import { addressIn } from "../shared/hadoop/configuration";
import { daemonStanding, stateIn, type Daemon as AnyHadoopDaemon } from "../shared/hadoop/standing";
import { keepsRestarting, type Liveness } from "../shared/process-liveness";
import { toldByMost } from "../shared/told-by-most";
import type { DataNodeView } from "./data-node";
import { electionServers, type ElectionServer } from "./election";
import type { Fencing } from "./fencing";
import type { JournalView } from "./journal-node";
import type { ListedDataNode, NameNodeView } from "./name-node";
import { whyUnfit, type HdfsProbes, type Readiness } from "./probes";
import type { SecondaryView } from "./secondary";
import { kindOf, type DaemonKind, type HdfsSite, type hdfsSettings } from "./settings";

type Daemon = AnyHadoopDaemon<HdfsSite>;

export interface NameNode extends Daemon {
  readonly kind: "namenode";
  readonly answer: Reading<NameNodeView>;
  /** Null where it takes a ticket to ask. */
  readonly readiness: Reading<Readiness> | null;
  readonly health: Reading<true> | null;
  readonly keeper: Reading<Keeper>;
  /** Names in the file with the DataNodes to be emptied; null where none is configured. */
  readonly excluded: Reading<readonly string[]> | null;
  readonly fencing: Reading<Fencing>;
  /** Whether it has an image of the file system; null where its directories are not known. */
  readonly image: Reading<boolean> | null;
  readonly balancer: Reading<Liveness>;
  /** Null if its directories are not known. */
  readonly freeBytes: Reading<number> | null;
}
export interface Controller extends Daemon {
  readonly kind: "zkfc";
  /** Servers of ZooKeeper that its host is connected to. */
  readonly zooKeepers: Reading<readonly string[]> | null;
  /** The same at the look before. */
  readonly zooKeepersBefore: Reading<readonly string[]> | null;
  readonly servers: readonly ElectionServer[];
}
export interface JournalNode extends Daemon {
  readonly kind: "journalnode";
  readonly answer: Reading<JournalView>;
}
export interface DataNode extends Daemon {
  readonly kind: "datanode";
  readonly answer: Reading<DataNodeView>;
  /** Null where it takes a ticket to ask. */
  readonly bandwidth: Reading<number> | null;
  /** Null if its directories are not known. */
  readonly storedIds: Reading<readonly string[]> | null;
}
export interface Secondary extends Daemon {
  readonly kind: "secondarynamenode";
  readonly answer: Reading<SecondaryView>;
}
export type AnyDaemon = NameNode | Controller | JournalNode | DataNode | Secondary;

export interface HdfsSnapshot {
  /** In the order of the inventory. */
  readonly daemons: readonly AnyDaemon[];
  /** A large cluster has thousands, and each is looked up by many rules. */
  readonly byMember: ReadonlyMap<string, AnyDaemon>;
  /** DataNodes by the names that the NameNodes list them by. */
  readonly byListedName: ReadonlyMap<string, string>;
  readonly nameNodes: readonly NameNode[];
  readonly controllers: readonly Controller[];
  readonly journalNodes: readonly JournalNode[];
  readonly dataNodes: readonly DataNode[];
}

type Readings = MemberReadings<typeof hdfsSettings, HdfsProbes>;

export function snapshotHdfs(members: readonly Readings[]): HdfsSnapshot {
  const daemons = members.map((one) => daemonOf(one, members));
  const of = <K extends DaemonKind>(kind: K): readonly Extract<AnyDaemon, { kind: K }>[] =>
    daemons.filter((one): one is Extract<AnyDaemon, { kind: K }> => one.kind === kind);
  const dataNodes = of("datanode");
  return {
    daemons,
    byMember: new Map(daemons.map((one) => [one.member, one])),
    byListedName: new Map(
      dataNodes.map(({ answer, site, member }) => [
        answer.kind === "value" ? answer.value.name : site.settings.name,
        member,
      ]),
    ),
    nameNodes: of("namenode"),
    controllers: of("zkfc"),
    journalNodes: of("journalnode"),
    dataNodes,
  };
}

function daemonOf(read: Readings, all: readonly Readings[]): AnyDaemon {
  const { site, reachability, readings, previous } = read;
  const { nameNode, controller, journal, dataNode, liveness, activity, keeper, fencing, balancer } = readings;
  const { readiness = null, health = null, excluded = null, image = null } = readings;
  const { zooKeepers = null, bandwidth = null, freeBytes = null, storedIds = null, secondary } = readings;
  const answer = nameNode ?? controller ?? journal ?? dataNode ?? secondary ?? liveness;
  const state = stateIn(answer) ?? (readiness?.kind === "value" ? readiness.value.state : null);
  const witnesses = { liveness, activity, activityBefore: previous?.activity, receivers: receiversOf(read, all) };
  const daemon = {
    site,
    member: site.member,
    node: site.node,
    reachability,
    standing: daemonStanding("hdfs", site.member, answer, state, witnesses),
    liveness,
    keepsRestarting: keepsRestarting(previous?.liveness, liveness),
  };
  if (nameNode !== undefined && keeper !== undefined && fencing !== undefined && balancer !== undefined)
    return {
      ...daemon,
      kind: "namenode",
      answer: nameNode,
      readiness,
      health,
      excluded,
      keeper,
      fencing,
      image,
      balancer,
      freeBytes,
    };
  if (journal !== undefined) return { ...daemon, kind: "journalnode", answer: journal };
  if (dataNode !== undefined) return { ...daemon, kind: "datanode", answer: dataNode, bandwidth, storedIds };
  if (secondary !== undefined) return { ...daemon, kind: "secondarynamenode", answer: secondary };
  return {
    ...daemon,
    kind: "zkfc",
    answer,
    zooKeepers,
    zooKeepersBefore: previous?.zooKeepers ?? null,
    servers: electionServers(site, readings),
  };
}

/** Whether the address by which a DataNode calls a NameNode is this one's; they may have a port of their own there (`servicerpc-address`). */
export function isAt({ settings }: HdfsSite, address: string): boolean {
  return addressIn(address, 0).host === addressIn(settings.name, 0).host;
}

/** DataNodes that a NameNode has answered since the look before, by their own count of seconds. */
function receiversOf({ site, previous }: Readings, all: readonly Readings[]): readonly string[] {
  const sinceMs = previous?.liveness.evidence.takenAt;
  if (kindOf(site) !== "namenode" || sinceMs === undefined) return [];
  return all.flatMap(({ site: other, readings: { dataNode } }) => {
    if (dataNode?.kind !== "value") return [];
    const { takenAt } = dataNode.evidence;
    const wasAnswered = dataNode.value.nameNodes.some(
      // It counts whole seconds, so the answer may be one older.
      ({ address, silentMs }) => isAt(site, address) && takenAt - silentMs - 1_000 > sinceMs,
    );
    return wasAnswered ? [other.member] : [];
  });
}

export function daemonIn({ byMember }: HdfsSnapshot, member: string): AnyDaemon | null {
  return byMember.get(member) ?? null;
}

export function nameNodeIn({ nameNodes }: HdfsSnapshot, member: string): NameNode | null {
  return nameNodes.find((one) => one.member === member) ?? null;
}

/** It is stopped and has nothing to start from, as after the loss of its disk. */
export function hasNoImage({ standing, image }: NameNode): boolean {
  return standing.kind === "stopped" && image?.kind === "value" && !image.value;
}

export function activeAmong({ nameNodes }: HdfsSnapshot): readonly NameNode[] {
  return nameNodes.filter(({ standing }) => standing.kind === "active");
}

/** The one active NameNode; null where there is none, or more than one. */
export function activeOf(snapshot: HdfsSnapshot): NameNode | null {
  const [first, ...others] = activeAmong(snapshot);
  return others.length === 0 ? (first ?? null) : null;
}

/** What the one active NameNode tells of the file system; a standby's figures lag behind. */
export function fileSystemOf(snapshot: HdfsSnapshot): NameNodeView | null {
  const active = activeOf(snapshot);
  return active?.answer.kind === "value" ? active.answer.value : null;
}

/** The cluster has no high availability: only the NameNodes of an HA nameservice have IDs. */
export function hasSingleNameNode({ nameNodes }: HdfsSnapshot): boolean {
  return nameNodes.length === 1 && nameNodes[0]?.site.settings.nameNodeId === "";
}

/** Replicas that files ask for by default. */
export function replicationOf(snapshot: HdfsSnapshot): number {
  return (activeOf(snapshot) ?? snapshot.daemons[0])?.site.settings.replication ?? 0;
}

/** The failover controller of a NameNode, which runs on its host. */
export function controllerOf({ controllers }: HdfsSnapshot, nameNode: NameNode): Controller | null {
  return controllers.find(({ node }) => node === nameNode.node) ?? null;
}

/** JournalNodes as the configuration counts them; those that were not found are among them. */
export function journalCount({ nameNodes, journalNodes }: HdfsSnapshot): number {
  const configured = nameNodes.map(
    ({ site }) => site.settings.journalNodes.split(",").filter((one) => one !== "").length,
  );
  return Math.max(journalNodes.length, ...configured);
}

/** It runs and has lost its data: it takes nothing until it is given an empty journal. */
export function isEmptied({ answer }: JournalNode): boolean {
  return answer.kind === "not-there" && answer.reason.code === "hdfs/journal-empty";
}

/** JournalNodes that are proven gone. Where those that are left are no majority, each NameNode that writes or takes over ends itself. */
export function journalsGone({ journalNodes }: HdfsSnapshot): readonly JournalNode[] {
  return journalNodes.filter(
    (one) => one.standing.kind === "stopped" || one.standing.kind === "hung" || isEmptied(one),
  );
}

/** JournalNodes that the active NameNode writes to, by its own word; null where it does not tell. It cannot live without any. */
export function journalsWritten(snapshot: HdfsSnapshot): number | null {
  const written = fileSystemOf(snapshot)?.writtenJournals ?? 0;
  return written === 0 ? null : written;
}

/** Null where there is no shared journal. */
export function journalQuorum(snapshot: HdfsSnapshot): number | null {
  const count = journalCount(snapshot);
  return count === 0 ? null : Math.floor(count / 2) + 1;
}

/** Transactions that one may lack and still be written to: they were read a moment apart. */
const nearTransactions = 10_000;

/**
 * JournalNodes that hold what was written last: they answer, have promised the epoch that most have and lag behind nobody. What one measures is
 * up to ten seconds old, so that after a failover some still tell the epoch before; one that tells a newer one than most is not behind.
 */
export function journalsInSync({ journalNodes }: HdfsSnapshot): readonly JournalNode[] {
  const told = journalNodes.flatMap(({ answer }) => (answer.kind === "value" ? [answer.value] : []));
  const epoch = toldByMost(told.map((one) => ({ says: one.epoch, text: String(one.epoch), epoch: one.epoch }))) ?? 0;
  const transaction = Math.max(...told.map((one) => one.transaction));
  return journalNodes.filter(
    ({ answer }) =>
      answer.kind === "value" &&
      answer.value.epoch >= epoch &&
      answer.value.lag === 0 &&
      transaction - answer.value.transaction <= nearTransactions,
  );
}

/** A standby has the log rolled every two minutes and reads it within another, also where nobody writes. */
const followsWithinMs = 10 * 60_000;

/** How far a standby or observer is behind that has stopped following; null where it follows. */
export function lagOf(
  snapshot: HdfsSnapshot,
  { standing, answer }: NameNode,
): { readonly count: number; readonly ageMs: number } | null {
  const view = fileSystemOf(snapshot);
  // In safe mode no log is rolled.
  if (view?.safeMode !== "" || !["standby", "observer"].includes(standing.kind) || answer.kind !== "value") return null;
  const [count, ageMs] = [view.transaction - answer.value.transaction, answer.value.sinceFollowedMs];
  // The open segment begins with a transaction of its own.
  return count > 1 && ageMs > followsWithinMs ? { count, ageMs } : null;
}

/** Why a NameNode could not take over now; empty where nothing speaks against it. */
export function whyNotReady(snapshot: HdfsSnapshot, nameNode: NameNode): readonly Sentence[] {
  const { member, standing, answer, readiness, health } = nameNode;
  const reasons: Sentence[] = [];
  if (standing.kind !== "standby") reasons.push(sentence("hdfs/not-standby", { member }));
  if (answer.kind === "value" && answer.value.safeMode !== "") reasons.push(sentence("hdfs/in-safe-mode", { member }));
  if (readiness?.kind === "value" && readiness.value.notReady !== null)
    reasons.push(sentence("hdfs/says-not-ready", { member, said: readiness.value.notReady }));
  if (readiness !== null && readiness.kind !== "value") reasons.push(readiness.reason);
  const unfit = whyUnfit(health);
  if (unfit !== null) reasons.push(sentence("hdfs/says-not-ready", { member, said: unfit }));
  const lag = lagOf(snapshot, nameNode);
  if (lag !== null) reasons.push(sentence("hdfs/StandbyBehind", { member, ...lag }));
  const needs = journalQuorum(snapshot);
  const has = journalsInSync(snapshot).length;
  if (needs !== null && has < needs) reasons.push(sentence("hdfs/journals-short", { has, needs }));
  return reasons;
}

/** A DataNode tells that it lives every three seconds; it is declared dead after ten and a half minutes, unless configured otherwise. */
export const silentWatchMs = 10_000;

/** A NameNode that the DataNodes beside another one have not heard from for long, so that the two may not reach each other. */
export interface Unheard {
  readonly by: string;
  readonly of: string;
  readonly silentMs: number;
}

export function unheard({ dataNodes }: HdfsSnapshot, one: NameNode, other: NameNode): Unheard | null {
  for (const [by, of] of [
    [one, other],
    [other, one],
  ] as const)
    for (const { node, answer } of dataNodes) {
      const told = node === by.node && answer.kind === "value" ? answer.value.nameNodes : [];
      const silentMs = told.find(({ address }) => isAt(of.site, address))?.silentMs ?? 0;
      if (silentMs >= silentWatchMs) return { by: by.member, of: of.member, silentMs };
    }
  return null;
}

/** The member behind a name as the NameNodes list DataNodes, else that name. */
export function dataNodeMember({ byListedName }: HdfsSnapshot, { name }: ListedDataNode): string | null {
  return byListedName.get(name) ?? null;
}
