import type { Balance } from "../../../contract/model/balance";
import { sentence } from "../../../contract/i18n/message";
import { rate, told } from "../shared/redis-server/figures";
import { shareOut } from "../shared/shares";
import type { SentinelSnapshot } from "./snapshot";

/** Every data server holds the whole dataset, so only client connections and command load can be uneven. */
export function redisSentinelBalance({ data }: SentinelSnapshot): readonly Balance[] {
  const none = sentence("probe/not-told");
  return [
    shareOut("redis-sentinel/balance.clients", "count", data, (one) =>
      told(one, "count", none, ({ clients }) => clients.connected),
    ),
    shareOut("redis-sentinel/balance.commandRate", "per-second", data, (one) =>
      rate(one, "per-second", ({ statistics }) => statistics.commands),
    ),
  ];
}
