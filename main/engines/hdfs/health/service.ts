import type { FindingGroup } from "../../api/findings";
import { hadoopFindings } from "../../shared/hadoop/findings";
import { checkpointChecks } from "./diagnostics";
import { checkClusterIds, checkRegistration } from "./diagnostics/data-nodes";
import { checkObjectHolder } from "./diagnostics/objects";
import { maxUncheckpointedTransactions } from "../model/edit-log";
import { isAtObjectLimit } from "../reading/directories";
import { createMessage } from "../../../../contract/i18n/message";
import { parseAddress } from "../../shared/hadoop/configuration";
import { isLoopback } from "../../shared/network/loopback";
import { declareUnmonitoredMembers } from "../../shared/health/unmonitored";
import { getOfflineDataNodes, findMismatchedClusterId, listServingDataNodes } from "../model/offline-data-nodes";
import {
  findActiveNameNode,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  getDefaultReplication,
  type HdfsSnapshot,
} from "../snapshot";
import { dataNodeAddressOutdatedFindings } from "./addresses";
import { dataPortBlockedFindings } from "./data-ports";
import { wholeClusterResource, each, createFileSystemHealthRule, createDataNodeHealthRule } from "./rules";

/** Rules that check whether clients can read and write, and whether checkpoints are being written. */
export const hdfsAvailabilityFindings = {
  "hdfs/NoDataNode": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hdfs/DataNodeNotRegistered", "hdfs/DataNodeOfOtherCluster", "hdfs/DataNodeStopped"],
    checks: [checkClusterIds, checkRegistration],
    find: (snapshot) => {
      const active = findActiveNameNode(snapshot);
      if (active === null || getActiveNameNodeStatus(snapshot) === null) return [];
      if (listServingDataNodes(snapshot).some(({ state }) => state === "In Service")) return [];
      return [
        { subject: wholeClusterResource, facts: { member: active.member }, evidence: [active.answer.evidence.id] },
      ];
    },
  },
  // Reports blocks that may be unreadable because too many DataNodes are offline. The NameNode does not list these
  // blocks as missing yet, because it keeps counting a DataNode's replicas for ten minutes after the DataNode stops.
  "hdfs/BlocksUnavailable": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
    find: (snapshot) => {
      const [active, view, serving] = [
        findActiveNameNode(snapshot),
        getActiveNameNodeStatus(snapshot),
        listServingDataNodes(snapshot),
      ];
      if (active === null || view === null || serving.length === 0) return [];
      const offline = getOfflineDataNodes(snapshot).counted;
      const { total, missing, unreported } = view.blocks;
      const replication = getDefaultReplication(snapshot);
      // An erasure-coded group is unreadable once it has lost more blocks than it has parity blocks.
      const fatalCount = Math.min(replication, ...view.erasureCoding.map(({ parity }) => parity + 1));
      if (total === 0 || missing + unreported > 0 || offline.length < fatalCount) return [];
      const params = { members: offline.join(", "), replication };
      const seen = { subject: wholeClusterResource, facts: params, evidence: [active.answer.evidence.id] };
      const isProven = serving.reduce((sum, { blocks }) => sum + (blocks ?? Infinity), 0) < total;
      return [isProven ? seen : { ...seen, unconfirmedReason: createMessage("hdfs/replicas-not-recounted") }];
    },
  },
  "hdfs/DataNodeOfOtherCluster": {
    level: "degraded",
    kind: "data",
    consequences: ["start-fails now"],
    checks: "states-its-cause",
    find: each((daemon, snapshot) => {
      const stored = daemon.kind === "datanode" ? findMismatchedClusterId(snapshot, daemon) : null;
      return stored === null
        ? null
        : { of: "liveness", facts: { stored, clusterId: getActiveNameNodeStatus(snapshot)?.clusterId ?? "" } };
    }),
  },
  "hdfs/AdvertisesLoopback": {
    ...hadoopFindings.AdvertisesLoopback,
    find: createDataNodeHealthRule(({ address, isDead }, _isDown, _active, { daemons }) =>
      !isDead && isLoopback(parseAddress(address, 0).host) && daemons.some(({ node }) => node !== daemons[0]?.node)
        ? { address }
        : null,
    ),
  },
  ...dataNodeAddressOutdatedFindings,
  ...dataPortBlockedFindings,
  "hdfs/ObjectLimitReached": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: [checkObjectHolder],
    find: createFileSystemHealthRule((status) =>
      isAtObjectLimit(status) ? { facts: { limit: Number(status.maxObjects) } } : null,
    ),
  },
  "hdfs/SecondaryStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    find: each(({ kind, memberState }) =>
      kind === "secondarynamenode" && memberState.kind === "stopped" ? { of: "liveness" } : null,
    ),
  },
  "hdfs/EditsPileUp": {
    level: "degraded",
    consequences: ["clients-refused eventually"],
    explains: ["hdfs/CheckpointOld"],
    checks: checkpointChecks,
    find: createFileSystemHealthRule(({ uncheckpointedTransactions: count, checkpointAt }, takenAt) =>
      count === null || count < maxUncheckpointedTransactions
        ? null
        : { facts: { count, ageMs: takenAt - checkpointAt } },
    ),
  },
  "discover/MemberNotMonitored": declareUnmonitoredMembers((snapshot: HdfsSnapshot) => {
    const listed = (getActiveNameNodeStatus(snapshot)?.dataNodes ?? []).filter(({ isDead }) => !isDead);
    const unmatched = listed.filter((one) => findDataNodeMemberName(snapshot, one) === null);
    // Find the monitored DataNodes that do not respond and that the NameNode does not list under their configured
    // names. The NameNode's unrecognized entries (`unmatched`) may be these same DataNodes under other names, so the
    // entries are reported as unmonitored only if there are more of them.
    const unknown = snapshot.dataNodes.filter(
      ({ answer, memberConfig }) =>
        answer.kind !== "value" && !listed.some(({ name }) => name === memberConfig.settings.name),
    );
    const evidence = snapshot.nameNodes.map(({ answer }) => answer.evidence.id);
    return unmatched.length <= unknown.length
      ? []
      : unmatched.map(({ name, address }) => ({ name, address, evidence }));
  }),
} satisfies FindingGroup<"hdfs", HdfsSnapshot>;
