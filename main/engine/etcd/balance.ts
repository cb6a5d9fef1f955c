import type { Balance } from "../../../contract/model/balance";
import { sentence } from "../../../contract/i18n/message";
import { figureOf } from "../shared/figure-of";
import { shareOut } from "../shared/shares";
import { sinceFigure } from "./members";
import type { EtcdSnapshot } from "./snapshot";

/**
 * Every member stores all keys, so only the client load can be unevenly distributed. These measures are informational.
 */
export function etcdBalance({ members }: EtcdSnapshot): readonly Balance[] {
  return [
    shareOut("etcd/balance.watchers", "count", members, ({ metrics }) =>
      figureOf(metrics, "count", ({ watchers }) => watchers ?? sentence("etcd/not-measured")),
    ),
    shareOut("etcd/balance.requests", "per-second", members, (member) =>
      sinceFigure(member, "per-second", (since) => since.requestsPerSecond),
    ),
    shareOut("etcd/balance.clientTraffic", "bytes-per-second", members, (member) =>
      sinceFigure(member, "bytes-per-second", (since) => since.clientSentBytesPerSecond),
    ),
  ];
}
