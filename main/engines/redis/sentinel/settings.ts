import type { SettingFields, MemberConfig } from "../../api/member";
import { redisServerSettings } from "../server/settings";

/** The settings of one data server or sentinel, filled in by discovery. */
export const redisSentinelSettings = {
  ...redisServerSettings,
  /** The type of member: `data` for a Redis server or `sentinel` for a sentinel. */
  kind: { kind: "text", default: null },
  /** The name under which the sentinels monitor the master, for example `mymaster`. */
  masterName: { kind: "text", default: null },
  /** The `address:port` by which the sentinels know this member. */
  announced: { kind: "text", default: null },
  /** Discovery sets this if only sudo can read a sentinel's file, so that a poll never tries a sudo that is refused. */
  readsConfigWithSudo: { kind: "flag", default: false },
} as const satisfies SettingFields;

export type SentinelMemberConfig = MemberConfig<typeof redisSentinelSettings>;
