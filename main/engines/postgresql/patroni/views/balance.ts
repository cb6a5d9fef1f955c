import type { ClusterLoadDistribution } from "../../../../../contract/model/balance";
import { distributeMetric } from "../../../shared/views/shares";
import { patroniMetrics } from "./metrics";
import type { PatroniSnapshot } from "../snapshot";

/** Compares the members' load. Every member holds all the data, and no spread of the load is wrong in itself. */
export function computePatroniBalance(snapshot: PatroniSnapshot): readonly ClusterLoadDistribution[] {
  return [
    distributeMetric("patroni/balance.connections", patroniMetrics.connections, snapshot.members, snapshot),
    distributeMetric("patroni/figure.transactions", patroniMetrics.transactions, snapshot.members, snapshot),
  ];
}
