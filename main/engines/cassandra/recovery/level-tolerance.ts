import {
  getReplicasForConsistencyLevel,
  listConsistencyLevels,
  formatConsistencyLevel,
  listQuorumConsistencyLevels,
  getNetworkPartitionSides,
  type ConsistencyLevel,
} from "../model/availability";
import { getReplicationFactor } from "../model/ring";
import { listKeyspacesUsedByClients, type CassandraSnapshot, type DistributedKeyspace } from "../snapshot";
import { memoizeByObject } from "../../shared/memoize";

/** Describes, for one keyspace and consistency level, which nodes can fail without making rows unavailable. */
export interface ConsistencyLevelTolerance {
  readonly keyspace: DistributedKeyspace;
  readonly level: ConsistencyLevel;
  /** True for a quorum level, which most clients use. */
  readonly isMajority: boolean;
  /** True if a fully healthy ring can lose any one node and still satisfy this consistency level. */
  readonly maySpare: boolean;
  /**
   * Returns true if some rows would be unavailable at this consistency level with the given node down. Rows that are
   * already unavailable count too.
   */
  refusesWithout(member: string): boolean;
}

/**
 * Caches, per cluster snapshot, which nodes may fail at each consistency level. Computing this scans the whole token
 * ring, and the result is needed for every node on every poll.
 */
export const getConsistencyLevelTolerances = memoizeByObject(
  (now: CassandraSnapshot): readonly ConsistencyLevelTolerance[] =>
    listKeyspacesUsedByClients(now)
      .filter(({ replicas }) => replicas.length > 0)
      .flatMap((keyspace) =>
        listConsistencyLevels(keyspace.replication).map((level) => buildLevelTolerance(now, keyspace, level)),
      ),
);

function buildLevelTolerance(
  now: CassandraSnapshot,
  keyspace: DistributedKeyspace,
  level: ConsistencyLevel,
): ConsistencyLevelTolerance {
  const [side] = getNetworkPartitionSides(now);
  const counted = getReplicasForConsistencyLevel(now, keyspace, level);
  const live = counted.map((nodes) => nodes.filter((at) => side?.reaches[at] === true));
  const isRefused = live.some(({ length }) => length < level.needs);
  const needed = new Set(live.filter(({ length }) => length === level.needs).flat());
  return {
    keyspace,
    level,
    isMajority: listQuorumConsistencyLevels(keyspace.replication).some(({ name }) => name === level.name),
    maySpare: counted.every(({ length }) => length > level.needs),
    refusesWithout: (member) =>
      isRefused || needed.has(now.ringMembers.findIndex(({ node }) => node?.member === member)),
  };
}

/**
 * Lists each keyspace's fault tolerance at the consistency level that the operator chose. Skips keyspaces with one
 * replica, which cannot stay available during a restart and are reported in a warning instead.
 */
export function listFaultTolerancePerKeyspace(
  now: CassandraSnapshot,
  chosen: string,
): readonly ConsistencyLevelTolerance[] {
  return getConsistencyLevelTolerances(now).filter(
    ({ keyspace, level, isMajority }) =>
      getReplicationFactor(keyspace.replication) > 1 &&
      (chosen === "LOCAL_QUORUM" ? isMajority : level.name === chosen),
  );
}

export function formatKeyspaceConsistencyLevels(levels: readonly ConsistencyLevelTolerance[]): string {
  return levels.map(({ keyspace, level }) => `${keyspace.name} ${formatConsistencyLevel(level)}`).join(", ");
}

/** Returns a comma-separated list of the keyspaces that have too few replicas to keep quorum when one node is down. */
export function formatKeyspacesNeedingAllReplicas(now: CassandraSnapshot): string {
  return formatKeyspaceConsistencyLevels(
    getConsistencyLevelTolerances(now).filter(({ isMajority, maySpare }) => isMajority && !maySpare),
  );
}
