import type { SettingFields, MemberConfig } from "../../api/member";
import { redisServerSettings } from "../server/settings";

/** The settings of one Redis Cluster server, filled in by discovery. */
export const redisClusterSettings = {
  ...redisServerSettings,
  /** The cluster node ID saved by discovery. It identifies the server when the server is not responding. */
  nodeId: { kind: "text", default: null },
} as const satisfies SettingFields;

export type RedisClusterMemberConfig = MemberConfig<typeof redisClusterSettings>;
