import { rewordRuleForSingleMaster } from "../../shared/hadoop/single-master";
import { createIncompleteStatusRule, createUnmonitoredDaemonRule } from "../../shared/daemons/health";
import { createDiffersFromMajorityRule } from "../../shared/health/member-rule";
import { createTwoActiveRule, detectNoActiveMaster, joinMemberNames } from "../../shared/daemons/masters";
import type { NameNodeStatus } from "../readings/name-node";
import { findMismatchedClusterId } from "../offline-data-nodes";
import { describeSafeMode } from "../safe-mode";
import { listUnmonitoredDaemons, listUnmonitoredNameNodes } from "../unmonitored";
import { hdfsDaemonDisplayNames } from "../settings";
import {
  listActiveNameNodes,
  findActiveNameNode,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  isStoppedWithoutFsImage,
  isJournalUnformatted,
  countJournalNodes,
  getJournalQuorumSize,
  listFailedJournalNodes,
  countWritableJournalNodes,
  dataNodeHeartbeatWarningMs,
  hasSingleNameNode,
} from "../snapshot";
import { isAutoFailoverEnabled } from "../takeover";
import { hdfsFileChecks } from "../safety/start-files";
import { balancerProgressRules } from "./balancers";
import { rpcHandlersBusyRule } from "./handlers";
import { heapPressureRule } from "./heap";
import {
  wholeClusterResource,
  each,
  hung,
  keepsRestarting,
  notRead,
  createDataNodeHealthRule,
  createFileSystemHealthRule,
  type HdfsHealthRule,
} from "./rules";
import { hdfsAvailabilityRules } from "./service";
import { stalledWritesRule } from "./stalled-writes";
import { usableStorageRules } from "./storage";
import { failoverReadinessRules } from "./takeover";

const usedWatchRatio = 0.8;
const usedDegradedRatio = 0.9;
const fullDataNodeRatio = 0.95;
/** Warn if the last checkpoint is older than this. It is twice Hadoop's default checkpoint interval. */
const checkpointWatchMs = 2 * 3_600_000;

/**
 * Warn if a daemon is still starting after this long. A JournalNode or DataNode normally finishes starting within two
 * minutes.
 */
const startWatchMs = 5 * 60_000;

const inMaintenance = "In Maintenance";

/** A DataNode that is decommissioned or in maintenance may have been shut down on purpose. */
function isSafeToShutDown(state: string): boolean {
  return state === "Decommissioned" || state === inMaintenance;
}

/** Computes disk usage from the remaining space, so that non-HDFS files on the same disks are counted. */
function computeUsedRatio({ totalBytes, remainingBytes }: NameNodeStatus["capacity"]): number {
  return totalBytes === 0 ? 0 : 1 - remainingBytes / totalBytes;
}

