import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { distributeMetric } from "../../shared/views/shares";
import { mysqlMetrics } from "./metrics";
import type { MysqlSnapshot } from "../snapshot";

/** Compares the servers' load. Every server holds all the data, and no spread of the load is wrong in itself. */
export function computeMysqlBalance(snapshot: MysqlSnapshot): readonly ClusterLoadDistribution[] {
  return [
    distributeMetric("mysql/balance.connections", mysqlMetrics.connections, snapshot.servers, snapshot),
    distributeMetric("mysql/balance.requests", mysqlMetrics.requests, snapshot.servers, snapshot),
  ];
}
