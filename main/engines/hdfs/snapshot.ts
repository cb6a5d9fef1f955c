import type { Reading } from "../../remote/probe/probe";
import type { MemberProbeResults } from "../api/member";
import type { ServiceManagerState } from "../shared/control/service-manager";
import { parseAddress } from "../shared/hadoop/configuration";
import { getProcessAgeMs } from "../shared/hadoop/registration";
import { isCrashLooping } from "../shared/process/process-liveness";
import { findDiskStall, type DiskStall } from "../shared/process/blocked-threads";
import { findMostReportedValue } from "../shared/majority";
import { findActiveMaster, listActiveMasters } from "../shared/daemons/masters";
import { combineStartFiles } from "../shared/hadoop/start-files/probes";
import { getDaemonState, readReportedRole } from "../shared/daemons/daemon-state";
import type { UnknownDataNodeFacts } from "./health/facts";
import type { BalancerProcess } from "./reading/balancer-process";
import { createRecentEvents, type RecentEvents } from "../shared/health/recent-events";
import { countException, limitExceptions } from "./reading/client-calls";
import type { PortOutcomes } from "./reading/data-ports";
import type { DirectoryUse } from "./reading/directories";
import type { DataNodeStatus } from "./reading/data-node";
import { listZooKeeperElectionStatuses, type ZooKeeperElectionStatus } from "./reading/election";
import type { FencingConfig } from "./reading/fencing";
import type { JournalNodeStatus } from "./reading/journal-node";
import type { ReportedDataNodeStatus, NameNodeStatus } from "./reading/name-node";
import type { HdfsProbes, NameNodeFailoverReadiness } from "./reading/probes";
import type { SecondaryNameNodeStatus } from "./reading/secondary";
import { getDaemonKind, type HdfsDaemonKind, type HdfsMemberConfig, type hdfsSettings } from "./settings";
import { getHdfsFileSpec } from "./recovery/safety/file-spec";
import type { DaemonStatus as AnyHadoopDaemon } from "../shared/hadoop/daemon-state";
import { createJmxRates, measureJmxRate } from "../shared/hadoop/jmx-rates";
import type { CounterRates, CounterSamples } from "../shared/views/counter-rates";
import type { ObservedMetric } from "../../../contract/model/metric";

type Daemon = AnyHadoopDaemon<HdfsMemberConfig>;

export interface NameNode extends Daemon {
  readonly kind: "namenode";
  readonly answer: Reading<NameNodeStatus>;
  /** The NameNode's report of whether it is ready to become active; null with Kerberos or without high availability. */
  readonly readiness: Reading<NameNodeFailoverReadiness> | null;
  readonly health: Reading<true> | null;
  readonly serviceManager: Reading<ServiceManagerState>;
  /** The entries of the exclude file; null if no exclude file is configured. */
  readonly excluded: Reading<readonly string[]> | null;
  readonly fencing: Reading<FencingConfig>;
  /** Whether the NameNode has an fsimage; null if its directories are unknown. */
  readonly image: Reading<boolean> | null;
  readonly balancer: Reading<BalancerProcess>;
  /** Free space on the NameNode's fullest metadata disk; null if its directories are unknown. */
  readonly freeBytes: Reading<number> | null;
  readonly diskStall: DiskStall | null;
  readonly answerBefore: Reading<NameNodeStatus> | undefined;
  readonly directoryUse: Reading<DirectoryUse> | undefined;
  /** Whether it has lately refused a call for a quota of each kind. */
  readonly refusesForQuota: Readonly<Record<"names" | "space", boolean>>;
  readonly dataPorts: Readonly<Record<"now" | "before", Reading<PortOutcomes> | undefined>>;
}
export interface FailoverController extends Daemon {
  readonly kind: "zkfc";
  /** The ZooKeeper servers that the controller's host is connected to. */
  readonly zooKeepers: Reading<readonly string[]> | null;
  /** The ZooKeeper servers that the failover controller's host was connected to at the previous poll. */
  readonly zooKeepersBefore: Reading<readonly string[]> | null;
  readonly servers: readonly ZooKeeperElectionStatus[];
}
export interface JournalNode extends Daemon {
  readonly kind: "journalnode";
  readonly answer: Reading<JournalNodeStatus>;
}
export interface DataNode extends Daemon {
  readonly kind: "datanode";
  readonly answer: Reading<DataNodeStatus>;
  readonly traffic: ObservedMetric;
  /** The balancer bandwidth limit; null if reading it requires a Kerberos ticket. */
  readonly bandwidth: Reading<number> | null;
  /** The cluster IDs in the DataNode's directories; null if its directories are unknown. */
  readonly storedIds: Reading<readonly string[]> | null;
  readonly hostAddresses: Reading<readonly string[]> | undefined;
}
export interface SecondaryNameNode extends Daemon {
  readonly kind: "secondarynamenode";
  readonly answer: Reading<SecondaryNameNodeStatus>;
}
export type HdfsDaemon = NameNode | FailoverController | JournalNode | DataNode | SecondaryNameNode;

