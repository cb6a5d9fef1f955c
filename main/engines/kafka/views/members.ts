import type { EngineMember } from "../../api/member";
import { listFigures } from "../../shared/views/metric-table";
import { type KafkaSnapshot, type KafkaServer } from "../snapshot";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { kafkaMetrics } from "./metrics";

/** Until the controller fences a lost broker, it leads partitions, and writes with `acks=all` wait for its replicas. */
function isAwaited({ layout, held, gone }: KafkaSnapshot, { nodeId }: KafkaServer): boolean {
  if (layout === null) return !gone.has(nodeId);
  return layout.brokers.some(({ id }) => id === nodeId) && (held.get(nodeId)?.replicas ?? 0) > 0;
}

export function listKafkaMembers(snapshot: KafkaSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: buildRoleMetric("kafka", server, server.served, nameRole(snapshot, server)),
    isAwaited: isAwaited(snapshot, server),
    figures: listFigures("kafka", kafkaMetrics, server, snapshot),
  }));
}

function nameRole(
  { quorum, layout }: KafkaSnapshot,
  { memberConfig, memberState: { kind }, nodeId }: KafkaServer,
): string {
  if (kind === "broker")
    return quorum === null && layout?.from.memberConfig === memberConfig ? "combined-leader" : kind;
  if (kind === "fenced" || quorum?.leader !== nodeId) return kind;
  return kind === "controller" ? "leader" : "combined-leader";
}
