import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { warningSchema } from "./warning";

/**
 * The result of planning one recovery without running it, as part of the preflight check. A recovery whose plan has no
 * blockers would work.
 */
const preflightCheckSchema = z.object({
  target: z.string(),
  /** The simulated outage; null if the plan was made for the cluster as it is. */
  scenario: messageSchema.nullable(),
  blockers: z.array(messageSchema),
  /** The plan's warnings, which may mention conditions that cannot be checked during planning. */
  warnings: z.array(warningSchema),
});
export type PreflightCheck = z.infer<typeof preflightCheckSchema>;

export const preflightStatusSchema = z.enum(["blocked", "partly", "would-work", "not-checked"]);
export type PreflightStatus = z.infer<typeof preflightStatusSchema>;

const preflightRecoverySchema = z.object({
  action: z.string(),
  status: preflightStatusSchema,
  checks: z.array(preflightCheckSchema),
  /**
   * Explanations that apply to the whole recovery and not to one target server: what blocks it on every target, or why
   * the preflight check skipped the recovery or some targets.
   */
  reasons: z.array(messageSchema),
});
export type RecoveryActionPreflightResult = z.infer<typeof preflightRecoverySchema>;

export const preflightSchema = z.object({
  clusterId: z.string(),
  name: z.string(),
  takenAt: z.number(),
  /**
   * Conditions that affect all recoveries, such as read-only mode or a cluster server that Evenkeel does not monitor.
   */
  problems: z.array(messageSchema),
  /** The preflight result for each recovery, worst status first. */
  recoveries: z.array(preflightRecoverySchema),
});
export type Preflight = z.infer<typeof preflightSchema>;

export function countPreflightResults({
  recoveries,
}: Preflight): Record<"wouldWork" | "blocked" | "notChecked", number> {
  const count = (...statuses: PreflightStatus[]): number =>
    recoveries.filter(({ status }) => statuses.includes(status)).length;
  return { wouldWork: count("would-work"), blocked: count("blocked", "partly"), notChecked: count("not-checked") };
}

/** Groups the preflight results of a recovery by blocking reason, listing the targets that each reason blocks. */
export function groupPreflightBlockers({ checks }: RecoveryActionPreflightResult) {
  const groups = new Map<string, { blocker: PreflightCheck["blockers"][number]; targets: Set<string> }>();
  for (const { target, blockers } of checks)
    for (const blocker of blockers) {
      const group = groups.get(JSON.stringify(blocker)) ?? { blocker, targets: new Set<string>() };
      groups.set(JSON.stringify(blocker), { blocker, targets: group.targets.add(target) });
    }
  return [...groups.values()].map(({ blocker, targets }) => ({ blocker, targets: [...targets] }));
}

/** Lists the targets for which the recovery passed every preflight check. */
export function listTargetsPassingPreflight({ checks }: RecoveryActionPreflightResult): readonly string[] {
  const blocked = new Set(checks.filter(({ blockers }) => blockers.length > 0).map(({ target }) => target));
  return [...new Set(checks.map(({ target }) => target))].filter((target) => !blocked.has(target));
}

/** Why failed requests on some servers can go unnoticed, and what would show them. */
export const blindSpotSchema = z.object({ problem: messageSchema, remedy: messageSchema });
export type BlindSpot = z.infer<typeof blindSpotSchema>;
