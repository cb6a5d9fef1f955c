import { type MessageCode } from "../../../../contract/i18n/message";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { EngineMember } from "../../api/member";
import { listFigures } from "../../shared/views/metric-table";
import { extractMetric } from "../../shared/views/metric-values";
import { getMembership, isClusterWriter } from "../model/groups";
import { type MysqlServer, type MysqlSnapshot } from "../snapshot";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { getMembershipReading, mysqlMetrics } from "./metrics";

export function listMysqlMembers(snapshot: MysqlSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: getRoleMetric(server),
    figures: listFigures("mysql", mysqlMetrics, server, snapshot),
  }));
}

export function getRoleMetric(server: MysqlServer): ObservedMetric {
  if (server.memberState.kind !== "clustered") return buildRoleMetric("mysql", server, server.state);
  return extractMetric(getMembershipReading(server), "text", () => findClusterRole(server));
}

function findClusterRole(server: MysqlServer): MessageCode | null {
  const kind = getMembership(server)?.kind;
  if (kind === undefined) return null;
  if (kind !== "synced" || server.lastState?.group?.isSinglePrimary !== true) return `mysql/role.${kind}`;
  return isClusterWriter(server) ? "mysql/role.primary" : "mysql/role.secondary";
}
