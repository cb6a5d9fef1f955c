import type { FactTable } from "../../../contract/model/consistency";
import type { EvidenceId, Figure, Unit } from "../../../contract/model/figure";
import type { Sentence } from "../../../contract/i18n/message";
import { known, missing, none, type NothingOfTheKind, type Shown } from "./figure-of";

/** A value, why there is none, or a figure with evidence of its own. */
type Cell = Shown | Sentence | NothingOfTheKind | Figure;

/** A heading with its unit and what stands below it. */
type Column<T> = readonly [name: string, unit: Unit, cell: (of: T) => Cell];

interface Row<T> {
  readonly subject: string;
  /** What the row was read from. */
  readonly from: EvidenceId;
  readonly of: T;
}

interface Parts<T> extends Pick<FactTable, "name" | "complete"> {
  readonly rows: readonly Row<T>[];
  readonly columns: readonly Column<T>[];
  readonly evidence: readonly EvidenceId[];
}

/** Pure. A table whose headings and cells are told together, so that they cannot part. */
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
