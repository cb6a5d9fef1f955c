import { createMessage } from "../../../../contract/i18n/message";
import { createRpcMetrics } from "../../shared/hadoop/rpc-metrics";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type MetricReader, type MetricTable } from "../../shared/views/metric-table";
import { createMetricWithValue, notApplicable, type Selected } from "../../shared/views/metric-values";
import { checkSshFenceKeyAuthorized, usesSshFence, type FencingConfig } from "../reading/fencing";
import type { NameNodeStatus } from "../reading/name-node";
import { hdfsDaemonDisplayNames } from "../settings";
import type { DataNode, HdfsDaemon, HdfsSnapshot, JournalNode, NameNode } from "../snapshot";
import { computeMaxUtilizationDeviation, listVolumeStorageUsage } from "./utilization";

export const keyMetrics = ["figure.traffic", "figure.used", "blocks/under-replicated", "blocks/missing"];

type SecondaryNameNode = Extract<HdfsDaemon, { kind: "secondarynamenode" }>;

const fromNameNode = createSource(({ answer }: NameNode) => answer);
const fromFencing = createSource(({ fencing }: NameNode) => fencing);
const fromSecondary = createSource(({ answer }: SecondaryNameNode) => answer);
const fromJournalNode = createSource(({ answer }: JournalNode) => answer);
const fromDataNode = createSource(({ answer }: DataNode) => answer);
const rpcMetrics = createRpcMetrics("hdfs");

export const daemonMetrics = {
  service: {
    unit: "text",
    read: ({ kind, liveness }) => createMetricWithValue(hdfsDaemonDisplayNames[kind], "text", liveness.evidence.id),
  },
} satisfies MetricTable<HdfsDaemon>;

export const nameNodeMetrics = {
  transaction: { unit: "count", read: fromNameNode(({ transaction }) => transaction) },
  files: { unit: "count", read: fromNameNode(({ files }) => files) },
  blocks: { unit: "count", read: fromNameNode(({ blocks }) => blocks.total) },
  misplaced: {
    unit: "count",
    read: fromNameNode(({ blocks }) => blocks.misplaced ?? createMessage("hdfs/misplaced-uncounted")),
  },
  used: { unit: "ratio", fillsUp: true, traits: ["cluster-wide", "in-ratio"], read: fromNameNode(computeUsedShare) },
  safeMode: { unit: "flag", read: fromNameNode(({ safeMode }) => safeMode !== "") },
  heap: { unit: "ratio", traits: ["featured"], read: fromNameNode(({ heapRatio }) => heapRatio) },
  ...rpcMetrics,
  queueTime: { ...rpcMetrics.queueTime, traits: ["featured"] },
  handlersUsed: { unit: "ratio", read: fromNameNode(computeHandlerUsage) },
  checkpointAt: { unit: "instant", read: fromNameNode(({ checkpointAt }) => checkpointAt) },
  startedAt: { unit: "instant", read: fromNameNode(({ startedAt }) => startedAt) },
  fencing: {
    unit: "text",
    read: fromFencing(({ methods }) => (methods.length === 0 ? notApplicable("hdfs/no-fencing") : methods.join(", "))),
  },
  fencingKey: { unit: "flag", read: fromFencing(checkFencingKey) },
  version: { unit: "text", read: fromNameNode(({ version }) => version) },
} satisfies MetricTable<NameNode, HdfsSnapshot>;

export const secondaryMetrics = {
  version: { unit: "text", read: fromSecondary(({ version }) => version) },
} satisfies MetricTable<SecondaryNameNode>;

export const journalNodeMetrics = {
  transaction: { unit: "count", read: fromJournalNode(({ transaction }) => transaction) },
  lag: { unit: "count", traits: ["lag", "lag-title", "column", "featured"], read: fromJournalNode(({ lag }) => lag) },
  epoch: { unit: "count", read: fromJournalNode(({ epoch }) => epoch) },
  sync: { unit: "duration", notableRise: anomalyThresholds.writeMs, read: fromJournalNode(({ syncMs }) => syncMs) },
  version: { unit: "text", read: fromJournalNode(({ version }) => version) },
} satisfies MetricTable<JournalNode>;

export const dataNodeMetrics = {
  traffic: { unit: "bytes-per-second", charted: true, traits: ["workload", "additive"], read: (one) => one.traffic },
  stored: { unit: "bytes", traits: ["first-column", "featured"], read: sumVolumes("usedBytes") },
  free: { unit: "bytes", traits: ["first-column"], read: sumVolumes("freeBytes") },
  volumesOff: {
    unit: "ratio",
    read: fromDataNode((_, dataNode) => computeMaxUtilizationDeviation(listVolumeStorageUsage(dataNode)) / 100),
  },
  failedVolumes: { unit: "count", read: fromDataNode(({ failedVolumes }) => failedVolumes.length) },
  transfers: { unit: "count", read: fromDataNode(({ transfers }) => transfers) },
  version: { unit: "text", read: fromDataNode(({ version }) => version) },
} satisfies MetricTable<DataNode>;

function computeUsedShare({ capacity: { totalBytes, usedBytes } }: NameNodeStatus): Selected {
  return totalBytes === 0 ? notApplicable("hdfs/no-data-nodes") : usedBytes / totalBytes;
}

function computeHandlerUsage({ ports }: NameNodeStatus, { fencing, memberConfig }: NameNode): Selected {
  if (fencing.kind !== "value") return fencing.reason;
  const { handlers } = fencing.value;
  const handled = ports.find(({ port }) => port === memberConfig.settings.port)?.handled ?? null;
  return handled === null || handlers === null ? null : handled / handlers;
}

function checkFencingKey(own: FencingConfig, nameNode: NameNode, { nameNodes }: HdfsSnapshot): Selected {
  const others = nameNodes.filter((other) => other !== nameNode);
  if (!usesSshFence(own) || others.length === 0) return notApplicable("hdfs/no-sshfence");
  const results = others.map((other) => checkSshFenceKeyAuthorized(own, other));
  return results.includes(false) ? false : (results.find((one) => one !== true) ?? true);
}

function sumVolumes(field: "usedBytes" | "freeBytes"): MetricReader<DataNode> {
  return fromDataNode(({ volumes }) => volumes.reduce((sum, volume) => sum + volume[field], 0));
}
