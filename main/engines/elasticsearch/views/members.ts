import type { EngineMember } from "../../api/member";
import { listFigures } from "../../shared/views/metric-table";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { type SearchNode, type SearchSnapshot, getTier, isMasterEligible } from "../snapshot";
import { dataNodeMetrics, nodeMetrics } from "./metrics";

export function listSearchMembers(snapshot: SearchSnapshot): readonly EngineMember[] {
  return snapshot.nodes.map((one) => ({
    member: one.member,
    node: one.node,
    role: buildRoleMetric("elasticsearch", one, one.view, nameRole(one)),
    isAwaited: isAwaited(snapshot, one),
    figures: [
      ...(getTier(one) === "" ? [] : listFigures("elasticsearch", dataNodeMetrics, one, snapshot)),
      ...listFigures("elasticsearch", nodeMetrics, one, snapshot),
    ],
  }));
}

/** Writes wait for a silent node's shards until the master removes it. It removes a stopped node at once. */
function isAwaited({ layout }: SearchSnapshot, node: SearchNode): boolean {
  if (node.memberState.kind === "stopped" || getTier(node) === "") return false;
  return layout?.nodes.has(node.id) ?? true;
}

function nameRole(node: SearchNode): string {
  if (node.memberState.kind !== "joined") return node.memberState.kind;
  if (isMasterEligible(node)) return node.roles.includes("voting_only") ? "voter" : "eligible";
  return getTier(node) === "" ? "coordinating" : "data";
}
