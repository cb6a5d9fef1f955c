import type { FailureImpact } from "../../../../contract/model/tolerance";
import { createMessage } from "../../../../contract/i18n/message";
import {
  getReplicasForConsistencyLevel,
  formatConsistencyLevel,
  listQuorumConsistencyLevels,
  getNetworkPartitionSides,
} from "./availability";
import { findNodesNeededForAvailability } from "./ring";
import { isServingClients, listKeyspacesUsedByClients, type CassandraSnapshot, type CassandraNode } from "../snapshot";

/**
 * Assesses the impact of losing each node at quorum consistency, which most clients use. Rows that are already
 * unavailable are left out, because a health finding reports them.
 */
export function assessCassandraFailureImpact(
  snapshot: CassandraSnapshot,
  downMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const [side] = getNetworkPartitionSides(snapshot);
  const downIndexes = new Set(
    snapshot.nodes.filter(({ member }) => downMembers.has(member)).map((node) => findRingIndex(snapshot, node)),
  );
  const levels = listKeyspacesUsedByClients(snapshot)
    .filter(({ replicas }) => replicas.length > 0)
    .flatMap((keyspace) =>
      listQuorumConsistencyLevels(keyspace.replication).map((level) => ({
        keyspace: keyspace.name,
        level: formatConsistencyLevel(level),
        needed: findNodesNeededForAvailability(
          getReplicasForConsistencyLevel(snapshot, keyspace, level),
          level.needs,
          (at) => side?.reaches[at] === true,
          downIndexes,
        ),
      })),
    );
  if (levels.length === 0) return [];
  return snapshot.nodes.filter(isServingClients).map((node): FailureImpact => {
    const at = findRingIndex(snapshot, node);
    const refused = levels.filter(({ needed }) => needed.has(at));
    const { member } = node;
    const [first] = refused;
    if (first === undefined) return { member, level: "ok", outcome: createMessage("cassandra/gone.others") };
    const keyspaces = [...new Set(refused.map(({ keyspace }) => keyspace))].join(", ");
    return {
      member,
      level: "critical",
      outcome: createMessage("cassandra/gone.refused", { keyspaces, level: first.level }),
    };
  });
}

function findRingIndex({ ringMembers }: CassandraSnapshot, node: CassandraNode): number {
  return ringMembers.findIndex((ringMember) => ringMember.node === node);
}
