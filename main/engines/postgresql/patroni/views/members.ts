import type { EngineMember } from "../../../api/member";
import { listFigures } from "../../../shared/views/metric-table";
import { type PatroniSnapshot } from "../snapshot";
import { buildRoleMetric } from "../../../shared/views/role-metric";
import { patroniMetrics } from "./metrics";

/** Builds one row per member, with the metrics for the members table. */
export function listPatroniMembers(snapshot: PatroniSnapshot): readonly EngineMember[] {
  return snapshot.members.map((member) => ({
    member: member.member,
    node: member.node,
    role: buildRoleMetric("patroni", member, member.status),
    figures: listFigures("patroni", patroniMetrics, member, snapshot),
  }));
}
