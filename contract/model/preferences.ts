import { z } from "zod";
import { languageSchema } from "../i18n/message";

export const preferencesSchema = z.object({
  language: languageSchema,
  colours: z.enum(["light", "dark", "system"]),
  /** While true no recovery may start, whoever asks. */
  readOnly: z.boolean(),
  cycleSeconds: z.number().int().min(2).max(600),
  /** While true no recovery starts by itself, whatever was allowed of a cluster. Left out: false. */
  automaticOff: z.boolean().optional(),
  /** Left out: off. */
  debugLog: z.boolean().optional(),
  /** Whether the desktop calls a person when a cluster turns critical. Left out: yes. */
  notifies: z.boolean().optional(),
  /** Whether it is heard as well. Left out: no. */
  sounds: z.boolean().optional(),
  /** Minutes of the desktop's own day in which it calls nobody; they may span midnight. */
  quietHours: z
    .object({ fromMinute: z.number().int().min(0).max(1439), untilMinute: z.number().int().min(0).max(1439) })
    .optional(),
});
export type Preferences = z.infer<typeof preferencesSchema>;
export const standardPreferences: Preferences = { language: "en", colours: "system", readOnly: false, cycleSeconds: 5 };
