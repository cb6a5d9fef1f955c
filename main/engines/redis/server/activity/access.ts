import type { ClientAccess } from "../../../../../contract/model/client-access";
import { getCounterIncrease, getServerInfo, type RedisServer } from "../model/server";
import { sumTotals, type CommandTotals } from "./commands";

/** ACL LOG would name the accounts, but also whatever a client sent in place of one. So refusals are only counted, from Redis 6.2. */
export function describeRedisAccess(server: RedisServer, recent: readonly CommandTotals[]): ClientAccess {
  const errors = getServerInfo(server)?.statistics.errors ?? null;
  const anonymousCount = getCounterIncrease(server, ({ statistics }) => statistics.errors?.["NOAUTH"] ?? 0) ?? 0;
  return {
    admittedShare:
      1 - Math.min(anonymousCount, sumTotals(recent, "failed")) / Math.max(1, sumTotals(recent, "requests")),
    refusedCount: errors === null ? undefined : (errors["WRONGPASS"] ?? 0) + (errors["NOAUTH"] ?? 0),
  };
}
