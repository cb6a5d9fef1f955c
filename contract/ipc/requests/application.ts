import { z } from "zod";
import { alertChannelSchema, alertChannelStatusSchema } from "../../model/alerts";
import { corruptFileSchema } from "../../model/corrupt-file";
import { trayAndAutostartStatusSchema } from "../../model/desktop";
import { engineDescriptionSchema } from "../../model/inventory";
import { preferencesSchema } from "../../model/preferences";
import { catalogueSchema, languageSchema, messageSchema } from "../../i18n/message";
import { serverAddressSchema, serverLinkSchema } from "../../model/ssh/server";
import { clusterId, defineRequest, voidSchema } from "./define";
import { environments } from "../../model/choices";
import { thresholdNames } from "../../model/thresholds";

const channelName = z.object({ name: z.string().max(255) }).strict();

export const applicationRequests = {
  "about:read": defineRequest(() => [
    voidSchema,
    z.object({ version: z.string(), electron: z.string(), engines: z.array(engineDescriptionSchema) }),
  ]),
  /**
   * With `prefixes`, returns only the messages whose codes begin with one of them and a slash. `isForFirstPage` may
   * leave out the engines that no saved cluster uses, and does not wait for them to load.
   */
  "catalogue:read": defineRequest(() => [
    z
      .object({
        language: languageSchema,
        prefixes: z.array(z.string()).optional(),
        isForFirstPage: z.boolean().optional(),
      })
      .strict(),
    catalogueSchema,
  ]),
  "preferences:read": defineRequest(() => [voidSchema, preferencesSchema]),
  /** Leaves the read-only environments and clusters alone. They have requests of their own. */
  "preferences:write": defineRequest(() => [preferencesSchema.strict(), preferencesSchema]),
  /** Without a cluster, for all clusters. Null limits remove the setting. */
  "thresholds:write": defineRequest(() => [
    z
      .object({
        name: z.enum(thresholdNames),
        clusterId: z.string().max(64).nullable(),
        limits: z.string().max(100).nullable(),
      })
      .strict(),
    preferencesSchema,
  ]),
  "read-only:set-cluster": defineRequest(() => [clusterId.extend({ isOn: z.boolean() }), preferencesSchema]),
  "read-only:set-environment": defineRequest(() => [
    z.object({ environment: z.enum(environments), isOn: z.boolean() }).strict(),
    preferencesSchema,
  ]),
  /** Returns null if the window works on its own data. */
  "server:read": defineRequest(() => [voidSchema, serverLinkSchema.nullable()]),
  "server:choose": defineRequest(() => [z.object({ server: serverAddressSchema.nullable() }).strict(), voidSchema]),
  "desktop:read": defineRequest(() => [voidSchema, trayAndAutostartStatusSchema]),
  "desktop:start-at-login": defineRequest(() => [
    z.object({ isOn: z.boolean() }).strict(),
    trayAndAutostartStatusSchema,
  ]),
  /** Shows a test system notification. The `notification:settled` event reports whether it was shown. */
  "desktop:test-notification": defineRequest(() => [voidSchema, voidSchema]),

  "alerts:list": defineRequest(() => [voidSchema, z.array(alertChannelStatusSchema)]),
  /** Saves an alert channel. Fails if a channel with the same name exists, unless `replace` is set. */
  "alerts:save": defineRequest(() => [
    z.object({ channel: alertChannelSchema.strict(), replace: z.boolean() }).strict(),
    z.array(alertChannelStatusSchema),
  ]),
  "alerts:remove": defineRequest(() => [channelName, z.array(alertChannelStatusSchema)]),
  "alerts:test": defineRequest(() => [
    channelName.extend({ sendsReport: z.literal(true).optional() }),
    z.object({ problem: messageSchema.nullable() }),
  ]),

  "damage:read": defineRequest(() => [voidSchema, z.array(corruptFileSchema)]),
  "damage:acknowledge": defineRequest(() => [
    z.object({ damageId: z.string().max(300) }).strict(),
    z.array(corruptFileSchema),
  ]),
  /** Saves diagnostics to attach to a bug report. Returns null if the user cancelled the save dialog. */
  "diagnostics:save": defineRequest(() => [voidSchema, z.object({ path: z.string() }).nullable()]),
} as const;
