import type { AffectedResource } from "../../../contract/model/health";
import type { MessageParam } from "../../../contract/i18n/message";
import type { CommonFindingGroup } from "../../engines/api/findings";
import type { DetectedProblem } from "../../engines/api/rules";
import {
  exceedsBaseline,
  computeMedian,
  getRangeWithoutOutliers,
  getMaxOutlierCount,
  mergeValueRanges,
  type ValueRange,
} from "./baseline";
import { findLevelShifts, type UsualLevel } from "./level-shifts";
import {
  smoothingSampleCount,
  listAnomalyCheckedMetrics,
  appendMetricSamples,
  type ClusterMetricsWithEvidence,
  type RecentMetricSamples,
  type ServerOrHostMetric,
} from "./watched-metrics";

/**
 * The metric history used to detect anomalies: for each time series, its normal range and its samples from recent
 * polls.
 */
export interface AnomalyHistory {
  /**
   * Each metric's normal range at this time of day, keyed by time series. Null or absent if there is too little
   * history.
   */
  readonly usual: ReadonlyMap<string, ValueRange | null>;
  readonly levels?: ReadonlyMap<string, UsualLevel | null>;
  readonly last: RecentMetricSamples;
}

/**
 * A metric with its smoothed current value, which is the median of its recent readings so that a single spike is
 * ignored.
 */
interface SmoothedMetric {
  readonly of: ServerOrHostMetric;
  readonly value: number;
  readonly own: ValueRange | null;
}

interface MetricAnomaly {
  readonly one: SmoothedMetric;
  /** The metric's current value as a multiple of its normal value. */
  readonly times: number;
  readonly facts: Readonly<Record<string, MessageParam>>;
}

export interface AnomaliesByScope {
  readonly alone: readonly DetectedProblem[];
  readonly together: readonly DetectedProblem[];
  /** A lasting change of level. Present only if there is one and nothing else explains it. */
  readonly shifted?: readonly DetectedProblem[];
}

/**
 * The minimum number of servers with the same role needed to compare them with each other. In a smaller group,
 * differences may be due to chance.
 */
const minPeerCount = 4;

/**
 * Detects unusually high metrics that may precede a failure, either on one host or on many hosts at once. Each
 * resulting finding reports the most unusual metric and names the runner-up. Hosts in `unhealthyHosts` are skipped,
 * because they already have a more serious finding.
 */
export function detectAnomalies(
  now: ClusterMetricsWithEvidence,
  before: AnomalyHistory,
  unhealthyHosts: ReadonlySet<string>,
): AnomaliesByScope {
  const together: MetricAnomaly[] = [];
  const alone = new Map<string, MetricAnomaly[]>();
  const metrics = listAnomalyCheckedMetrics(now);
  const seen = appendMetricSamples(before.last, now);
  for (const group of groupSmoothedMetrics(metrics, before.usual, seen)) {
    const risen = group.filter((one) => one.own !== null && isAnomalous(one, one.own));
    if (risen.length > Math.max(1, getMaxOutlierCount(group.length)))
      together.push(describeGroupRise(risen, group.length));
    else
      for (const anomaly of findIndividualAnomalies(group)) {
        const { node } = anomaly.one.of;
        if (!unhealthyHosts.has(node)) alone.set(node, [...(alone.get(node) ?? []), anomaly]);
      }
  }
  const isExplained = alone.size + together.length + unhealthyHosts.size > 0;
  const shifted = isExplained ? [] : findLevelShifts(metrics, before.levels ?? new Map(), seen);
  return {
    ...(shifted.length > 0 && { shifted }),
    alone: [...alone.values()].flatMap((all) => reportWorstAnomaly(all)),
    // Do not report a cluster-wide rise while a host is unhealthy, because the other hosts are expected to take over
    // its load.
    together: unhealthyHosts.size > 0 ? [] : reportWorstAnomaly(together, { kind: "cluster" }),
  };
}

/**
 * Groups the servers' and hosts' smoothed values by metric name. A group is dropped if all its values are too small to
 * count as an anomaly.
 */
