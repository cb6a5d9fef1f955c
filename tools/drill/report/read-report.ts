// Reads what an exported report claims of the downtime since a given moment.
import { readFileSync } from "node:fs";
import { type Incident, periodSummarySchema } from "../../../contract/model/history/period";
import type { LabConsole } from "../../lab/console";

export interface ReportedDowntime {
  readonly downMs: number;
  readonly minMs: number;
  readonly maxMs: number;
  readonly slowMs: number;
  /** The time that the report calls probably down or not known. */
  readonly doubtMs: number;
  readonly outages: readonly Incident[];
}

/** The cluster must have been sound from when it was added until `fromMs`, as slowness and doubt are those of the whole report. */
export async function readReportedDowntime(
  evenkeel: LabConsole,
  clusterId: string,
  fromMs: number,
): Promise<ReportedDowntime> {
  const saved = await evenkeel.ask("report:export", { clusterId, format: "json", language: "en" });
  if (saved === null) throw new Error("no report was written");
  const period = periodSummarySchema.parse(JSON.parse(readFileSync(saved.path, "utf8")).report.period);
  const outages = [...period.incidents, ...period.planned].filter(({ untilMs }) => untilMs >= fromMs);
  const sum = (measure: (one: Incident) => number): number => outages.reduce((total, one) => total + measure(one), 0);
  return {
    downMs: sum(({ downMs }) => downMs),
    minMs: sum(({ downRange, downMs }) => downRange?.minMs ?? downMs),
    maxMs: sum(({ downRange, downMs }) => downRange?.maxMs ?? downMs),
    slowMs: period.slowMs,
    doubtMs: period.suspectedMs + period.blindMs,
    outages,
  };
}