export interface HdfsSnapshot {
  /** All daemons, in inventory order. */
  readonly daemons: readonly HdfsDaemon[];
  /** The HDFS daemons indexed by member name, for fast lookup in clusters with thousands of daemons. */
  readonly byMember: ReadonlyMap<string, HdfsDaemon>;
  /** Maps a DataNode's `host:port` name, as listed by the NameNodes, to its member name in Evenkeel. */
  readonly byListedName: ReadonlyMap<string, string>;
  readonly nameNodes: readonly NameNode[];
  readonly controllers: readonly FailoverController[];
  readonly journalNodes: readonly JournalNode[];
  readonly dataNodes: readonly DataNode[];
  readonly counters: CounterSamples;
  readonly events: ReturnType<RecentEvents["save"]>;
}

type Readings = MemberProbeResults<typeof hdfsSettings, HdfsProbes>;

export function buildHdfsSnapshot(members: readonly Readings[]): HdfsSnapshot {
  const rates = createJmxRates(members[0]?.memory);
  const events = createRecentEvents(members[0]?.memory, members[0]?.readings.liveness.evidence.takenAt ?? 0);
  const daemons = members.map((one) => buildDaemon(one, members, rates, events));
  const of = <K extends HdfsDaemonKind>(kind: K): readonly Extract<HdfsDaemon, { kind: K }>[] =>
    daemons.filter((one): one is Extract<HdfsDaemon, { kind: K }> => one.kind === kind);
  const dataNodes = of("datanode");
  return {
    daemons,
    byMember: new Map(daemons.map((one) => [one.member, one])),
    byListedName: new Map(
      dataNodes.map(({ answer, memberConfig, member }) => [
        answer.kind === "value" ? answer.value.name : memberConfig.settings.name,
        member,
      ]),
    ),
    nameNodes: of("namenode"),
    controllers: of("zkfc"),
    journalNodes: of("journalnode"),
    dataNodes,
    counters: rates.save(),
    events: events.save(),
  };
}

const recentRefusalMs = 10 * 60_000;

function findQuotaRefusals(
  member: string,
  answer: Reading<NameNodeStatus>,
  events: RecentEvents,
): NameNode["refusesForQuota"] {
  if (answer.kind !== "value") return { names: false, space: false };
  const { clientCalls, startedAt } = answer.value;
  const uptimeMs = answer.evidence.takenAt - (startedAt ?? 0);
  const hasGrown = (name: string): boolean =>
    events.hasGrown(`${member} ${name}`, countException(clientCalls, name), recentRefusalMs, uptimeMs);
  return { names: hasGrown(limitExceptions.names), space: hasGrown(limitExceptions.space) };
}

