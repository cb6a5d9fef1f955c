import type { NamedMetric } from "../model/health";

/** Rows that have the same metrics. The columns follow the order of the first row's metrics. */
export interface MetricTable<Row> {
  readonly names: readonly string[];
  readonly rows: readonly Row[];
}

/**
 * Groups rows into tables so that all rows of a table have the same metrics. For example, Redis Sentinels and data
 * servers get separate tables.
 */
export function groupIntoMetricTables<Row extends { readonly figures: readonly NamedMetric[] }>(
  rows: readonly Row[],
): readonly MetricTable<Row>[] {
  const byNames = new Map<string, { names: readonly string[]; rows: Row[] }>();
  for (const row of rows) {
    const names = row.figures.map(({ name }) => name);
    const key = names.join("\n");
    const table = byNames.get(key) ?? { names, rows: [] };
    table.rows.push(row);
    byNames.set(key, table);
  }
  return [...byNames.values()];
}
