import type { SettingFields, MemberConfig } from "../../api/member";
import { redisServerSettings } from "../server/settings";

export const replicationSettings = {
  ...redisServerSettings,
  /** The `address:port` at which the other servers reach this one. */
  announced: { kind: "text", default: null },
  /** All addresses of the server's host, separated by spaces. */
  addresses: { kind: "text", default: "" },

  /**
   * The host name of this replica's master and the IP address that discovery resolved the name to, in the form
   * `name:port=address:port`. Evenkeel saves this pair because it cannot read the master's IP address while the
   * replication link is down.
   */
  resolvedMaster: { kind: "text", default: "" },
} as const satisfies SettingFields;

export type ReplicationMemberConfig = MemberConfig<typeof replicationSettings>;
