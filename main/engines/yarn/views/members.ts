import type { EngineMember } from "../../api/member";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { listFigures } from "../../shared/views/metric-table";
import { type YarnSnapshot } from "../snapshot";
import { nodeManagerMetrics, resourceManagerMetrics } from "./metrics";

/** Returns the role and metrics of every YARN daemon, for display as cluster members. */
export function listYarnMembers(snapshot: YarnSnapshot): readonly EngineMember[] {
  return snapshot.daemons.map((daemon) => ({
    member: daemon.member,
    node: daemon.node,
    role: buildRoleMetric("yarn", daemon, daemon.answer),
    figures:
      daemon.kind === "resourcemanager"
        ? listFigures("yarn", resourceManagerMetrics, daemon, snapshot)
        : listFigures("yarn", nodeManagerMetrics, daemon, snapshot),
  }));
}
