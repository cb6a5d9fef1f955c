import { ParseError } from "../probe";

/** Parsed Prometheus samples, looked up by metric name. */
export interface PrometheusMetrics {
  /** Returns the sum of a metric over all label sets, or null if the service does not export the metric. */
  sum(name: string): number | null;
  /** Returns a metric's values keyed by one label. Empty if the service does not export the metric. */
  by(name: string, label: string): ReadonlyMap<string, number>;
  /** Lists a metric's samples. A label that a sample lacks is empty. */
  list(name: string): readonly { readonly value: number; readonly getLabel: (label: string) => string }[];
  /**
   * Returns a histogram's cumulative buckets, summed over all label sets, in ascending order up to +Inf. Empty if there
   * is no such histogram.
   */
  histogram(name: string): readonly HistogramBucket[];
}

export interface HistogramBucket {
  readonly upTo: number;
  readonly count: number;
}

interface Sample {
  readonly labels: string;
  readonly value: number;
}

const sampleLine = /^([a-zA-Z_:][a-zA-Z0-9_:]*)(?:\{(.*)\})? (NaN|[+-]?Inf|[+-]?[\d.]+(?:[eE][+-]?\d+)?)(?: \d+)?$/;

/**
 * Parses the Prometheus text format.
 * ```
 * # TYPE etcd_server_has_leader gauge
 * etcd_server_has_leader 1
 * etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 60
 * etcd_server_quota_backend_bytes 2.147483648e+09
 * ```
 */
export function parsePrometheusMetrics(what: string, text: string): PrometheusMetrics {
  const samples = new Map<string, Sample[]>();
  for (const line of text.split("\n")) {
    if (line === "" || line.startsWith("#")) continue;
    const [, name, labels = "", value = ""] = sampleLine.exec(line) ?? [];
    if (name === undefined) throw new ParseError(what, line);
    const known = samples.get(name) ?? [];
    known.push({ labels, value: Number(value.replace("Inf", "Infinity")) });
    samples.set(name, known);
  }
  return {
    sum: (name) => samples.get(name)?.reduce((total, { value }) => total + value, 0) ?? null,
    by: (name, label) =>
      new Map((samples.get(name) ?? []).map(({ labels, value }) => [getLabelValue(labels, label), value])),
    list: (name) =>
      (samples.get(name) ?? []).map(({ labels, value }) => ({
        value,
        getLabel: (label) => getLabelValue(labels, label),
      })),
    histogram: (name) => {
      const counts = new Map<number, number>();
      for (const { labels, value } of samples.get(`${name}_bucket`) ?? [])
        counts.set(parseUpperBound(labels), (counts.get(parseUpperBound(labels)) ?? 0) + value);
      return [...counts].map(([upTo, count]) => ({ upTo, count })).sort((one, other) => one.upTo - other.upTo);
    },
  };
}

function parseUpperBound(labels: string): number {
  return Number(getLabelValue(labels, "le").replace("Inf", "Infinity"));
}

function getLabelValue(labels: string, label: string): string {
  return new RegExp(`(?:^|,)${label}="([^"]*)"`).exec(labels)?.[1] ?? "";
}

/**
 * Estimates a quantile (`share`, from 0 to 1) for the interval between two readings of a Prometheus histogram, as the
 * upper bound of its bucket. Returns null if nothing was observed or the service restarted in between.
 */
export function computeQuantileBetweenScrapes(
  before: readonly HistogramBucket[],
  now: readonly HistogramBucket[],
  share: number,
): number | null {
  const grown = now.map(({ upTo, count }, at) => ({ upTo, count: count - (before[at]?.count ?? Number.NaN) }));
  const total = grown.at(-1)?.count ?? 0;
  if (before.length !== now.length || !(total > 0) || grown.some(({ count }) => count < 0)) return null;
  return grown.find(({ count }) => count >= total * share)?.upTo ?? null;
}
