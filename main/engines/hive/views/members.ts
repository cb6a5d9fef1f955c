import type { EngineMember } from "../../api/member";
import { listFigures } from "../../shared/views/metric-table";
import { createMetricWithValue } from "../../shared/views/metric-values";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { hiveMetrics } from "./metrics";
import type { HiveSnapshot } from "../snapshot";

export function listHiveMembers(snapshot: HiveSnapshot): readonly EngineMember[] {
  return snapshot.daemons.map((daemon) => ({
    member: daemon.member,
    node: daemon.node,
    role:
      daemon.failure === null
        ? buildRoleMetric("hive", daemon, daemon.answer)
        : createMetricWithValue("hive/role.failing", "text", daemon.answer.evidence.id),
    figures: listFigures("hive", hiveMetrics, daemon, snapshot),
  }));
}
