import type { RedisLogin } from "../../../../../remote/probe/probe";
import type { RoutingSettings } from "../../../../shared/client-routing/settings";
import type { Address } from "../../model/address";
import type { RedisServer } from "../../model/server";
import { getRedisLogin } from "../../settings";

export interface CanaryMember {
  readonly server: RedisServer;
  /** Where other hosts reach it. */
  readonly address: Address;
}

/** One set of data with one master. Without Redis Cluster there is only one. */
export interface CanaryShard {
  readonly key: string;
  /** The canary's keys that the master may hold. A resharding can bring it those of other shards. */
  readonly possibleKeys: readonly string[];
  /** The server to which clients are sent, whether or not it answers. */
  readonly master: RedisServer | null;
  readonly members: readonly CanaryMember[];
}

/** What an engine says of one snapshot. `follower`: every server replicates from outside the cluster. */
export type CanaryLayout = readonly CanaryShard[] | "two-masters" | "follower";

/** ACL users are not replicated, so the canary has no account of its own. */
export function getCanaryLogin({ memberConfig }: RedisServer): RedisLogin {
  const login = getRedisLogin(memberConfig);
  const { clientUser = "" } = memberConfig.settings as Partial<RoutingSettings>;
  return { ...login, user: clientUser || login.user };
}
