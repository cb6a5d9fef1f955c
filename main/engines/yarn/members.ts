import type { ObservedMetric, MetricUnit } from "../../../contract/model/metric";
import type { NamedMetric } from "../../../contract/model/health";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { EngineMember } from "../api/member";
import {
  extractMetric,
  createMetricWithValue,
  createNotApplicableValue,
  type MetricScalarValue,
} from "../shared/views/metric-values";
import { buildRpcMetrics } from "../shared/hadoop/rpc-metrics";
import { buildRoleMetric } from "../shared/views/role-metric";
import { getValueOrNotReportedMessage } from "../shared/views/not-reported";
import { anomalyThresholds } from "../shared/health/anomaly-thresholds";
import type { ResourceManagerStatus } from "./resource-manager";
import { yarnDaemonDisplayNames } from "./settings";
import { findNodeManagerReport, type NodeManager, type ResourceManager, type YarnSnapshot } from "./snapshot";

const mebibyte = 1 << 20;

/** Returns the role and metrics of every YARN daemon, for display as cluster members. */
export function listYarnMembers(snapshot: YarnSnapshot): readonly EngineMember[] {
  return snapshot.daemons.map((daemon) => ({
    member: daemon.member,
    node: daemon.node,
    role: buildRoleMetric("yarn", daemon, daemon.answer),
    figures: [
      {
        name: "yarn/figure.service",
        figure: createMetricWithValue(yarnDaemonDisplayNames[daemon.kind], "text", daemon.liveness.evidence.id),
      },
      ...(daemon.kind === "resourcemanager"
        ? buildResourceManagerMetrics(daemon)
        : buildNodeManagerMetrics(snapshot, daemon)),
    ],
  }));
}

function buildResourceManagerMetrics({
  answer,
  info,
  memberState,
  allocationRate,
}: ResourceManager): readonly NamedMetric[] {
  /**
   * Builds a metric about the whole YARN cluster. Only the active ResourceManager reports such metrics, so on a standby
   * the metric is marked as not applicable.
   */
  const buildClusterMetric = (
    name: string,
    unit: MetricUnit,
    pick: (view: ResourceManagerStatus) => MetricScalarValue | Message,
  ): NamedMetric => ({
    name: `yarn/figure.${name}`,
    figure: extractMetric(answer, unit, (view) =>
      memberState.kind === "active" ? pick(view) : createNotApplicableValue(createMessage("yarn/only-active-tells")),
    ),
  });
  const buildMetric = (
    name: string,
    unit: MetricUnit,
    pick: (view: ResourceManagerStatus) => MetricScalarValue | Message,
  ): NamedMetric => ({
    name: `yarn/figure.${name}`,
    figure: extractMetric(answer, unit, pick),
  });
  return [
    {
      name: "yarn/figure.allocations",
      charted: "per-second",
      figure:
        memberState.kind === "active"
          ? allocationRate
          : extractMetric(answer, "per-second", () =>
              createNotApplicableValue(createMessage("yarn/only-active-tells")),
            ),
    },
    buildClusterMetric("nodeManagers", "count", ({ nodeManagers }) => nodeManagers.length),
    buildClusterMetric("running", "count", ({ applications }) => applications.running),
    {
      ...buildClusterMetric("applicationsWaiting", "count", ({ applications }) => applications.waiting),
      notableRise: anomalyThresholds.waiting,
    },
    buildClusterMetric("memoryUsed", "bytes", ({ memory }) => memory.usedMb * mebibyte),
    buildClusterMetric("memoryFree", "bytes", ({ memory }) => memory.availableMb * mebibyte),
    buildClusterMetric("memoryWanted", "bytes", ({ memory }) => memory.pendingMb * mebibyte),
    buildMetric("heap", "ratio", ({ heapRatio }) => getValueOrNotReportedMessage(heapRatio)),
    ...buildRpcMetrics("yarn", answer),
    {
      name: "yarn/figure.startedAt",
      figure: extractMetric(info, "instant", ({ startedAt }) => getValueOrNotReportedMessage(startedAt)),
    },
    {
      name: "yarn/figure.version",
      figure: extractMetric(info, "text", ({ version }) => getValueOrNotReportedMessage(version)),
    },
  ];
}

function buildNodeManagerMetrics(snapshot: YarnSnapshot, { member, answer }: NodeManager): readonly NamedMetric[] {
  const listed = findNodeManagerReport(snapshot, member);
  const state = extractMetric(
    answer,
    "text",
    () => listed?.state ?? createNotApplicableValue(createMessage("yarn/not-listed")),
  );
  const createMetric = (name: string, metric: ObservedMetric): NamedMetric => ({
    name: `yarn/figure.${name}`,
    figure: metric,
  });
  return [
    createMetric("state", state),
    createMetric(
      "containers",
      extractMetric(answer, "count", ({ containers }) => containers),
    ),
    createMetric(
      "applications",
      extractMetric(answer, "count", ({ applications }) => getValueOrNotReportedMessage(applications)),
    ),
    createMetric(
      "disk",
      extractMetric(answer, "ratio", ({ diskRatio }) => getValueOrNotReportedMessage(diskRatio)),
    ),
    createMetric(
      "badDirectories",
      extractMetric(answer, "count", ({ badDirectories }) => getValueOrNotReportedMessage(badDirectories)),
    ),
    createMetric(
      "heap",
      extractMetric(answer, "ratio", ({ heapRatio }) => getValueOrNotReportedMessage(heapRatio)),
    ),
  ];
}
