import { z } from "zod";
import { diskSchema } from "./disk";
import { evidenceIdSchema, observedMetricSchema, metricUnitSchema } from "./metric";
import { messageParamSchema, messageSchema } from "../i18n/message";
import { consequencesSchema } from "./consequence";
import { diagnosisSchema } from "./diagnosis";
import { breakdownSchema } from "./parts";
import { traitsSchema } from "./traits";

/**
 * The health level of a cluster, host or member. `unknown` means that required data could not be read, and is never
 * shown in green.
 */
export const healthLevelSchema = z.enum(["ok", "watch", "degraded", "critical", "unknown"]);
export type HealthLevel = z.infer<typeof healthLevelSchema>;

/** What a cluster's clients get: all are served, they are served slowly, some are refused, or all are. */
export const serviceSchema = z.enum(["all", "slow", "part", "none", "unknown"]);
export type Service = z.infer<typeof serviceSchema>;

/** The two readings between which something happened. */
export const timeRangeSchema = z.object({ earliestMs: z.number(), latestMs: z.number() });
export type TimeRange = z.infer<typeof timeRangeSchema>;

/** When clients felt a fault, by a server's counters or its log. `untilMs` is null while they still do. */
export const feltTimeSchema = z.object({
  basis: z.enum(["counters", "log"]),
  fromMs: z.number(),
  untilMs: z.number().nullable(),
  fromRange: timeRangeSchema.optional(),
  untilRange: timeRangeSchema.optional(),
  /** The newest line, if a log is the basis. */
  lastLineMs: z.number().optional(),
});
export type FeltTime = z.infer<typeof feltTimeSchema>;

/** A finding code has the form `<engine>/<Problem>`, for example `postgresql/NoPrimary`. */
export const findingCodeSchema = z.custom<`${string}/${string}`>(
  (value) => typeof value === "string" && value.includes("/"),
);
export type FindingCode = z.infer<typeof findingCodeSchema>;

const findingSubjectSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("cluster") }),
  z.object({ kind: z.literal("node"), node: z.string() }),
  z.object({ kind: z.literal("member"), member: z.string() }),
  /** The finding is about an object inside the cluster, such as a slot, a transaction or a partition. */
  z.object({ kind: z.literal("object"), object: z.string(), member: z.string() }),
]);
export type AffectedResource = z.infer<typeof findingSubjectSchema>;

/**
 * What a finding is about. A server's process is `stopped`, is `unresponsive` or has a `start-failure`. Findings about
 * `placement` count towards Balance, and those about `data` towards Consistency.
 */
const findingKindSchema = z.enum(["stopped", "unresponsive", "start-failure", "placement", "data", "other"]);
export type FindingKind = z.infer<typeof findingKindSchema>;

/** A finding is the same in two polls if its code and subject are. */
export const findingIdentitySchema = z.object({ code: findingCodeSchema, subject: findingSubjectSchema });
export type FindingIdentity = z.infer<typeof findingIdentitySchema>;

/**
 * How a server's process ended. `host-crashed`: its host started again without a shutdown. `pending`: the log is still
 * being read. `unknown`: neither the log nor the service manager says.
 */
export const exitKindSchema = z.enum([
  "orderly",
  "killed",
  "out-of-memory",
  "crashed",
  "host-crashed",
  "pending",
  "unknown",
]);
export type ExitKind = z.infer<typeof exitKindSchema>;

