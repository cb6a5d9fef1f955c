import type { ClusterLoadDistribution } from "../../../../contract/model/balance";
import { distributeMetric } from "../../shared/views/shares";
import { hiveMetrics } from "./metrics";
import { listOfKind, type HiveSnapshot } from "../snapshot";

/** Clients choose a server at random and then keep it, so no spread is called uneven. */
export function assessHiveBalance(snapshot: HiveSnapshot): readonly ClusterLoadDistribution[] {
  return (["hiveserver2", "metastore"] as const).flatMap((kind) => {
    const all = listOfKind(snapshot, kind);
    return all.length === 0 ? [] : distributeMetric(`hive/balance.${kind}`, hiveMetrics.connections, all, snapshot);
  });
}
