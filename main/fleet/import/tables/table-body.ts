// Prepares the rows below the headings, in which other tools put more than hosts.
import { isBlankCell } from "../address";
import { countKnownHeadings, matchHeading } from "./table-columns";

type Cells = readonly string[];

/** OpenStack writes the addresses of a server as `private=192.0.2.7, 203.0.113.7` or `{'private': ['192.0.2.7']}`. */
export function unwrapNetworks(cells: Cells, headings: Cells): Cells {
  const at = headings.findIndex((heading) => /^networks?$/i.test(heading));
  const addresses = cells[at]?.match(/(?<=[='"]|, )\d{1,3}(?:\.\d{1,3}){3}(?![\d/])/g);
  return addresses ? cells.with(at, addresses.join(", ")) : cells;
}

/** Returns true for the heading row of another table, whose columns may be in another order or mean something else. */
export function startsAnotherTable(cells: Cells): boolean {
  if (cells.some((cell) => /\d\.\d|[a-z]\.[a-z]|\d\d/i.test(cell))) return false;
  const filled = cells.filter((cell) => cell.trim() !== "");
  const naming = filled.filter((cell) => /name|host|address/.test(matchHeading(cell)?.kind ?? ""));
  return naming.length > 1 && 2 * countKnownHeadings(filled) >= filled.length && new Set(naming).size > 1;
}

/** mRemoteNG exports its folders as rows. */
export function isFolderRow(cells: Cells, headings: Cells): boolean {
  return cells[headings.indexOf("NodeType")] === "Container";
}

/** Matches the columns in which SSH clients name a proxy, or another session that serves as the jump host. */
export const routeHeadingPattern = /^(?:sshtunnelconnectionname|proxy[ _]?(?:session|command)|firewall[ _]?name)$/i;

export function hasOtherRoute(cells: Cells, routeColumns: readonly number[]): boolean {
  return routeColumns.some((index) => !isBlankCell(cells[index] ?? ""));
}
