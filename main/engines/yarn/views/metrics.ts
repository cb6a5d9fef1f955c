import { createRpcMetrics } from "../../shared/hadoop/rpc-metrics";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type Metric, type MetricTable } from "../../shared/views/metric-table";
import { createMetricWithValue, extractMetric, notApplicable, type Selected } from "../../shared/views/metric-values";
import type { ResourceManagerStatus } from "../reading/resource-manager";
import { yarnDaemonDisplayNames } from "../settings";
import { findNodeManagerReport, type NodeManager, type ResourceManager, type YarnSnapshot } from "../snapshot";

export const keyMetrics = ["figure.allocations", "figure.running", "figure.applicationsWaiting", "figure.memoryUsed"];

const mebibyte = 1 << 20;
const onlyActiveTells = notApplicable("yarn/only-active-tells");

const fromResourceManager = createSource(({ answer }: ResourceManager) => answer);
const fromInfo = createSource(({ info }: ResourceManager) => info);
const fromNodeManager = createSource(({ answer }: NodeManager) => answer);
/** Only the active ResourceManager reports on the whole cluster. */
const fromActive = (select: (status: ResourceManagerStatus) => Selected) =>
  fromResourceManager((status, { memberState }) => (memberState.kind === "active" ? select(status) : onlyActiveTells));

const service: Metric<ResourceManager | NodeManager> = {
  unit: "text",
  read: ({ kind, liveness }) => createMetricWithValue(yarnDaemonDisplayNames[kind], "text", liveness.evidence.id),
};

export const resourceManagerMetrics = {
  service,
  allocations: {
    unit: "per-second",
    charted: true,
    traits: ["workload", "additive"],
    read: ({ memberState, allocationRate, answer }, _, unit) =>
      memberState.kind === "active" ? allocationRate : extractMetric(answer, unit, () => onlyActiveTells),
  },
  nodeManagers: { unit: "count", traits: ["featured"], read: fromActive(({ nodeManagers }) => nodeManagers.length) },
  running: { unit: "count", read: fromActive(({ applications }) => applications.running) },
  applicationsWaiting: {
    unit: "count",
    notableRise: anomalyThresholds.waiting,
    read: fromActive(({ applications }) => applications.waiting),
  },
  memoryUsed: { unit: "bytes", traits: ["in-bytes"], read: fromActive(({ memory }) => memory.usedMb * mebibyte) },
  memoryFree: { unit: "bytes", read: fromActive(({ memory }) => memory.availableMb * mebibyte) },
  memoryWanted: { unit: "bytes", traits: ["featured"], read: fromActive(({ memory }) => memory.pendingMb * mebibyte) },
  heap: { unit: "ratio", traits: ["first-column", "featured"], read: fromResourceManager((one) => one.heapRatio) },
  ...createRpcMetrics("yarn"),
  startedAt: { unit: "instant", read: fromInfo(({ startedAt }) => startedAt) },
  version: { unit: "text", read: fromInfo(({ version }) => version) },
} satisfies MetricTable<ResourceManager>;

export const nodeManagerMetrics = {
  service,
  state: {
    unit: "text",
    read: fromNodeManager(
      (_, { member }, snapshot) => findNodeManagerReport(snapshot, member)?.state ?? notApplicable("yarn/not-listed"),
    ),
  },
  containers: {
    unit: "count",
    traits: ["first-column", "additive", "featured"],
    read: fromNodeManager(({ containers }) => containers),
  },
  applications: { unit: "count", read: fromNodeManager(({ applications }) => applications) },
  disk: { unit: "ratio", read: fromNodeManager(({ diskRatio }) => diskRatio) },
  badDirectories: { unit: "count", read: fromNodeManager(({ badDirectories }) => badDirectories) },
  heap: { unit: "ratio", traits: ["first-column", "featured"], read: fromNodeManager(({ heapRatio }) => heapRatio) },
} satisfies MetricTable<NodeManager, YarnSnapshot>;
