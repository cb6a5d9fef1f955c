import { countedReplicas, levelsOf, levelText, quorumsOf, sidesOf, type Level } from "../availability";
import { copiesOf } from "../ring";
import { servedKeyspaces, type CassandraSnapshot, type Spread } from "../snapshot";

/** Whom a keyspace can do without at one consistency level. */
export interface Sparing {
  readonly keyspace: Spread;
  readonly level: Level;
  /** The level that most clients use. */
  readonly isMajority: boolean;
  /** With all nodes up any one may be away. */
  readonly maySpare: boolean;
  /** Some rows would be refused now without this member, or are already. */
  refusesWithout(member: string): boolean;
}

/** It is asked for every node in every cycle, and takes a walk around the ring. */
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

/** At the level that a person chose. No level can be kept of a single copy, which is warned of instead. */
export function sparingAtChosen(now: CassandraSnapshot, chosen: string): readonly Sparing[] {
  return sparingOf(now).filter(
    ({ keyspace, level, isMajority }) =>
      copiesOf(keyspace.replication) > 1 && (chosen === "LOCAL_QUORUM" ? isMajority : level.name === chosen),
  );
}

export function sparingText(levels: readonly Sparing[]): string {
  return levels.map(({ keyspace, level }) => `${keyspace.name} ${levelText(level)}`).join(", ");
}

/** Keyspaces with so few copies that some rows are refused whenever any node is away. */
export function thinKeyspaces(now: CassandraSnapshot): string {
  return sparingText(sparingOf(now).filter(({ isMajority, maySpare }) => isMajority && !maySpare));
}
