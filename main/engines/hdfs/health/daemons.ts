// The findings about the daemons' processes.
import type { FindingGroup } from "../../api/findings";
import { declareUnmonitoredDaemons, declarePartlyReadDaemons } from "../../shared/daemons/health";
import { joinMemberNames } from "../../shared/daemons/masters";
import { hadoopFindings } from "../../shared/hadoop/findings";
import { stateUnderSummary } from "../../shared/health/hidden-findings";
import { storageExitChecks, checkStartingMaster } from "./diagnostics";
import { checkRegistration } from "./diagnostics/data-nodes";
import { findMismatchedClusterId } from "../model/offline-data-nodes";
import { hdfsDaemonDisplayNames } from "../settings";
import {
  isStoppedWithoutFsImage,
  listActiveNameNodes,
  hasSingleNameNode,
  isJournalUnformatted,
  getActiveNameNodeStatus,
  findDataNodeMemberName,
  type HdfsSnapshot,
} from "../snapshot";
import { isAutoFailoverEnabled } from "../model/takeover";
import { listUnmonitoredDaemons } from "../model/unmonitored";
import { each, isSafeToShutDown, hung, notRead } from "./rules";

/**
 * Warn if a daemon is still starting after this long. A JournalNode or DataNode normally finishes starting within two
 * minutes.
 */
const startWatchMs = 5 * 60_000;

export const daemonFindings = {
  "hdfs/NoImage": {
    level: "degraded",
    consequences: ["start-fails now"],
    checks: [stateUnderSummary],
    find: each((daemon) => (daemon.kind === "namenode" && isStoppedWithoutFsImage(daemon) ? { of: "liveness" } : null)),
  },
  "hdfs/NameNodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: storageExitChecks,
    find: each((daemon, snapshot) => {
      if (daemon.kind !== "namenode" || daemon.memberState.kind !== "stopped" || isStoppedWithoutFsImage(daemon))
        return null;
      const active = joinMemberNames(listActiveNameNodes(snapshot));
      const serving = active === "" ? "hdfs/none-seen-active" : "hdfs/active-now";
      return {
        of: "liveness",
        facts: { active, serving: hasSingleNameNode(snapshot) ? "hdfs/only-namenode" : serving },
      };
    }),
  },
  "hdfs/FailoverControllerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["clients-refused on-leader-change"],
    find: each(({ kind, memberState }, snapshot) =>
      // A stopped failover controller is not reported if automatic failover is disabled, because it cannot start in that
      // configuration.
      kind === "zkfc" && memberState.kind === "stopped" && isAutoFailoverEnabled(snapshot) !== false
        ? { of: "liveness" }
        : null,
    ),
  },
  "hdfs/JournalNodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    find: each(({ kind, memberState }) =>
      kind === "journalnode" && memberState.kind === "stopped" ? { of: "liveness" } : null,
    ),
  },
  "hdfs/JournalEmpty": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
    find: each((daemon) => (daemon.kind === "journalnode" && isJournalUnformatted(daemon) ? {} : null)),
  },
  "hdfs/DataNodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: storageExitChecks,
    find: each((daemon, snapshot) => {
      const { kind, memberState, member } = daemon;
      if (kind !== "datanode" || memberState.kind !== "stopped" || findMismatchedClusterId(snapshot, daemon) !== null)
        return null;
      const isIntentional = getActiveNameNodeStatus(snapshot)?.dataNodes.some(
        (one) => isSafeToShutDown(one.state) && findDataNodeMemberName(snapshot, one) === member,
      );
      return isIntentional === true ? null : { of: "liveness" };
    }),
  },
  "hdfs/DaemonHung": hung,
  "hdfs/StillStarting": {
    ...hadoopFindings.StillStarting,
    checks: [checkRegistration, checkStartingMaster],
    find: each((daemon) => {
      const { memberState, kind, liveness } = daemon;
      const ageMs = liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.ageMs : null;
      if (memberState.kind !== "starting" || ageMs === null) return null;
      if (kind === "journalnode" && isJournalUnformatted(daemon)) return null;
      // A starting NameNode is reported immediately, because it cannot take over until it has loaded its entire fsimage.
      if (kind === "namenode") return { facts: { ageMs }, level: "watch" };
      return ageMs < startWatchMs ? null : { facts: { ageMs } };
    }),
  },
  "hdfs/DaemonNotRead": notRead,
  "hdfs/DaemonNotFound": declareUnmonitoredDaemons(
    "hdfs",
    (snapshot) =>
      listUnmonitoredDaemons(snapshot).map(({ kind, name }) => ({ service: hdfsDaemonDisplayNames[kind], name })),
    ({ nameNodes }) => nameNodes,
  ),
  "hdfs/DaemonPartlyRead": declarePartlyReadDaemons(
    ({ nameNodes }) => nameNodes,
    // In an HA cluster, report it if the fencing setup or the failover readiness could not be read. A NameNode without
    // HA, recognized by its empty ID, does not need that data.
    ({ memberConfig, fencing, readiness }) => (memberConfig.settings.nameNodeId === "" ? [] : [fencing, readiness]),
  ),
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
