import type { ObservedMetric } from "../../../../contract/model/metric";
import type { NamedMetric } from "../../../../contract/model/health";
import type { EngineMember } from "../../api/member";
import { createMetricWithValue } from "../../shared/views/metric-values";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { listFigures } from "../../shared/views/metric-table";
import { findActiveNameNode, findDataNodeMemberName, type HdfsDaemon, type HdfsSnapshot } from "../snapshot";
import { daemonMetrics, dataNodeMetrics, journalNodeMetrics, nameNodeMetrics, secondaryMetrics } from "./metrics";

/** Returns the role and metrics of every HDFS daemon, for display as cluster members. */
export function listHdfsMembers(snapshot: HdfsSnapshot): readonly EngineMember[] {
  const decommissioned = mapDecommissionedRoles(snapshot);
  return snapshot.daemons.map((daemon) => ({
    member: daemon.member,
    node: daemon.node,
    role:
      (daemon.memberState.kind === "running" ? decommissioned.get(daemon.member) : null) ??
      buildRoleMetric("hdfs", daemon, daemon.answer),
    figures: [...listFigures("hdfs", daemonMetrics, daemon, snapshot), ...listFiguresOfKind(daemon, snapshot)],
  }));
}

/**
 * Maps the member name of each decommissioned DataNode to the role "decommissioned". The state comes from the active
 * NameNode, because a DataNode does not know that it is decommissioned.
 */
function mapDecommissionedRoles(snapshot: HdfsSnapshot): ReadonlyMap<string | null, ObservedMetric> {
  const status = findActiveNameNode(snapshot)?.answer;
  if (status?.kind !== "value") return new Map();
  return new Map(
    status.value.dataNodes
      .filter(({ state }) => state === "Decommissioned")
      .map((one) => [
        findDataNodeMemberName(snapshot, one),
        createMetricWithValue("hdfs/role.emptied", "text", status.evidence.id),
      ]),
  );
}

function listFiguresOfKind(daemon: HdfsDaemon, snapshot: HdfsSnapshot): readonly NamedMetric[] {
  switch (daemon.kind) {
    case "namenode":
      return listFigures("hdfs", nameNodeMetrics, daemon, snapshot);
    case "zkfc":
      return [];
    case "secondarynamenode":
      return listFigures("hdfs", secondaryMetrics, daemon, snapshot);
    case "journalnode":
      return listFigures("hdfs", journalNodeMetrics, daemon, snapshot);
    case "datanode":
      return listFigures("hdfs", dataNodeMetrics, daemon, snapshot);
  }
}
