import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import type { Condition, PlanLookup } from "../../api/recovery";
import {
  getHungPid,
  isMemberStateUnknown,
  buildRolesUnchangedConditions,
  createStopStartStepBuilders,
} from "../../shared/process/member-process";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import { createRestartAction } from "../../shared/plans/restart-action";
import { checkMastersRead } from "../../shared/daemons/masters";
import { checkReadingSucceeded } from "../../shared/health/failed-readings";
import { findExcessiveEditLogBacklog } from "../model/edit-log";
import {
  findActiveNameNode,
  findFailoverController,
  countJournalNodes,
  getActiveNameNodeStatus,
  getJournalQuorumSize,
  listFailedJournalNodes,
  type HdfsDaemon,
  type HdfsSnapshot,
  hasSingleNameNode,
  listActiveNameNodes,
} from "../snapshot";
import { findSafeModeReason } from "../model/safe-mode";
import { canTakeOverAutomatically } from "../model/tolerance";
import { areControllersUnused, reliesOnSshFence } from "../model/takeover";
import { lookUpDirectories } from "./safety/directories";
import { assessDirectories } from "./safety/start";
import { findUnreachableNameNode } from "../model/lost-name-node";
import { checks, conditions } from "./conditions";
import { buildJournalResyncStep, findRollEditsBlocker } from "./journals";

/**
 * The builders of the steps that stop, start and restart an HDFS daemon. The start timeout is ten minutes, because a
 * NameNode loads its entire fsimage before it responds.
 */
export const hdfsStartStopStepBuilders = createStopStartStepBuilders("hdfs", conditions, {
  stopMs: 100_000,
  startMs: 600_000,
});

export const redirectWarning = createWarning("hdfs/warning.still-redirected", ["some-clients-refused during-run"]);

/** Restarts a running daemon, starts a stopped one, or kills and restarts a hung one. */
export const restartDaemon = createRestartAction<HdfsSnapshot, HdfsDaemon>({
  action: "hdfs/restart-daemon",
  engine: "hdfs",
  steps: hdfsStartStopStepBuilders,
  answers: [
    "hdfs/NameNodeStopped",
    "hdfs/FailoverControllerStopped",
    "hdfs/JournalNodeStopped",
    "hdfs/DataNodeStopped",
    "hdfs/SecondaryStopped",
    "hdfs/DaemonHung",
    "hdfs/JournalQuorumLost",
    "hdfs/NoActiveNameNode",
  ],
  verifyWithinMs: 600_000,
  automatic: {
    kind: "start",
    answers: [
      "hdfs/NameNodeStopped",
      "hdfs/FailoverControllerStopped",
      "hdfs/JournalNodeStopped",
      "hdfs/DataNodeStopped",
      "hdfs/SecondaryStopped",
    ],
  },

  listMembers: ({ daemons }) => daemons.toSorted((one, other) => getStartPriority(one) - getStartPriority(other)),
  listMemberBlockers: (snapshot, daemon) => [
    findRestartBlocker(snapshot, daemon),
    ...listStartOrderBlockers(snapshot, daemon),
  ],

  describeRestart: (snapshot, daemon, lookUp) => {
    const target = daemon.member;
    const isRunning = daemon.memberState.kind !== "stopped" && getHungPid(daemon) === null;
    const active = findActiveNameNode(snapshot);
    const recovered = [
      conditions.runs(target),
      ...(daemon.kind === "datanode" && active !== null ? [conditions.heard(target)] : []),
      ...(isRunning && daemon === active && !waitsForBlocks(snapshot) ? [conditions.safeModeOff(target)] : []),
    ];
    // After a JournalNode restart, roll the edit log so that the JournalNode receives writes at once instead of up to
    // two minutes later. With Kerberos this needs a ticket, so skip it if a stopped JournalNode is only being started.
    const segment =
      daemon.kind === "journalnode" &&
      active !== null &&
      findRollEditsBlocker(snapshot, target) === null &&
      !isUnformatted(daemon, lookUp) &&
      (isRunning || !active.memberConfig.settings.kerberos)
        ? [buildJournalResyncStep(active, target)]
        : [];
    return {
      ...mergePartialRecoveryPlans(
        { warnings: daemon.kind === "namenode" ? listNameNodeRestartWarnings(snapshot, daemon) : [] },
        { warnings: isRunning && daemon.kind === "datanode" ? [redirectWarning] : [] },
        {
          warnings:
            isRunning && daemon.kind === "zkfc" && active === null
              ? [createWarning("hdfs/warning.new-election", [])]
              : [],
        },
        stateEffect("second-leader", ...listUnreadablePeerWarnings(snapshot, daemon)),
        assessDirectories(daemon, lookUp),
      ),
      safeToStop: listStopPreconditions(snapshot, daemon),
      recovered,
      afterStart: segment,
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: segment.flatMap(({ postconditions }) => postconditions),
    };
  },
});

