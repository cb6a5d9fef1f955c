import type { ActivityDocument, TextTable } from "../../monitor/activity/activity-document";
import type { CommandOutput } from "./context";
import { printTable } from "./output";

const maxAlignedLength = 44;

export function printActivity(output: CommandOutput, { lines, tables, notes }: ActivityDocument): void {
  const { out } = output.deps;
  for (const line of lines) out(line);
  for (const table of tables) {
    out("");
    printTable(output, moveLongNamesLast(table));
  }
  if (notes.length > 0) out("");
  for (const note of notes) out(note);
}

/** Only the last column may be longer than the terminal is wide. */
function moveLongNamesLast(table: TextTable): TextTable {
  const hasLongName = table.some(([name = ""]) => name.length > maxAlignedLength);
  return hasLongName ? table.map(([name = "", ...values]) => [...values, name]) : table;
}
