import { createMessage } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import {
  isPossiblyPartitioned,
  listConsistencyLevels,
  formatConsistencyLevel,
  computeDefinitelyUnavailableRingFraction,
  computeFaultToleranceForLevel,
  type ConsistencyLevel,
} from "./availability";
import { listKeyspacesUsedByClients, type CassandraSnapshot, type DistributedKeyspace } from "../snapshot";

/** Computes how many more hosts and racks can fail, for each keyspace and consistency level. */
export function assessCassandraTolerance(snapshot: CassandraSnapshot): readonly FaultTolerance[] {
  const evidence = snapshot.nodes.flatMap(({ readings: { local, gossip, outbound } }) => [
    local.evidence.id,
    gossip.evidence.id,
    outbound.evidence.id,
  ]);
  const isPartHidden = snapshot.ringMembers.some(isPossiblyPartitioned);
  const buildTolerance = (
    names: string,
    keyspace: DistributedKeyspace,
    level: ConsistencyLevel,
    domain: "host" | "rack",
  ): FaultTolerance => {
    const params = { keyspaces: names, level: formatConsistencyLevel(level) };
    const spare = computeFaultToleranceForLevel(snapshot, keyspace, level, domain);
    const mayBeServed = (): boolean =>
      isPartHidden && computeDefinitelyUnavailableRingFraction(snapshot, keyspace, level) === 0;
    const isKnown = keyspace.replicas.length > 0 && (spare.tolerates >= 0 || !mayBeServed());
    return {
      object: createMessage(domain === "host" ? "cassandra/tolerance.hosts" : "cassandra/tolerance.racks", params),
      needs: level.needs,
      has: isKnown ? spare.has : null,
      tolerates: isKnown ? spare.tolerates : null,
      limitingDomain: null,
      evidence,
      ...((level.name === "ALL" || domain === "rack") && { isAside: true }),
    };
  };
  return groupByReplication(listKeyspacesUsedByClients(snapshot)).flatMap(([names, keyspace]) => [
    ...listConsistencyLevels(keyspace.replication).map((level) => buildTolerance(names, keyspace, level, "host")),
    ...listConsistencyLevels(keyspace.replication).map((level) => buildTolerance(names, keyspace, level, "rack")),
  ]);
}

/** Groups keyspaces with identical replication settings, because they have the same fault tolerance. */
function groupByReplication(
  keyspaces: readonly DistributedKeyspace[],
): readonly (readonly [string, DistributedKeyspace])[] {
  const groups = new Map<string, DistributedKeyspace[]>();
  for (const keyspace of keyspaces) {
    const { replication } = keyspace;
    const key = JSON.stringify(
      replication.kind === "by-data-centre" ? [...replication.copies].sort() : Object.values(replication),
    );
    groups.set(key, [...(groups.get(key) ?? []), keyspace]);
  }
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    return first === undefined ? [] : [[group.map(({ name }) => name).join(", "), first] as const];
  });
}
