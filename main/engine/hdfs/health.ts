import { sentence } from "../../../contract/i18n/message";
import { adviseForTopology } from "../shared/hadoop/single-master";
import { unknownAmong } from "../shared/member-process";
import { whereDaemonPartlyRead, whereNotFound } from "../shared/hadoop/health";
import { whoDiffersFromMost } from "../shared/member-rule";
import { findForeignClusterId } from "./away";
import { balancerRules } from "./health/balancers";
import { handlersBusy } from "./health/handlers";
import { heapShort } from "./health/heap";
import {
  cluster,
  each,
  hung,
  keepsRestarting,
  names,
  notRead,
  ofDataNodes,
  ofFileSystem,
  type Rule,
} from "./health/rules";
import { serviceRules } from "./health/service";
import { takeoverRules } from "./health/takeover";
import { notFound, strangeNameNodes } from "./not-found";
import { serviceNames } from "./settings";
import {
  activeAmong,
  activeOf,
  dataNodeMember,
  fileSystemOf,
  hasNoImage,
  isEmptied,
  journalCount,
  journalQuorum,
  journalsGone,
  journalsWritten,
  silentWatchMs,
  hasSingleNameNode,
} from "./snapshot";
import { isAutomatic } from "./takeover";

const usedWatchRatio = 0.8;
const usedDegradedRatio = 0.9;
const fullDataNodeRatio = 0.95;
/** Twice the default checkpoint interval of a standby NameNode. */
const checkpointWatchMs = 2 * 3_600_000;

/** A JournalNode normally receives writes, and a DataNode registers, within two minutes of starting. */
const startWatchMs = 5 * 60_000;

const inMaintenance = "In Maintenance";

/** A DataNode that is decommissioned or in maintenance may have been shut down on purpose. */
function mayBeOff(state: string): boolean {
  return state === "Decommissioned" || state === inMaintenance;
}

