import type { Gives, Takes } from "../../../contract/ipc/channels";
import { formatCsv } from "../../report/as-csv";
import { writeWhole } from "../../store/durable-file";
import type { CoreParts } from "../ipc/port";

export async function exportMetrics(
  { shell }: CoreParts,
  rows: Takes<"metrics:export">["rows"],
): Promise<Gives<"metrics:export">> {
  const path = await shell.chooseSavePath("metrics.csv");
  if (path === null) return null;
  writeWhole(path, formatCsv(rows));
  return { path };
}
