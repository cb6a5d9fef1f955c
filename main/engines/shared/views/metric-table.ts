// An engine declares each metric of its servers as one row of a table. The figures and their traits follow from it.
import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import type { NamedMetric } from "../../../../contract/model/health";
import type { MetricUnit, ObservedMetric } from "../../../../contract/model/metric";
import type { MetricTrait } from "../../../../contract/model/traits";
import type { Reading } from "../../../remote/probe/probe";
import { extractMetric, type Selected } from "./metric-values";

/** Reads one metric of the member `M` in the snapshot `S`. Most come from a source; see `createSource`. */
export type MetricReader<M, S = unknown> = (member: M, snapshot: S, unit: MetricUnit) => ObservedMetric;

export interface Metric<M, S = unknown> extends Pick<NamedMetric, "notableRise" | "fillsUp"> {
  readonly unit: MetricUnit;
  /** Keeps its chart while no server reports a value. */
  readonly charted?: true;
  /** The names that engines share, such as `requests` and `version`, have their traits already; see `api/traits.ts`. */
  readonly traits?: readonly MetricTrait[];
  /** Leaves the metric out for a member that can never have it. */
  readonly when?: (member: M, snapshot: S) => boolean;
  readonly read: MetricReader<M, S>;
}

/**
 * Rows by name, in the order in which they are shown. The row `lag` has the ID and the label `<engine>/figure.lag`. IDs
 * are stored in the history and published, so never rename a row.
 */
export type MetricTable<M, S = unknown> = Readonly<Record<string, Metric<M, S>>>;

export type Selector<T, M, S = unknown> = (value: T, member: M, snapshot: S) => Selected;

/**
 * Makes one of a member's readings a source of metrics. While the reading fails, its metrics are missing for the same
 * reason. If a selector finds nothing, its metric is missing for the reason `absent`.
 */
export function createSource<M, T>(getReading: (member: M) => Reading<T>, absent: MessageCode = "probe/not-told") {
  return <S = unknown>(select: Selector<T, M, S>): MetricReader<M, S> =>
    (member, snapshot, unit) =>
      extractMetric(getReading(member), unit, (value) => select(value, member, snapshot) ?? createMessage(absent));
}

export function measure<M, S>({ read, unit }: Metric<M, S>, member: M, snapshot: S): ObservedMetric {
  return read(member, snapshot, unit);
}

export function listFigures<M, S>(engine: string, table: MetricTable<M, S>, member: M, snapshot: S): NamedMetric[] {
  return Object.entries(table)
    .filter(([, { when }]) => when?.(member, snapshot) ?? true)
    .map(([name, metric]) => ({
      name: `${engine}/figure.${name}`,
      figure: measure(metric, member, snapshot),
      ...(metric.charted && { charted: metric.unit }),
      ...(metric.notableRise !== undefined && { notableRise: metric.notableRise }),
      ...(metric.fillsUp && { fillsUp: true }),
    }));
}

/** Returns the traits of the rows, for `declareTraits`. Several tables may have the same name, one for each kind of server. */
export function collectMetricTraits(...tables: readonly MetricTable<never, never>[]) {
  const codes: Partial<Record<MetricTrait, string[]>> = {};
  for (const [name, { traits = [] }] of tables.flatMap((table) => Object.entries(table)))
    for (const trait of traits) codes[trait] = [...new Set([...(codes[trait] ?? []), `figure.${name}`])];
  return codes;
}
