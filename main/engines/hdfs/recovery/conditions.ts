import { createMessage, type Message } from "../../../../contract/i18n/message";
import { defineRecoveryConditions, type MemberConditionParams } from "../../shared/plans/conditions";
import { parseAddress } from "../../shared/hadoop/configuration";
import {
  createExcludeFileChecks,
  splitExcludeEntriesByHost,
  type ExcludeFileEntries,
  type ExcludedHostConditionParams,
} from "../../shared/hadoop/exclude-file";
import { createProcessStateConditionChecks } from "../../shared/process/member-process";
import { createUnreadBlocker } from "../../shared/health/failed-readings";
import { checkMastersRead, checkOnlyActive } from "../../shared/daemons/masters";
import { listPromotionBlockers } from "../../shared/safety/takeover";
import { getOfflineDataNodes } from "../model/offline-data-nodes";
import type { ReportedDataNodeStatus } from "../reading/name-node";
import { listUnmonitoredNameNodes } from "../model/unmonitored";
import {
  listActiveNameNodes,
  findActiveNameNode,
  findFailoverController,
  findDaemon,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  isJournalUnformatted,
  getJournalQuorumSize,
  listInSyncJournalNodes,
  countWritableJournalNodes,
  findNameNode,
  dataNodeHeartbeatWarningMs,
  type HdfsSnapshot,
} from "../snapshot";
import { checkControlled, getNameNodeGroup } from "./safety/candidates";
import { balancerConditionChecks } from "./balancer-checks";
import { nameNodeTakeoverChecks } from "./take-over-checks";
import { memoizeByObject } from "../../shared/memoize";

/** A live DataNode that is not monitored is listed as null. The result is null if no NameNode is active. */
const listLiveDataNodeMembers = memoizeByObject((now: HdfsSnapshot): ReadonlySet<string | null> | null => {
  const live = getActiveNameNodeStatus(now)?.dataNodes.filter(({ isDead }) => !isDead);
  return live === undefined ? null : new Set(live.map((one) => findDataNodeMemberName(now, one)));
});

function getDataNodeAdminState(now: HdfsSnapshot, member: string, name: string): string | undefined {
  const status = findNameNode(now, member)?.answer;
  return status?.kind === "value" ? status.value.dataNodes.find((one) => one.name === name)?.state : undefined;
}

/** Lists the forms in which an exclude file may name a DataNode: host name or IP address, with or without the port. */
export function listDataNodeExcludeFileNames({
  name,
  address,
}: Pick<ReportedDataNodeStatus, "name" | "address">): readonly string[] {
  return [name, address].flatMap((one) => [one, parseAddress(one, 0).host]);
}

/**
 * Splits the entries of a NameNode's exclude file into those that name this DataNode and all the rest. Returns null if
 * the file could not be read.
 */
export function readDataNodeExcludeEntries(
  now: HdfsSnapshot,
  { member, name }: ExcludedHostConditionParams,
): ExcludeFileEntries | null {
  const dataNode = getActiveNameNodeStatus(now)?.dataNodes.find((one) => one.name === name) ?? { name, address: name };
  return splitExcludeEntriesByHost(findNameNode(now, member)?.excluded ?? null, listDataNodeExcludeFileNames(dataNode));
}

/**
 * Returns an error message if any NameNode is unreadable, hung or unmonitored. Such a NameNode may still be active, and
 * a manual state transition would not fence it.
 */
function checkRolesKnown(now: HdfsSnapshot): Message | null {
  const hung = now.nameNodes.find(({ memberState }) => memberState.kind === "hung");
  if (hung !== undefined) return createMessage("hdfs/may-wake", { member: hung.member });
  return checkMastersRead("hdfs", now.nameNodes, listUnmonitoredNameNodes(now, false));
}

/** Returns a blocker if the NameNode's block counts may include the replicas of a DataNode that has just stopped. */
function checkDataNodeProcessesRead(now: HdfsSnapshot): Message | null {
  const [member] = getOfflineDataNodes(now).unconfirmed;
  return member === undefined ? null : createUnreadBlocker("hdfs", member, "process");
}

