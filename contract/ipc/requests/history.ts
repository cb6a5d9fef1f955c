import { z } from "zod";
import { monthPattern } from "../../logic/calendar-month";
import { isTimeZone } from "../../i18n/time-zone";
import { activityReportSchema, activityRequestSchema } from "../../model/activity-report";
import {
  incidentDetailsSchema,
  incidentFormats,
  incidentIdSchema,
  incidentSummarySchema,
} from "../../model/history/incident";
import { historyRequestSchema, metricHistorySchema } from "../../model/history/metric-history";
import { eventHistoryRequestSchema, eventHistorySchema } from "../../model/history/event-history";
import { reportFormatSchema } from "../../model/history/report";
import { noteSchema } from "../../model/note";
import { languageSchema, messageSchema } from "../../i18n/message";
import { defineRequest } from "./define";

/** Given if a note was not saved as it was typed. */
const changedNoteSchema = z.object({ savedText: z.string() }).optional();

export const historyRequests = {
  "history:read": defineRequest(() => [historyRequestSchema, metricHistorySchema]),
  /** Saves the chart data as CSV to a file chosen in the system dialog. Returns null if the dialog was cancelled. */
  "metrics:export": defineRequest(() => [
    z.object({ rows: z.array(z.array(z.string().max(1_000).or(z.number())).max(10)).max(50_000) }).strict(),
    z.object({ path: z.string() }).nullable(),
  ]),
  "activity:read": defineRequest(() => [activityRequestSchema, activityReportSchema]),
  "past:read": defineRequest(() => [eventHistoryRequestSchema, eventHistorySchema]),

  /** Lists the incidents since `fromMs` that involve a cluster, or any cluster, newest first. */
  "incidents:list": defineRequest(() => [
    z.object({ clusterId: z.string().max(64).nullable(), fromMs: z.number() }).strict(),
    z.object({ incidents: z.array(incidentSummarySchema), problems: z.array(messageSchema) }),
  ]),
  /** `inspects` names what to read from the hosts first. Without it, only stored data is used. */
  "incident:read": defineRequest(() => [
    z
      .object({
        incidentId: incidentIdSchema,
        inspects: z
          .array(z.enum(["logs", "loss"]))
          .max(2)
          .optional(),
      })
      .strict(),
    incidentDetailsSchema,
  ]),
  "incident:note": defineRequest(() => [
    z
      .object({
        incidentId: incidentIdSchema,
        text: z.string().max(4_000),
        confirmsRedirect: z.literal(true).optional(),
      })
      .strict(),
    changedNoteSchema,
  ]),
  /** Lists the notes that belong to no incident. */
  "handover:list": defineRequest(() => [z.object({ fromMs: z.number() }).strict(), z.array(noteSchema)]),
  "handover:note": defineRequest(() => [z.object({ text: z.string().max(4_000) }).strict(), changedNoteSchema]),
  "incident:export": defineRequest(() => [
    z
      .object({
        incidentId: incidentIdSchema,
        format: z.enum(incidentFormats),
        language: languageSchema,
        timeZone: z.string().max(64).refine(isTimeZone).optional(),
      })
      .strict(),
    z.object({ path: z.string() }).nullable(),
  ]),
  "report:export": defineRequest(() => [
    z
      .object({
        /** The cluster to report on. If null, the report contains the summary page of every cluster. */
        clusterId: z.string().max(64).nullable(),
        /** A readiness report has no period. It covers `clusterIds` if they are given. */
        kind: z.literal("readiness").optional(),
        clusterIds: z.array(z.string().max(64)).max(10_000).optional(),
        /** Makes a readiness report of the last results, however old they are. */
        usesLastCheck: z.boolean().optional(),
        format: reportFormatSchema,
        language: languageSchema,
        /**
         * The length of the period that the report covers; the default is one day. The value "last" means the time
         * since the previous report.
         */
        periodMs: z
          .number()
          .min(60_000)
          .max(400 * 86_400_000)
          .or(z.literal("last"))
          .optional(),
        /** A calendar month in `timeZone`, such as `2026-12`. It takes the place of `periodMs`. */
        month: z.string().regex(monthPattern).optional(),
        /** Replaces the names of the cluster, hosts, addresses and users, so that the report can be shared. */
        isAnonymous: z.boolean().optional(),
        /** Adds commands, raw responses and all tables to a PDF report. Other formats are not affected. */
        hasEvidence: z.boolean().optional(),
        /** The time zone of HTML, PDF and Markdown. The default is that of this computer. */
        timeZone: z.string().max(64).refine(isTimeZone).optional(),
      })
      .strict(),
    /** The path of the saved report; null if the user cancelled the save dialog. */
    z.object({ path: z.string(), warning: messageSchema.optional() }).nullable(),
  ]),
} as const;
