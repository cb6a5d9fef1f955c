import type { Balance } from "../../../contract/model/balance";
import type { Figure } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { figureOf, known } from "../shared/figure-of";
import { shareOut } from "../shared/shares";
import { activityFigure } from "./members";
import type { Server, ServersSnapshot } from "./snapshot";

/** Every server holds all the data, so only the load can be distributed. An uneven distribution is not a fault. */
export function postgresqlBalance({ servers }: ServersSnapshot): readonly Balance[] {
  return [
    shareOut("postgresql/balance.connections", "count", servers, (server) =>
      activityFigure(server, "count", (activity) => activity.connectionCount),
    ),
    shareOut("postgresql/balance.databaseBytes", "bytes", servers, (server) =>
      figureOf(server.sizes, "bytes", (sizes) => sizes.databaseBytes),
    ),
    shareOut("postgresql/balance.walRate", "bytes-per-second", servers, walRate),
  ];
}

function walRate(server: Server): Figure {
  const { id } = server.state.evidence;
  if (server.walBytesPerSecond !== null) return known(server.walBytesPerSecond, "bytes-per-second", id);
  return figureOf(server.state, "bytes-per-second", () => sentence("postgresql/needs-two-readings"));
}
