import { z } from "zod";
import { freeTextSchema } from "./free-text";

/** A period during which a cluster triggers no alerts. It always has an end time and records who set it and why. */
export const muteSchema = z.object({
  clusterId: z.string(),
  fromMs: z.number(),
  untilMs: z.number(),
  operator: z.string(),
  /** Why the operator muted the cluster; empty if the alert was only snoozed. */
  reason: freeTextSchema,
});
export type Mute = z.infer<typeof muteSchema>;
