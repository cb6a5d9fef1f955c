import type { EngineVersionPolicy } from "../../shared/versions";
import { findNode, type CassandraSnapshot } from "../snapshot";

/** Before 4.1, the virtual tables that a version lacks are replaced by JMX or reported as unavailable. */
export const cassandraVersions: EngineVersionPolicy<CassandraSnapshot> = {
  products: { Cassandra: { reads: ["3.11", "5.0"], recovers: ["3.11", "5.0"] } },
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
