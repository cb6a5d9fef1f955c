import { z } from "zod";
import { findingCodeSchema } from "./health";
import { messageSchema } from "../i18n/message";

/** The kinds of automatic recovery. Kinds that cannot lose data come first. */
export const autoRecoveryKinds = ["fence", "start", "rejoin", "fail-over", "power-off"] as const;
export const autoRecoveryKindSchema = z.enum(autoRecoveryKinds);
export type AutoRecoveryKind = z.infer<typeof autoRecoveryKindSchema>;

/** The modes of an automatic recovery. `on` runs the recovery; `dry-run` only logs what would have been done. */
export const autoRecoveryModes = ["dry-run", "on"] as const;
export const autoRecoveryModeSchema = z.enum(autoRecoveryModes);

/** The automatic recoveries that the operator enabled for one cluster. Kinds that are not listed run only manually. */
export const autoRecoveryPolicySchema = z.partialRecord(autoRecoveryKindSchema, autoRecoveryModeSchema);
export type AutoRecoveryPolicy = z.infer<typeof autoRecoveryPolicySchema>;

/**
 * The allowed range of the countdown before an automatic recovery starts, during which the operator can cancel the
 * recovery. However short the countdown, another poll must confirm the problem before the recovery starts.
 */
export const autoRecoveryDelayBoundsSeconds = { least: 3, most: 600 } as const;
/** Clients wait for as long as the countdown lasts, and nobody cancels at night what they have allowed. */
export const defaultAutoRecoveryDelaySeconds = autoRecoveryDelayBoundsSeconds.least;
export const autoRecoveryDelaySecondsSchema = z
  .number()
  .int()
  .min(autoRecoveryDelayBoundsSeconds.least)
  .max(autoRecoveryDelayBoundsSeconds.most);

/**
 * The default lag up to which automatic failover is allowed: one PostgreSQL WAL segment (16 MiB). Patroni allows
 * only 1 MiB, but Evenkeel queries the leader and the replica at different instants, which can inflate the measured
 * lag.
 */
export const defaultMaxLagBytes = 16 * 2 ** 20;
export const greatestMaxLagBytes = 2 ** 40;
export const maxLagBytesSchema = z.number().int().min(0).max(greatestMaxLagBytes);

/**
 * Describes when a recovery may start automatically: the kind that the user must have enabled (`kind`), and the codes
 * of the problems that trigger the recovery (`answers`).
 */
export const autoRecoveryTriggerSchema = z.object({
  kind: autoRecoveryKindSchema,
  answers: z.array(findingCodeSchema),
});

/** An automatic recovery that will start unless the operator cancels it or the problem clears first. */
export const scheduledRecoverySchema = z.object({
  action: z.string(),
  target: z.string(),
  mode: autoRecoveryModeSchema,
  /** The start time, by this computer's clock. */
  startsAt: z.number(),
  /**
   * The reason why the scheduled recovery is on hold; null if nothing blocks it. A recovery on hold does not start,
   * even after its start time.
   */
  heldBy: messageSchema.nullable(),
});
export type ScheduledRecovery = z.infer<typeof scheduledRecoverySchema>;

/** One entry of the automatic recovery log, which records what ran, what did not, and why. */
export const autoRecoveryRecordSchema = z.object({
  at: z.number(),
  clusterId: z.string(),
  cluster: z.string(),
  action: z.string(),
  target: z.string(),
  /**
   * The logged event. `announced`: the recovery was scheduled. `began`: it started. `would`: it would have started, but
   * for dry-run mode. `held` and `refused`: it could not start yet. `over`: it was no longer needed. `stopped`: the
   * operator cancelled it.
   */
  what: z.enum(["announced", "began", "would", "held", "refused", "over", "stopped"]),
  reason: messageSchema.nullable(),
  /** Who cancelled the recovery, if an attached client did. */
  operator: z.string().optional(),
});
export type AutoRecoveryRecord = z.infer<typeof autoRecoveryRecordSchema>;

export const autoRecoveryStatusSchema = z.object({
  allowed: autoRecoveryPolicySchema,
  noticeSeconds: autoRecoveryDelaySecondsSchema.default(defaultAutoRecoveryDelaySeconds),
  maxLagBytes: maxLagBytesSchema.default(defaultMaxLagBytes),
  upcoming: scheduledRecoverySchema.nullable(),
  /** The most recent log entries, newest first. */
  records: z.array(autoRecoveryRecordSchema),
});
export type AutoRecoveryStatus = z.infer<typeof autoRecoveryStatusSchema>;