export const findingSchema = z.object({
  code: findingCodeSchema,
  /** Absent if no health rule raised it. Read it with `getFindingKind`. */
  kind: findingKindSchema.optional(),
  traits: traitsSchema.optional(),
  /** Read it with `leadsTo`. */
  consequences: consequencesSchema.optional(),
  level: healthLevelSchema.exclude(["ok"]),
  subject: findingSubjectSchema,
  facts: z.record(z.string(), messageParamSchema),
  /** The reason why the finding cannot be confirmed. Present only if the finding's level is `unknown`. */
  reason: messageSchema.optional(),
  /** Set on an unconfirmed finding that would be critical if confirmed, such as no server accepting writes. */
  mayBeCritical: z.literal(true).optional(),
  /**
   * Set on an unconfirmed finding about an unreachable host if the cluster's other hosts cannot reach that host either.
   * A real outage is then more likely than a network problem on this computer.
   */
  isCorroborated: z.literal(true).optional(),
  /** Says which limit gave the finding its level, if users can change that limit. */
  threshold: messageSchema.optional(),
  evidence: z.array(evidenceIdSchema),
  /** Since when this process has seen the finding in every poll, by this computer's clock. Holds and rules count from here. */
  firstSeenAt: z.number(),
  /** Set if it stood before Evenkeel was last started. It is only shown; read it with `getStandingSinceMs`. */
  standingSince: z.number().optional(),
  /** For a finding that opens and ends later than clients feel it. The record of service takes these times instead. */
  felt: feltTimeSchema.optional(),
  /** The finding whose symptom this is, or null for the root of a problem. Absent until the problems are built. */
  causedBy: findingIdentitySchema.nullable().optional(),
  /** The code of the cause, if this finding says nothing beyond it. Scripts get every finding that has none. */
  explainedBy: findingCodeSchema.nullable(),
  /** For a server that is stopped or has crashed. */
  exit: exitKindSchema.optional(),
  /** For lost data whose size is known. It is a lower bound. */
  lostAmount: z.object({ count: z.number(), unit: z.enum(["transactions", "keys", "bytes", "messages"]) }).optional(),
  /** Set while work that is on course explains the finding. It then raises no alert. */
  expected: z.object({ during: z.enum(["run", "maintenance", "handover", "backup"]), work: messageSchema }).optional(),
  /** The largest parts of its total, as far as the poll shows them. Read it with `listBreakdowns`. */
  parts: z.array(breakdownSchema).optional(),
  /** The result of the finding's last investigation. Read it with `getDiagnosis`. */
  diagnosis: diagnosisSchema.optional(),
  /** Set while its first investigation is queued or running, for as long as advice waits for that. */
  isInvestigating: z.literal(true).optional(),
  /** Set in a command that polls once, until it asks for the finding's investigation. */
  isUninvestigated: z.literal(true).optional(),
});
export type Finding = z.infer<typeof findingSchema>;

/** The maximum number of raw server responses that are shown and stored as evidence for one finding. */
export const maxEvidencePerFinding = 6;

/** Whether a host can be reached from this computer. An unreachable host is not necessarily down. */
export const reachabilitySchema = z.discriminatedUnion("state", [
  z.object({
    state: z.literal("reachable"),
    roundTripMs: z.number(),
    /**
     * The expiry time of the SSH certificate used to reach the host, by this computer's clock. Null if no certificate
     * was used or the expiry is unknown.
     */
    certifiedUntil: z.number().nullable().default(null),
  }),
  z.object({ state: z.literal("connecting") }),
  z.object({
    state: z.literal("unreachable"),
    reason: messageSchema,
    since: z.number(),
    /** Set if the host stopped answering on an open connection, as after a power cut. */
    fellSilent: z.literal(true).optional(),
  }),
]);
export type Reachability = z.infer<typeof reachabilitySchema>;

/**
 * A named metric of a server or host. `name` is the message code of its label. Metrics are shown in the order in which
 * the engine lists them.
 */
const namedMetricSchema = z.object({
  name: z.string(),
  figure: observedMetricSchema,
  /** Set if the metric should be charted over time. The value is the unit of the chart. */
  charted: metricUnitSchema.optional(),
  /**
   * The smallest increase over the metric's usual value that counts as an anomaly, in the metric's unit. Set only for
   * metrics where higher values are worse.
   */
  notableRise: z.number().optional(),
  /** Set if the metric is the used fraction of a capacity, where 1 means full. */
  fillsUp: z.literal(true).optional(),
});
export type NamedMetric = z.infer<typeof namedMetricSchema>;

export const hostHealthAndMetricsSchema = z.object({
  node: z.string(),
  address: z.string(),
  level: healthLevelSchema,
  reachability: reachabilitySchema,
  /**
   * Which SSH client (built-in or system `ssh`) was used for the current connection or the last attempt, and why. Null
   * before the first attempt.
   */
  transport: z.object({ how: messageSchema, isOpen: z.boolean() }).nullable(),
  figures: z.array(namedMetricSchema),
  /** The largest file systems. Absent if none could be read. */
  disks: z.array(diskSchema).optional(),
});
export type HostHealthAndMetrics = z.infer<typeof hostHealthAndMetricsSchema>;

export const memberHealthAndMetricsSchema = z.object({
  member: z.string(),
  node: z.string(),
  level: healthLevelSchema,
  /**
   * The server's current role as a message code, such as `postgresql/role.primary`. The state is `missing` if the role
   * could not be read.
   */
  role: observedMetricSchema,
  roleTraits: traitsSchema.optional(),
  /** True while the cluster counts on this server for a part of the requests. */
  isAwaited: z.boolean().optional(),
  figures: z.array(namedMetricSchema),
  /** The leader's role that it had before it stopped or became unreadable. */
  lastLeaderRole: z.string().optional(),
  /** The replication lag at the last poll that could measure it. Absent while it can be measured. */
  lastLag: z.object({ bytes: z.number(), ms: z.number().nullable(), atMs: z.number() }).optional(),
});
export type MemberHealthAndMetrics = z.infer<typeof memberHealthAndMetricsSchema>;
