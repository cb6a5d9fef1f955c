import { z } from "zod";
import { evidenceIdSchema } from "./figure";
import { levelSchema } from "./health";
import { sentenceSchema } from "../i18n/message";

/** What may still fail before something is lost: a minimum over objects, counted on what is proven, not on what is configured. */
export const toleranceSchema = z.object({
  /** What would be lost, for example `postgresql/tolerance.failover-candidates`. */
  object: sentenceSchema,
  needs: z.number(),
  /** Null when the readings that would tell are missing. */
  has: z.number().nullable(),
  tolerates: z.number().nullable(),
  /** The failure domain that sets the minimum, or null. */
  limitingDomain: z.string().nullable(),
  evidence: z.array(evidenceIdSchema),
  /** Told beside the others, and not counted to how many may fail: another cluster tells it, or nothing can ever be spared. */
  isAside: z.literal(true).optional(),
});
export type Tolerance = z.infer<typeof toleranceSchema>;

/** What would follow if one server stopped now, as the cluster stands. */
export const ifGoneSchema = z.object({
  member: z.string(),
  /** `ok` where clients go on by themselves, `watch` where somebody has to act first, `critical` where nothing but its return helps. */
  level: levelSchema,
  outcome: sentenceSchema,
  /** Of one that leads: how long it would take, what would be lost, and what stands in the way. */
  notes: z.array(sentenceSchema).optional(),
  /** The recovery that would then be needed. */
  action: z.string().optional(),
  /** What that would lose now; left out where it is not known, and where only a person may start it. */
  lossBytes: z.number().optional(),
});
export type IfGone = z.infer<typeof ifGoneSchema>;

/** Pure. The members of which nothing but their own return would help. */
export function irreplaceable(all: readonly IfGone[]): readonly string[] {
  return all.filter(({ level }) => level === "critical").map(({ member }) => member);
}
