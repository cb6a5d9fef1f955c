import type { ConsistencyDetailsTable } from "../../../../contract/model/consistency";
import type { EvidenceId, ObservedMetric, MetricUnit } from "../../../../contract/model/metric";
import { toMetric, type Selected } from "./metric-values";

/**
 * The content of one table cell: a plain value, the reason why there is no value, or a metric that carries its own
 * raw-response ID.
 */
type Cell = NonNullable<Selected> | ObservedMetric;

/** A column's heading, its unit and the function that computes its cells. */
type Column<T> = readonly [name: string, unit: MetricUnit, cell: (of: T) => Cell];

interface Row<T> {
  readonly subject: string;
  /** The ID of the probe result that the row's values come from. It is attached to the cells as evidence. */
  readonly from: EvidenceId;
  readonly of: T;
}

interface DetailTableInput<T> extends Pick<ConsistencyDetailsTable, "name" | "complete"> {
  readonly rows: readonly Row<T>[];
  readonly columns: readonly Column<T>[];
  readonly evidence: readonly EvidenceId[];
}

/** Builds a table from column definitions, so that headings and cells cannot get out of step. */
export function buildDetailTable<T>({
  name,
  rows,
  columns,
  complete,
  evidence,
}: DetailTableInput<T>): ConsistencyDetailsTable {
  return {
    name,
    columns: columns.map(([heading, unit]) => ({ name: heading, unit })),
    rows: rows.map(({ subject, from, of }) => ({
      subject,
      cells: columns.map(([, unit, cell]) => toCellMetric(cell(of), unit, from)),
    })),
    complete,
    evidence: [...evidence],
  };
}

function toCellMetric(cell: Cell, unit: MetricUnit, from: EvidenceId): ObservedMetric {
  return typeof cell === "object" && "state" in cell ? cell : toMetric(cell, unit, from);
}
