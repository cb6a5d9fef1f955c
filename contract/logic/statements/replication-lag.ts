import type { Assessment } from "../../model/assessment";
import type { NamedMetric } from "../../model/health";
import type { MetricHistory } from "../../model/history/metric-history";
import { hasTrait } from "../traits";
import type { TraitTable } from "../../model/traits";

export interface ReplicationLag {
  readonly bytes: number;
  /** The lag in milliseconds, or null if the engine does not report it. */
  readonly ms: number | null;
}

/**
 * Returns a replica's lag metrics: the lag in bytes, then the lag in time. Returns an empty list if there is no metric
 * for the lag in bytes.
 */
export function selectLagMetrics(
  traits: TraitTable | undefined,
  metrics: readonly NamedMetric[],
): readonly NamedMetric[] {
  const bytes = metrics.find(({ name }) => hasTrait(traits, name, "lag-bytes"));
  const times = metrics.filter(({ name }) => hasTrait(traits, name, "lag-time"));
  return bytes === undefined ? [] : [bytes, ...times];
}

/** Returns the current lag from the result of `selectLagMetrics`, or null if it is unknown. */
export function getCurrentLag(metrics: readonly NamedMetric[]): ReplicationLag | null {
  const [bytes, ms] = metrics.map(({ figure }) => (figure.state === "known" ? Number(figure.value) : undefined));
  return bytes === undefined ? null : createLag(bytes, ms);
}

/**
 * Returns a replica's last recorded replication lag at or before `untilMs`, or null if there is none. `bytes` and
 * `time` are the histories of its lag in bytes and in time.
 */
export function findLastKnownLag(
  [bytes, time]: MetricHistory["series"],
  untilMs: number,
): (ReplicationLag & { readonly atMs: number }) | null {
  const last = bytes?.points.findLast(({ atMs }) => atMs <= untilMs);
  if (last === undefined) return null;
  const step = time?.points.find(({ atMs }) => atMs === last.atMs);
  // Use the highest lag in the sampling interval, because the mean would understate a growing lag. If the time lag was
  // ever 0 s in the interval, use 0 s, because the byte lag may have peaked just then. `createLag` treats 0 s as
  // unknown if any bytes were outstanding.
  return { ...createLag(last.high, step?.low === 0 ? 0 : step?.high), atMs: last.atMs };
}

/**
 * Combines a replica's byte lag and time lag. A time lag of 0 s is treated as unknown if the byte lag is above zero. A
 * standby reports 0 s once it has replayed all the data it received, even if more has yet to arrive.
 */
function createLag(bytes: number, ms: number | undefined): ReplicationLag {
  return { bytes, ms: ms === undefined || (ms === 0 && bytes > 0) ? null : ms };
}

/** Keeps the last measured lag of each replica whose lag can no longer be read, with the time of that poll. */
export function carryLastLags(members: Assessment["members"], previous: Assessment | null): Assessment["members"] {
  if (previous === null) return members;
  const earlier = new Map(previous.members.map((one) => [one.member, one]));
  return members.map((one) => {
    const before = earlier.get(one.member);
    if (before === undefined || getCurrentLag(selectLagMetrics(previous.traits, one.figures)) !== null) return one;
    const measured = getCurrentLag(selectLagMetrics(previous.traits, before.figures));
    const lastLag = measured === null ? before.lastLag : { ...measured, atMs: previous.takenAt };
    return lastLag === undefined ? one : { ...one, lastLag };
  });
}
