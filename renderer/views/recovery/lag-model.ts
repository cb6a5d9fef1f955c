import type { NamedMetric } from "../../../contract/model/health";
import type { MetricHistory } from "../../../contract/model/metric-history";

export interface ReplicationLag {
  readonly bytes: number;
  /** The lag in milliseconds, or null if the engine does not report it. */
  readonly ms: number | null;
}

/**
 * Returns a member's byte lag metric followed by its time lag, or nothing if there is no byte lag. Uncharted times are
 * excluded: Redis reports the time since the last contact with the master, which grows while there are no writes.
 */
export function selectLagMetrics(figures: readonly NamedMetric[]): readonly NamedMetric[] {
  const bytes = figures.find(
    ({ name, charted }) => name.endsWith(".lagBytes") || (name.endsWith(".lag") && charted === "bytes"),
  );
  const times = figures.filter(({ name, charted }) => name.endsWith(".lagTime") && charted === "duration");
  return bytes === undefined ? [] : [bytes, ...times];
}

/** Returns the current lag from the result of `selectLagMetrics`, or null if it is unknown. */
export function getCurrentLag(figures: readonly NamedMetric[]): ReplicationLag | null {
  const [bytes, ms] = figures.map(({ figure }) => (figure.state === "known" ? Number(figure.value) : undefined));
  return bytes === undefined ? null : createLag(bytes, ms);
}

/**
 * Returns the last lag recorded at or before `untilMs`, from the history of the `selectLagMetrics` metrics. Lag is recorded
 * only while there is a leader.
 */
export function findLastKnownLag(
  [bytes, time]: MetricHistory["series"],
  untilMs: number,
): (ReplicationLag & { readonly atMs: number }) | null {
  const last = bytes?.points.findLast(({ atMs }) => atMs <= untilMs);
  if (last === undefined) return null;
  const step = time?.points.find(({ atMs }) => atMs === last.atMs);
  // Use the step's maximum, because the mean would understate a growing lag. If the step includes a time lag of 0 s,
  // use that, since it may coincide with the peak byte lag.
  return { ...createLag(last.high, step?.low === 0 ? 0 : step?.high), atMs: last.atMs };
}

/**
 * Builds a lag value. A time lag of 0 s with bytes outstanding becomes unknown, because a standby reports 0 s once it
 * has replayed all that it received.
 */
function createLag(bytes: number, ms: number | undefined): ReplicationLag {
  return { bytes, ms: ms === undefined || (ms === 0 && bytes > 0) ? null : ms };
}
