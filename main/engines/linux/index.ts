import type { ObservedMetric } from "../../../contract/model/metric";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { DiskSpace } from "../../../contract/model/disk";
import type { NamedMetric } from "../../../contract/model/health";
import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import {
  extractMetric,
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableValue,
} from "../shared/views/metric-values";
import { findings } from "./findings";
import { totals } from "./totals";
import { isBootPartition, linuxHealthRules } from "./health";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { linuxProbes, type FileSystem } from "./probes";
import { getClockOffsetMs, buildHostsSnapshot, type HostSnapshot } from "./snapshot";
import { traits } from "./traits";

const messages = { en, "zh-CN": zhCN };

/** Monitors the Linux hosts of every cluster, in addition to the cluster's own engine. */
export const linuxEngine = defineEngine({
  id: "linux",
  settings: {},
  messages,
  traits,
  findings,
  totals,
  discovery: null,
  probes: () => linuxProbes,
  snapshot: buildHostsSnapshot,
  members: ({ hosts }) =>
    hosts.map((host) => ({
      member: host.node,
      node: host.node,
      role: createMissingMetric(createMessage("linux/no-role"), null),
      figures: buildHostMetrics(host),
      disks: host.facts.kind === "value" ? listLargestDisks(host.facts.value.fileSystems) : [],
    })),
  hostActivity: ({ hosts }) =>
    hosts.map(({ node, pulse, programs }) => ({
      node,
      cpuCount: pulse.kind === "value" ? pulse.value.cpuCount : null,
      programs,
    })),
  health: linuxHealthRules,
  balance: () => [],
  consistency: () => ({ witnesses: [], tables: [], maps: [] }),
  tolerance: () => [],
  failureImpact: () => [],
  logs: null,
  recoveries: [],
  evaluateCondition: createConditionEvaluator({}),
});

function buildHostMetrics(host: HostSnapshot): readonly NamedMetric[] {
  const metricsEvidenceId = host.pulse.evidence.id;
  const clock = getClockOffsetMs(host.facts);
  return [
    {
      name: "linux/figure.cpu",
      charted: "ratio",
      notableRise: 0.3,
      figure:
        host.cpuBusyRatio !== null
          ? createMetricWithValue(host.cpuBusyRatio, "ratio", metricsEvidenceId)
          : extractMetric(host.pulse, "ratio", () => createMessage("linux/needs-two-readings")),
    },
    {
      name: "linux/figure.memoryAvailable",
      figure: extractMetric(host.pulse, "bytes", (metrics) => metrics.memoryAvailableBytes),
    },
    {
      name: "linux/figure.memoryUsed",
      charted: "ratio",
      figure: extractMetric(
        host.pulse,
        "ratio",
        (metrics) => 1 - metrics.memoryAvailableBytes / metrics.memoryTotalBytes,
      ),
    },
    {
      name: "linux/figure.load",
      charted: "count",
      notableRise: 8,
      figure: extractMetric(host.pulse, "count", (metrics) => metrics.load1),
    },
    {
      name: "linux/figure.fullestDisk",
      fillsUp: true,
      figure: extractMetric(host.facts, "ratio", ({ fileSystems, isDiskless }) =>
        isDiskless ? createNotApplicableValue(createMessage("linux/no-file-systems")) : getMaxDiskUsage(fileSystems),
      ),
    },
    {
      name: "linux/figure.clockOffset",
      figure: extractMetric(host.facts, "duration", () => {
        if (clock === null) return createMessage("linux/no-clock");
        const { offsetMs, uncertainMs } = clock;
        // Show the clock offset only if it is larger than the measurement uncertainty.
        return Math.abs(offsetMs) > uncertainMs
          ? offsetMs
          : createNotApplicableValue(createMessage("linux/clock-agrees", { uncertainMs }));
      }),
    },
    { name: "linux/figure.ioStalled", notableRise: 0.2, figure: buildPressureMetric(host, "io") },
    { name: "linux/figure.memoryStalled", notableRise: 0.1, figure: buildPressureMetric(host, "memory") },
    { name: "linux/figure.uptime", figure: extractMetric(host.pulse, "duration", (metrics) => metrics.uptimeMs) },
  ];
}

function buildPressureMetric({ kernel }: HostSnapshot, part: "io" | "memory"): ObservedMetric {
  return extractMetric(kernel, "ratio", ({ stalled }) => stalled[part] ?? createMessage("linux/no-pressure"));
}

/** Boot partitions are excluded, because a nearly full `/boot` that never grows would hide the disks that are filling up. */
function listDataDisks(systems: readonly FileSystem[]): readonly DiskSpace[] {
  return systems
    .filter(({ mountedOn }) => !isBootPartition(mountedOn))
    .map(({ mountedOn, usedBytes, availableBytes }) => {
      const sizeBytes = usedBytes + availableBytes;
      return { mountedOn, sizeBytes, usedRatio: usedBytes / Math.max(1, sizeBytes) };
    });
}

/** Each has a history, and a host with containers can have hundreds of file systems. */
const maxDisks = 24;

function listLargestDisks(systems: readonly FileSystem[]): readonly DiskSpace[] {
  return listDataDisks(systems)
    .toSorted((one, other) => other.sizeBytes - one.sizeBytes)
    .slice(0, maxDisks);
}

function getMaxDiskUsage(systems: readonly FileSystem[]): number | Message {
  const ratios = listDataDisks(systems).map(({ usedRatio }) => usedRatio);
  return ratios.length === 0 ? createMessage("linux/no-file-systems") : Math.max(...ratios);
}
