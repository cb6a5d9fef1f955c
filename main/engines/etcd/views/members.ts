import type { EngineMember } from "../../api/member";
import { listFigures } from "../../shared/views/metric-table";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { etcdMetrics } from "./metrics";
import type { EtcdSnapshot } from "../snapshot";

export function listEtcdMembers(snapshot: EtcdSnapshot): readonly EngineMember[] {
  return snapshot.members.map((member) => ({
    member: member.member,
    node: member.node,
    role: buildRoleMetric("etcd", member, member.status),
    figures: listFigures("etcd", etcdMetrics, member, snapshot),
  }));
}
