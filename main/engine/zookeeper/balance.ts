import type { Balance } from "../../../contract/model/balance";
import { sentence } from "../../../contract/i18n/message";
import { figureOf } from "../shared/figure-of";
import { shareOut } from "../shared/shares";
import { measuredFigure } from "./members";
import type { EnsembleSnapshot } from "./snapshot";

/** Clients do not rebalance after a rolling restart, so some skew in connections is normal. */
const connectionsTolerance = 1.5;
/** Skew is not meaningful with fewer connections than this. */
const fewConnections = 30;

/** Every server stores all the data, so only client load can be unbalanced. */
export function zookeeperBalance({ servers }: EnsembleSnapshot): readonly Balance[] {
  const connections = servers.reduce(
    (sum, { measured }) =>
      sum + (measured.kind === "value" ? (measured.value.number("num_alive_connections") ?? 0) : 0),
    0,
  );
  return [
    shareOut(
      "zookeeper/balance.connections",
      "count",
      servers,
      (server) => measuredFigure(server, "count", "num_alive_connections"),
      { tolerance: connections < fewConnections ? null : connectionsTolerance },
    ),
    shareOut("zookeeper/balance.watches", "count", servers, (server) => measuredFigure(server, "count", "watch_count")),
    shareOut("zookeeper/balance.packets", "per-second", servers, ({ since, measured }) =>
      figureOf(measured, "per-second", () => {
        if (since === null) return sentence("zookeeper/needs-two-readings");
        const received = since.grown("packets_received");
        return received === null ? sentence("zookeeper/not-measured") : received / since.seconds;
      }),
    ),
  ];
}
