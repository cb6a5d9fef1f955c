import { createMessage } from "../../../../contract/i18n/message";
import type { MetricUnit, ObservedMetric } from "../../../../contract/model/metric";
import type { Reading } from "../../../remote/probe/probe";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type Metric, type MetricReader, type MetricTable } from "../../shared/views/metric-table";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  extractMetric,
  notApplicable,
  type Selected,
} from "../../shared/views/metric-values";
import { getValue } from "../reading/probes";
import { serviceNames } from "../settings";
import type { Daemon, HbaseSnapshot, RegionServer } from "../snapshot";

export const keyMetrics = ["figure.requests", "figure.inTransition", "figure.compactionQueue"];

const fromMaster = createOptionalSource(({ readings }) => readings.master);
const fromStatus = createOptionalSource(({ readings }) => readings.status);
const fromServer = createOptionalSource(({ readings }) => readings.server);
const fromCalls = createOptionalSource(({ readings }) => readings.calls);
const fromHeap = createOptionalSource(({ readings }) => readings.heap);
const fromAnswer = createSource(({ answer }: RegionServer) => answer);

const service: Metric<Daemon> = {
  unit: "text",
  read: ({ kind, answer }) => createMetricWithValue(serviceNames[kind], "text", answer.evidence.id),
};
const heap: Metric<Daemon> = { unit: "ratio", traits: ["utilisation"], read: fromHeap((ratio) => ratio) };

export const masterMetrics = {
  service,
  servers: { unit: "count", read: onActiveMaster(fromMaster(({ live }) => live.length)) },
  inTransition: { unit: "count", read: onActiveMaster(countInTransition) },
  oldWals: { unit: "bytes", traits: ["featured"], read: onActiveMaster(fromMaster(({ oldWalBytes }) => oldWalBytes)) },
  version: { unit: "text", read: onActiveMaster(fromStatus(({ version }) => version)) },
  heap,
} satisfies MetricTable<Daemon, HbaseSnapshot>;

export const regionServerMetrics = {
  service,
  requests: {
    unit: "per-second",
    charted: true,
    read: fromAnswer((_, { requestsPerSecond }) => requestsPerSecond ?? createMessage("hbase/needs-two-readings")),
  },
  regions: { unit: "count", traits: ["column", "additive", "featured"], read: countRegions },
  storeBytes: {
    unit: "bytes",
    traits: ["additive"],
    read: fromAnswer((_, { readings }) => getValue(readings.server)?.storeBytes),
  },
  memStore: { unit: "bytes", traits: ["featured"], read: fromServer(({ memStoreBytes }) => memStoreBytes) },
  locality: { unit: "ratio", traits: ["featured"], read: fromAnswer((_, server) => selectLocality(server)) },
  compactionQueue: { unit: "count", read: fromServer(({ compactionQueue }) => compactionQueue) },
  wals: { unit: "count", read: fromServer(({ walCount }) => walCount) },
  waiting: {
    unit: "count",
    notableRise: anomalyThresholds.waiting,
    traits: ["featured"],
    read: fromCalls(({ queued }) => queued),
  },
  heap,
} satisfies MetricTable<RegionServer>;

/** For a reading that not every daemon has. */
function createOptionalSource<T>(getReading: (daemon: Daemon) => Reading<T> | undefined) {
  return (select: (value: T) => Selected): MetricReader<Daemon> =>
    (daemon, _, unit) => {
      const reading = getReading(daemon);
      if (reading === undefined) return createMissingMetric(createMessage("hbase/needs-rpc"), null);
      return extractMetric(reading, unit, select);
    };
}

function onActiveMaster(read: MetricReader<Daemon>): MetricReader<Daemon, HbaseSnapshot> {
  return (daemon, snapshot, unit) =>
    daemon === snapshot.leader || daemon.answer.kind !== "value"
      ? read(daemon, snapshot, unit)
      : createNotApplicableMetric(createMessage("hbase/only-active-tells"), daemon.answer.evidence.id);
}

/** The Master renews its count only once a minute, whereas its list is current. */
function countInTransition(daemon: Daemon, snapshot: unknown, unit: MetricUnit): ObservedMetric {
  const read =
    daemon.readings.status?.kind === "value"
      ? fromStatus(({ inTransition }) => inTransition.length)
      : fromMaster(({ inTransition }) => inTransition?.count);
  return read(daemon, snapshot, unit);
}

function countRegions({ readings, answer }: RegionServer): ObservedMetric {
  return extractMetric(readings.server ?? answer, "count", () => getValue(readings.server)?.regionCount);
}

function selectLocality({ readings }: RegionServer): Selected {
  const metrics = getValue(readings.server);
  return metrics?.storeBytes ? metrics.localRatio : notApplicable("hbase/no-files");
}
