// The one timeline of what a cluster's clients got. `contract/logic/history/service-record.ts` builds it.
import { z } from "zod";
import { messageSchema } from "../../i18n/message";
import { healthLevelSchema, serviceSchema, timeRangeSchema } from "../health";
import { eventActivePeriodSchema } from "./event-history";

/** The evidence for an interval. */
const serviceBasisSchema = z.enum([
  /** The states that the servers reported at each poll. */
  "polls",
  /** The leader could not be read, and the other servers had lost it too. */
  "suspicion",
  /** A server could not be read, and the cluster or a failover then replaced it. */
  "replacement",
  /** The quick samples that a run took while it changed the leader. */
  "run",
  "counters",
  "log",
  "canary",
]);
export type ServiceBasis = z.infer<typeof serviceBasisSchema>;

const edgesSchema = eventActivePeriodSchema.omit({ told: true }).extend({
  /** The readings between which it began and ended. Absent if the edge was not observed. */
  fromRange: timeRangeSchema.optional(),
  untilRange: timeRangeSchema.optional(),
});

export const serviceIntervalSchema = edgesSchema.extend({
  level: healthLevelSchema,
  service: serviceSchema,
  basis: serviceBasisSchema,
  /** The work that explained every disruption. Null if one was unexplained, and absent if there was none. */
  plannedWork: messageSchema.nullable().optional(),
  /** Set while a canary wrote, and would have felt whatever refused clients. */
  isMeasured: z.literal(true).optional(),
  /** Set if only findings with times of their own made the level critical. They outlast what clients felt. */
  outlastsEffect: z.literal(true).optional(),
});
export type ServiceInterval = z.infer<typeof serviceIntervalSchema>;

/** Consecutive intervals in which clients got the same service, with all their evidence. */
export const serviceEpisodeSchema = edgesSchema.extend({ service: serviceSchema, bases: z.array(serviceBasisSchema) });
export type ServiceEpisode = z.infer<typeof serviceEpisodeSchema>;

/** The shortest and the longest that an outage can have lasted, given the times of the readings. */
export const lengthRangeSchema = z.object({ minMs: z.number(), maxMs: z.number() });
export type LengthRange = z.infer<typeof lengthRangeSchema>;
