import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { planSchema } from "./recovery";

/** Both halves of a rehearsal. The commands of the second depend on what the first leaves, so it is planned at its turn. */
export const rehearsalPlanSchema = z.object({
  out: planSchema,
  from: z.string(),
  /** Null if the cluster chooses the successor. */
  to: z.string().nullable(),
  back: z.object({
    summary: z.array(messageSchema),
    /** The first half's steps with the two members exchanged. Empty if the cluster chooses the successor. */
    steps: z.array(messageSchema),
    /** False if the cluster may choose another member than `from`. */
    isCertain: z.boolean(),
  }),
  /** The address through which the interruptions are measured. */
  clientAddress: z.string().nullable(),
  hasCanary: z.literal(true).optional(),
  /** Differs from that of `out`, so that the approval of a switchover starts no rehearsal. */
  fingerprint: z.string(),
});
export type RehearsalPlan = z.infer<typeof rehearsalPlanSchema>;

export const rehearsalResponseSchema = z.discriminatedUnion("state", [
  z.object({ state: z.literal("planned"), plan: rehearsalPlanSchema }),
  z.object({ state: z.literal("refused"), objections: z.array(messageSchema) }),
]);
export type RehearsalResponse = z.infer<typeof rehearsalResponseSchema>;
