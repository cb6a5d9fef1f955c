import { z } from "zod";
import type { Level } from "./health";
import { sentenceSchema } from "../i18n/message";

/**
 * What a series is of: one figure of a member or node, the skew of one balance, or of the whole cluster its level, and 1 while there is
 * somebody whom nobody could replace.
 */
export type SeriesOf =
  | { readonly kind: "member" | "node"; readonly name: string; readonly figure: string }
  | { readonly kind: "skew"; readonly measure: string }
  | { readonly kind: "level" | "no-successor" };

export function seriesId(of: SeriesOf): string {
  switch (of.kind) {
    case "member":
    case "node":
      return `${of.kind}/${of.figure}/${of.name}`;
    case "skew":
      return `skew/${of.measure}`;
    case "level":
    case "no-successor":
      return of.kind;
  }
}

/** Levels are kept as their place in this list; of several within one step the highest place is the one that is shown. */
export const levelPlaces: readonly Level[] = ["ok", "watch", "unknown", "degraded", "critical"];

/** What was read within one step that begins at `atMs`. A step in which nothing was read has no point: a gap, never zero. */
export const historyPointSchema = z.object({ atMs: z.number(), low: z.number(), mean: z.number(), high: z.number() });
export type HistoryPoint = z.infer<typeof historyPointSchema>;

/** The mean of a figure over one whole day back from now; the last one is 0 days ago. */
export interface DayMean {
  readonly daysAgo: number;
  readonly mean: number;
  /** The share of the day that was read, 0 to 1. */
  readonly coverage: number;
}

/** The lowest and the highest minute of one hour, by the mean of each without its highest reading, which may stand out by chance. */
export interface HourRange {
  readonly atMs: number;
  readonly low: number;
  readonly high: number;
}

export const historySchema = z.object({
  /** Length of a step; points further apart than `gapMs` have a gap between them. */
  stepMs: z.number(),
  gapMs: z.number(),
  untilMs: z.number(),
  series: z.array(z.object({ series: z.string(), points: z.array(historyPointSchema) })),
  /** Why figures are not being kept, or null when they are. */
  problem: sentenceSchema.nullable(),
});
export type History = z.infer<typeof historySchema>;

export const historyRequestSchema = z
  .object({ clusterId: z.string().max(64), series: z.array(z.string().max(600)).max(200), fromMs: z.number() })
  .strict();