function groupSmoothedMetrics(
  metrics: readonly ServerOrHostMetric[],
  usual: AnomalyHistory["usual"],
  seen: RecentMetricSamples,
): readonly (readonly SmoothedMetric[])[] {
  const byName = new Map<string, SmoothedMetric[]>();
  for (const of of metrics) {
    const readings = seen.get(of.series) ?? [];
    if (readings.length < smoothingSampleCount) continue;
    const group = byName.get(of.name) ?? [];
    byName.set(of.name, group);
    group.push({ of, value: computeMedian(readings.map(({ value }) => value)), own: usual.get(of.series) ?? null });
  }
  return [...byName.values()].filter((group) => group.some(({ of, value }) => value >= of.notableRise));
}

function isAnomalous({ of, value }: Pick<SmoothedMetric, "of" | "value">, range: ValueRange): boolean {
  return exceedsBaseline(value, range, of.notableRise);
}

/**
 * Finds servers whose metric is far above their own normal range and also far above the other servers with the same
 * role. If too few servers share the role, the second comparison uses the combined normal range of all servers.
 */
function findIndividualAnomalies(group: readonly SmoothedMetric[]): readonly MetricAnomaly[] {
  const baselines = group.flatMap(({ own }) => own ?? []);
  const combinedBaseline = baselines.length === 0 ? null : mergeValueRanges(baselines);
  return [...new Set(group.map(({ of }) => of.kind))].flatMap((kind) => {
    const alike = group.filter(({ of }) => of.kind === kind);
    const peers =
      alike.length < minPeerCount
        ? null
        : getRangeWithoutOutliers(alike.map(({ value }) => ({ low: value, high: value })));
    return alike.flatMap((one) => {
      const baseline = peers === null ? combinedBaseline : one.own;
      const compared = [peers, baseline].flatMap((range) => range ?? []);
      if (compared.length === 0 || !compared.every((range) => isAnomalous(one, range))) return [];
      const how = peers === null ? "assess/odd.past" : baseline === null ? "assess/odd.peers" : "assess/odd.both";
      const params = {
        compared: how,
        now: one.value,
        ...(peers !== null && { peersLow: peers.low, peersHigh: peers.high }),
        ...(baseline !== null && { pastLow: baseline.low, pastHigh: baseline.high }),
      };
      return [{ one, times: getRatioToBaseline(one, mergeValueRanges(compared)), facts: params }];
    });
  });
}

function describeGroupRise(risen: readonly SmoothedMetric[], of: number): MetricAnomaly {
  const now = mergeValueRanges(risen.map(({ value }) => ({ low: value, high: value })));
  const baseline = mergeValueRanges(risen.flatMap(({ own }) => own ?? []));
  const one = risen.reduce((highest, other) => (other.value > highest.value ? other : highest));
  const params = {
    count: risen.length,
    of,
    low: now.low,
    high: now.high,
    pastLow: baseline.low,
    pastHigh: baseline.high,
  };
  return { one, times: getRatioToBaseline(one, baseline), facts: params };
}

function getRatioToBaseline({ of, value }: SmoothedMetric, { high }: ValueRange): number {
  return value / Math.max(high, of.notableRise);
}

/**
 * Converts the worst anomaly in a list to a finding. Server metrics rank above host metrics, because they affect
 * clients directly.
 */
function reportWorstAnomaly(anomaly: readonly MetricAnomaly[], subject?: AffectedResource): readonly DetectedProblem[] {
  const isOfHost = ({ one }: MetricAnomaly): number => Number(one.of.subject.kind === "node");
  const [worst, next] = anomaly.toSorted((a, b) => isOfHost(a) - isOfHost(b) || b.times - a.times);
  if (worst?.one.of.figure.state !== "known") return [];
  const { who, name, notableRise, figure } = worst.one.of;
  return [
    {
      subject: subject ?? worst.one.of.subject,
      facts: { who, figure: name, unit: figure.unit, rise: notableRise, also: next?.one.of.name ?? "", ...worst.facts },
      evidence: [figure.evidence],
    },
  ];
}

/**
 * Health rules that report unusually high metrics. They raise only a warning (level `watch`), because an unusual value
 * is not a failure.
 */
export const anomalyFindings = {
  "assess/OddTogether": {
    level: "watch",
    consequences: [],
    explains: ["assess/OddFigure"],
    find: ({ together }) => together,
  },
  "assess/OddFigure": {
    level: "watch",
    consequences: [],
    find: ({ alone }) => alone,
  },
  "assess/LevelShifted": {
    level: "watch",
    consequences: [],
    find: ({ shifted = [] }) => shifted,
  },
} satisfies CommonFindingGroup<AnomaliesByScope>;
