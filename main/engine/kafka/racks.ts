import { hostsToLose } from "../shared/quorum";
import type { Layout } from "./answers";
import type { JudgedPartition } from "./partitions";

/** How the partitions lie in the racks of the brokers in service. */
export interface Racks {
  readonly count: number;
  /** In fewer racks than they could be in. */
  readonly crowded: readonly JudgedPartition[];
  /** Whole racks that may fail before some partition refuses writes that wait for all; null where a topic's minimum was not read. */
  readonly tolerates: number | null;
}

/** Pure. Null where the cluster has one rack only, or a broker without one. */
export function racksOf(brokers: Layout["brokers"], partitions: readonly JudgedPartition[]): Racks | null {
  const racks = new Map(brokers.flatMap(({ id, rack }) => (rack === null ? [] : [[id, rack] as const])));
  const count = new Set(racks.values()).size;
  if (racks.size < brokers.length || count === 0) return null;
  // Brokers that are out of service may be a whole other rack.
  if (count === 1 && partitions.every(({ replicas }) => replicas.every((id) => racks.has(id)))) return null;
  // Nobody tells the rack of a broker that is out of service, so it is taken for one of its own.
  const rackOf = (id: number): string => racks.get(id) ?? `#${id}`;
  const crowded: JudgedPartition[] = [];
  let tolerates: number | null = count - 1;
  for (const partition of partitions) {
    const { replicas, inSync, least, leader } = partition;
    const used = replicas.map(rackOf).reduce((sum, rack, at, all) => sum + Number(all.indexOf(rack) === at), 0);
    if (used < Math.min(count, replicas.length)) crowded.push(partition);
    if (tolerates === null || least === null) tolerates = null;
    else if (leader < 0) tolerates = -1;
    else {
      const own: number =
        used === replicas.length ? inSync.length - least : hostsToLose(inSync.map(rackOf), least).tolerates;
      tolerates = Math.max(-1, Math.min(tolerates, own));
    }
  }
  return { count, crowded, tolerates };
}