const rules: readonly Rule[] = [
  {
    code: "hdfs/NoActiveNameNode",
    level: "critical",
    explains: ["hdfs/NameNodeStopped", "hdfs/NoImage", "hdfs/StandbyNotReady", "hdfs/NoZooKeeper"],
    find: (snapshot) => {
      const { nameNodes } = snapshot;
      if (activeAmong(snapshot).length > 0 || nameNodes.length === 0) return [];
      const unread = [...unknownAmong(nameNodes).map(({ member }) => member), ...strangeNameNodes(snapshot, true)];
      const seen = {
        subject: cluster,
        facts: { members: names(nameNodes) },
        evidence: nameNodes.flatMap(({ answer, liveness }) => [answer.evidence.id, liveness.evidence.id]),
      };
      return [
        unread.length === 0
          ? seen
          : { ...seen, cannotTell: sentence("hdfs/not-all-seen", { members: unread.join(", ") }) },
      ];
    },
  },
  whoDiffersFromMost("hdfs/OfAnotherCluster", "critical", ({ nameNodes, journalNodes, dataNodes }) =>
    [...nameNodes, ...journalNodes, ...dataNodes].flatMap(({ member, answer }) =>
      answer.kind === "value" && answer.value.clusterId !== ""
        ? [{ member, says: answer.value.clusterId, evidence: answer.evidence.id }]
        : [],
    ),
  ),
  {
    code: "hdfs/TwoActiveNameNodes",
    level: "critical",
    find: (snapshot) => {
      const active = activeAmong(snapshot);
      if (active.length < 2) return [];
      const evidence = active.map(({ answer }) => answer.evidence.id);
      return [{ subject: cluster, facts: { members: names(active) }, evidence }];
    },
  },
  {
    code: "hdfs/JournalQuorumLost",
    level: "critical",
    explains: ["hdfs/JournalNodeStopped", "hdfs/NoActiveNameNode"],
    find: (snapshot) => {
      const lost = journalsGone(snapshot);
      const needs = journalQuorum(snapshot);
      const count = journalCount(snapshot);
      if (needs === null || count - lost.length >= needs) return [];
      const evidence = lost.map(({ liveness }) => liveness.evidence.id);
      return [{ subject: cluster, facts: { gone: names(lost), count, needs }, evidence }];
    },
  },
  {
    code: "hdfs/JournalNodesSkipped",
    level: "watch",
    find: (snapshot) => {
      const active = activeOf(snapshot);
      const written = journalsWritten(snapshot);
      const gone = journalsGone(snapshot);
      const count = journalCount(snapshot);
      if (active === null || written === null || written >= count - gone.length) return [];
      return [{ subject: cluster, facts: { written, count }, evidence: [active.answer.evidence.id] }];
    },
  },
  ofFileSystem("hdfs/SafeModeOn", "critical", ({ safeMode }) =>
    safeMode === "" ? null : { facts: { said: safeMode } },
  ),
  ofFileSystem("hdfs/BlocksMissing", "critical", ({ blocks, corruptFiles }) =>
    blocks.missing === 0
      ? null
      : {
          facts: {
            count: blocks.missing,
            files: corruptFiles
              .slice(0, 5)
              .map(({ path }) => path)
              .join(", "),
            fileCount: corruptFiles.length,
          },
        },
  ),
  ofFileSystem("hdfs/LastReplicas", "degraded", ({ blocks }) =>
    blocks.lastReplica === 0 ? null : { facts: { count: blocks.lastReplica } },
  ),
  ofFileSystem("hdfs/BlocksUnderReplicated", "watch", ({ blocks }) =>
    blocks.lowRedundancy === 0 ? null : { facts: { count: blocks.lowRedundancy, total: blocks.total } },
  ),
  ofFileSystem("hdfs/BlocksMisplaced", "watch", ({ blocks: { misplaced } }) =>
    misplaced === null || misplaced === 0 ? null : { facts: { count: misplaced } },
  ),
  ofFileSystem("hdfs/BlocksCorrupt", "degraded", ({ blocks }) =>
    blocks.corrupt === 0 ? null : { facts: { count: blocks.corrupt } },
  ),
  ofFileSystem(
    "hdfs/SpaceShort",
    "watch",
    ({ capacity: { totalBytes, remainingBytes } }) => {
      // Uses the remaining space, because non-HDFS files on the same disks also reduce it.
      const ratio = totalBytes === 0 ? 0 : 1 - remainingBytes / totalBytes;
      if (ratio <= usedWatchRatio) return null;
      return {
        facts: { percent: Math.round(ratio * 100), remainingBytes },
        level: ratio > usedDegradedRatio ? "degraded" : "watch",
      };
    },
    ["hdfs/DataNodeFull"],
  ),
  ofFileSystem("hdfs/UpgradeNotFinalized", "watch", ({ isUpgradeOpen }) => (isUpgradeOpen ? { facts: {} } : null)),
  ofFileSystem("hdfs/CheckpointOld", "watch", ({ checkpointAt }, takenAt) =>
    takenAt - checkpointAt > checkpointWatchMs ? { facts: { ageMs: takenAt - checkpointAt } } : null,
  ),
  // A DataNode that is stopped or hung has its own finding, so it is not also reported as dead or unresponsive.
  ofDataNodes("hdfs/DataNodeDead", "degraded", ({ isDead, state, silentMs }, isGone) =>
    isDead && !isGone && !mayBeOff(state) ? { silentMs } : null,
  ),
  ofDataNodes("hdfs/DataNodeSilent", "watch", ({ isDead, silentMs, state }, isGone, { site }) =>
    !isDead && !isGone && silentMs >= silentWatchMs && !mayBeOff(state)
      ? { silentMs, leftMs: Math.max(0, site.settings.deadAfterMs - silentMs) }
      : null,
  ),
  ofDataNodes("hdfs/DataNodeInMaintenance", "watch", ({ state }) => (state === inMaintenance ? {} : null)),
  ofDataNodes("hdfs/DataNodeFull", "watch", ({ space, state }) => {
    if (space === null || space.capacityBytes === 0 || state !== "In Service") return null;
    const ratio = 1 - space.remainingBytes / space.capacityBytes;
    return ratio < fullDataNodeRatio
      ? null
      : { percent: Math.floor(ratio * 100), remainingBytes: space.remainingBytes };
  }),
  ofDataNodes("hdfs/DataNodeEmptying", "watch", ({ state, blocksToCopy }) =>
    state === "Decommission In Progress" ? { count: blocksToCopy } : null,
  ),
  ofDataNodes("hdfs/VolumeFailed", "degraded", ({ failedVolumes }) =>
    failedVolumes > 0 ? { count: failedVolumes } : null,
  ),
  each("hdfs/NoImage", "degraded", (daemon) =>
    daemon.kind === "namenode" && hasNoImage(daemon) ? { of: "liveness" } : null,
  ),
  each("hdfs/NameNodeStopped", "degraded", (daemon, snapshot) => {
    if (daemon.kind !== "namenode" || daemon.standing.kind !== "stopped" || hasNoImage(daemon)) return null;
    const active = names(activeAmong(snapshot));
    const serving = active === "" ? "hdfs/none-seen-active" : "hdfs/active-now";
    return { of: "liveness", facts: { active, serving: hasSingleNameNode(snapshot) ? "hdfs/only-namenode" : serving } };
  }),
  each("hdfs/FailoverControllerStopped", "degraded", ({ kind, standing }, snapshot) =>
    // A failover controller refuses to start if automatic failover is disabled.
    kind === "zkfc" && standing.kind === "stopped" && isAutomatic(snapshot) !== false ? { of: "liveness" } : null,
  ),
  each("hdfs/JournalNodeStopped", "degraded", ({ kind, standing }) =>
    kind === "journalnode" && standing.kind === "stopped" ? { of: "liveness" } : null,
  ),
  each("hdfs/JournalEmpty", "degraded", (daemon) => (daemon.kind === "journalnode" && isEmptied(daemon) ? {} : null)),
  each("hdfs/DataNodeStopped", "degraded", (daemon, snapshot) => {
    const { kind, standing, member } = daemon;
    if (kind !== "datanode" || standing.kind !== "stopped" || findForeignClusterId(snapshot, daemon) !== null)
      return null;
    const isMeant = fileSystemOf(snapshot)?.dataNodes.some(
      (one) => mayBeOff(one.state) && dataNodeMember(snapshot, one) === member,
    );
    return isMeant === true ? null : { of: "liveness" };
  }),
  hung,
  each("hdfs/StillStarting", "degraded", (daemon) => {
    const { standing, kind, liveness } = daemon;
    const ageMs = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
    if (standing.kind !== "starting" || ageMs === null) return null;
    if (kind === "journalnode" && isEmptied(daemon)) return null;
    // A starting NameNode cannot take over until it has loaded its entire fsimage.
    if (kind === "namenode") return { facts: { ageMs }, level: "watch" };
    return ageMs < startWatchMs ? null : { facts: { ageMs } };
  }),
  notRead,
  whereNotFound(
    "hdfs",
    (snapshot) => notFound(snapshot).map(({ kind, name }) => ({ service: serviceNames[kind], name })),
    ({ nameNodes }) => nameNodes,
  ),
  whereDaemonPartlyRead(
    "hdfs",
    ({ nameNodes }) => nameNodes,
    // Without high availability no verdict depends on the failover settings.
    ({ site, fencing, readiness }) => (site.settings.nameNodeId === "" ? [] : [fencing, readiness]),
  ),
  ...serviceRules,
  handlersBusy,
  heapShort,
  ...takeoverRules,
  ...balancerRules,
  each("hdfs/DirectoryFailed", "degraded", (daemon) => {
    const failed =
      daemon.kind === "namenode" && daemon.answer.kind === "value" ? daemon.answer.value.failedDirectories : [];
    return failed.length === 0 ? null : { facts: { directories: failed.join(", ") } };
  }),
  keepsRestarting,
];

export const hdfsHealth = rules.map((rule) => adviseForTopology(rule, hasSingleNameNode));
