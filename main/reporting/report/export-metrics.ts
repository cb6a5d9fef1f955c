import type { RequestOutput, RequestInput } from "../../../contract/ipc/channels";
import { formatCsv } from "./csv";
import { writeFileAtomically } from "../../base/store/write-file";
import type { CoreDeps } from "../../base/ipc/port";

export async function exportMetrics(
  { shell }: CoreDeps,
  rows: RequestInput<"metrics:export">["rows"],
): Promise<RequestOutput<"metrics:export">> {
  const path = await shell.chooseSavePath("metrics.csv");
  if (path === null) return null;
  writeFileAtomically(path, formatCsv(rows));
  return { path };
}
