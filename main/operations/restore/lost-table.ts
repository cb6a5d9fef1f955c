// Works out which table the user means, from production's tables and the markers of Activity.
import { createMessage } from "../../../contract/i18n/message";
import { activityRetentionMs, type ActivityMarker } from "../../../contract/model/activity";
import type { Cluster } from "../../../contract/model/inventory";
import type { RestoreMoment } from "../../../contract/model/restore";
import { Refusal, type RestoreDeps } from "./deps";
import { formatTableName, type ProductionCatalog, type ProductionTable } from "./production-tables";

export type LossMarker = ActivityMarker & { readonly table: string; readonly sinceMs: number };

/** The longest time between two readings of a server's catalogue. */
const catalogueIntervalMs = 10 * 60_000;

/** Lists the drops, truncations and mass deletes, newest first. Each replica notices the same one at its own time. */
export async function listLossMarkers(
  { activity, clock }: RestoreDeps,
  { clusterId, members }: Cluster,
): Promise<readonly LossMarker[]> {
  const period = { clusterId, fromMs: clock.nowMs() - activityRetentionMs, toMs: clock.nowMs() + 1 };
  const lists = await Promise.all(members.map(({ member }) => activity.readMarkers({ ...period, member })));
  const markers = lists
    .flat()
    .filter(({ kind }) => kind === "table-dropped" || kind === "rows-deleted")
    .map((one) => ({ ...one, table: unquote(one.table ?? ""), sinceMs: one.sinceMs ?? one.atMs - catalogueIntervalMs }))
    .sort((one, other) => one.atMs - other.atMs);
  const firsts = new Map<string, LossMarker>();
  const kept: LossMarker[] = [];
  for (const marker of markers) {
    const key = `${marker.kind} ${marker.table}`;
    const first = firsts.get(key);
    if (first && first.member !== marker.member && marker.atMs - first.atMs < catalogueIntervalMs) continue;
    firsts.set(key, marker);
    kept.push(marker);
  }
  return kept.reverse();
}

export function unquote(name: string): string {
  return name.replace(/["`]/g, "");
}

/** A table or partition, with the full name of the table that it belongs to. */
export type PresentTable = ProductionTable & { readonly root: string };

export interface LostTable {
  /** As the user typed it. A namesake that has survived must not complete it. */
  readonly name: string;
  /** The tables of that name in production, each followed by its partitions. */
  readonly present: readonly PresentTable[];
  /** Null if no server could be asked. */
  readonly production: ProductionCatalog | null;
  /** Those of tables of that name, newest first. */
  readonly markers: readonly LossMarker[];
  readonly chosenMarker: LossMarker | undefined;
}

export function identifyTable(
  { table, markerAtMs }: Extract<RestoreMoment, { kind: "before" }>,
  allMarkers: readonly LossMarker[],
  production: ProductionCatalog | null,
): LostTable {
  const name = unquote(table);
  const isNamed = (fullName: string): boolean => `.${fullName}`.endsWith(`.${name}`);
  const markers = allMarkers.filter((one) => isNamed(one.table));
  const chosenMarker = markers.find(({ atMs }) => atMs === markerAtMs);
  if (markerAtMs !== undefined && chosenMarker === undefined)
    throw new Refusal(createMessage("restore/marker-unknown"));
  const tables = production?.tables ?? [];
  const addPartitions = (parent: ProductionTable): readonly ProductionTable[] => [
    parent,
    ...tables
      .filter(({ database, ids }) => database === parent.database && ids && ids.parent === parent.ids?.table)
      .flatMap(addPartitions),
  ];
  const present = tables
    .filter((one) => isNamed(formatTableName(one)))
    .flatMap((one) => addPartitions(one).map((part) => ({ ...part, root: formatTableName(one) })));
  return { name, present, production, markers, chosenMarker };
}
