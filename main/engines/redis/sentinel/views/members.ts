import type { EngineMember } from "../../../api/member";
import { listFigures } from "../../../shared/views/metric-table";
import { getRedisRoleMetric } from "../../server/views/metrics";
import { type SentinelSnapshot } from "../snapshot";
import { dataServerMetrics, sentinelMetrics } from "./metrics";

/** Builds the rows of the members table, one for each data server and each sentinel. */
export function listSentinelMembers(snapshot: SentinelSnapshot): readonly EngineMember[] {
  return snapshot.members.map((one) => ({
    member: one.member,
    node: one.node,
    role: getRedisRoleMetric("redis-sentinel", one),
    figures:
      one.kind === "sentinel"
        ? listFigures("redis-sentinel", sentinelMetrics, one, snapshot)
        : listFigures("redis-sentinel", dataServerMetrics, one, snapshot),
  }));
}
