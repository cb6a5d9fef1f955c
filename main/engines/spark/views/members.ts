import type { EngineMember } from "../../api/member";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { listFigures } from "../../shared/views/metric-table";
import { type SparkSnapshot } from "../snapshot";
import { sparkMetrics } from "./metrics";

export function listSparkMembers(snapshot: SparkSnapshot): readonly EngineMember[] {
  return snapshot.members.map((one) => ({
    member: one.member,
    node: one.node,
    role: buildRoleMetric("spark", one, one.answer),
    figures: listFigures("spark", sparkMetrics, one, snapshot),
  }));
}