/** The preconditions and postconditions that HDFS recoveries use. */
export const {
  conditions,
  checks,
  evaluators: hdfsEvaluators,
} = defineRecoveryConditions<HdfsSnapshot>("hdfs")({
  ...createProcessStateConditionChecks("hdfs", findDaemon),
  ...balancerConditionChecks,
  ...nameNodeTakeoverChecks,
  /**
   * Passes if the member is the only active NameNode. All other NameNodes must be readable, because an unreadable one
   * may also be active.
   */
  active: (now, { member }: MemberConditionParams) => checkOnlyActive("hdfs", now.nameNodes, member),
  /** Passes if every NameNode was read and none is active. */
  noneActive: (now): Message | null =>
    listActiveNameNodes(now).length === 0 ? checkRolesKnown(now) : createMessage("hdfs/one-is-active"),
  rolesTold: checkRolesKnown,
  standby: (now, { member }: MemberConditionParams) =>
    findDaemon(now, member)?.memberState.kind === "standby" ? null : createMessage("hdfs/not-standby", { member }),
  observer: (now, { member }: MemberConditionParams) =>
    findDaemon(now, member)?.memberState.kind === "observer" ? null : createMessage("hdfs/not-observer", { member }),
  /**
   * Passes if no block is missing. Also fails if the NameNode still counts replicas on an offline DataNode, because
   * that could hide missing blocks. Used before a restart, because a NameNode that starts with missing blocks stays in
   * safe mode.
   */
  noneMissing: (now): Message | null => {
    const view = getActiveNameNodeStatus(now);
    if (view === null) return createMessage("hdfs/no-one-active");
    const [missing, offline] = [view.blocks.missing + view.blocks.unreported, getOfflineDataNodes(now).counted.length];
    return missing + offline === 0
      ? checkDataNodeProcessesRead(now)
      : createMessage("hdfs/would-stay-in-safe-mode", { missing, away: offline });
  },
  /** Passes if the NameNode could take over now. */
  ready: (now, { member }: MemberConditionParams): Message | null =>
    findNameNode(now, member)?.memberState.kind === "standby"
      ? (listPromotionBlockers(getNameNodeGroup(now), member)[0] ?? null)
      : createMessage("hdfs/not-standby", { member }),
  /** Passes if the NameNode's failover controller is running and has a ZooKeeper session. */
  controlled: (now, { member }: MemberConditionParams): Message | null => {
    const nameNode = findNameNode(now, member);
    return nameNode === null ? createMessage("hdfs/not-controlled", { member }) : checkControlled(now, nameNode);
  },
  /**
   * Passes if the failover controller is confirmed stopped on every NameNode host, so none can make a second NameNode
   * active.
   */
  uncontrolled: (now): Message | null => {
    const left = now.nameNodes.filter((one) => {
      const controller = findFailoverController(now, one);
      return controller === null ? one.memberState.kind !== "observer" : controller.memberState.kind !== "stopped";
    });
    const members = [...left.map(({ member }) => member), ...listUnmonitoredNameNodes(now, false)].join(", ");
    return members === "" ? null : createMessage("hdfs/may-be-controlled", { members });
  },
  runs: (now, { member }: MemberConditionParams): Message | null => {
    const daemon = findDaemon(now, member);
    const kind = daemon?.memberState.kind;
    const isRunning = kind === "running" || kind === "active" || kind === "standby" || kind === "observer";
    // A JournalNode that is waiting for its first write counts as running. It reports no metrics until a NameNode
    // writes to it, and that NameNode may not have been started yet.
    const isWaiting = daemon?.kind === "journalnode" && kind === "starting";
    return isRunning || isWaiting ? null : createMessage("hdfs/does-not-run", { member });
  },
  /**
   * Passes if every block is fully replicated, so one DataNode can safely be stopped. Also fails if the NameNode still
   * counts replicas on an offline DataNode.
   */
  blocksWhole: (now): Message | null => {
    const view = getActiveNameNodeStatus(now);
    if (view === null) return createMessage("hdfs/no-one-active");
    const lowRedundancy = view.blocks.lowRedundancy + view.blocks.pending;
    const missing = view.blocks.missing + view.blocks.unreported;
    // Offline DataNodes are checked separately, because the NameNode's block counts include their replicas for ten
    // minutes or more.
    const offline = getOfflineDataNodes(now).counted;
    return missing + lowRedundancy + offline.length === 0
      ? checkDataNodeProcessesRead(now)
      : createMessage("hdfs/blocks-not-whole", { missing, lowRedundancy, away: offline.length });
  },
  /**
   * Passes if the active NameNode has had a recent heartbeat from the DataNode. Being listed is not enough, because a
   * stopped DataNode stays listed for ten minutes or more.
   */
  heard: (now, { member }: MemberConditionParams): Message | null => {
    const dataNode = findDaemon(now, member);
    const name = dataNode?.kind === "datanode" && dataNode.answer.kind === "value" ? dataNode.answer.value.name : null;
    const isListed = getActiveNameNodeStatus(now)?.dataNodes.some(
      (one) => one.name === name && !one.isDead && one.silentMs < dataNodeHeartbeatWarningMs,
    );
    return isListed === true ? null : createMessage("hdfs/not-heard", { member });
  },
  /**
   * Passes if stopping this DataNode costs no replica: it has not reached a NameNode since its start and so has opened no
   * blocks, or the active NameNode sends no client to it under any name.
   */
  unused: (now, { member }: MemberConditionParams): Message | null => {
    const daemon = findDaemon(now, member);
    const answer = daemon?.kind === "datanode" ? daemon.answer : null;
    if (answer?.kind === "not-there" && answer.reason.code === "hdfs/not-registered") return null;
    const live = listLiveDataNodeMembers(now);
    return live === null || live.has(member) || live.has(null) ? createMessage("hdfs/in-use", { member }) : null;
  },
  ...createExcludeFileChecks<HdfsSnapshot>(
    "hdfs",
    (now, member) => findNameNode(now, member)?.excluded ?? null,
    readDataNodeExcludeEntries,
  ),
  /** Passes if the NameNode reports the DataNode as decommissioning or decommissioned. */
  emptying: (now, { member, name }: ExcludedHostConditionParams): Message | null =>
    getDataNodeAdminState(now, member, name)?.startsWith("Decommission") === true
      ? null
      : createMessage("hdfs/not-emptying", { member, name }),
  inService: (now, { member, name }: ExcludedHostConditionParams): Message | null =>
    getDataNodeAdminState(now, member, name) === "In Service"
      ? null
      : createMessage("hdfs/not-in-service", { member, name }),
  /** Passes if the other JournalNodes that have the latest transactions form a quorum without this one. */
  journalsWithout: (now, { member }: MemberConditionParams): Message | null => {
    const has = listInSyncJournalNodes(now).filter((one) => one.member !== member).length;
    const needs = getJournalQuorumSize(now) ?? 0;
    return has < needs ? createMessage("hdfs/journals-short", { has, needs }) : null;
  },
  /**
   * Passes if a quorum of JournalNodes is in sync and writable. Without a quorum, the active NameNode shuts down at its
   * next write.
   */
  journalMajority: (now): Message | null => {
    const has = Math.min(listInSyncJournalNodes(now).length, countWritableJournalNodes(now) ?? Infinity);
    const needs = getJournalQuorumSize(now) ?? 0;
    return has < needs ? createMessage("hdfs/journals-short", { has, needs }) : null;
  },
  /**
   * Passes if the NameNode has received a new `rollEdits` call, meaning that its call count now exceeds the earlier
   * count `after`. A new edit log segment would not prove this, because the log also rolls automatically.
   */
  rolled: (now, { member, after }: MemberConditionParams & { readonly after: number }): Message | null => {
    const status = findNameNode(now, member)?.answer;
    if (status?.kind !== "value") return createMessage("hdfs/not-read", { member });
    return status.value.manualRollCount > after ? null : createMessage("hdfs/not-rolled", { member });
  },
  /** Passes if the JournalNode has received transactions since it started. */
  takesWrites: (now, { member }: MemberConditionParams): Message | null => {
    const status = now.journalNodes.find((one) => one.member === member)?.answer;
    const taken = status?.kind === "value" ? status.value.taken : 0;
    return taken > 0 ? null : createMessage("hdfs/takes-nothing", { member });
  },
  emptied: (now, { member }: MemberConditionParams): Message | null =>
    now.journalNodes.some((one) => one.member === member && isJournalUnformatted(one))
      ? null
      : createMessage("hdfs/has-journal", { member }),
  formatted: (now, { member }: MemberConditionParams): Message | null => {
    const status = now.journalNodes.find((one) => one.member === member)?.answer;
    return status?.kind === "value" ? null : (status?.reason ?? createMessage("hdfs/does-not-run", { member }));
  },
  /** Passes if the DataNode has sent a block report to every reachable NameNode since it started. */
  reported: (now, { member }: MemberConditionParams): Message | null => {
    const dataNode = findDaemon(now, member);
    const status = dataNode?.kind === "datanode" ? dataNode.answer : null;
    if (status?.kind !== "value") return createMessage("hdfs/not-reported", { member });
    const { blockReports, nameNodes } = status.value;
    // Count the running NameNodes, because each needs a block report from this DataNode. Use the NameNode states that
    // the DataNode sees, where an empty state means down. Before Hadoop 3.3.5 a DataNode reports no states, so use the
    // NameNodes' own.
    const reported = nameNodes.map(({ state }) => state).filter((state) => state !== "");
    const states = reported.length > 0 ? reported : now.nameNodes.map(({ memberState }) => memberState.kind);
    const reached = states.filter((state) => ["active", "standby", "observer"].includes(state)).length;
    return reached > 0 && blockReports >= reached ? null : createMessage("hdfs/not-reported", { member });
  },
  /**
   * Passes if any single daemon can be stopped safely: all are running, a standby can take over, and every block is
   * fully replicated.
   */
  allWell: (now): Message | null => checkClusterHealthy(now),
  /** Passes if the NameNode has written a checkpoint later than `after`. */
  checkpointed: (now, { member, after }: MemberConditionParams & { readonly after: number }): Message | null => {
    const status = findNameNode(now, member)?.answer;
    if (status?.kind !== "value") return createMessage("hdfs/not-read", { member });
    return status.value.checkpointAt > after ? null : createMessage("hdfs/not-checkpointed", { member });
  },
  serves: (now): Message | null => {
    const active = findActiveNameNode(now);
    if (active?.answer.kind !== "value") return createMessage("hdfs/no-one-active");
    return active.answer.value.safeMode === "" ? null : createMessage("hdfs/in-safe-mode", { member: active.member });
  },
  safeModeOn: (now, { member }: MemberConditionParams): Message | null => {
    const status = findNameNode(now, member)?.answer;
    if (status?.kind !== "value") return createMessage("hdfs/not-read", { member });
    return status.value.safeMode === "" ? createMessage("hdfs/no-safe-mode", { member }) : null;
  },
  safeModeOff: (now, { member }: MemberConditionParams): Message | null => {
    const status = findNameNode(now, member)?.answer;
    if (status?.kind !== "value") return createMessage("hdfs/not-read", { member });
    return status.value.safeMode === "" ? null : createMessage("hdfs/in-safe-mode", { member });
  },
});

function checkClusterHealthy(now: HdfsSnapshot): Message | null {
  const active = findActiveNameNode(now);
  if (active === null) return createMessage("hdfs/no-one-active");
  const reasons = [
    ...now.daemons.map((one) => checks.runs(now, one)),
    ...now.nameNodes.flatMap((one) => [
      checks.safeModeOff(now, one),
      one === active || one.memberState.kind === "observer" ? null : checks.ready(now, one),
      findFailoverController(now, one) === null || one.memberState.kind === "observer"
        ? null
        : checks.controlled(now, one),
    ]),
    ...now.journalNodes.map((one) => checks.journalsWithout(now, one)),
    ...now.dataNodes.map((one) => checks.reported(now, one)),
    checks.blocksWhole(now),
  ];
  return reasons.find((one) => one !== null) ?? null;
}
