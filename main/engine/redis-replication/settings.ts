import type { SettingFields, Site } from "../engine";
import { redisServerSettings } from "../shared/redis-server/settings";

export const replicationSettings = {
  ...redisServerSettings,
  /** The `address:port` at which the other servers reach this one. */
  announced: { kind: "text", default: null },
  /** All addresses of its host, separated by spaces. */
  addresses: { kind: "text", default: "" },
  /** Empty if the server was started without one. */
  configFile: { kind: "text", default: "" },
  /** `name:port=address:port`: where its master's host name led at discovery. A broken link no longer reveals that. */
  resolvedMaster: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type ReplicationSite = Site<typeof replicationSettings>;
