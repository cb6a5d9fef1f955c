// When each host's servers were last compared with their saved settings. Without it, every command would compare them again.
import { z } from "zod";
import type { Cluster } from "../../../../contract/model/inventory";
import type { LocalServices } from "../../../services";

export interface ComparisonTimes {
  /** The discovery of a cluster counts as its first comparison. */
  findMs(cluster: Cluster, node: string): number;
  note(entry: { readonly clusterId: string; readonly node: string; readonly atMs: number }): void;
}

export function openComparisonTimes({ state }: Pick<LocalServices, "state">): ComparisonTimes {
  const records = state.openRecords({ kind: "followed", schema: z.record(z.string(), z.number()), isDerived: true });
  return {
    findMs: ({ clusterId, addedAt }, node) => records.find(clusterId)?.[node] ?? addedAt,
    note: ({ clusterId, node, atMs }) => records.putSoon(clusterId, { ...records.find(clusterId), [node]: atMs }),
  };
}
