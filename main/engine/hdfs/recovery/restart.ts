import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction } from "../../engine";
import { controlObjections, hungPid, isUnknown, layout, nothingToDo, processSteps } from "../../shared/member-process";
import { findForeignClusterId } from "../away";
import { findEditsBacklog } from "../health/service";
import {
  activeOf,
  controllerOf,
  daemonIn,
  journalCount,
  journalQuorum,
  journalsGone,
  type AnyDaemon,
  type HdfsSnapshot,
  hasSingleNameNode,
} from "../snapshot";
import { checks, holds } from "./conditions";
import { beginSegment, whyNoSegment } from "./journals";

/** A NameNode loads its entire fsimage before it responds, which takes minutes on a large file system. */
export const daemonSteps = processSteps("hdfs", holds, { stopMs: 100_000, startMs: 600_000 });

/** Restarts a running daemon, starts a stopped one, or kills and restarts a hung one. */
export const restartDaemon: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/restart-daemon",
  risk: "R2",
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
  byItself: {
    kind: "start",
    answers: [
      "hdfs/NameNodeStopped",
      "hdfs/FailoverControllerStopped",
      "hdfs/JournalNodeStopped",
      "hdfs/DataNodeStopped",
      "hdfs/SecondaryStopped",
    ],
  },

  objections: () => [],
  targets: (snapshot) =>
    snapshot.daemons
      .toSorted((one, other) => turnOf(one) - turnOf(other))
      .map((daemon) => ({
        target: daemon.member,
        objections: [...objectionsTo(snapshot, daemon), ...whyNotFirst(snapshot, daemon)],
      })),

  plan: (snapshot, target) => {
    const daemon = daemonIn(snapshot, target);
    if (daemon === null) return nothingToDo;
    const isThere = daemon.standing.kind !== "stopped" && hungPid(daemon) === null;
    const active = activeOf(snapshot);
    const back = [
      holds.runs(target),
      ...(daemon.kind === "datanode" && active !== null ? [holds.heard(target)] : []),
      ...(isThere && daemon === active ? [holds.safeModeOff(target)] : []),
    ];
    // Rolls the edit log, or the JournalNode would receive no writes for up to two minutes. With Kerberos this is
    // skipped for a JournalNode that is down, so that starting it does not depend on a ticket.
    const segment =
      daemon.kind === "journalnode" &&
      active !== null &&
      whyNoSegment(snapshot, target) === null &&
      (isThere || !active.site.settings.kerberos)
        ? [beginSegment(active, target)]
        : [];
    const goal = [...back, ...segment.flatMap(({ postconditions }) => postconditions)];
    const unread = unreadBeside(snapshot, daemon);
    return {
      steps: [...daemonSteps.restart(daemon, isThere ? safeTo(snapshot, daemon) : [], back), ...segment],
      warnings: daemon.kind === "namenode" ? listNameNodeWarnings(snapshot, daemon) : unread,
      ...(unread.length > 0 && { risk: "R3" }),
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal,
    };
  },
};

/** Lists the warnings shown before a NameNode is stopped or started. */
export function listNameNodeWarnings(snapshot: HdfsSnapshot, { member, standing }: AnyDaemon): readonly Sentence[] {
  const count = findEditsBacklog(snapshot);
  const slowStart = count === null ? [] : [sentence("hdfs/warning.slow-start", { member, count })];
  if (standing.kind === "stopped" || standing.kind === "hung") return slowStart;
  if (hasSingleNameNode(snapshot)) return [sentence("hdfs/warning.only-namenode", { member }), ...slowStart];
  const code = standing.kind === "observer" ? "hdfs/warning.observer" : "hdfs/warning.no-standby";
  return [sentence(code, { member }), ...slowStart];
}

/** Lists the conditions that must be true immediately before a running daemon is stopped. */
function safeTo(snapshot: HdfsSnapshot, { kind, member, standing }: AnyDaemon): readonly Condition[] {
  const active = activeOf(snapshot);
  switch (kind) {
    case "namenode":
      if (hasSingleNameNode(snapshot)) return [holds.active(member), holds.safeModeOff(member), holds.noneMissing()];
      return active === null
        ? []
        : [holds.active(active.member), standing.kind === "observer" ? holds.observer(member) : holds.standby(member)];
    case "secondarynamenode":
      return [];
    case "zkfc":
      return active === null ? [] : [holds.active(active.member)];
    case "journalnode":
      return active === null ? [] : [holds.active(active.member), holds.journalsWithout(member)];
    case "datanode":
      return [holds.blocksWhole()];
  }
}

