import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { extractMetric } from "../../shared/views/metric-values";
import { computeDistributionAcrossMembers } from "../../shared/views/shares";
import { getRateMetric } from "./members";
import type { MysqlSnapshot } from "../snapshot";

/** Compares the servers' load. Every server holds all the data, and no spread of the load is wrong in itself. */
export function computeMysqlBalance({ servers }: MysqlSnapshot): readonly ClusterLoadDistribution[] {
  return [
    computeDistributionAcrossMembers("mysql/balance.connections", "count", servers, ({ status }) =>
      extractMetric(status, "count", ({ connectionCount }) => connectionCount),
    ),
    computeDistributionAcrossMembers("mysql/balance.requests", "per-second", servers, (server) =>
      getRateMetric(server, ({ queryCount }) => queryCount),
    ),
  ];
}
