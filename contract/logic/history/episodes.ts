// Reads episodes and their lengths from the record of service.
import type { LengthRange, ServiceEpisode, ServiceInterval } from "../../model/history/service-record";
import { isDowntime } from "../service";

/** Joins the neighbouring intervals that have the same service. */
export function listEpisodes(intervals: readonly ServiceInterval[]): ServiceEpisode[] {
  const episodes: ServiceEpisode[] = [];
  for (const { fromMs, untilMs, end, service, basis, fromRange, untilRange } of intervals) {
    const last = episodes.at(-1);
    const earlier = last?.service === service && last.untilMs === fromMs ? episodes.pop() : undefined;
    const startRange = earlier === undefined ? fromRange : earlier.fromRange;
    episodes.push({
      ...{ fromMs: earlier?.fromMs ?? fromMs, untilMs, end, service },
      bases: [...new Set([...(earlier?.bases ?? []), basis])],
      ...(startRange && { fromRange: startRange }),
      ...(untilRange && { untilRange }),
    });
  }
  return episodes;
}

/** Lists the uninterrupted times in which all or some clients were refused. */
export function listOutageEpisodes(episodes: readonly ServiceEpisode[]): ServiceEpisode[] {
  const outages: ServiceEpisode[] = [];
  for (const next of episodes.filter(isDowntime)) {
    const earlier = outages.at(-1)?.untilMs === next.fromMs ? outages.pop() : undefined;
    outages.push(earlier === undefined ? next : { ...next, fromMs: earlier.fromMs, fromRange: earlier.fromRange });
  }
  return outages;
}

/** Returns null unless every outage has ended, and each of their edges lies between two readings. */
export function measureLengthRange(episodes: readonly ServiceEpisode[]): LengthRange | null {
  const outages = listOutageEpisodes(episodes);
  const total = { minMs: 0, maxMs: 0 };
  for (const { fromRange, untilRange } of outages) {
    if (fromRange === undefined || untilRange === undefined) return null;
    total.minMs += Math.max(0, untilRange.earliestMs - fromRange.latestMs);
    total.maxMs += untilRange.latestMs - fromRange.earliestMs;
  }
  if (outages.length === 0) return null;
  return { minMs: Math.floor(total.minMs / 1_000) * 1_000, maxMs: Math.ceil(total.maxMs / 1_000) * 1_000 };
}