function buildDaemon(read: Readings, all: readonly Readings[], rates: CounterRates, events: RecentEvents): HdfsDaemon {
  const { memberConfig, reachability, readings, previous } = read;
  const { nameNode, controller, journal, dataNode, liveness, activity, serviceManager, fencing, balancer } = readings;
  const { readiness = null, health = null, excluded = null, image = null } = readings;
  const { zooKeepers = null, bandwidth = null, freeBytes = null, storedIds = null, secondary } = readings;
  const reading = nameNode ?? controller ?? journal ?? dataNode ?? secondary ?? liveness;
  const state = readReportedRole(reading) ?? (readiness?.kind === "value" ? readiness.value.state : null);
  const livenessSignals = {
    liveness,
    activity,
    activityBefore: previous?.activity,
    receivers: listAnsweredDataNodes(read, all),
  };
  const daemon = {
    memberConfig,
    member: memberConfig.member,
    node: memberConfig.node,
    reachability,
    memberState: getDaemonState("hdfs", memberConfig.member, reading, state, livenessSignals),
    liveness,
    keepsRestarting: isCrashLooping(previous?.liveness, liveness),
    startFiles: combineStartFiles(getHdfsFileSpec(memberConfig), memberConfig, readings),
  };
  if (nameNode !== undefined && serviceManager !== undefined && fencing !== undefined && balancer !== undefined)
    return {
      ...daemon,
      kind: "namenode",
      answer: nameNode,
      answerBefore: previous?.nameNode,
      directoryUse: readings.directoryUse,
      refusesForQuota: findQuotaRefusals(
        daemon.member,
        nameNode.kind === "value" ? nameNode : (previous?.nameNode ?? nameNode),
        events,
      ),
      dataPorts: { now: readings.dataPorts, before: previous?.dataPorts },
      readiness,
      health,
      excluded,
      serviceManager,
      fencing,
      image,
      balancer,
      freeBytes,
      diskStall: findDiskStall(previous?.blockedThreads, readings.blockedThreads),
    };
  if (journal !== undefined) return { ...daemon, kind: "journalnode", answer: journal };
  if (dataNode !== undefined)
    return {
      ...daemon,
      kind: "datanode",
      answer: dataNode,
      traffic: measureJmxRate(rates, daemon.member, dataNode, "bytes-per-second", (one) => one.trafficBytes),
      hostAddresses: readings.hostAddresses,
      bandwidth,
      storedIds,
    };
  if (secondary !== undefined) return { ...daemon, kind: "secondarynamenode", answer: secondary };
  return {
    ...daemon,
    kind: "zkfc",
    answer: reading,
    zooKeepers,
    zooKeepersBefore: previous?.zooKeepers ?? null,
    servers: listZooKeeperElectionStatuses(memberConfig, readings),
  };
}

/**
 * Returns true if an address reported by a DataNode belongs to this NameNode. Ports are ignored, because DataNodes may
 * use a separate one (`servicerpc-address`).
 */
export function isNameNodeAddress({ settings }: HdfsMemberConfig, address: string): boolean {
  return parseAddress(address, 0).host === parseAddress(settings.name, 0).host;
}

/** Lists the DataNodes that report a heartbeat response from this NameNode since the previous poll. */
function listAnsweredDataNodes({ memberConfig, previous }: Readings, all: readonly Readings[]): readonly string[] {
  const sinceMs = previous?.liveness.evidence.takenAt;
  if (getDaemonKind(memberConfig) !== "namenode" || sinceMs === undefined) return [];
  return all.flatMap(({ memberConfig: other, readings: { dataNode } }) => {
    if (dataNode?.kind !== "value") return [];
    const { takenAt } = dataNode.evidence;
    const wasAnswered = dataNode.value.nameNodes.some(
      // Subtracts an extra second, because the DataNode rounds the age of the last heartbeat response down to whole
      // seconds.
      ({ address, silentMs }) => isNameNodeAddress(memberConfig, address) && takenAt - silentMs - 1_000 > sinceMs,
    );
    return wasAnswered ? [other.member] : [];
  });
}

export function findDaemon({ byMember }: HdfsSnapshot, member: string): HdfsDaemon | null {
  return byMember.get(member) ?? null;
}

export function findNameNode({ nameNodes }: HdfsSnapshot, member: string): NameNode | null {
  return nameNodes.find((one) => one.member === member) ?? null;
}

/** Returns true if the NameNode is stopped and has no fsimage to start from, for example after a disk loss. */
export function isStoppedWithoutFsImage({ memberState, image }: NameNode): boolean {
  return memberState.kind === "stopped" && image?.kind === "value" && !image.value;
}

export function listActiveNameNodes({ nameNodes }: HdfsSnapshot): readonly NameNode[] {
  return listActiveMasters(nameNodes);
}

/** Lists the NameNodes that take part in failovers. An observer does not, so it needs no controller and no fencing. */
export function listElectableNameNodes({ nameNodes }: HdfsSnapshot): readonly NameNode[] {
  return nameNodes.filter(({ memberState }) => memberState.kind !== "observer");
}

