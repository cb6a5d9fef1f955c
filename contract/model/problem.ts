// One thing that is wrong with a cluster. `main/monitor/problems` builds it, and everything else quotes it.
import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { findingIdentitySchema, healthLevelSchema, serviceSchema } from "./health";

/**
 * Why a problem sends no alert. `restart`: a server was shut down in order and may come back in a moment. `boot`: its host
 * has just returned. `aftermath`: its cause has just ended. The other kinds are declared work.
 */
export type HoldKind = "run" | "maintenance" | "handover" | "backup" | "restart" | "boot" | "aftermath";

const holdSchema = z.object({
  /** A `HoldKind`. Not an enum, so that a kind from a later version is accepted. */
  kind: z.string(),
  /** The work that explains the problem. Absent if the problem only follows a fault. */
  work: messageSchema.optional(),
});
export type Hold = z.infer<typeof holdSchema> & { readonly kind: HoldKind };

export const problemSchema = z.object({
  root: findingIdentitySchema,
  symptoms: z.array(findingIdentitySchema),
  /** The finding that its alert is named after: the root, unless only a symptom is critical. */
  headline: findingIdentitySchema,
  level: healthLevelSchema.exclude(["ok"]),
  startedAt: z.number(),
  /** What clients get because of this problem alone. */
  service: serviceSchema,
  /** The servers that are stopped, hung or unreadable as a part of it. */
  absentMembers: z.array(z.string()),
  heldBy: holdSchema.optional(),
  /** Set on the one problem that stands for a host with an unreadable server. */
  standsForHost: z.literal(true).optional(),
});
export type Problem = z.infer<typeof problemSchema>;
