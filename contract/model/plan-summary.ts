import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { riskSchema } from "./recovery";

/** What a viewer may know of a plan. It has no command, and no ID or fingerprint with which to approve it. */
export const planSummarySchema = z.discriminatedUnion("state", [
  z.object({
    state: z.literal("planned"),
    risk: riskSchema,
    facts: z.array(z.object({ name: messageSchema, answer: messageSchema, detail: messageSchema.nullable() })),
    steps: z.array(z.object({ title: messageSchema, node: z.string() })),
    warnings: z.array(messageSchema),
  }),
  z.object({ state: z.literal("refused"), objections: z.array(messageSchema) }),
]);
export type PlanSummary = z.infer<typeof planSummarySchema>;