/** Returns the active NameNode, or null if there is none or more than one. */
export function findActiveNameNode(snapshot: HdfsSnapshot): NameNode | null {
  return findActiveMaster(snapshot.nameNodes);
}

/** Returns the file system status from the active NameNode. A standby's values lag behind. */
export function getActiveNameNodeStatus(snapshot: HdfsSnapshot): NameNodeStatus | null {
  const active = findActiveNameNode(snapshot);
  return active?.answer.kind === "value" ? active.answer.value : null;
}

/** Returns true if the cluster has no high availability. Only the NameNodes of an HA nameservice have IDs. */
export function hasSingleNameNode({ nameNodes }: HdfsSnapshot): boolean {
  return nameNodes.length === 1 && nameNodes[0]?.memberConfig.settings.nameNodeId === "";
}

/** Returns the default replication factor. */
export function getDefaultReplication(snapshot: HdfsSnapshot): number {
  return (findActiveNameNode(snapshot) ?? snapshot.daemons[0])?.memberConfig.settings.replication ?? 0;
}

/** Returns the failover controller that runs on the NameNode's host. */
export function findFailoverController({ controllers }: HdfsSnapshot, nameNode: NameNode): FailoverController | null {
  return controllers.find(({ node }) => node === nameNode.node) ?? null;
}

/** Counts the configured JournalNodes, including those that discovery did not find. */
export function countJournalNodes({ nameNodes, journalNodes }: HdfsSnapshot): number {
  const configured = nameNodes.map(
    ({ memberConfig }) => memberConfig.settings.journalNodes.split(",").filter((one) => one !== "").length,
  );
  return Math.max(journalNodes.length, ...configured);
}

/** Returns true if the JournalNode is running but has lost its data. It accepts no writes until it is formatted. */
export function isJournalUnformatted({ answer }: JournalNode): boolean {
  return answer.kind === "not-there" && answer.reason.code === "hdfs/journal-empty";
}

/** Lists the JournalNodes that are confirmed stopped, hung or unformatted, and so do not count toward the quorum. */
export function listFailedJournalNodes({ journalNodes }: HdfsSnapshot): readonly JournalNode[] {
  return journalNodes.filter(
    (one) => one.memberState.kind === "stopped" || one.memberState.kind === "hung" || isJournalUnformatted(one),
  );
}

/**
 * Returns how many JournalNodes the active NameNode reports writing to, or null if unknown. A reported zero is treated
 * as unknown, because an active NameNode cannot run without JournalNodes.
 */
export function countWritableJournalNodes(snapshot: HdfsSnapshot): number | null {
  const written = getActiveNameNodeStatus(snapshot)?.writtenJournals ?? 0;
  return written === 0 ? null : written;
}

/** Returns the number of JournalNodes that form a majority, or null if the cluster has no JournalNodes. */
export function getJournalQuorumSize(snapshot: HdfsSnapshot): number | null {
  const count = countJournalNodes(snapshot);
  return count === 0 ? null : Math.floor(count / 2) + 1;
}

/**
 * An in-sync JournalNode may appear this many transactions behind, because the JournalNodes are not read at exactly the
 * same time.
 */
const maxTransactionSkew = 10_000;

/**
 * Lists the JournalNodes that have the latest transactions: those that respond, report no lag, and have at least the
 * writer epoch that most JournalNodes report. A higher epoch is fine, because most JournalNodes may show the old epoch
 * for ten seconds after a failover.
 */
export function listInSyncJournalNodes({ journalNodes }: HdfsSnapshot): readonly JournalNode[] {
  const reports = journalNodes.flatMap(({ answer }) => (answer.kind === "value" ? [answer.value] : []));
  const epoch =
    findMostReportedValue(reports.map((one) => ({ says: one.epoch, text: String(one.epoch), epoch: one.epoch }))) ?? 0;
  const transaction = Math.max(...reports.map((one) => one.transaction));
  return journalNodes.filter(
    ({ answer }) =>
      answer.kind === "value" &&
      answer.value.epoch >= epoch &&
      answer.value.lag === 0 &&
      transaction - answer.value.transaction <= maxTransactionSkew,
  );
}