/** Lists the warnings shown before a NameNode is stopped or started. */
export function listNameNodeRestartWarnings(
  snapshot: HdfsSnapshot,
  { member, memberState }: HdfsDaemon,
): readonly Warning[] {
  const count = findExcessiveEditLogBacklog(snapshot);
  const slowStart =
    count === null
      ? []
      : [createWarning("hdfs/warning.slow-start", ["some-clients-refused during-run"], { member, count })];
  if (memberState.kind === "stopped" || memberState.kind === "hung") return slowStart;
  if (hasSingleNameNode(snapshot))
    return [createWarning("hdfs/warning.only-namenode", ["clients-refused during-run"], { member }), ...slowStart];
  if (memberState.kind === "observer")
    return [createWarning("hdfs/warning.observer", ["some-clients-refused during-run"], { member }), ...slowStart];
  const hasOtherStandby = snapshot.nameNodes.some(
    (one) => one.member !== member && canTakeOverAutomatically(snapshot, one),
  );
  return hasOtherStandby
    ? slowStart
    : [createWarning("hdfs/warning.no-standby", ["clients-refused on-failure"], { member }), ...slowStart];
}

/** Lists the conditions that must be true immediately before a running daemon is stopped. */
function listStopPreconditions(
  snapshot: HdfsSnapshot,
  { kind, member, node, memberState }: HdfsDaemon,
): readonly Condition[] {
  const active = findActiveNameNode(snapshot);
  switch (kind) {
    case "namenode":
      if (hasSingleNameNode(snapshot) && waitsForBlocks(snapshot))
        return [conditions.active(member), conditions.safeModeOn(member)];
      if (hasSingleNameNode(snapshot))
        return [conditions.active(member), conditions.safeModeOff(member), conditions.noneMissing()];
      return active === null
        ? []
        : [
            conditions.active(active.member),
            memberState.kind === "observer" ? conditions.observer(member) : conditions.standby(member),
          ];
    case "secondarynamenode":
      return [];
    case "zkfc":
      return active === null
        ? snapshot.nameNodes.filter((one) => one.node === node).map((one) => conditions.standby(one.member))
        : [conditions.active(active.member)];
    case "journalnode":
      return active === null ? [] : [conditions.active(active.member), conditions.journalsWithout(member)];
    case "datanode":
      return [checks.unused(snapshot, { member }) === null ? conditions.unused(member) : conditions.blocksWhole()];
  }
}

/** A NameNode that has not left its start-up safe mode returns to the same state, and may need a restart to be reached. */
function waitsForBlocks(snapshot: HdfsSnapshot): boolean {
  const view = getActiveNameNodeStatus(snapshot);
  return view !== null && findSafeModeReason(view) === "blocks";
}

/** Such a JournalNode takes no writes until it has been formatted, so its start must not wait for any. */
export function isUnformatted(daemon: HdfsDaemon, lookUp?: PlanLookup): boolean {
  return (
    lookUp !== undefined && lookUpDirectories(daemon, lookUp)?.every(({ clusterId }) => clusterId === null) === true
  );
}

function findRestartBlocker(snapshot: HdfsSnapshot, daemon: HdfsDaemon): Message | null {
  const { kind, memberState } = daemon;
  const needs = getJournalQuorumSize(snapshot) ?? 0;
  const has = countJournalNodes(snapshot) - listFailedJournalNodes(snapshot).length;
  // Without a JournalNode quorum, a NameNode would shut down again.
  if (kind === "namenode" && has < needs) return createMessage("hdfs/journals-short", { has, needs });
  if (kind === "zkfc" && areControllersUnused(snapshot))
    return createMessage("hdfs/controller-unused", { member: daemon.member });
  return memberState.kind === "stopped" || memberState.kind === "hung" ? null : findStopBlocker(snapshot, daemon);
}

