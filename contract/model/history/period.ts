import { z } from "zod";
import { messageSchema } from "../../i18n/message";
import { findingSchema, healthLevelSchema } from "../health";
import { runRecordSchema } from "../recovery";
import { eventActivePeriodSchema, timeIntervalSchema } from "./event-history";
import { lengthRangeSchema, serviceEpisodeSchema, serviceIntervalSchema } from "./service-record";

const endSchema = eventActivePeriodSchema.shape.end;

/** The data that was lost. `none` is proved; with `none-known`, nothing happened that is known to discard data. */
const lossTotalSchema = z.object({
  answer: z.enum(["none", "none-known", "unknown", "lost"]),
  /** One for each unit. Empty if the loss was not counted. */
  amounts: z.array(
    z.object({
      count: z.number(),
      unit: z.enum(["transactions", "keys", "bytes", "messages"]),
      isLowerBound: z.boolean(),
    }),
  ),
});
export type LossTotal = z.infer<typeof lossTotalSchema>;

/** An interval in which a cluster was critical or refused clients, with its cause and the recoveries that ran. */
export const incidentSchema = timeIntervalSchema.extend({
  end: endSchema,
  /** When Evenkeel reported it. Counters, logs and a canary can date its start earlier. */
  detectedMs: z.number(),
  /** The time spent at the critical level, excluding brief improvements during the incident. */
  criticalMs: z.number(),
  /** The time in which all or some clients were refused. */
  downMs: z.number(),
  /** Absent if an edge of that time was not observed. */
  downRange: lengthRangeSchema.optional(),
  slowMs: z.number(),
  /** The times in which clients were refused, probably refused or served slowly. */
  episodes: z.array(serviceEpisodeSchema),
  /** Set if a canary measured all of that time. Otherwise it is inferred from the polls. */
  isMeasured: z.literal(true).optional(),
  /** The run, maintenance or handover that explained it from start to end. */
  plannedWork: messageSchema.optional(),
  /** The finding that caused the incident; null if no critical root cause was recorded. */
  cause: findingSchema.nullable(),
  /** Set if the outage was only suspected until its leader was replaced: by a failover, or by the cluster. */
  confirmedBy: z.enum(["failover", "takeover"]).optional(),
  /** The hosts that had stopped responding at its start. */
  lostHosts: z.array(z.string()),
  /** When the replaced leader was back, and led beside its successor. */
  secondLeader: timeIntervalSchema.extend({ member: z.string() }).optional(),
  /** The data that was lost in it, and the crashes of leaders that ended by themselves. Absent if there are none. */
  events: z.array(findingSchema).optional(),
  /** The findings that resulted from the cause. */
  consequences: z.array(findingSchema),
  takeovers: z.array(
    z.object({
      fromMs: z.number(),
      member: z.string(),
      role: z.string(),
      before: z.object({ member: z.string(), gapMs: z.number() }).nullable(),
      /**
       * The time at which monitoring stopped, if the leader changed during a gap in monitoring. The gap lasted until
       * `fromMs`.
       */
      unwatchedFromMs: z.number().optional(),
    }),
  ),
  runs: z.array(runRecordSchema),
  /** What the incident's own page says of its cause and of lost data. Set in reports. */
  explanation: z
    .object({
      incidentId: z.string(),
      summary: z.array(messageSchema).optional(),
      causes: z.array(messageSchema),
      losses: z.array(messageSchema),
      loss: lossTotalSchema.optional(),
      /** The runs whose losses `loss` includes, also those that followed the outage. */
      runIds: z.array(z.string()).optional(),
    })
    .optional(),
});
export type Incident = z.infer<typeof incidentSchema>;

/** A summary of a cluster's health over a reporting period, based on the times when it was monitored. */
export const periodSummarySchema = timeIntervalSchema.extend({
  watchedMs: z.number(),
  levelMs: z.record(healthLevelSchema, z.number()),
  /** The time in which all clients were served, some were refused, and all were refused. */
  availableMs: z.number(),
  partialMs: z.number(),
  unavailableMs: z.number(),
  /** The part of the available time in which requests were slow. */
  slowMs: z.number(),
  /** The time of probable outages that were never confirmed. It counts against availability. */
  suspectedMs: z.number(),
  /** The remaining time in which the service was not known. It counts like time without monitoring. */
  blindMs: z.number(),
  /** The time in which a canary measured the service. For the rest, it is inferred from the polls. */
  measuredMs: z.number(),
  incidents: z.array(incidentSchema),
  /** The times in which an operator had stopped the cluster. They count towards no level. */
  stops: z.array(timeIntervalSchema.extend({ end: endSchema, operator: z.string(), at: z.number() })),
  /**
   * Interruptions caused and ended by planned work, such as the write pause of a switchover. They do not count as
   * incidents.
   */
  planned: z.array(incidentSchema),
  /** The record of service, from which every other figure of the period is taken. */
  levels: z.array(serviceIntervalSchema),
  /** The leader changes and recovery runs that happened outside any incident, such as planned work. */
  between: incidentSchema.pick({ takeovers: true, runs: true }),
  /**
   * The findings of this period that did not cause an incident, sorted by start time. An unconfirmed finding is
   * included only if it would have been critical once confirmed.
   */
  others: z.array(
    timeIntervalSchema.extend({
      finding: findingSchema,
      end: endSchema,
      times: z.number(),
      episodes: z.array(timeIntervalSchema),
      /** Set if a recovery's own steps caused the finding. Only the JSON report keeps it. */
      isRunEffect: z.boolean().optional(),
    }),
  ),
  /** Intervals in which the cluster was not monitored, ignoring short gaps. */
  unwatched: z.array(timeIntervalSchema),
});
export type PeriodSummary = z.infer<typeof periodSummarySchema>;
