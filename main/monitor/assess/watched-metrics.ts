import type { Evidence, ObservedMetric } from "../../../contract/model/metric";
import type { NamedMetric, AffectedResource } from "../../../contract/model/health";
import { buildSeriesId } from "../../../contract/model/history/metric-history";
import { hasTrait } from "../../../contract/logic/traits";
import { hostMetricNames } from "../../../contract/model/host-codes";
import type { TraitTable } from "../../../contract/model/traits";
import { type RecentLevel, appendToLevel } from "./recent-level";

/**
 * The current metrics of a cluster's servers (`members`) and hosts (`nodes`). Anomaly and capacity checks take this
 * instead of a full `Assessment`, because they run while the assessment is being built.
 */
export interface ClusterMetrics {
  readonly traits?: TraitTable | undefined;
  readonly members: readonly {
    readonly member: string;
    readonly node: string;
    readonly role: ObservedMetric;
    readonly figures: readonly NamedMetric[];
  }[];
  readonly nodes: readonly { readonly node: string; readonly figures: readonly NamedMetric[] }[];
}

export interface ClusterMetricsWithEvidence extends ClusterMetrics {
  readonly evidence: readonly Evidence[];
}

/** One metric of one server or host. */
export interface ServerOrHostMetric {
  readonly series: string;
  readonly name: string;
  readonly figure: ObservedMetric;
  readonly who: string;
  readonly subject: AffectedResource;
  readonly node: string;
  /**
   * The comparison group, derived from the server's role. Metrics are compared only within a group, because a leader's
   * workload differs from a follower's.
   */
  readonly kind: string;
  readonly notableRise: number;
  /** Less work can mean that clients are missing. Less lag or latency is never a problem. */
  readonly measuresWork: boolean;
}

/** Returns the metrics that are checked for unusually high values, which are those that define an anomaly threshold. */
export function listAnomalyCheckedMetrics(shown: ClusterMetrics): readonly ServerOrHostMetric[] {
  return filterMemberAndHostMetrics(shown, ({ notableRise }) => notableRise !== undefined);
}

/** Returns each server's throughput metrics, which are checked for unusually low values. */
export function listThroughputMetrics({ traits, members }: ClusterMetrics): readonly ServerOrHostMetric[] {
  return filterMemberAndHostMetrics({ traits, members, nodes: [] }, ({ name }) => hasTrait(traits, name, "throughput"));
}

export function filterMemberAndHostMetrics(
  { traits, members, nodes }: ClusterMetrics,
  isMarked: (metric: NamedMetric) => boolean,
): readonly ServerOrHostMetric[] {
  const toWatchedMetrics = (
    kind: "member" | "node",
    metrics: readonly NamedMetric[],
    owner: Pick<ServerOrHostMetric, "who" | "subject" | "node" | "kind">,
  ): readonly ServerOrHostMetric[] =>
    metrics.filter(isMarked).map(({ name, figure, notableRise = 0 }) => ({
      series: buildSeriesId({ kind, name: owner.who, figure: name }),
      name,
      figure,
      notableRise,
      measuresWork: name === hostMetricNames.cpu || hasTrait(traits, name, "sessions"),
      ...owner,
    }));
  const rolesOn = new Map<string, string[]>();
  const ofMembers = members.flatMap(({ member, node, role, figures }) => {
    const kind = role.state === "known" ? String(role.value) : "";
    rolesOn.set(node, [...(rolesOn.get(node) ?? []), kind]);
    return toWatchedMetrics("member", figures, { who: member, subject: { kind: "member", member }, node, kind });
  });
  const ofNodes = nodes.flatMap(({ node, figures }) => {
    const kind = (rolesOn.get(node) ?? []).toSorted().join(" ");
    return toWatchedMetrics("node", figures, { who: node, subject: { kind: "node", node }, node, kind });
  });
  return [...ofMembers, ...ofNodes];
}

interface MetricSample {
  readonly takenAt: number;
  readonly value: number;
  /** The hour up to this sample, for a metric that is checked for anomalies. */
  readonly level?: RecentLevel;
}

/** The recent samples of each server or host metric, oldest first, keyed by time series. */
export type RecentMetricSamples = ReadonlyMap<string, readonly MetricSample[]>;

export const smoothingSampleCount = 5;
/** A throughput drop must last for this many one-minute samples: the current minute and the five before it. */
export const throughputWindowMinutes = 6;
/**
 * A longer interval between two samples counts as a gap in monitoring, for example while the computer was asleep. The
 * limit is generous because polls of a large fleet can be minutes apart.
 */
const maxSampleGapMs = 600_000;

/**
 * Adds the current poll's values to each metric's recent samples. If a metric could not be read in this poll, its
 * earlier samples are discarded. A cached value that appears in several polls is added only once.
 */
export function appendMetricSamples(before: RecentMetricSamples, now: ClusterMetricsWithEvidence): RecentMetricSamples {
  const takenAt = new Map(now.evidence.map((one) => [one.id, one.takenAt]));
  const last = new Map<string, readonly MetricSample[]>();
  for (const { series, figure, kind } of listAnomalyCheckedMetrics(now)) {
    if (figure.state !== "known" || typeof figure.value !== "number") continue;
    const atMs = takenAt.get(figure.evidence) ?? NaN;
    const earlier = before.get(series) ?? [];
    const sinceMs = atMs - (earlier.at(-1)?.takenAt ?? -Infinity);
    const retained = sinceMs > 0 && sinceMs <= maxSampleGapMs ? earlier.slice(1 - smoothingSampleCount) : [];
    last.set(
      series,
      sinceMs === 0
        ? earlier
        : [
            ...retained,
            {
              takenAt: atMs,
              value: figure.value,
              level: appendToLevel(retained.at(-1)?.level, atMs, figure.value, kind),
            },
          ],
    );
  }
  // For throughput, keep only the highest value of each minute, because a drop is reported only if it lasts for several
  // minutes.
  for (const { series, figure } of listThroughputMetrics(now)) {
    if (figure.state !== "known" || typeof figure.value !== "number") continue;
    const minuteMs = Math.floor((takenAt.get(figure.evidence) ?? NaN) / 60_000) * 60_000;
    const earlier = before.get(series) ?? [];
    const newest = earlier.at(-1);
    const sinceMs = minuteMs - (newest?.takenAt ?? -Infinity);
    const earlierMinutes =
      sinceMs === 0 ? earlier.slice(0, -1) : sinceMs > 0 && sinceMs <= maxSampleGapMs ? earlier : [];
    const value = sinceMs === 0 ? Math.max(figure.value, newest?.value ?? 0) : figure.value;
    last.set(series, [...earlierMinutes, { takenAt: minuteMs, value }].slice(-throughputWindowMinutes));
  }
  return last;
}
