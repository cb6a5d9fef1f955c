// What the client check has found, and its settings. See docs/failover.md.
import { z } from "zod";
import { messageSchema } from "../i18n/message";

export const canaryIntervalSecondsSchema = z.number().int().min(1).max(60);

export const defaultQueryLimitMs = 5_000;

export const clientQuerySchema = z.object({
  statement: z.string().min(1).max(4_000),
  user: z.string().min(1).max(255),
  /** Empty for the account's default. */
  database: z.string().max(255),
  timeLimitMs: z.number().int().min(100).max(30_000),
});
export type ClientQuery = z.infer<typeof clientQuerySchema>;

/** What a user may set. The approval of a canary is no setting, so a configuration file cannot carry it. */
export const clientCheckSettingsSchema = z.object({
  /** False holds back an approved canary. True says that one is wanted, and starts none. */
  wantsCanary: z.boolean().optional(),
  canaryIntervalSeconds: canaryIntervalSecondsSchema.optional(),
  query: clientQuerySchema.optional(),
});
export type ClientCheckSettings = z.infer<typeof clientCheckSettingsSchema>;

/** The run that installed a cluster's canary. */
export const canaryApprovalSchema = z.object({ runId: z.string(), operator: z.string(), approvedAt: z.number() });

/** A time in which the canary's writes were not acknowledged. `part` means that those to another shard were. */
export const writePauseSchema = z.object({
  fromMs: z.number(),
  untilMs: z.number(),
  service: z.enum(["none", "part"]),
});
export type WritePause = z.infer<typeof writePauseSchema>;

export const canaryStatusSchema = z.object({
  /**
   * Only `writing` and `failing` are measurements. `unknown`: Evenkeel's own connections are at fault. `unusable`: the
   * canary's account or object is. `suspended`: a write could do harm, or is not allowed.
   */
  state: z.enum(["writing", "failing", "unknown", "unusable", "suspended"]),
  /** Why it is not writing. */
  reason: messageSchema.nullable(),
  intervalMs: z.number(),
  /** The median of the latest writes, over SSH. */
  latencyMs: z.number().nullable(),
  /** The client address through which it writes. Null if it connects to the servers. */
  address: z.string().nullable(),
  /** How old the newest write on each replica was, beside the newest acknowledged one. Null if it could not be read. */
  lags: z.array(z.object({ member: z.string(), lagMs: z.number().nullable(), reason: messageSchema.optional() })),
  /** The pause that lasts. */
  failure: writePauseSchema.nullable(),
  /** That one, and those that have ended in the last minutes. */
  pauses: z.array(writePauseSchema),
});
export type CanaryStatus = z.infer<typeof canaryStatusSchema>;

export const queryStatusSchema = z.object({
  state: z.enum(["ok", "failing", "unknown"]),
  reason: messageSchema.nullable(),
  user: z.string(),
  tookMs: z.number().nullable(),
});
export type QueryStatus = z.infer<typeof queryStatusSchema>;

export const clientCheckSchema = z.object({
  /** The servers that take clients, by what the last test found. `untried` ones were never open to the other hosts. */
  connect: z.object({ open: z.array(z.string()), closed: z.array(z.string()), untried: z.array(z.string()) }),
  /** Which deeper checks the engine has. */
  depths: z.array(z.enum(["canary", "query"])),
  canary: canaryStatusSchema.optional(),
  query: queryStatusSchema.optional(),
});
export type ClientCheckStatus = z.infer<typeof clientCheckSchema>;
