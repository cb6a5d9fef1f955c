import type { EngineMember } from "../../api/member";
import { listFigures } from "../../shared/views/metric-table";
import { buildRoleMetric } from "../../shared/views/role-metric";
import type { HbaseSnapshot } from "../snapshot";
import { masterMetrics, regionServerMetrics } from "./metrics";

export function listHbaseMembers(snapshot: HbaseSnapshot): readonly EngineMember[] {
  const serversByName = new Map(snapshot.servers.map((one) => [one.member, one]));
  return snapshot.daemons.map((daemon) => {
    const { member, node, answer } = daemon;
    const server = serversByName.get(member);
    return {
      member,
      node,
      role: buildRoleMetric("hbase", daemon, answer, server?.isDraining === true ? "draining" : undefined),
      // The regions of a lost server stay with it until its ZooKeeper session expires.
      isAwaited: server !== undefined && server.liveName !== null && !server.isDraining,
      figures:
        server === undefined
          ? listFigures("hbase", masterMetrics, daemon, snapshot)
          : listFigures("hbase", regionServerMetrics, server, snapshot),
    };
  });
}
