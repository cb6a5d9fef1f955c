import type { Assessment } from "../model/assessment";
import { getNumericMetricValue } from "./balance-limits";
import type { ObservedMetric, MetricUnit } from "../model/metric";
import type { PartitionOrBlockCounts } from "../model/consistency";
import type { HealthLevel, NamedMetric } from "../model/health";
import { buildSeriesId } from "../model/history/metric-history";
import { hasTrait } from "./traits";
import { type TraitTable, limitedAmounts, chartUnits } from "../model/traits";

export interface MetricChartLine {
  /** The name of the member, host or table row that this chart line represents; empty for a cluster-wide value. */
  readonly subject: string;
  readonly series: string;
  readonly figure: ObservedMetric;
}

/** A quantity with stored history, such as replication lag, and its chart lines. */
export interface ChartMetric {
  readonly id: string;
  /** The code of the metric or column, by which its traits are found. Absent for states and balances. */
  readonly code?: string;
  /** The message codes that together form the chart's title. */
  readonly labels: readonly string[];
  readonly group: "cluster" | "servers" | "hosts" | "balance";
  readonly unit: MetricUnit;
  readonly lines: readonly MetricChartLine[];
  /**
   * The capacity limit to draw on the chart, such as the connection limit; the lowest is used if members differ. Null
   * if there is no limit.
   */
  readonly limit: number | null;
  /** For a count of partitions or blocks in one state: the health level that applies if the count is above zero. */
  readonly level?: HealthLevel;
}

/**
 * History is stored for at most this many rows per table, because the history file has a fixed size. Engines list the
 * worst rows first.
 */
const maxStoredRows = 20;

/**
 * Lists the cluster-wide metrics that can be charted: partition or block counts by state, and selected table columns
 * such as consumer lag.
 */
export function listClusterMetrics({
  consistency,
  traits,
}: Pick<Assessment, "consistency" | "traits">): readonly ChartMetric[] {
  const states = (consistency.states ?? []).flatMap(({ of, counts }) =>
    counts.map(({ state, level, count }): ChartMetric => {
      const id = `state/${of}/${state}`;
      const labels = [`report/data.${of}`, `report/state.${state}`];
      const metric = id === "state/partitions/under-replicated" ? countAllUnderReplicated(counts) : count;
      const lines = [{ subject: "", series: id, figure: metric ?? count }];
      return { id, labels, group: "cluster", unit: "count", lines, limit: null, level };
    }),
  );
  const columns = consistency.tables.flatMap((table) =>
    table.columns.flatMap(({ name, unit }, at): readonly ChartMetric[] => {
      const isQueueUsage = hasTrait(traits, table.name, "queues") && hasTrait(traits, name, "queue-used");
      if (!isQueueUsage && !hasTrait(traits, name, "history")) return [];
      const id = `row/${name}`;
      const labels = hasTrait(traits, name, "retained-log") ? ["report/metric.slot-wal"] : [table.name, name];
      const lines = table.rows.slice(0, maxStoredRows).flatMap(({ subject, cells }) => {
        const metric = cells[at];
        return metric === undefined ? [] : [{ subject, series: `${id}/${subject}`, figure: metric }];
      });
      return lines.length === 0 ? [] : [{ id, code: name, labels, group: "cluster", unit, lines, limit: null }];
    }),
  );
  return [...states, ...columns];
}

/**
 * The partition map gives each partition only its worst state. Kafka's own "under-replicated" also covers the worse
 * states, and would otherwise fall to zero as an outage spreads. Returns null if a count is unknown.
 */
function countAllUnderReplicated(counts: PartitionOrBlockCounts["counts"]): ObservedMetric | null {
  const metrics = counts.filter(({ level }) => level !== "ok").map(({ count }) => count);
  const values = metrics.map(getNumericMetricValue);
  const [first] = metrics;
  if (first?.state !== "known" || values.includes(null)) return null;
  return { ...first, value: values.reduce<number>((sum, value) => sum + (value ?? 0), 0) };
}

/** Returns the message code that names a state's count. Partitions in a worse state are not counted a second time. */
export function getStateLabelCode({ of, counts }: PartitionOrBlockCounts, state: string): string {
  const hasWorse = counts.some(({ level, count }) => level === "critical" && (getNumericMetricValue(count) ?? 0) > 0);
  return of === "partitions" && state === "under-replicated" && hasWorse
    ? "report/state.other-under-replicated"
    : `report/state.${state}`;
}

/** Several parts of a page list the metrics of the same poll, which has thousands of values in a large cluster. */
const metricsByAssessment = new WeakMap<Assessment, readonly ChartMetric[]>();

