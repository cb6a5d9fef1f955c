import type { ObservedMetric } from "../../../../contract/model/metric";
import type { NamedMetric } from "../../../../contract/model/health";
import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { EngineMember } from "../../api/member";
import {
  extractMetric,
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  createNotApplicableValue,
} from "../../shared/views/metric-values";
import type { BrokerPartitionCounts } from "../partitions";
import { getPartitionCounts, type KafkaSnapshot, type KafkaServer } from "../snapshot";
import { countBytesSentByBusiestInterface, countLogGrowthBytes, metricsSources } from "./traffic";
import { computeRatePerSecond } from "./usage";
import { buildRoleMetric } from "../../shared/views/role-metric";

/** Returns one entry per server, with the metrics shown in the members table. */
/** Until the controller fences a lost broker, it leads partitions, and writes with `acks=all` wait for its replicas. */
function isAwaited({ layout, held, gone }: KafkaSnapshot, { nodeId }: KafkaServer): boolean {
  if (layout === null) return !gone.has(nodeId);
  return layout.brokers.some(({ id }) => id === nodeId) && (held.get(nodeId)?.replicas ?? 0) > 0;
}

export function listKafkaMembers(snapshot: KafkaSnapshot): readonly EngineMember[] {
  return snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: buildRoleMetric("kafka", server, server.served, nameRole(snapshot, server)),
    isAwaited: isAwaited(snapshot, server),
    figures: [
      { name: "kafka/figure.leaders", figure: getPartitionCountMetric(snapshot, server, "leaders") },
      { name: "kafka/figure.replicas", figure: getPartitionCountMetric(snapshot, server, "replicas") },
      { name: "kafka/figure.lacking", figure: getPartitionCountMetric(snapshot, server, "lacking") },
      { name: "kafka/figure.data", figure: getDataSizeMetric(server) },
      { name: "kafka/figure.messages", figure: getMessageRateMetric(server) },
      ...listTrafficMetrics(server),
      {
        name: "kafka/figure.diskReads",
        figure: extractMetric(
          server.usage,
          "bytes-per-second",
          ({ diskReadBytes }) =>
            server.diskReadBytesPerSecond ??
            createMessage(diskReadBytes === null ? "probe/not-told" : "kafka/needs-two-readings"),
        ),
      },
      { name: "kafka/figure.openFiles", figure: extractMetric(server.usage, "count", ({ openFiles }) => openFiles) },
      { name: "kafka/figure.maxFiles", figure: extractMetric(server.usage, "count", ({ maxFiles }) => maxFiles) },
      { name: "kafka/figure.version", figure: extractMetric(server.versions, "text", ({ release }) => release) },
      { name: "kafka/figure.epoch", figure: extractMetric(server.ownView, "count", ({ epoch }) => epoch) },
    ],
  }));
}

function nameRole(
  { quorum, layout }: KafkaSnapshot,
  { memberConfig, memberState: { kind }, nodeId }: KafkaServer,
): string {
  if (kind === "broker")
    return quorum === null && layout?.from.memberConfig === memberConfig ? "combined-leader" : kind;
  if (kind === "fenced" || quorum?.leader !== nodeId) return kind;
  return kind === "controller" ? "leader" : "combined-leader";
}

/** Returns one of a broker's partition counts, such as leaders or replicas, from the cluster metadata. */
export function getPartitionCountMetric(
  snapshot: KafkaSnapshot,
  { memberConfig, served, nodeId }: KafkaServer,
  what: keyof BrokerPartitionCounts,
): ObservedMetric {
  const { id } = served.evidence;
  if (!memberConfig.settings.isBroker) return { state: "none", reason: createMessage("kafka/no-broker"), evidence: id };
  if (snapshot.layout === null) return createMissingMetric(createMessage("kafka/partitions-untold"), id);
  return createMetricWithValue(
    getPartitionCounts(snapshot, nodeId)[what],
    "count",
    snapshot.layout.from.layout.evidence.id,
  );
}

export function getDataSizeMetric({ directories, memberConfig }: KafkaServer): ObservedMetric {
  return memberConfig.settings.isBroker
    ? extractMetric(directories, "bytes", (all) =>
        all.length === 0
          ? createNotApplicableValue(createMessage("kafka/no-broker"))
          : all.reduce((sum, { usedBytes }) => sum + usedBytes, 0),
      )
    : { state: "none", reason: createMessage("kafka/no-broker"), evidence: directories.evidence.id };
}

/**
 * Lists the broker's own counters of bytes in and out. A broker without a source for them gets two substitutes, which
 * have other names because they measure something else.
 */
function listTrafficMetrics({
  memberConfig,
  traffic,
  network,
  directories,
  previous,
}: KafkaServer): readonly NamedMetric[] {
  const { isBroker, metricsSource } = memberConfig.settings;
  const toRate = <T>(
    name: string,
    isApplicable: boolean,
    [before, now]: readonly [Reading<T> | undefined, Reading<T>],
    getIncrease: (before: T, now: T) => number | null,
  ): NamedMetric => ({
    name: `kafka/figure.${name}`,
    figure:
      isBroker && isApplicable
        ? extractMetric(
            now,
            "bytes-per-second",
            () => computeRatePerSecond(before, now, getIncrease) ?? createMessage("kafka/needs-two-readings"),
          )
        : createNotApplicableMetric(
            createMessage(isBroker ? "kafka/has-metrics-source" : "kafka/no-broker"),
            now.evidence.id,
          ),
  });
  const needsSubstitutes = !metricsSources.includes(metricsSource);
  return [
    toRate("bytesIn", true, [previous?.traffic, traffic], (before, now) => now.inBytes - before.inBytes),
    toRate("bytesOut", true, [previous?.traffic, traffic], (before, now) => now.outBytes - before.outBytes),
    toRate("logGrowth", needsSubstitutes, [previous?.directories, directories], countLogGrowthBytes),
    toRate("networkSent", needsSubstitutes, [previous?.network, network], countBytesSentByBusiestInterface),
  ];
}

export function getMessageRateMetric({ memberConfig, ends, messagesPerSecond }: KafkaServer): ObservedMetric {
  return memberConfig.settings.isBroker
    ? extractMetric(ends, "per-second", () => messagesPerSecond ?? createMessage("kafka/needs-two-readings"))
    : createNotApplicableMetric(createMessage("kafka/no-broker"), ends.evidence.id);
}
