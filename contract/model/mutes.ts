import { z } from "zod";

/** A time in which a cluster calls nobody. It always has an end, and says why and by whose wish. */
export const muteSchema = z.object({
  clusterId: z.string(),
  fromMs: z.number(),
  untilMs: z.number(),
  operator: z.string(),
  /** Empty: the person only wanted to be reminded later. */
  reason: z.string(),
});
export type Mute = z.infer<typeof muteSchema>;