/** Lists every metric of a cluster that has a stored history. */
export function listChartMetrics(assessment: Assessment): readonly ChartMetric[] {
  const metrics = metricsByAssessment.get(assessment) ?? buildChartMetrics(assessment);
  metricsByAssessment.set(assessment, metrics);
  return metrics;
}

function buildChartMetrics(assessment: Assessment): readonly ChartMetric[] {
  const members = assessment.members.map(({ member, figures }) => ({ subject: member, figures }));
  const hosts = assessment.nodes.map(({ node, figures }) => ({ subject: node, figures }));
  return [
    ...listClusterMetrics(assessment),
    ...collectMetrics(assessment.traits, "member", members),
    ...collectMetrics(assessment.traits, "node", hosts),
    ...assessment.balances.map(({ measure, skew, tolerance }): ChartMetric => {
      const id = buildSeriesId({ kind: "skew", measure });
      const lines = [{ subject: "", series: id, figure: skew }];
      return { id, labels: [measure, "report/skew"], group: "balance", unit: "count", lines, limit: tolerance };
    }),
  ];
}

const limitTraits = limitedAmounts.map((amount) => `${amount}-limit` as const);

export function isLimitMetric(traits: TraitTable | undefined, name: string): boolean {
  return limitTraits.some((trait) => hasTrait(traits, name, trait));
}

/** Finds among `names` the metric that holds the limit of the metric `name`. */
export function findLimitName(
  traits: TraitTable | undefined,
  name: string,
  names: readonly string[],
): string | undefined {
  const amount = limitedAmounts.find((one) => hasTrait(traits, name, one));
  return amount && names.find((other) => hasTrait(traits, other, `${amount}-limit`));
}

function getChartTitle(traits: TraitTable | undefined, name: string): string {
  if (hasTrait(traits, name, "lag-title")) return "report/metric.lag";
  return hasTrait(traits, name, "lag-time-title") ? "report/metric.lag-time" : name;
}

interface MetricRow {
  readonly subject: string;
  readonly figures: readonly NamedMetric[];
}

interface MetricGroup {
  readonly name: string;
  readonly all: NamedMetric[];
  readonly subjects: string[];
}

function groupMetricsByName(rows: readonly MetricRow[]): ReadonlyMap<string, MetricGroup> {
  const byName = new Map<string, MetricGroup>();
  // Most rows list their metrics in the order of the row before, and comparing a name is cheaper than looking it up.
  const byPosition: MetricGroup[] = [];
  for (const { subject, figures } of rows)
    figures.forEach((metric, at) => {
      const { name } = metric;
      let group = byPosition[at];
      if (group?.name !== name) {
        group = byName.get(name) ?? { name, all: [], subjects: [] };
        byName.set(name, group);
        byPosition[at] = group;
      }
      group.all.push(metric);
      group.subjects.push(subject);
    });
  return byName;
}

function collectMetrics(
  traits: TraitTable | undefined,
  kind: "member" | "node",
  rows: readonly MetricRow[],
): readonly ChartMetric[] {
  const byName = groupMetricsByName(rows);
  const names = [...byName.keys()];
  return [...byName].flatMap(([name, { all, subjects }]): readonly ChartMetric[] => {
    const unit = findUnit(all) ?? chartUnits.find((one) => hasTrait(traits, name, `in-${one}`));
    if (unit === undefined || isLimitMetric(traits, name)) return [];
    let lines: readonly MetricChartLine[] | undefined;
    return [
      {
        id: `${kind}/${name}`,
        code: name,
        labels: [getChartTitle(traits, name)],
        group: kind === "member" ? "servers" : "hosts",
        unit,
        // Built on demand, because most pages show only a few of the metrics.
        get lines() {
          return (lines ??= all.map(({ figure }, at) => {
            const subject = subjects[at] ?? "";
            return { subject, series: buildSeriesId({ kind, name: subject, figure: name }), figure };
          }));
        },
        get limit() {
          return findLowestLimit(all, byName.get(findLimitName(traits, name, names) ?? "")?.all ?? []);
        },
      },
    ];
  });
}

function findLowestLimit(amounts: readonly NamedMetric[], limits: readonly NamedMetric[]): number | null {
  const values = limits.map(({ figure }) => getNumericMetricValue(figure) ?? 0).filter((limit) => limit > 0);
  if (values.length > 0) return Math.min(...values);
  return amounts.some(({ fillsUp }) => fillsUp) ? 1 : null;
}

function findUnit(all: readonly NamedMetric[]): MetricUnit | undefined {
  for (const { figure, charted } of all) {
    if (charted !== undefined) return charted;
    if (figure.state === "known" && typeof figure.value === "number" && figure.unit !== "instant") return figure.unit;
  }
  return undefined;
}
