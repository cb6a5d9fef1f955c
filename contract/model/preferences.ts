import { z } from "zod";
import { languageSchema } from "../i18n/message";
import { thresholdSettingSchema } from "./thresholds";

export const preferencesSchema = z.object({
  language: languageSchema,
  colours: z.enum(["light", "dark", "system"]),
  /** If true, no recovery may start, whether manual or automatic. */
  readOnly: z.boolean(),
  /** The same for the clusters of these environments, and for those with these IDs. */
  readOnlyEnvironments: z.array(z.string()).optional(),
  readOnlyClusters: z.array(z.string()).optional(),
  thresholds: z.array(thresholdSettingSchema).optional(),
  cycleSeconds: z.number().int().min(2).max(600),
  /** If true, no recovery starts automatically, regardless of each cluster's policy. The default is false. */
  automaticOff: z.boolean().optional(),
  /** If true, closing the window quits the app instead of leaving it in the tray. The default is false. */
  quitsOnClose: z.boolean().optional(),
  /** Enables debug logging. The default is false. */
  debugLog: z.boolean().optional(),
  /** Whether to show a system notification when a cluster becomes critical. The default is true. */
  notifies: z.boolean().optional(),
  /** Whether notifications also play a sound. The default is false. */
  sounds: z.boolean().optional(),
  /** The period without notifications, in minutes after local midnight. It may span midnight. */
  quietHours: z
    .object({ fromMinute: z.number().int().min(0).max(1439), untilMinute: z.number().int().min(0).max(1439) })
    .optional(),
});
export type Preferences = z.infer<typeof preferencesSchema>;
export const defaultPreferences: Preferences = { language: "en", colours: "system", readOnly: false, cycleSeconds: 5 };
