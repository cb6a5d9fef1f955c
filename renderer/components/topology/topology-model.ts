import type { Level } from "../../../contract/model/health";
import { bySeverity } from "../../../contract/logic/level";
import type { TopologyGroup } from "../../../contract/model/topology";

export interface Placed {
  readonly member: string;
  /** The number of replication hops from the source. A source has depth 0. */
  readonly depth: number;
  /** The member's index among the members at the same depth. */
  readonly at: number;
}

/**
 * Computes each member's depth and position in its replication group. Members in a replication cycle are all placed at
 * depth 0.
 */
export function placesOf({ members, links }: TopologyGroup): readonly Placed[] {
  const depthOf = new Map<string, number>();
  let layer = members.map(({ member }) => member).filter((one) => !links.some(({ to }) => to === one));
  for (let depth = 0; layer.length > 0; depth += 1) {
    for (const one of layer) depthOf.set(one, depth);
    const reached = layer;
    layer = links
      .filter(({ from, to }) => reached.includes(from) && !depthOf.has(to))
      .map(({ to }) => to)
      .filter((one, at, all) => all.indexOf(one) === at);
  }
  const counts = new Map<number, number>();
  return members.map(({ member }) => {
    const depth = depthOf.get(member) ?? 0;
    const at = counts.get(depth) ?? 0;
    counts.set(depth, at + 1);
    return { member, depth, at };
  });
}

/** Returns up to `most` items with the most severe levels, in their original order. */
export function worstOf<T>(all: readonly T[], most: number, levelOf: (one: T) => Level): readonly T[] {
  if (all.length <= most) return all;
  const kept = new Set(all.toSorted((one, other) => bySeverity(levelOf(one), levelOf(other))).slice(0, most));
  return all.filter((one) => kept.has(one));
}

/** Returns the largest number of text lines below the name in any member box of the group. */
export function mostLines({ members, links }: TopologyGroup): number {
  const lines = members.map(
    ({ member, figures, isSuccessor }) =>
      figures.filter(({ figure }) => figure.state === "known").length +
      Number(isSuccessor) +
      Number(links.some(({ to, state }) => to === member && state === "cut")),
  );
  return Math.max(...lines);
}
