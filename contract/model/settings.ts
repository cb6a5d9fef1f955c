import { z } from "zod";
import { settingValueSchema } from "./inventory";

/** One setting of a member. Its label is the message `<engine>/setting.<name>`. */
export const memberSettingSchema = z.object({
  name: z.string(),
  kind: z.enum(["text", "number", "flag"]),
  /** What counts; null where it is not known. */
  value: settingValueSchema.nullable(),
  /** What was found, or stands where nothing is found. */
  found: settingValueSchema.nullable(),
  /** A person set it in the place of what was found. */
  isChanged: z.boolean(),
});
export type MemberSetting = z.infer<typeof memberSettingSchema>;

export const memberSettingsSchema = z.object({
  member: z.string(),
  node: z.string(),
  settings: z.array(memberSettingSchema),
});
export type MemberSettings = z.infer<typeof memberSettingsSchema>;

/** By name; null goes back to what was found, and what is left out stays. */
export const settingsChangeSchema = z.record(z.string().max(64), settingValueSchema.nullable());
export type SettingsChange = z.infer<typeof settingsChangeSchema>;

/** One line of the record of what people changed of kept clusters; it stands before the change is made. */
export const clusterChangeSchema = z.object({
  at: z.number(),
  operator: z.string(),
  cluster: z.string(),
  /** A member for its settings, a host for its login, the cluster itself for its name and its end. */
  subject: z.string(),
  /** By name: before and after, as text; null for nothing. */
  changes: z.array(z.object({ name: z.string(), before: z.string().nullable(), after: z.string().nullable() })),
});
export type ClusterChange = z.infer<typeof clusterChangeSchema>;
