import {
  getReplicasForLevel,
  listConsistencyLevels,
  formatConsistencyLevel,
  listQuorumLevels,
  getNetworkSides,
  type ConsistencyLevel,
} from "../availability";
import { getReplicationFactor } from "../ring";
import { listClientKeyspaces, type CassandraSnapshot, type DistributedKeyspace } from "../snapshot";

/** Describes which nodes a keyspace can lose and still satisfy one consistency level. */
export interface LevelTolerance {
  readonly keyspace: DistributedKeyspace;
  readonly level: ConsistencyLevel;
  /** True for a quorum level, which most clients use. */
  readonly isMajority: boolean;
  /** True if any single node can be lost when all nodes are up. */
  readonly maySpare: boolean;
  /** Returns true if some rows would be unavailable without this member, or are already unavailable. */
  refusesWithout(member: string): boolean;
}

/**
 * Caches the result per snapshot, because it is needed for every node on every poll and requires a scan of the ring.
 */
const toleranceCache = new WeakMap<CassandraSnapshot, readonly LevelTolerance[]>();

export function getLevelTolerances(now: CassandraSnapshot): readonly LevelTolerance[] {
  const all =
    toleranceCache.get(now) ??
    listClientKeyspaces(now)
      .filter(({ replicas }) => replicas.length > 0)
      .flatMap((keyspace) =>
        listConsistencyLevels(keyspace.replication).map((level) => buildLevelTolerance(now, keyspace, level)),
      );
  toleranceCache.set(now, all);
  return all;
}

function buildLevelTolerance(
  now: CassandraSnapshot,
  keyspace: DistributedKeyspace,
  level: ConsistencyLevel,
): LevelTolerance {
  const [side] = getNetworkSides(now);
  const counted = getReplicasForLevel(now, keyspace, level);
  const live = counted.map((nodes) => nodes.filter((at) => side?.reaches[at] === true));
  const isRefused = live.some(({ length }) => length < level.needs);
  const needed = new Set(live.filter(({ length }) => length === level.needs).flat());
  return {
    keyspace,
    level,
    isMajority: listQuorumLevels(keyspace.replication).some(({ name }) => name === level.name),
    maySpare: counted.every(({ length }) => length > level.needs),
    refusesWithout: (member) => isRefused || needed.has(now.places.findIndex(({ node }) => node?.member === member)),
  };
}

/**
 * Returns the tolerances at the consistency level that the operator chose. Keyspaces with a single replica are skipped
 * and get a warning instead, because they cannot satisfy any level during a restart.
 */
export function listTolerancesAtLevel(now: CassandraSnapshot, chosen: string): readonly LevelTolerance[] {
  return getLevelTolerances(now).filter(
    ({ keyspace, level, isMajority }) =>
      getReplicationFactor(keyspace.replication) > 1 &&
      (chosen === "LOCAL_QUORUM" ? isMajority : level.name === chosen),
  );
}

export function formatKeyspaceLevels(levels: readonly LevelTolerance[]): string {
  return levels.map(({ keyspace, level }) => `${keyspace.name} ${formatConsistencyLevel(level)}`).join(", ");
}

/** Describes the keyspaces that have so few replicas that some rows lose quorum whenever any node is down. */
export function describeIntolerantKeyspaces(now: CassandraSnapshot): string {
  return formatKeyspaceLevels(getLevelTolerances(now).filter(({ isMajority, maySpare }) => isMajority && !maySpare));
}