/**
 * A controller that hangs in sshfence still answers, and holds the election lock until it is restarted. That restart
 * needs ZooKeeper, and helps only if its NameNode is ready and the other host can be fenced.
 */
function findElectionRestartBlocker(snapshot: HdfsSnapshot, controller: HdfsDaemon): Message | null {
  const own = snapshot.nameNodes.find(({ node }) => node === controller.node);
  if (own === undefined || listActiveNameNodes(snapshot).length > 0) return createMessage("hdfs/no-one-active");
  const canFenceLostHost = !reliesOnSshFence(own) && findUnreachableNameNode(snapshot) !== null;
  return (
    checks.ready(snapshot, own) ??
    checks.controlled(snapshot, own) ??
    (canFenceLostHost
      ? checkReadingSucceeded("hdfs", own, "fencing", own.fencing)
      : checkMastersRead("hdfs", snapshot.nameNodes))
  );
}

function findStopBlocker(snapshot: HdfsSnapshot, daemon: HdfsDaemon): Message | null {
  const { member } = daemon;
  const active = findActiveNameNode(snapshot);
  switch (daemon.kind) {
    case "namenode":
      if (active === null) return createMessage("hdfs/no-one-active");
      if (hasSingleNameNode(snapshot) && waitsForBlocks(snapshot)) return null;
      if (hasSingleNameNode(snapshot)) return checks.safeModeOff(snapshot, { member }) ?? checks.noneMissing(snapshot);
      if (daemon.memberState.kind === "observer") return null;
      return active === daemon ? createMessage("hdfs/is-active", { member }) : checks.standby(snapshot, { member });
    case "secondarynamenode":
      return null;
    case "zkfc":
      if (active === null) return findElectionRestartBlocker(snapshot, daemon);
      return findFailoverController(snapshot, active) === daemon
        ? createMessage("hdfs/controls-active", { member, active: active.member })
        : null;
    case "journalnode":
      // A JournalNode may be stopped only if the edit log can be rolled afterwards, because that is how it gets back in
      // sync.
      return findRollEditsBlocker(snapshot, member);
    case "datanode":
      return checks.unused(snapshot, { member }) === null ? null : checks.blocksWhole(snapshot);
  }
}

const startOrder = ["journalnode", "namenode", "zkfc", "datanode", "secondarynamenode"];

/**
 * Returns a sort key that puts stopped and hung daemons first, in the order in which they must be started. The first
 * daemon in that order is the one suggested for restart.
 */
function getStartPriority({ kind, memberState }: HdfsDaemon): number {
  return memberState.kind === "stopped" || memberState.kind === "hung" ? startOrder.indexOf(kind) : startOrder.length;
}

/**
 * Refuses to start a standby's failover controller before the active NameNode's controller is running. The first
 * controller to start makes its own NameNode active, even if an operator has forced a different NameNode active.
 */
function listStartOrderBlockers(snapshot: HdfsSnapshot, daemon: HdfsDaemon): readonly Message[] {
  const active = daemon.kind === "zkfc" ? findActiveNameNode(snapshot) : null;
  const first = active === null ? null : findFailoverController(snapshot, active);
  if (active === null || first === null || first === daemon || daemon.memberState.kind === "running") return [];
  if (first.memberState.kind === "stopped") return [createMessage("hdfs/controller-first", { member: first.member })];
  return [checks.controlled(snapshot, active)].filter((one) => one !== null);
}

/**
 * Lists the warnings for starting a failover controller while another NameNode is unreadable or hung. If an operator
 * has forced that NameNode active, the controller could make a second NameNode active.
 */
export function listUnreadablePeerWarnings(snapshot: HdfsSnapshot, daemon: HdfsDaemon): readonly Message[] {
  if (daemon.kind !== "zkfc" || findActiveNameNode(snapshot) !== null) return [];
  return snapshot.nameNodes
    .filter(
      (one) =>
        findFailoverController(snapshot, one) !== daemon &&
        (isMemberStateUnknown(one.memberState) || getHungPid(one) !== null),
    )
    .map(({ member }) => createMessage("hdfs/warning.may-be-forced", { member }));
}