const rules: readonly HdfsHealthRule[] = [
  {
    code: "hdfs/NoActiveNameNode",
    find: (snapshot) =>
      detectNoActiveMaster("hdfs", snapshot.nameNodes, () => listUnmonitoredNameNodes(snapshot, true)),
  },
  createDiffersFromMajorityRule("hdfs/OfAnotherCluster", ({ nameNodes, journalNodes, dataNodes }) =>
    [...nameNodes, ...journalNodes, ...dataNodes].flatMap(({ member, answer }) =>
      answer.kind === "value" && answer.value.clusterId !== ""
        ? [{ member, says: answer.value.clusterId, evidence: answer.evidence.id }]
        : [],
    ),
  ),
  createTwoActiveRule("hdfs/TwoActiveNameNodes", listActiveNameNodes),
  {
    code: "hdfs/JournalQuorumLost",
    find: (snapshot) => {
      const lost = listFailedJournalNodes(snapshot);
      const needs = getJournalQuorumSize(snapshot);
      const count = countJournalNodes(snapshot);
      if (needs === null || count - lost.length >= needs) return [];
      const evidence = lost.map(({ liveness }) => liveness.evidence.id);
      return [{ subject: wholeClusterResource, facts: { gone: joinMemberNames(lost), count, needs }, evidence }];
    },
  },
  {
    code: "hdfs/JournalNodesSkipped",
    find: (snapshot) => {
      const active = findActiveNameNode(snapshot);
      const written = countWritableJournalNodes(snapshot);
      const failedJournalNodes = listFailedJournalNodes(snapshot);
      const count = countJournalNodes(snapshot);
      if (active === null || written === null || written >= count - failedJournalNodes.length) return [];
      return [{ subject: wholeClusterResource, facts: { written, count }, evidence: [active.answer.evidence.id] }];
    },
  },
  createFileSystemHealthRule("hdfs/SafeModeOn", (view, _takenAt, snapshot) => {
    const facts = describeSafeMode(snapshot, view);
    return facts && { facts };
  }),
  createFileSystemHealthRule("hdfs/BlocksMissing", ({ blocks, corruptFiles }) =>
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
  createFileSystemHealthRule("hdfs/LastReplicas", ({ blocks }) =>
    blocks.lastReplica === null || blocks.lastReplica === 0 ? null : { facts: { count: blocks.lastReplica } },
  ),
  createFileSystemHealthRule("hdfs/BlocksUnderReplicated", ({ blocks }) => {
    // The NameNode also counts the blocks that have no replica at all, which have a finding of their own.
    const count = blocks.lowRedundancy - blocks.missing;
    return count <= 0 ? null : { facts: { count, total: blocks.total } };
  }),
  createFileSystemHealthRule("hdfs/BlocksMisplaced", ({ blocks: { misplaced } }) =>
    misplaced === null || misplaced === 0 ? null : { facts: { count: misplaced } },
  ),
  createFileSystemHealthRule("hdfs/BlocksCorrupt", ({ blocks }) =>
    blocks.corrupt === 0 ? null : { facts: { count: blocks.corrupt } },
  ),
  createFileSystemHealthRule("hdfs/SpaceShort", ({ capacity }) => {
    const [{ remainingBytes }, ratio] = [capacity, computeUsedRatio(capacity)];
    if (ratio <= usedWatchRatio) return null;
    return {
      facts: { percent: Math.round(ratio * 100), remainingBytes },
      level: ratio > usedDegradedRatio ? "degraded" : "watch",
    };
  }),
  createFileSystemHealthRule("hdfs/UpgradeNotFinalized", ({ isUpgradeOpen, capacity }) =>
    isUpgradeOpen ? { facts: {}, level: computeUsedRatio(capacity) > usedDegradedRatio ? "degraded" : "watch" } : null,
  ),
  createFileSystemHealthRule("hdfs/CheckpointOld", ({ checkpointAt }, takenAt) =>
    takenAt - checkpointAt > checkpointWatchMs ? { facts: { ageMs: takenAt - checkpointAt } } : null,
  ),
  // Skips a DataNode whose process is known to be stopped or hung, because another health rule already reports that.
  createDataNodeHealthRule("hdfs/DataNodeDead", ({ isDead, state, silentMs }, isDown) =>
    isDead && !isDown && !isSafeToShutDown(state) ? { silentMs } : null,
  ),
  createDataNodeHealthRule("hdfs/DataNodeSilent", ({ isDead, silentMs, state }, isDown, { memberConfig }) =>
    !isDead && !isDown && silentMs >= dataNodeHeartbeatWarningMs && !isSafeToShutDown(state)
      ? { silentMs, leftMs: Math.max(0, memberConfig.settings.deadAfterMs - silentMs) }
      : null,
  ),
  createDataNodeHealthRule("hdfs/DataNodeInMaintenance", ({ state }) => (state === inMaintenance ? {} : null)),
  createDataNodeHealthRule("hdfs/DataNodeFull", ({ space, state }) => {
    if (space === null || space.capacityBytes === 0 || state !== "In Service") return null;
    const ratio = 1 - space.remainingBytes / space.capacityBytes;
    return ratio < fullDataNodeRatio
      ? null
      : { percent: Math.floor(ratio * 100), remainingBytes: space.remainingBytes };
  }),
  createDataNodeHealthRule("hdfs/DataNodeEmptying", ({ state, blocksToCopy }) =>
    state === "Decommission In Progress" ? { count: blocksToCopy } : null,
  ),
  createDataNodeHealthRule("hdfs/VolumeFailed", ({ failedVolumes }) =>
    failedVolumes !== null && failedVolumes > 0 ? { count: failedVolumes } : null,
  ),
  each("hdfs/NoImage", (daemon) =>
    daemon.kind === "namenode" && isStoppedWithoutFsImage(daemon) ? { of: "liveness" } : null,
  ),
  each("hdfs/NameNodeStopped", (daemon, snapshot) => {
    if (daemon.kind !== "namenode" || daemon.memberState.kind !== "stopped" || isStoppedWithoutFsImage(daemon))
      return null;
    const active = joinMemberNames(listActiveNameNodes(snapshot));
    const serving = active === "" ? "hdfs/none-seen-active" : "hdfs/active-now";
    return {
      of: "liveness",
      facts: { active, serving: hasSingleNameNode(snapshot) ? "hdfs/only-namenode" : serving },
    };
  }),
  each("hdfs/FailoverControllerStopped", ({ kind, memberState }, snapshot) =>
    // A stopped failover controller is not reported if automatic failover is disabled, because it cannot start in that
    // configuration.
    kind === "zkfc" && memberState.kind === "stopped" && isAutoFailoverEnabled(snapshot) !== false
      ? { of: "liveness" }
      : null,
  ),
  each("hdfs/JournalNodeStopped", ({ kind, memberState }) =>
    kind === "journalnode" && memberState.kind === "stopped" ? { of: "liveness" } : null,
  ),
  each("hdfs/JournalEmpty", (daemon) => (daemon.kind === "journalnode" && isJournalUnformatted(daemon) ? {} : null)),
  each("hdfs/DataNodeStopped", (daemon, snapshot) => {
    const { kind, memberState, member } = daemon;
    if (kind !== "datanode" || memberState.kind !== "stopped" || findMismatchedClusterId(snapshot, daemon) !== null)
      return null;
    const isIntentional = getActiveNameNodeStatus(snapshot)?.dataNodes.some(
      (one) => isSafeToShutDown(one.state) && findDataNodeMemberName(snapshot, one) === member,
    );
    return isIntentional === true ? null : { of: "liveness" };
  }),
  hung,
  each("hdfs/StillStarting", (daemon) => {
    const { memberState, kind, liveness } = daemon;
    const ageMs = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
    if (memberState.kind !== "starting" || ageMs === null) return null;
    if (kind === "journalnode" && isJournalUnformatted(daemon)) return null;
    // A starting NameNode is reported immediately, because it cannot take over until it has loaded its entire fsimage.
    if (kind === "namenode") return { facts: { ageMs }, level: "watch" };
    return ageMs < startWatchMs ? null : { facts: { ageMs } };
  }),
  notRead,
  createUnmonitoredDaemonRule(
    "hdfs",
    (snapshot) =>
      listUnmonitoredDaemons(snapshot).map(({ kind, name }) => ({ service: hdfsDaemonDisplayNames[kind], name })),
    ({ nameNodes }) => nameNodes,
  ),
  createIncompleteStatusRule(
    "hdfs",
    ({ nameNodes }) => nameNodes,
    // In an HA cluster, report it if the fencing setup or the failover readiness could not be read. A NameNode without
    // HA, recognized by its empty ID, does not need that data.
    ({ memberConfig, fencing, readiness }) => (memberConfig.settings.nameNodeId === "" ? [] : [fencing, readiness]),
  ),
  ...hdfsAvailabilityRules,
  stalledWritesRule,
  ...usableStorageRules,
  rpcHandlersBusyRule,
  heapPressureRule,
  ...failoverReadinessRules,
  ...balancerProgressRules,
  each("hdfs/DirectoryFailed", (daemon) => {
    const failed =
      daemon.kind === "namenode" && daemon.answer.kind === "value" ? daemon.answer.value.failedDirectories : [];
    return failed.length === 0 ? null : { facts: { directories: failed.join(", ") } };
  }),
  keepsRestarting,
  hdfsFileChecks.rule,
];

export const hdfsHealthRules = rules.map((rule) => rewordRuleForSingleMaster(rule, hasSingleNameNode));