function objectionsTo(snapshot: HdfsSnapshot, daemon: AnyDaemon): readonly Sentence[] {
  const { member, standing } = daemon;
  const always = controlObjections("hdfs", daemon);
  if (isUnknown(standing)) return [...always, sentence("hdfs/not-read", { member })];
  if (daemon.kind === "datanode" && findForeignClusterId(snapshot, daemon) !== null)
    return [...always, sentence("hdfs/of-another-cluster", { member })];
  const needs = journalQuorum(snapshot) ?? 0;
  const has = journalCount(snapshot) - journalsGone(snapshot).length;
  // Without a JournalNode quorum, the NameNode would shut down again.
  if (daemon.kind === "namenode" && has < needs) return [...always, sentence("hdfs/journals-short", { has, needs })];
  if (standing.kind === "stopped" || standing.kind === "hung") return always;
  const reason = whyNotStopped(snapshot, daemon);
  return reason === null ? always : [...always, reason];
}

function whyNotStopped(snapshot: HdfsSnapshot, daemon: AnyDaemon): Sentence | null {
  const { member } = daemon;
  const active = activeOf(snapshot);
  switch (daemon.kind) {
    case "namenode":
      if (active === null) return sentence("hdfs/no-one-active");
      if (hasSingleNameNode(snapshot)) return checks.safeModeOff(snapshot, { member }) ?? checks.noneMissing(snapshot);
      if (daemon.standing.kind === "observer") return null;
      return active === daemon ? sentence("hdfs/is-active", { member }) : checks.standby(snapshot, { member });
    case "secondarynamenode":
      return null;
    case "zkfc":
      // Stopping the active NameNode's failover controller makes that NameNode lose the active role.
      if (active === null) return sentence("hdfs/no-one-active");
      return controllerOf(snapshot, active) === daemon
        ? sentence("hdfs/controls-active", { member, active: active.member })
        : null;
    case "journalnode":
      // The edit log must be rolled so that this JournalNode is in sync before the next one is restarted.
      return whyNoSegment(snapshot, member);
    case "datanode":
      return checks.blocksWhole(snapshot);
  }
}

const startOrder = ["journalnode", "namenode", "zkfc", "datanode", "secondarynamenode"];

/** Sorts daemons that are down first, in dependency order, because a cluster-wide finding suggests the first target. */
function turnOf({ kind, standing }: AnyDaemon): number {
  return standing.kind === "stopped" || standing.kind === "hung" ? startOrder.indexOf(kind) : startOrder.length;
}

/**
 * The active NameNode's failover controller must start first. The first controller to run activates its own NameNode,
 * unaware of any NameNode that was forced active.
 */
function whyNotFirst(snapshot: HdfsSnapshot, daemon: AnyDaemon): readonly Sentence[] {
  const active = daemon.kind === "zkfc" ? activeOf(snapshot) : null;
  const first = active === null ? null : controllerOf(snapshot, active);
  if (active === null || first === null || first === daemon || daemon.standing.kind === "running") return [];
  if (first.standing.kind === "stopped") return [sentence("hdfs/controller-first", { member: first.member })];
  return [checks.controlled(snapshot, active)].filter((one) => one !== null);
}

/**
 * Warns about other NameNodes that are unreadable or hung. One of them may have been forced active, so the operator
 * must decide.
 */
function unreadBeside(snapshot: HdfsSnapshot, daemon: AnyDaemon): readonly Sentence[] {
  if (daemon.kind !== "zkfc" || activeOf(snapshot) !== null) return [];
  return snapshot.nameNodes
    .filter((one) => controllerOf(snapshot, one) !== daemon && (isUnknown(one.standing) || hungPid(one) !== null))
    .map(({ member }) => sentence("hdfs/warning.may-be-forced", { member }));
}
