// A period of one server's activity, compared with the calm before it. The tab, the terminal and incidents all show this.
import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { activityRetentionMs, activitySourceSchema, waitKinds } from "./activity";
import { healthLevelSchema } from "./health";
import { timeIntervalSchema } from "./history/event-history";
import { metricUnitSchema } from "./metric";

/** A chart is widened to whole minutes, and all of it can be selected. */
const maxPeriodMs = activityRetentionMs + 60_000;
const requestedPeriodSchema = timeIntervalSchema.refine(
  ({ fromMs, untilMs }) => fromMs >= 0 && fromMs < untilMs && untilMs - fromMs <= maxPeriodMs,
  "a period must end after it begins, and last at most eight days",
);

export const activityRequestSchema = z
  .object({
    clusterId: z.string().max(64),
    /** By default, the server whose clients suffered last, or else the busiest. */
    member: z.string().max(400).optional(),
    window: requestedPeriodSchema,
    /** By default, the last time in the window at which clients suffered, or else the whole window. */
    selection: requestedPeriodSchema.optional(),
  })
  .strict();
export type ActivityRequest = z.infer<typeof activityRequestSchema>;

/** The mean number of sessions in each wait that occurred. */
const waitsSchema = z.partialRecord(z.enum(waitKinds), z.number());
export type LoadByWait = z.infer<typeof waitsSchema>;

/** A figure is null if the server does not count it, or if no request finished. */
const figuresSchema = timeIntervalSchema.extend({
  requestsPerSecond: z.number().nullable(),
  timePerRequestMs: z.number().nullable(),
  failedRatio: z.number().nullable(),
  activeSessions: z.number().nullable(),
  waits: waitsSchema,
});
export type ActivityFigures = z.infer<typeof figuresSchema>;

const comparedValueSchema = z.object({
  value: z.number().nullable(),
  calm: z.number().nullable(),
  /** Null unless it has doubled or halved, and the difference is too large for noise. */
  change: z.enum(["rose", "fell"]).nullable(),
});
export type ComparedValue = z.infer<typeof comparedValueSchema>;

const rowSchema = z.object({
  /** The server's own text, or a message for a row such as "Others". */
  name: z.union([z.string(), messageSchema]),
  note: messageSchema.optional(),
  values: z.array(comparedValueSchema),
  waits: waitsSchema.optional(),
});
export type ActivityRow = z.infer<typeof rowSchema>;

const listSchema = z.object({
  title: messageSchema,
  /** Set if the names are statements or commands. */
  isCode: z.boolean(),
  columns: z.array(z.object({ name: z.string(), unit: metricUnitSchema })),
  rows: z.array(rowSchema),
});
export type ActivityList = z.infer<typeof listSchema>;

const changeSchema = z.object({
  atMs: z.number(),
  text: messageSchema,
  /** The statement that would create a dropped index again. */
  definition: z.string().optional(),
});
export type ActivityChange = z.infer<typeof changeSchema>;

export const activityReportSchema = z.object({
  /** `suffering`: requests are still slow or failing. `unread`: nothing was recorded, or the record has stopped. */
  state: z.enum(["suffering", "suffered", "served", "unread"]),
  /** The level of the finding for which clients are refused now, so that the report has the colour of Health. */
  level: healthLevelSchema.optional(),
  headline: messageSchema,
  details: z.array(messageSchema),
  /** The servers that have a record, and the one that is shown. */
  members: z.array(z.string()),
  source: activitySourceSchema.nullable(),
  window: timeIntervalSchema,
  /** Steps of equal length. One that was not polled is left out. */
  steps: z.array(figuresSchema),
  /** Every time in the window at which requests were slow or failing. */
  troubles: z.array(timeIntervalSchema),
  changes: z.array(changeSchema),
  period: figuresSchema.extend({ sampleCount: z.number(), isWholeWindow: z.boolean() }).nullable(),
  calm: figuresSchema.nullable(),
  lists: z.array(listSchema),
});
export type ActivityReport = z.infer<typeof activityReportSchema>;
