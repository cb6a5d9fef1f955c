import { listClusteredServers, hasQuorum, getMembership } from "./groups";
import type { MysqlSnapshot, MysqlServer } from "../snapshot";
import { measureIncrease } from "../views/metrics";

/** The default of `gcs.fc_limit`. */
const galeraQueueLimit = 16;

/** Lists the members whose appliers are so far behind that flow control holds up the cluster's writes. */
export function listSlowAppliers(snapshot: MysqlSnapshot): readonly MysqlServer[] {
  return listClusteredServers(snapshot)
    .filter(hasQuorum)
    .filter((server) => {
      const { kind, queueLength = null } = getMembership(server) ?? {};
      if (server.clustering === "group")
        return (queueLength ?? 0) > (server.lastState?.group?.flowControlQueueLength ?? Infinity);
      const hasAsked = (measureIncrease(server, ({ galera }) => galera?.flowControlSentCount)?.amount ?? 0) > 0;
      return hasAsked || (kind === "synced" && (queueLength ?? 0) > galeraQueueLimit);
    });
}
