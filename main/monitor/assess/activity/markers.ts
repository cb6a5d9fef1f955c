// Finds the changes that may explain what follows them.
import { createMessage, type MessageParam } from "../../../../contract/i18n/message";
import type { ActivityMarker } from "../../../../contract/model/activity";
import type { CatalogueTable, ObjectCatalogue } from "../../../engines/api/activity";
import type { Meter } from "./measure";

export type Change = Omit<ActivityMarker, "member" | "atMs">;

/** A migration can touch thousands of partitions at once. */
const maxChangesPerKind = 10;
const minDeletedRows = 10_000;
const minDeletedShare = 0.2;
/** InnoDB's estimate of a table's rows can be off by half, and a queue is often empty. */
const minEstimatedLoss = { rows: 1_000, share: 0.6 };

export function describeChange(
  kind: Change["kind"],
  names: { readonly object?: string; readonly table?: string } = {},
  facts: Readonly<Record<string, MessageParam>> = {},
): Change {
  return { kind, ...names, text: createMessage(`assess/marker.${kind}`, { ...names, ...facts }) };
}

export function listChanges(before: Meter | null, now: Meter | null): Change[] {
  if (before === null || now === null) return [];
  const restarts = before.counters.value.epoch === now.counters.value.epoch ? [] : [describeChange("restart")];
  if (!before.catalogue || !now.catalogue || before.catalogue.evidence.takenAt === now.catalogue.evidence.takenAt)
    return restarts;
  return [
    ...restarts,
    ...compareCatalogues(before.catalogue.value, now.catalogue.value, before.catalogue.evidence.takenAt),
  ];
}

function compareCatalogues(before: ObjectCatalogue, now: ObjectCatalogue, sinceMs: number): Change[] {
  const earlierTables = new Map(before.tables.map((table) => [table.name, table]));
  const pairs = now.tables.flatMap((table) => {
    const earlier = earlierTables.get(table.name);
    return earlier === undefined ? [] : [{ earlier, table }];
  });
  const addOrigin = (change: Change): Change => ({
    ...change,
    sinceMs,
    storageId: earlierTables.get(change.table ?? "")?.storageId,
  });
  return [
    pairs.flatMap(({ earlier, table }) => listIndexesOnlyIn(earlier, table, "index-dropped")),
    pairs.flatMap(({ earlier, table }) => listIndexesOnlyIn(table, earlier, "index-created")),
    pairs
      .flatMap(({ earlier, table }) => findMassDeletion(earlier, table)[0] ?? findUncountedLoss(earlier, table))
      .map(addOrigin),
    listTablesOnlyIn(before, now, "table-dropped").map(addOrigin),
    listTablesOnlyIn(now, before, "table-created"),
    compareSettings(before, now),
  ].flatMap((changes) => changes.slice(0, maxChangesPerKind));
}

function listIndexesOnlyIn(table: CatalogueTable, other: CatalogueTable, kind: Change["kind"]): Change[] {
  if (table.indexes === undefined || other.indexes === undefined) return [];
  const otherNames = new Set(other.indexes.map(({ name }) => name));
  return table.indexes
    .filter(({ name }) => !otherNames.has(name))
    .map(({ name, definition }) => ({
      ...describeChange(kind, { object: name, table: table.name }),
      ...(kind === "index-dropped" && definition !== undefined && { definition }),
    }));
}

function listTablesOnlyIn(catalogue: ObjectCatalogue, other: ObjectCatalogue, kind: Change["kind"]): Change[] {
  if (!catalogue.isComplete || !other.isComplete) return [];
  const otherNames = new Set(other.tables.map(({ name }) => name));
  return catalogue.tables
    .filter(({ name }) => !otherNames.has(name))
    .map(({ name }) => describeChange(kind, { object: name, table: name }));
}

/** A queue deletes rows all day, so the table must also have shrunk. */
function findMassDeletion(before: CatalogueTable, now: CatalogueTable): Change[] {
  if (before.deletedRows === undefined || now.deletedRows === undefined) return [];
  const count = now.deletedRows - before.deletedRows;
  const hasShrunk = (now.liveRows ?? Infinity) < (before.liveRows ?? 0) * (1 - minDeletedShare);
  return count >= minDeletedRows && hasShrunk
    ? [describeChange("rows-deleted", { object: now.name, table: now.name }, { count })]
    : [];
}

/** No server counts the rows of a truncation, and MariaDB by default counts no deleted rows either. */
function findUncountedLoss(before: CatalogueTable, now: CatalogueTable): Change[] {
  if (before.liveRows === undefined || now.liveRows === undefined) return [];
  const count = before.liveRows - now.liveRows;
  if (count <= before.liveRows * minEstimatedLoss.share) return [];
  const isTruncated = before.storageId !== now.storageId;
  // With the same file, only the statistics were reset.
  if (!isTruncated && (now.storageId !== undefined || count < minEstimatedLoss.rows)) return [];
  const text = createMessage(isTruncated ? "assess/marker.truncated" : "assess/marker.shrunk", {
    table: now.name,
    count,
  });
  return [{ kind: "rows-deleted", object: now.name, table: now.name, text }];
}

function compareSettings(before: ObjectCatalogue, now: ObjectCatalogue): Change[] {
  return Object.entries(now.settings ?? {}).flatMap(([object, to]) => {
    const from = before.settings?.[object];
    return from === undefined || from === to ? [] : describeChange("setting-changed", { object }, { from, to });
  });
}
