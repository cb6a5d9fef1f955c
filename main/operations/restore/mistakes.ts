// Joins the losses in a log into series, and decides which of them could be the mistake that the user means.
import { groupBy } from "../../../contract/logic/lists";
import type { Loss } from "./losses";
import type { LossMarker, LostTable } from "./lost-table";
import { seriesGapMs } from "./program";

const massDelete = { rows: 10_000, share: 0.2 };
/** An application's own deletes take fewer rows at a time. */
const minBatchRows = 10;
/** Statistics are published late and cached, and the clocks may differ. */
export const markerSlackMs = 120_000;

function getMeanBatch({ rowCount, transactionCount }: Loss): number {
  return rowCount / transactionCount;
}

/** The batches of one job differ in size. Routine deletes are far smaller, or began long before it. */
function belongsTo(series: Loss, run: Loss): boolean {
  if (run.kind !== "rows" || run.table !== series.table) return false;
  if (run.atMs > series.untilMs + seriesGapMs || run.untilMs < series.atMs - seriesGapMs) return false;
  const smaller = Math.min(getMeanBatch(series), getMeanBatch(run));
  const ratio = Math.max(getMeanBatch(series), getMeanBatch(run)) / smaller;
  if (smaller < minBatchRows) return ratio <= 2;
  return ratio <= (run.atMs < series.atMs - seriesGapMs ? 3 : 100);
}

function join(one: Loss, other: Loss): Loss {
  const names = ["lost_tables", "lost_files"] as const;
  const taken = names.map((name) => [name, [...new Set([...(one.taken[name] ?? []), ...(other.taken[name] ?? [])])]]);
  return {
    ...(one.place < other.place ? one : other),
    untilMs: Math.max(one.untilMs, other.untilMs),
    transactionCount: one.transactionCount + other.transactionCount,
    rowCount: one.rowCount + other.rowCount,
    batchRowCount: Math.max(one.batchRowCount, other.batchRowCount),
    taken: Object.fromEntries(taken) as Loss["taken"],
  };
}

/** Returns the losses in the order of their first commits. A series grows from its largest run. */
export function joinSeries(losses: readonly Loss[]): readonly Loss[] {
  const left = losses.toSorted((one, other) => other.rowCount - one.rowCount);
  const joined: Loss[] = [];
  for (let series = left.shift(); series !== undefined; series = left.shift())
    joined.push(series.kind === "rows" ? growSeries(series, left) : series);
  return joined.sort((one, other) => one.place - other.place);
}

/** Removes from `runs` those that it takes in. */
function growSeries(series: Loss, runs: Loss[]): Loss {
  const index = runs.findIndex((run) => belongsTo(series, run));
  const [run] = index < 0 ? [] : runs.splice(index, 1);
  return run === undefined ? series : growSeries(join(series, run), runs);
}

function isEmptying({ kind }: Loss): boolean {
  return kind === "drop" || kind === "truncate" || kind === "all";
}

/** Applications delete rows all day. Only a large delete counts, and only if none is far larger. */
function listMassDeletes(losses: readonly Loss[], leftRows: number): readonly Loss[] {
  const hasEmptying = losses.some(isEmptying);
  // What is left of an emptied table says nothing about its size at an earlier delete.
  const isLarge = ({ rowCount }: Loss): boolean =>
    rowCount >= massDelete.rows || (!hasEmptying && rowCount >= (leftRows + rowCount) * massDelete.share);
  const large = losses.filter((one) => one.kind === "rows" && isLarge(one));
  const batched = large.filter((one) => getMeanBatch(one) >= minBatchRows);
  const deletes = batched.length > 0 || hasEmptying ? batched : large;
  const isNearLargest = (loss: Loss, size: "rowCount" | "batchRowCount"): boolean =>
    deletes.every((other) => loss[size] >= other[size] * massDelete.share);
  return deletes.filter((one) => isNearLargest(one, "rowCount") || isNearLargest(one, "batchRowCount"));
}

/** Lists, in their order, the losses that are large enough to be a mistake. */
export function listMistakes(losses: readonly Loss[], { present }: LostTable): readonly Loss[] {
  const massDeletes = groupBy(losses, ({ table }) => table).flatMap((own) => {
    const parts = present.filter(({ root }) => root === own[0].table);
    const leftRows = parts.reduce((sum, { rowCount }) => sum + (rowCount ?? 0), 0);
    return listMassDeletes(own, leftRows);
  });
  return losses.filter((one) => isEmptying(one) || massDeletes.includes(one));
}

/** Only its last drop explains a table that production does not have. */
function explainsProduction(loss: Loss, losses: readonly Loss[], { present, production }: LostTable): boolean {
  if (production === null || present.some(({ root }) => root === loss.table)) return true;
  return loss === losses.findLast(({ kind, table }) => kind === "drop" && table === loss.table);
}

/** A marker shows that rows were lost in its period, however few. */
function listMarkedLosses(losses: readonly Loss[], marker: LossMarker): readonly Loss[] {
  const overlaps = (slackMs: number) => (one: Loss) =>
    one.untilMs >= marker.sinceMs - slackMs && one.atMs <= marker.atMs + slackMs;
  const near = losses
    .filter((one) => (marker.kind === "table-dropped" ? one.kind === "drop" : isEmptying(one) || one.kind === "rows"))
    .filter(overlaps(markerSlackMs));
  const minRows = Math.max(near.some(isEmptying) ? massDelete.rows : 0, ...near.map(({ rowCount }) => rowCount / 2));
  const large = near.filter((one) => isEmptying(one) || one.rowCount >= minRows);
  return large.some(overlaps(0)) ? large.filter(overlaps(0)) : large;
}

/** Lists the losses that could be the mistake. The user must choose among several. */
export function listFittingLosses(losses: readonly Loss[], table: LostTable): readonly Loss[] {
  const { chosenMarker, markers, present } = table;
  if (chosenMarker !== undefined) return listMarkedLosses(losses, chosenMarker);
  const mistakes = listMistakes(losses, table).filter((one) => explainsProduction(one, losses, table));
  // A DELETE without a count may have taken any number of rows.
  const uncounted = losses.filter((one) => one.kind === "some" && explainsProduction(one, losses, table));
  const [first] = mistakes;
  if (first !== undefined) return [...mistakes, ...uncounted.filter(({ place }) => place > first.place)];
  const databases = losses.filter(({ kind }) => kind === "database");
  if (present.length === 0 && databases.length > 0) return databases;
  const marked = markers.flatMap((marker) => listMarkedLosses(losses, marker));
  if (marked.length > 0) return [...new Set(marked)];
  return uncounted.length === 1 && uncounted[0]?.transactionCount === 1 ? uncounted : [];
}
