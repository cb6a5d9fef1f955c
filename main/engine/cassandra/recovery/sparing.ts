import { countedReplicas, levelsOf, levelText, quorumsOf, sidesOf, type Level } from "../availability";
import { copiesOf } from "../ring";
import { servedKeyspaces, type CassandraSnapshot, type Spread } from "../snapshot";

/** Describes which nodes a keyspace can lose and still satisfy one consistency level. */
export interface Sparing {
  readonly keyspace: Spread;
  readonly level: Level;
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
const known = new WeakMap<CassandraSnapshot, readonly Sparing[]>();

export function sparingOf(now: CassandraSnapshot): readonly Sparing[] {
  const all =
    known.get(now) ??
    servedKeyspaces(now)
      .filter(({ replicas }) => replicas.length > 0)
      .flatMap((keyspace) => levelsOf(keyspace.replication).map((level) => sparingAt(now, keyspace, level)));
  known.set(now, all);
  return all;
}

function sparingAt(now: CassandraSnapshot, keyspace: Spread, level: Level): Sparing {
  const [side] = sidesOf(now);
  const counted = countedReplicas(now, keyspace, level);
  const live = counted.map((nodes) => nodes.filter((at) => side?.reaches[at] === true));
  const isRefused = live.some(({ length }) => length < level.needs);
  const needed = new Set(live.filter(({ length }) => length === level.needs).flat());
  return {
    keyspace,
    level,
    isMajority: quorumsOf(keyspace.replication).some(({ name }) => name === level.name),
    maySpare: counted.every(({ length }) => length > level.needs),
    refusesWithout: (member) => isRefused || needed.has(now.places.findIndex(({ node }) => node?.member === member)),
  };
}

/**
 * Returns the tolerances at the consistency level that the operator chose. Keyspaces with a single replica are skipped
 * and get a warning instead, because they cannot satisfy any level during a restart.
 */
export function sparingAtChosen(now: CassandraSnapshot, chosen: string): readonly Sparing[] {
  return sparingOf(now).filter(
    ({ keyspace, level, isMajority }) =>
      copiesOf(keyspace.replication) > 1 && (chosen === "LOCAL_QUORUM" ? isMajority : level.name === chosen),
  );
}

export function sparingText(levels: readonly Sparing[]): string {
  return levels.map(({ keyspace, level }) => `${keyspace.name} ${levelText(level)}`).join(", ");
}

/** Describes the keyspaces that have so few replicas that some rows lose quorum whenever any node is down. */
export function thinKeyspaces(now: CassandraSnapshot): string {
  return sparingText(sparingOf(now).filter(({ isMajority, maySpare }) => isMajority && !maySpare));
}