/**
 * A standby NameNode counts as lagging if it has loaded no edits for this long. Normally it loads edits at least every
 * three minutes, even on an idle cluster.
 */
const maxStandbyLagMs = 10 * 60_000;

/** Returns the lag of a standby or observer that has stopped loading edits; null if it is keeping up. */
export function findStandbyLag(
  snapshot: HdfsSnapshot,
  { memberState, answer }: NameNode,
): { readonly count: number; readonly ageMs: number } | null {
  const view = getActiveNameNodeStatus(snapshot);
  // No standby lag is reported while the active NameNode is in safe mode, because the edit log is not rolled and the
  // standby has nothing to load.
  if (view?.safeMode !== "" || !["standby", "observer"].includes(memberState.kind) || answer.kind !== "value")
    return null;
  const [count, ageMs] = [view.transaction - answer.value.transaction, answer.value.sinceFollowedMs];
  // Ignores a lag of one transaction, because opening the current edit log segment is a transaction that the standby
  // cannot read yet.
  return count > 1 && ageMs > maxStandbyLagMs ? { count, ageMs } : null;
}

/** A DataNode registers with every running NameNode within this time. */
const maxStandbyRegistrationMs = 2 * 60_000;

/**
 * Finds the DataNodes that report to the active NameNode but have never reported to this standby, as happens if their
 * configuration lacks the standby. `mayHideBlocks` is true if they can hold all the replicas of a block.
 */
export function findDataNodesUnknownToStandby(
  snapshot: HdfsSnapshot,
  standby: NameNode,
): { readonly facts: UnknownDataNodeFacts; readonly mayHideBlocks: boolean } | null {
  const [view, { answer, memberState }] = [getActiveNameNodeStatus(snapshot), standby];
  if (view === null || memberState.kind !== "standby" || answer.kind !== "value" || answer.value.safeMode !== "")
    return null;
  const ageMs = getProcessAgeMs(standby) ?? Infinity;
  // A DataNode of the include file that never reported is listed as dead since 1970.
  const heard = answer.value.dataNodes.filter(({ isDead, silentMs }) => !isDead || silentMs < ageMs);
  const known = new Set(heard.flatMap(({ name, address }) => [name, address]));
  const live = view.dataNodes.filter(({ isDead, silentMs }) => !isDead && silentMs < dataNodeHeartbeatWarningMs);
  const unknown = live.filter(({ name, address }) => !known.has(name) && !known.has(address));
  const isAll = unknown.length === live.length;
  if (unknown.length === 0 || (!isAll && ageMs < maxStandbyRegistrationMs)) return null;
  return {
    facts: { count: unknown.length, example: unknown[0]?.name ?? "" },
    mayHideBlocks: isAll || unknown.length >= getDefaultReplication(snapshot),
  };
}

/**
 * A DataNode counts as unresponsive after this long. By default it sends a heartbeat every three seconds and is
 * declared dead after 10.5 minutes.
 */
export const dataNodeHeartbeatWarningMs = 10_000;

/**
 * Evidence of a network partition between two NameNode hosts: a DataNode on the host of NameNode `by` has had no
 * response from NameNode `of` for `silentMs`.
 */
export interface NameNodeNetworkPartitionEvidence {
  readonly by: string;
  readonly of: string;
  readonly silentMs: number;
}

export function detectPartitionBetweenNameNodes(
  { dataNodes }: HdfsSnapshot,
  one: NameNode,
  other: NameNode,
): NameNodeNetworkPartitionEvidence | null {
  for (const [by, of] of [
    [one, other],
    [other, one],
  ] as const)
    for (const { node, answer } of dataNodes) {
      const reports = node === by.node && answer.kind === "value" ? answer.value.nameNodes : [];
      const lastContactMs = reports.find(({ address }) => isNameNodeAddress(of.memberConfig, address))?.silentMs ?? 0;
      if (lastContactMs >= dataNodeHeartbeatWarningMs) return { by: by.member, of: of.member, silentMs: lastContactMs };
    }
  return null;
}

/** Returns the member name of a DataNode listed by a NameNode, or null if it is not in the inventory. */
export function findDataNodeMemberName(
  { byListedName }: HdfsSnapshot,
  { name }: ReportedDataNodeStatus,
): string | null {
  return byListedName.get(name) ?? null;
}
