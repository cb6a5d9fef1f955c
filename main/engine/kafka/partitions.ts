import type { Partition } from "./answers";

/** A partition with what its topic asks of it. */
export interface JudgedPartition extends Partition {
  /** Replicas that should be in sync and are not; one that is only being added is none of them. */
  readonly lacking: readonly number[];
  /** As many must be in sync for a write that waits for all; null where it was not read. */
  readonly least: number | null;
}

/** How many partitions one broker has a part in. */
export interface Held {
  readonly leaders: number;
  readonly replicas: number;
  readonly lacking: number;
  /** They would lose their leader, or take no writes that wait for all, without it. */
  readonly dependent: number;
  /** Every other broker in service has a copy too, so none can take this one's. */
  readonly everywhere: number;
  /** Nothing else is lacking there. */
  readonly lackingAlone: number;
  /** Nobody leads them, so nobody can send a copy either. */
  readonly leaderless: number;
}

export const holdsNothing: Held = {
  leaders: 0,
  replicas: 0,
  lacking: 0,
  dependent: 0,
  everywhere: 0,
  lackingAlone: 0,
  leaderless: 0,
};

/** Pure. Of every broker in one pass: rules, figures and recoveries ask it of each broker, and a large cluster has tens of thousands of partitions. */
export function heldByEach(
  partitions: readonly JudgedPartition[],
  inService: ReadonlySet<number>,
  gone: ReadonlySet<number>,
): ReadonlyMap<number, Held> {
  const counts = new Map<number, { -readonly [N in keyof Held]: number }>();
  for (const { leader, replicas, inSync, lacking, least } of partitions) {
    const isEverywhere = replicas.filter((id) => inService.has(id)).length === inService.size;
    const living = gone.size === 0 ? inSync : inSync.filter((id) => !gone.has(id));
    for (const id of replicas) {
      const held = counts.get(id) ?? { ...holdsNothing };
      counts.set(id, held);
      const isLacking = lacking.includes(id);
      held.replicas += 1;
      held.leaders += Number(leader === id);
      held.lacking += Number(isLacking);
      held.dependent += Number(living.length - Number(living.includes(id)) < (least ?? Infinity));
      held.everywhere += Number(isEverywhere);
      held.lackingAlone += Number(isLacking && lacking.length === 1);
      held.leaderless += Number(leader < 0);
    }
  }
  return counts;
}
