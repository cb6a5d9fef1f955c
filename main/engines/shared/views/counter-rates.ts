import { z } from "zod";

const counterSamplesSchema = z.record(
  z.string(),
  z.object({ count: z.number(), atMs: z.number(), perSecond: z.number().nullable() }),
);
const memorySchema = z.object({ counters: counterSamplesSchema });
export type CounterSamples = z.infer<typeof counterSamplesSchema>;
type CounterSample = CounterSamples[string];

/**
 * Turns counters that a server refreshes less often than it is polled into rates. The difference between two polls would
 * alternate between zero and twice the rate.
 */
export interface CounterRates {
  /** Returns null until the counter has been read twice, and again after it was reset. */
  measurePerSecond(name: string, count: number, atMs: number): number | null;
  /** Returns the samples for the field `counters` of the engine's memory. A counter that this poll did not measure is forgotten. */
  save(): CounterSamples;
}

/** A mean over a longer gap between polls is no current rate. */
const maxGapMs = 6 * 60_000;

export function createCounterRates(memory: unknown, refreshMs: number): CounterRates {
  const earlier = new Map(Object.entries(memorySchema.safeParse(memory).data?.counters ?? {}));
  const samples = new Map<string, CounterSample>();
  return {
    measurePerSecond: (name, count, atMs) => {
      const sample = advanceSample(earlier.get(name), count, atMs, refreshMs);
      samples.set(name, sample);
      return sample.perSecond;
    },
    save: () => Object.fromEntries(samples),
  };
}

function advanceSample(
  before: CounterSample | undefined,
  count: number,
  atMs: number,
  refreshMs: number,
): CounterSample {
  const first = { count, atMs, perSecond: null };
  if (before === undefined || count < before.count) return first;
  const elapsedMs = atMs - before.atMs;
  if (elapsedMs < 0 || elapsedMs > maxGapMs) return first;
  const mayBeCached = count === before.count && elapsedMs < 1.2 * refreshMs;
  if (elapsedMs === 0 || mayBeCached) return before;
  return { count, atMs, perSecond: (count - before.count) / (elapsedMs / 1_000) };
}
