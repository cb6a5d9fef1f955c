import type { Part } from "../../../../contract/model/parts";
import type { ServerMetrics } from "../reading/probes";

/** From 3.6, a server keeps the sizes of its reads and writes for each top-level znode, as in `sum_tasks_write_per_namespace`. */
export function listNamespaceBytes(metrics: ServerMetrics, figure: "sum" | "max", use: "read" | "write"): Part[] {
  return (metrics.usedNamespaces ?? []).map((name) => ({
    name: `/${name}`,
    amount: metrics.number(`${figure}_${name}_${use}_per_namespace`) ?? 0,
  }));
}
