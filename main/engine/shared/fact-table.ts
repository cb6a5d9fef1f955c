import type { FactTable } from "../../../contract/model/consistency";
import type { EvidenceId, Figure, Unit } from "../../../contract/model/figure";
import type { Sentence } from "../../../contract/i18n/message";
import { known, missing, none, type NothingOfTheKind, type Shown } from "./figure-of";

/** A cell is a plain value, a reason why there is no value, or a metric with its own evidence. */
type Cell = Shown | Sentence | NothingOfTheKind | Figure;

/** A column's heading, its unit and the function that computes its cells. */
type Column<T> = readonly [name: string, unit: Unit, cell: (of: T) => Cell];

interface Row<T> {
  readonly subject: string;
  /** The ID of the reading that the row comes from. */
  readonly from: EvidenceId;
  readonly of: T;
}

interface Parts<T> extends Pick<FactTable, "name" | "complete"> {
  readonly rows: readonly Row<T>[];
  readonly columns: readonly Column<T>[];
  readonly evidence: readonly EvidenceId[];
}

/** Builds a table from column definitions, so that headings and cells cannot get out of step. */
export function factTable<T>({ name, rows, columns, complete, evidence }: Parts<T>): FactTable {
  return {
    name,
    columns: columns.map(([heading, unit]) => ({ name: heading, unit })),
    rows: rows.map(({ subject, from, of }) => ({
      subject,
      cells: columns.map(([, unit, cell]) => figureFrom(cell(of), unit, from)),
    })),
    complete,
    evidence: [...evidence],
  };
}

function figureFrom(told: Cell, unit: Unit, from: EvidenceId): Figure {
  if (typeof told !== "object") return known(told, unit, from);
  if ("state" in told) return told;
  return "none" in told ? none(told.none, from) : missing(told, from);
}
