import { z } from "zod";
import { freeTextSchema } from "./free-text";
import { isTimeZone } from "../i18n/time-zone";

export const weekdays = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"] as const;

/** A longer daily window would pause automatic recovery for most of the time. */
export const maxRecurringDays = 0.5;

export const recurrenceSchema = z.object({
  days: z.array(z.enum(weekdays)).min(1).max(7),
  /** The local time of the start, such as `02:30`. */
  at: z.string().regex(/^(?:[01]\d|2[0-3]):[0-5]\d$/),
  timeZone: z.string().max(64),
});
export type Recurrence = z.infer<typeof recurrenceSchema>;

/** Maintenance that is saved with a cluster: that of the whole cluster, and any that recurs. */
export const maintenanceWindowSchema = z.object({
  /** Null for the whole cluster. */
  node: z.string().nullable(),
  /** The start of a single window. A recurring one has no occurrence that starts earlier. */
  sinceMs: z.number(),
  forMs: z.number(),
  recurrence: recurrenceSchema.nullable(),
  reason: freeTextSchema,
  operator: z.string(),
});
export type MaintenanceWindow = z.infer<typeof maintenanceWindowSchema>;

export const windowChangeSchema = z.discriminatedUnion("kind", [
  z.object({
    kind: z.literal("add"),
    forMs: z
      .number()
      .min(60_000)
      .max(30 * 86_400_000),
    recurrence: recurrenceSchema.refine(({ timeZone }) => isTimeZone(timeZone)).nullable(),
    reason: freeTextSchema.trim().min(1).max(2_000),
  }),
  /** Ends the window that is open now. One that recurs opens again. */
  z.object({ kind: z.literal("end") }),
  /** Removes the window with this schedule, or all that recur. */
  z.object({ kind: z.literal("stop-recurring"), recurrence: recurrenceSchema.optional() }),
]);
export type WindowChange = z.infer<typeof windowChangeSchema>;
