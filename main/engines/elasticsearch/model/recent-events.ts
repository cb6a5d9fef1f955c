// Tells from a node's counters whether it has refused work lately. A burst would otherwise show for a single poll.
import { z } from "zod";

const sampleSchema = z.object({
  atMs: z.number(),
  /** Only the counters above zero. `recentCount` is the growth since the counter was last quiet. */
  counters: z.record(z.string(), z.object({ count: z.number(), recentCount: z.number(), roseAtMs: z.number() })),
});
export type EventSample = z.infer<typeof sampleSchema>;

/** An engine's memory: the last sample of each member and kind of counter. */
export const eventMemorySchema = z.record(z.string(), sampleSchema);

export const recentEventMs = 5 * 60_000;

/** Without a recent sample, counts are recent only if the node has just started. */
export function advanceEventSample(
  earlier: EventSample | undefined,
  counts: ReadonlyMap<string, number>,
  { atMs, uptimeMs }: { readonly atMs: number; readonly uptimeMs: number },
): EventSample {
  const gapMs = atMs - (earlier?.atMs ?? -Infinity);
  const before = gapMs >= 0 && gapMs < Math.min(uptimeMs, 2 * recentEventMs) ? earlier : undefined;
  const hasBaseline = before !== undefined || uptimeMs < recentEventMs;
  const counters = [...counts]
    .filter(([, count]) => count > 0)
    .map(([name, count]) => {
      const last = before?.counters[name] ?? { count: 0, recentCount: 0, roseAtMs: 0 };
      const kept = atMs - last.roseAtMs < recentEventMs ? last.recentCount : 0;
      const growth = hasBaseline ? Math.max(0, count - last.count) : 0;
      return [name, { count, recentCount: kept + growth, roseAtMs: growth > 0 ? atMs : last.roseAtMs }] as const;
    });
  return { atMs, counters: Object.fromEntries(counters) };
}

export interface RecentEvents {
  readonly count: number;
  /** The counters that grew, most first. */
  readonly names: readonly string[];
}

export function summarizeRecentEvents(sample: EventSample | undefined): RecentEvents {
  const grown = Object.entries(sample?.counters ?? {})
    .filter(([, { recentCount }]) => recentCount > 0)
    .sort(([, one], [, other]) => other.recentCount - one.recentCount);
  return { count: grown.reduce((sum, [, one]) => sum + one.recentCount, 0), names: grown.map(([name]) => name) };
}
