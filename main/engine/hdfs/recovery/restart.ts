import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  getHungPid,
  isMemberStateUnknown,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
  createStopStartStepBuilders,
} from "../../shared/process/member-process";
import { findMismatchedClusterId } from "../offline-data-nodes";
import { findExcessiveEditLogBacklog } from "../health/service";
import {
  findActiveNameNode,
  findFailoverController,
  findDaemon,
  countJournalNodes,
  getJournalQuorumSize,
  listFailedJournalNodes,
  type HdfsDaemon,
  type HdfsSnapshot,
  hasSingleNameNode,
} from "../snapshot";
import { canTakeOverAutomatically } from "../tolerance";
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

/** Restarts a running daemon, starts a stopped one, or kills and restarts a hung one. */
export const restartDaemon: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/restart-daemon",
  baseEffect: "interruption",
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

  blockers: () => [],
  targets: (snapshot) =>
    snapshot.daemons
      .toSorted((one, other) => getStartPriority(one) - getStartPriority(other))
      .map((daemon) => ({
        target: daemon.member,
        blockers: [...listRestartBlockers(snapshot, daemon), ...listStartOrderBlockers(snapshot, daemon)],
      })),

  plan: (snapshot, target) => {
    const daemon = findDaemon(snapshot, target);
    if (daemon === null) return emptyRecoveryPlan;
    const isRunning = daemon.memberState.kind !== "stopped" && getHungPid(daemon) === null;
    const active = findActiveNameNode(snapshot);
    const recovered = [
      conditions.runs(target),
      ...(daemon.kind === "datanode" && active !== null ? [conditions.heard(target)] : []),
      ...(isRunning && daemon === active ? [conditions.safeModeOff(target)] : []),
    ];
    // After a JournalNode restart, roll the edit log so that the JournalNode receives writes at once instead of up to
    // two minutes later. With Kerberos this needs a ticket, so skip it if a stopped JournalNode is only being started.
    const segment =
      daemon.kind === "journalnode" &&
      active !== null &&
      findRollEditsBlocker(snapshot, target) === null &&
      (isRunning || !active.memberConfig.settings.kerberos)
        ? [buildJournalResyncStep(active, target)]
        : [];
    const goal = [...recovered, ...segment.flatMap(({ postconditions }) => postconditions)];
    const peerWarnings = listUnreadablePeerWarnings(snapshot, daemon);
    return {
      steps: [
        ...hdfsStartStopStepBuilders.restart(
          daemon,
          isRunning ? listStopPreconditions(snapshot, daemon) : [],
          recovered,
        ),
        ...segment,
      ],
      warnings: daemon.kind === "namenode" ? listNameNodeRestartWarnings(snapshot, daemon) : peerWarnings,
      ...(peerWarnings.length > 0 && { risk: "R3" }),
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal,
    };
  },
};

/** Lists the warnings shown before a NameNode is stopped or started. */
export function listNameNodeRestartWarnings(
  snapshot: HdfsSnapshot,
  { member, memberState }: HdfsDaemon,
): readonly Message[] {
  const count = findExcessiveEditLogBacklog(snapshot);
  const slowStart = count === null ? [] : [createMessage("hdfs/warning.slow-start", { member, count })];
  if (memberState.kind === "stopped" || memberState.kind === "hung") return slowStart;
  if (hasSingleNameNode(snapshot)) return [createMessage("hdfs/warning.only-namenode", { member }), ...slowStart];
  if (memberState.kind === "observer") return [createMessage("hdfs/warning.observer", { member }), ...slowStart];
  const hasOtherStandby = snapshot.nameNodes.some(
    (one) => one.member !== member && canTakeOverAutomatically(snapshot, one),
  );
  return hasOtherStandby ? slowStart : [createMessage("hdfs/warning.no-standby", { member }), ...slowStart];
}

/** Lists the conditions that must be true immediately before a running daemon is stopped. */
function listStopPreconditions(
  snapshot: HdfsSnapshot,
  { kind, member, memberState }: HdfsDaemon,
): readonly Condition[] {
  const active = findActiveNameNode(snapshot);
  switch (kind) {
    case "namenode":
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
      return active === null ? [] : [conditions.active(active.member)];
    case "journalnode":
      return active === null ? [] : [conditions.active(active.member), conditions.journalsWithout(member)];
    case "datanode":
      return [conditions.blocksWhole()];
  }
}

function listRestartBlockers(snapshot: HdfsSnapshot, daemon: HdfsDaemon): readonly Message[] {
  const { member, memberState } = daemon;
  const controlBlockers = listMemberStopStartBlockers("hdfs", daemon);
  if (isMemberStateUnknown(memberState)) return [...controlBlockers, createMessage("hdfs/not-read", { member })];
  if (daemon.kind === "datanode" && findMismatchedClusterId(snapshot, daemon) !== null)
    return [...controlBlockers, createMessage("hdfs/of-another-cluster", { member })];
  const needs = getJournalQuorumSize(snapshot) ?? 0;
  const has = countJournalNodes(snapshot) - listFailedJournalNodes(snapshot).length;
  // Refuses to start or restart a NameNode without a JournalNode quorum, because it would shut down again.
  if (daemon.kind === "namenode" && has < needs)
    return [...controlBlockers, createMessage("hdfs/journals-short", { has, needs })];
  if (memberState.kind === "stopped" || memberState.kind === "hung") return controlBlockers;
  const reason = findStopBlocker(snapshot, daemon);
  return reason === null ? controlBlockers : [...controlBlockers, reason];
}

function findStopBlocker(snapshot: HdfsSnapshot, daemon: HdfsDaemon): Message | null {
  const { member } = daemon;
  const active = findActiveNameNode(snapshot);
  switch (daemon.kind) {
    case "namenode":
      if (active === null) return createMessage("hdfs/no-one-active");
      if (hasSingleNameNode(snapshot)) return checks.safeModeOff(snapshot, { member }) ?? checks.noneMissing(snapshot);
      if (daemon.memberState.kind === "observer") return null;
      return active === daemon ? createMessage("hdfs/is-active", { member }) : checks.standby(snapshot, { member });
    case "secondarynamenode":
      return null;
    case "zkfc":
      // Refuse to stop a failover controller while the active NameNode is unknown. The controller might belong to the
      // active NameNode, which would then lose its role.
      if (active === null) return createMessage("hdfs/no-one-active");
      return findFailoverController(snapshot, active) === daemon
        ? createMessage("hdfs/controls-active", { member, active: active.member })
        : null;
    case "journalnode":
      // A JournalNode may be stopped only if the edit log can be rolled afterwards, because that is how it gets back in
      // sync.
      return findRollEditsBlocker(snapshot, member);
    case "datanode":
      return checks.blocksWhole(snapshot);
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
function listUnreadablePeerWarnings(snapshot: HdfsSnapshot, daemon: HdfsDaemon): readonly Message[] {
  if (daemon.kind !== "zkfc" || findActiveNameNode(snapshot) !== null) return [];
  return snapshot.nameNodes
    .filter(
      (one) =>
        findFailoverController(snapshot, one) !== daemon &&
        (isMemberStateUnknown(one.memberState) || getHungPid(one) !== null),
    )
    .map(({ member }) => createMessage("hdfs/warning.may-be-forced", { member }));
}
