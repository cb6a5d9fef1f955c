import type { Level } from "../../../contract/model/health";
import { bySeverity } from "../../../contract/logic/level";
import type { TopologyGroup } from "../../../contract/model/topology";

export interface Placed {
  readonly member: string;
  /** 0 is who copies from nobody here. */
  readonly depth: number;
  /** Its place among those of the same depth. */
  readonly at: number;
}

/** Pure. How far each member is from the one that its group copies from; members that copy in a circle stand beside one another. */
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

/** Pure. So many of them, in their order; what is left out is never worse than what is drawn. */
export function worstOf<T>(all: readonly T[], most: number, levelOf: (one: T) => Level): readonly T[] {
  if (all.length <= most) return all;
  const kept = new Set(all.toSorted((one, other) => bySeverity(levelOf(one), levelOf(other))).slice(0, most));
  return all.filter((one) => kept.has(one));
}

/** Pure. Lines under the name in the fullest box of a group. */
export function mostLines({ members, links }: TopologyGroup): number {
  const lines = members.map(
    ({ member, figures, isSuccessor }) =>
      figures.filter(({ figure }) => figure.state === "known").length +
      Number(isSuccessor) +
      Number(links.some(({ to, state }) => to === member && state === "cut")),
  );
  return Math.max(...lines);
}
