import { z } from "zod";

const samplesSchema = z.record(
  z.string(),
  z.object({ count: z.number(), polledAtMs: z.number(), grewAtMs: z.number().nullable() }),
);
const memorySchema = z.object({ events: samplesSchema });
type Samples = z.infer<typeof samplesSchema>;

/** Tells from a counter of rare events whether one happened lately, so that a finding outlasts the poll that saw it. */
export interface RecentEvents {
  /** `uptimeMs` is the age of the counter. It dates the events that happened before the first poll. */
  hasGrown(name: string, count: number, withinMs: number, uptimeMs: number): boolean;
  /** Returns the field `events` of the engine's memory. */
  save(): Samples;
}

export function createRecentEvents(memory: unknown, nowMs: number): RecentEvents {
  const earlier = memorySchema.safeParse(memory).data?.events ?? {};
  const samples: Samples = {};
  return {
    hasGrown: (name, count, withinMs, uptimeMs) => {
      const before = earlier[name];
      // Growth since a poll long ago may be as old as that poll.
      const isComparable = before !== undefined && before.count <= count && nowMs - before.polledAtMs <= withinMs;
      const grewAtMs = isComparable && count > before.count ? nowMs : isComparable ? before.grewAtMs : null;
      samples[name] = { count, polledAtMs: nowMs, grewAtMs };
      return count > 0 && (uptimeMs <= withinMs || (grewAtMs !== null && nowMs - grewAtMs <= withinMs));
    },
    save: () => samples,
  };
}
