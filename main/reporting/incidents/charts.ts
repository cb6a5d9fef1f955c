import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import { listDownMembers } from "../../../contract/logic/findings";
import { pickKeyMetrics } from "../../../contract/logic/statements/key-metrics";
import type { Assessment } from "../../../contract/model/assessment";
import type { IncidentCharts } from "../../../contract/model/history/incident";
import { type MetricHistory, buildSeriesId } from "../../../contract/model/history/metric-history";
import { listFailures } from "./causes";
import type { GroupedIncident } from "./group";

const maxCharts = 4;
export const lineColours = ["#1971c2", "#0c9466", "#9c36b5", "#c77700", "#0b8ea3", "#d6336c"];
const dayMs = 86_400_000;

/** Reads the key metrics of the cluster in which an incident originated, from before its start until after its end. */
export async function readIncidentCharts(
  incident: GroupedIncident,
  assessment: Assessment,
  nowMs: number,
  read: (series: string[], fromMs: number) => Promise<MetricHistory>,
): Promise<IncidentCharts | null> {
  // After a day, the history has only one point in ten minutes.
  const marginMs = nowMs - incident.fromMs > dayMs - 3_600_000 ? 2 * 3_600_000 : 15 * 60_000;
  const failed = listDownMembers(listFailures(incident.parts[0]));
  const specs = pickKeyMetrics(assessment, listChartMetrics(assessment)).map(({ id, labels, unit, lines }) => ({
    id,
    labels: [...labels],
    unit,
    omitted: Math.max(0, lines.length - lineColours.length),
    lines: lines
      .toSorted((one, other) => Number(failed.includes(other.subject)) - Number(failed.includes(one.subject)))
      .slice(0, lineColours.length)
      .map(({ subject, series }, colour) => ({ subject, series, colour })),
  }));
  const untilMs = Math.min(nowMs, incident.untilMs + marginMs);
  const stored = await read(
    [buildSeriesId({ kind: "level" }), ...specs.flatMap(({ lines }) => lines.map(({ series }) => series))],
    incident.fromMs - marginMs,
  );
  const series = stored.series
    .map((one) => ({ ...one, points: one.points.filter(({ atMs }) => atMs <= untilMs) }))
    .filter(({ points }) => points.length > 0);
  const drawn = specs
    .filter(({ lines }) => lines.some((line) => series.some((one) => one.series === line.series)))
    .slice(0, maxCharts);
  const fromMs = Math.min(incident.fromMs - 60_000, series[0]?.points[0]?.atMs ?? Infinity);
  const [{ outage }] = incident.parts;
  const shaded = outage.episodes.length === 0 ? [outage] : outage.episodes;
  const outages = shaded.map((one) => ({ fromMs: one.fromMs, untilMs: one.untilMs }));
  return drawn.length === 0
    ? null
    : { window: { fromMs, untilMs }, outages, history: { ...stored, series }, specs: drawn };
}
