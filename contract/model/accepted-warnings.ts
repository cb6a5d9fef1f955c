import { z } from "zod";
import { freeTextSchema } from "./free-text";
import { messageSchema } from "../i18n/message";

/** The keys of an acceptance that every version stores, and that views show beside its subject. */
export const acceptedWarningSchema = z.object({
  /** The subject, from `getFindingSubjectKey` or `buildSubjectKey`. */
  key: z.string(),
  /** The subject's name on the command line. */
  code: z.string(),
  /** Empty if a command that needs no reason gave none. */
  reason: freeTextSchema,
  /** Empty for the dismissals of earlier versions, which recorded no operator and no time. */
  operator: z.string(),
  at: z.number(),
  /** Null if it does not expire. */
  untilMs: z.number().nullable(),
});

/** An operator's decision to live with a finding, a risk or a difference between settings. */
export const acceptanceSchema = acceptedWarningSchema.extend({
  /** Absent in the records of earlier versions. */
  title: messageSchema.optional(),
  /** The digests of what the subject rested on. If absent, the subject is accepted whatever it rests on. */
  covers: z.array(z.string()).optional(),
});
export type Acceptance = z.infer<typeof acceptanceSchema>;

export type AcceptanceTerms = Pick<Acceptance, "reason" | "operator" | "at" | "untilMs">;
