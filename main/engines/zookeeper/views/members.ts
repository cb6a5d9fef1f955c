import type { EngineMember } from "../../api/member";
import { listFigures } from "../../shared/views/metric-table";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { zookeeperMetrics } from "./metrics";
import type { EnsembleSnapshot } from "../snapshot";

export function listZookeeperMembers(snapshot: EnsembleSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: buildRoleMetric("zookeeper", server, "served" in server.memberState ? server.measured : server.srvr),
    figures: listFigures("zookeeper", zookeeperMetrics, server, snapshot),
  }));
}
