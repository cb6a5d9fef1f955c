import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import {
  createSource,
  type Metric,
  type MetricReader,
  type MetricTable,
  type Selector,
} from "../../shared/views/metric-table";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  notApplicable,
} from "../../shared/views/metric-values";
import type { BrokerPartitionCounts } from "../model/partitions";
import { getPartitionCounts, type KafkaSnapshot, type KafkaServer } from "../snapshot";
import { countBytesSentByBusiestInterface, countLogGrowthBytes, metricsSources } from "../reading/traffic";
import { computeRatePerSecond } from "../reading/usage";

export const keyMetrics = ["figure.messages", "column.waiting", "partitions/under-replicated", "partitions/offline"];

const fromUsage = createSource(({ usage }: KafkaServer) => usage);
const fromVersions = createSource(({ versions }: KafkaServer) => versions);
const fromOwnView = createSource(({ ownView }: KafkaServer) => ownView);
const fromEnds = createBrokerSource(({ ends }) => ends);
const fromTraffic = createBrokerSource(({ traffic }) => traffic);
const fromDirectories = createBrokerSource(({ directories }) => directories);
const fromLogSizes = createBrokerSource(({ directories }) => directories, "substitute");
const fromNetwork = createBrokerSource(({ network }) => network, "substitute");

export const kafkaMetrics = {
  leaders: { unit: "count", traits: ["featured"], read: countPartitions("leaders") },
  replicas: { unit: "count", read: countPartitions("replicas") },
  lacking: { unit: "count", read: countPartitions("lacking") },
  data: {
    unit: "bytes",
    traits: ["in-bytes", "featured"],
    read: fromDirectories((all) =>
      all.length === 0 ? notApplicable("kafka/no-broker") : all.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
    ),
  },
  messages: {
    unit: "per-second",
    traits: ["throughput", "workload", "in-per-second"],
    read: fromEnds((_, { messagesPerSecond }) => messagesPerSecond),
  },
  bytesIn: describeTraffic("inBytes"),
  bytesOut: describeTraffic("outBytes"),
  logGrowth: {
    unit: "bytes-per-second",
    traits: ["throughput"],
    read: fromLogSizes((_, one) =>
      computeRatePerSecond(one.previous?.directories, one.directories, countLogGrowthBytes),
    ),
  },
  networkSent: {
    unit: "bytes-per-second",
    traits: ["throughput"],
    read: fromNetwork((_, { previous, network }) =>
      computeRatePerSecond(previous?.network, network, countBytesSentByBusiestInterface),
    ),
  },
  diskReads: {
    unit: "bytes-per-second",
    read: fromUsage(
      ({ diskReadBytes }, { diskReadBytesPerSecond }) =>
        diskReadBytesPerSecond ?? createMessage(diskReadBytes === null ? "probe/not-told" : "kafka/needs-two-readings"),
    ),
  },
  openFiles: { unit: "count", traits: ["files"], read: fromUsage(({ openFiles }) => openFiles) },
  maxFiles: { unit: "count", traits: ["files-limit"], read: fromUsage(({ maxFiles }) => maxFiles) },
  version: { unit: "text", read: fromVersions(({ release }) => release) },
  epoch: { unit: "count", read: fromOwnView(({ epoch }) => epoch) },
} satisfies MetricTable<KafkaServer, KafkaSnapshot>;

/**
 * For the amounts and rates of a broker. One that has no source for its own counters of bytes in and out gets two
 * substitutes, which have other names because they measure something else.
 */
function createBrokerSource<T>(getReading: (server: KafkaServer) => Reading<T>, use?: "substitute") {
  const fromReading = createSource(getReading, "kafka/needs-two-readings");
  return (select: Selector<T, KafkaServer>): MetricReader<KafkaServer> =>
    (server, snapshot, unit) => {
      const { isBroker, metricsSource } = server.memberConfig.settings;
      const { id } = getReading(server).evidence;
      if (!isBroker) return createNotApplicableMetric(createMessage("kafka/no-broker"), id);
      if (use === "substitute" && metricsSources.includes(metricsSource))
        return createNotApplicableMetric(createMessage("kafka/has-metrics-source"), id);
      return fromReading(select)(server, snapshot, unit);
    };
}

function describeTraffic(counter: "inBytes" | "outBytes"): Metric<KafkaServer> {
  return {
    unit: "bytes-per-second",
    traits: ["throughput", "in-bytes-per-second", "featured"],
    read: fromTraffic((_, { previous, traffic }) =>
      computeRatePerSecond(previous?.traffic, traffic, (before, now) => now[counter] - before[counter]),
    ),
  };
}

/** The counts come from the cluster's metadata, so a broker that is down has them too. */
function countPartitions(what: keyof BrokerPartitionCounts): MetricReader<KafkaServer, KafkaSnapshot> {
  return ({ memberConfig, served, nodeId }, snapshot, unit) => {
    const { id } = served.evidence;
    const { layout } = snapshot;
    if (!memberConfig.settings.isBroker) return createNotApplicableMetric(createMessage("kafka/no-broker"), id);
    if (layout === null) return createMissingMetric(createMessage("kafka/partitions-untold"), id);
    return createMetricWithValue(getPartitionCounts(snapshot, nodeId)[what], unit, layout.from.layout.evidence.id);
  };
}
