// Upgrades the stored assessments, and the metrics that are summed up by their traits.
import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { KeySeries } from "../../../../contract/logic/statements/key-metrics";
import { assessmentSchema, type Assessment } from "../../../../contract/model/assessment";
import { stringifyRecord } from "../../files/storable-json";
import { openTables, type HistoryTables } from "../../store/history";
import { listKeySeries } from "../../store/metric-samples";
import type { Database } from "../../store/sqlite-file";
import { addAssessmentTraits } from "./traits";

/** The ten-minute ring, from which the hourly archive is made. */
const ring = 2;

export function upgradeAssessments(database: Database): void {
  const known = openTables(database, "assessments", Infinity);
  const metrics = openTables(database, "metrics", Infinity);
  const clusters = known.prepare("SELECT cluster, max(taken) AS taken FROM known GROUP BY cluster").all();
  for (const { cluster, taken } of clusters as readonly { cluster: string; taken: number }[]) {
    known.transact(() => upgradeCluster(known, cluster));
    const last = readAssessment(known, cluster, taken);
    if (last !== null)
      metrics.transact(() => listKeySeries(last).forEach((one) => sumUpServers(metrics, cluster, one)));
  }
}

/** Rows are in the order of the releases that wrote them, and one that has its problems is complete. */
function upgradeCluster(known: HistoryTables, cluster: string): void {
  const times = known.prepare("SELECT taken FROM known WHERE cluster = ? ORDER BY taken").all(cluster);
  const update = known.prepare("UPDATE known SET told = ? WHERE cluster = ? AND taken = ?");
  for (const { taken } of times as readonly { taken: number }[]) {
    const stored = readAssessment(known, cluster, taken);
    if (stored?.problems !== undefined) return;
    if (stored !== null) update.run(deflateRawSync(stringifyRecord(addAssessmentTraits(stored))), cluster, taken);
  }
}

/** Returns null for a garbled row, which stays as it is. */
function readAssessment(known: HistoryTables, cluster: string, taken: number): Assessment | null {
  const row: unknown = known.prepare("SELECT told FROM known WHERE cluster = ? AND taken = ?").get(cluster, taken);
  try {
    const text = inflateRawSync((row as { told: Uint8Array }).told).toString();
    return assessmentSchema.safeParse(JSON.parse(text)).data ?? null;
  } catch (error) {
    if (error instanceof SyntaxError || "errno" in (error as Error)) return null;
    throw error;
  }
}

/**
 * The first releases stored only the series of each server. The servers need not peak at the same moment, so their maximums
 * are not added.
 */
function sumUpServers(metrics: HistoryTables, cluster: string, { series, parts, isTotal }: KeySeries): void {
  const mean = isTotal ? "sum(total / count)" : "max(total / count)";
  const steps = metrics
    .prepare(
      `SELECT slot, at, ${mean} AS mean, max(high) AS high FROM step
       WHERE ring = ${ring}
         AND series IN (SELECT id FROM series WHERE cluster = ?1 AND name IN (SELECT value FROM json_each(?2)))
         AND at < coalesce(
           (SELECT min(at) FROM step WHERE ring = ${ring} AND series = (SELECT id FROM series WHERE cluster = ?1 AND name = ?3)),
           at + 1)
       GROUP BY at ORDER BY at DESC`,
    )
    .all(cluster, JSON.stringify(parts), series) as readonly { slot: number; at: number; mean: number; high: number }[];
  if (steps[0] === undefined) return;
  metrics
    .prepare("INSERT OR IGNORE INTO series (cluster, name, newest) VALUES (?, ?, ?)")
    .run(cluster, series, steps[0].at);
  const insert = metrics.prepare(
    `INSERT OR IGNORE INTO step SELECT id, ${ring}, ?3, ?4, ?5, ?6, ?5, 1 FROM series WHERE cluster = ?1 AND name = ?2`,
  );
  for (const { slot, at, mean: value, high } of steps)
    insert.run(cluster, series, slot, at, value, Math.max(value, high));
}
