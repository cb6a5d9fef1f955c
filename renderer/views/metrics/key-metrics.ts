import { readNumber } from "../../../contract/logic/balance-limits";
import type { Metric } from "../../../contract/logic/metrics";

/** The key metrics of each engine, as metric ID suffixes. Engines that are not listed use `commonKeys`. */
const keys: Readonly<Record<string, readonly string[]>> = {
  postgresql: ["figure.lagBytes", "figure.connections", "figure.longestTransaction"],
  patroni: ["figure.lag", "figure.connections", "figure.lockWaits"],
  etcd: ["figure.requests", "figure.quotaUsed", "figure.fsync"],
  zookeeper: ["figure.latency", "figure.waiting", "figure.connections"],
  kafka: ["figure.messages", "column.waiting", "partitions/under-replicated", "partitions/offline"],
  cassandra: ["figure.requests", "figure.compactionsWaiting", "figure.load"],
  hdfs: ["figure.used", "blocks/under-replicated", "blocks/missing", "figure.callTime"],
  yarn: ["figure.memoryUsed", "figure.running", "figure.applicationsWaiting", "figure.nodeManagers"],
};
const commonKeys = ["figure.commandRate", "figure.usedMemory", "figure.lagBytes", "figure.clients"];
const hostKeys = ["linux/figure.cpu", "linux/figure.fullestDisk"];

function pick(metrics: readonly Metric[], ends: readonly string[]): readonly Metric[] {
  return ends.flatMap((end) => metrics.find(({ id }) => id.endsWith(end)) ?? []);
}

export function pickKeyMetrics(engine: string, metrics: readonly Metric[]): readonly Metric[] {
  const own = metrics.filter(({ group }) => group !== "hosts");
  const named = pick(own, keys[engine] ?? commonKeys);
  const first = named.length > 0 ? named : own.filter(({ group }) => group === "servers").slice(0, 3);
  return [...first, ...pick(metrics, hostKeys)];
}

/** Returns the metric that best shows replica or consumer lag. */
export function pickLagMetric(metrics: readonly Metric[]): Metric | undefined {
  return pick(metrics, [
    "figure.lagBytes",
    "patroni/figure.lag",
    "kafka/column.waiting",
    "etcd/column.behind",
    "zookeeper/column.behind",
    "/under-replicated",
    "figure.hintFiles",
  ])[0];
}

/** Matches the metrics that are summarised as a total over all servers instead of the highest value. */
const additive = /figure\.(?:messages|requests|commandRate|connections|clients|load)$/;

export interface MetricSummary {
  /** Null if no server has a value. */
  readonly value: number | null;
  readonly isTotal: boolean;
  /** The name of the server or other subject with the highest value. */
  readonly subject: string;
  readonly unreadCount: number;
}

export function summarizeMetric({ id, lines }: Metric): MetricSummary {
  const values = lines
    .flatMap(({ subject, figure }) => {
      const value = readNumber(figure);
      return value === null ? [] : [{ subject, value }];
    })
    .sort((one, other) => other.value - one.value);
  const [highest] = values;
  const isTotal = additive.test(id);
  return {
    value: highest === undefined ? null : isTotal ? values.reduce((sum, { value }) => sum + value, 0) : highest.value,
    isTotal,
    subject: highest?.subject ?? "",
    unreadCount: lines.filter(({ figure }) => figure.state === "missing").length,
  };
}
