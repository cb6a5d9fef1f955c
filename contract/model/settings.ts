import { z } from "zod";
import { settingValueSchema } from "./inventory";

/** One setting of a member. Its label is the message `<engine>/setting.<name>`. */
const memberSettingSchema = z.object({
  name: z.string(),
  kind: z.enum(["text", "number", "flag"]),
  /** The effective value; null if it is unknown. */
  value: settingValueSchema.nullable(),
  /** The discovered value, or the default if none was discovered. */
  found: settingValueSchema.nullable(),
  /** True if the user has overridden the discovered value. */
  isChanged: z.boolean(),
});
export type MemberSetting = z.infer<typeof memberSettingSchema>;

export const memberSettingsSchema = z.object({
  member: z.string(),
  node: z.string(),
  settings: z.array(memberSettingSchema),
});
export type MemberSettings = z.infer<typeof memberSettingsSchema>;

/** New values by setting name. Null restores the discovered value; omitted settings are unchanged. */
export const settingsChangeSchema = z.record(z.string().max(64), settingValueSchema.nullable());
export type SettingsChange = z.infer<typeof settingsChangeSchema>;

/** One entry of the audit log of changes to saved clusters. It is written before the change is applied. */
export const clusterChangeAuditEntrySchema = z.object({
  at: z.number(),
  operator: z.string(),
  cluster: z.string(),
  /**
   * The name of what was changed: the server for a settings change, the host for a login change, or the cluster for a
   * rename or removal.
   */
  subject: z.string(),
  /** The old and new value of each changed field as text; null if unset. */
  changes: z.array(z.object({ name: z.string(), before: z.string().nullable(), after: z.string().nullable() })),
});
export type ClusterChangeAuditEntry = z.infer<typeof clusterChangeAuditEntrySchema>;
