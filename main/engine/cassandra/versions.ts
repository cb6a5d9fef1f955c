import type { EngineVersionPolicy } from "../shared/versions";
import { findNode, type CassandraSnapshot } from "./snapshot";

/**
 * Only 4.1 and 5.0 are supported. 4.0 lacks the virtual tables for gossip, hints and repairs, and 3.11 has no virtual
 * tables and no `system.peers_v2`.
 */
export const cassandraVersions: EngineVersionPolicy<CassandraSnapshot> = {
  products: { Cassandra: { reads: ["4.1", "5.0"], recovers: ["4.1", "5.0"] } },
  reported: ({ nodes }) =>
    nodes.flatMap(({ member, local }) =>
      local.kind === "value" && local.value.release !== ""
        ? [{ member, product: "Cassandra", version: local.value.release, evidence: local.evidence.id }]
        : [],
    ),
  isVersionIndependent: (action, target, snapshot) =>
    ["cassandra/restart-node", "cassandra/end-hung-node"].includes(action) &&
    ["stopped", "hung"].includes(findNode(snapshot, target)?.memberState.kind ?? ""),
};
