import { type HourlyMetricRange, buildSeriesId } from "../../contract/model/history/metric-history";
import { type AnomaliesByScope, detectAnomalies } from "../../main/monitor/assess/anomalies";
import { computeBaseline } from "../../main/monitor/assess/baseline";
import { computeUsualLevel } from "../../main/monitor/assess/level-shifts";
import {
  type ClusterMetricsWithEvidence,
  type RecentMetricSamples,
  appendMetricSamples,
} from "../../main/monitor/assess/watched-metrics";

export interface TimedValue {
  readonly atMs: number;
  readonly value: number;
}

const hourMs = 3_600_000;

function aggregateHours(samples: readonly TimedValue[]): readonly HourlyMetricRange[] {
  const hours = new Map<number, number[]>();
  for (const { atMs, value } of samples)
    hours.set(atMs - (atMs % hourMs), [...(hours.get(atMs - (atMs % hourMs)) ?? []), value]);
  return [...hours].map(([atMs, values]) => ({
    atMs,
    low: Math.min(...values),
    high: Math.max(...values),
    mean: values.reduce((sum, one) => sum + one, 0) / values.length,
  }));
}

/** Replays one host's metric with one poll for each sample, and returns what each poll finds from the hours before it. */
export function replayMetric(
  samples: readonly TimedValue[],
  name: string,
  notableRise: number,
): readonly AnomaliesByScope[] {
  const series = buildSeriesId({ kind: "node", name: "host", figure: name });
  const hours = aggregateHours(samples);
  const baselines = new Map(
    hours.map(({ atMs }, at) => {
      const earlier = hours.slice(Math.max(0, at - 35 * 24), at);
      return [
        atMs,
        {
          usual: new Map([[series, computeBaseline(earlier, atMs)]]),
          levels: new Map([[series, computeUsualLevel(earlier, atMs)]]),
        },
      ];
    }),
  );
  let last: RecentMetricSamples = new Map();
  return samples.map(({ atMs, value }) => {
    const now: ClusterMetricsWithEvidence = {
      members: [],
      nodes: [
        {
          node: "host",
          figures: [{ name, notableRise, figure: { state: "known", value, unit: "ratio", evidence: "sample" } }],
        },
      ],
      evidence: [{ id: "sample", node: "host", ask: "", outcome: "value", takenAt: atMs, tookMs: 0, rawBytes: 0 }],
    };
    const found = detectAnomalies(now, { usual: new Map(), ...baselines.get(atMs - (atMs % hourMs)), last }, new Set());
    last = appendMetricSamples(last, now);
    return found;
  });
}
