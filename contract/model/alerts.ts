import { z } from "zod";
import { environmentSchema } from "./inventory";
import { sentenceSchema } from "../i18n/message";

export const channelKinds = [
  "webhook",
  "email",
  "slack",
  "dingtalk",
  "wecom",
  "feishu",
  "pagerduty",
  "alertmanager",
] as const;
export const channelKindSchema = z.enum(channelKinds);
export type ChannelKind = z.infer<typeof channelKindSchema>;

/** The levels at which a channel can start, most severe first. */
export const alertLevels = ["critical", "degraded", "unknown", "watch"] as const;
export const alertLevelSchema = z.enum(alertLevels);
export type AlertLevel = z.infer<typeof alertLevelSchema>;

/** `key` is the signing secret, or PagerDuty's routing key. */
export const secretFields = ["url", "key", "proxy"] as const;
export const secretFieldSchema = z.enum(secretFields);
export type SecretField = z.infer<typeof secretFieldSchema>;

/** Stands for a value that is in the operating system's key storage. */
export const inKeyStorage = "key-storage";

/** Which secrets each kind needs. A proxy is always optional. */
export const channelNeeds: Readonly<Record<ChannelKind, Record<"url" | "key", "required" | "optional" | "unused">>> = {
  webhook: { url: "required", key: "optional" },
  email: { url: "required", key: "unused" },
  slack: { url: "required", key: "unused" },
  dingtalk: { url: "required", key: "optional" },
  wecom: { url: "required", key: "unused" },
  feishu: { url: "required", key: "optional" },
  pagerduty: { url: "optional", key: "required" },
  alertmanager: { url: "required", key: "unused" },
};

export const channelNameSchema = z.string().regex(/^[\p{L}\p{N}][\p{L}\p{N} ._-]{0,63}$/u);

/**
 * `env:NAME`, `file:/path`, `credential:NAME` (systemd), `key-storage`, or a URL that holds no secret. In a request to save a channel it may
 * also be the secret itself, which then moves to the key storage. Empty if not set.
 */
const secretSourceSchema = z.string().max(4096);

export const channelSchema = z.object({
  name: channelNameSchema,
  kind: channelKindSchema,
  url: secretSourceSchema,
  key: secretSourceSchema,
  proxy: secretSourceSchema,
  /** The sender and the recipients of e-mail. */
  from: z.string().max(320),
  to: z.array(z.string().max(320)).max(100),
  minLevel: alertLevelSchema,
  /** Empty for all. */
  clusterIds: z.array(z.string().max(64)).max(10_000),
  /** Empty for all. */
  environments: z.array(environmentSchema),
  ignoresQuietHours: z.boolean(),
  /** 0 for no heartbeat. */
  heartbeatMinutes: z.number().int().min(0).max(10_080),
});
export type Channel = z.infer<typeof channelSchema>;

export const channelDefaults = {
  url: "",
  key: "",
  proxy: "",
  from: "",
  to: [],
  minLevel: "degraded",
  clusterIds: [],
  environments: [],
  ignoresQuietHours: false,
  heartbeatMinutes: 0,
} as const satisfies Omit<Channel, "name" | "kind">;

export const deliveryFailureSchema = z.object({ at: z.number(), reason: sentenceSchema });

export const channelStatusSchema = z.object({
  channel: channelSchema,
  queuedCount: z.number(),
  lastDeliveredAt: z.number().nullable(),
  /** Why the last attempt failed; null if it succeeded or there was none. */
  failure: deliveryFailureSchema.nullable(),
  /** Alerts that were given up, newest first. */
  dropped: z.array(deliveryFailureSchema.extend({ title: z.string(), count: z.number() })),
});
export type ChannelStatus = z.infer<typeof channelStatusSchema>;
