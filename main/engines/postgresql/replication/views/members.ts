import type { EngineMember } from "../../../api/member";
import { createMetricWithValue } from "../../../shared/views/metric-values";
import { listFigures } from "../../../shared/views/metric-table";
import { type PostgresClusterSnapshot } from "../snapshot";
import { buildRoleMetric } from "../../../shared/views/role-metric";
import { postgresqlMetrics } from "./metrics";

/**
 * Builds one row per server, with the metrics for the members table. If a server was added under several addresses, the
 * duplicate entries come last.
 */
export function listPostgresqlMembers(snapshot: PostgresClusterSnapshot): readonly EngineMember[] {
  const servers = snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: buildRoleMetric("postgresql", server, server.state),
    figures: listFigures("postgresql", postgresqlMetrics, server, snapshot),
  }));
  const aliases = snapshot.aliases.map(({ member, node, of }) => {
    const evidence = snapshot.servers.find((server) => server.member === of)?.state.evidence.id ?? "";
    return { member, node, role: createMetricWithValue("postgresql/role.alias", "text", evidence), figures: [] };
  });
  return [...servers, ...aliases];
}
