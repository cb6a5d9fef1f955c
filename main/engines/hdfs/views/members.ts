import type { ObservedMetric, MetricUnit } from "../../../../contract/model/metric";
import type { NamedMetric } from "../../../../contract/model/health";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { EngineMember } from "../../api/member";
import {
  extractMetric,
  createMetricWithValue,
  createNotApplicableValue,
  type NotApplicable,
} from "../../shared/views/metric-values";
import { buildRpcMetrics } from "../../shared/hadoop/rpc-metrics";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { getValueOrNotReportedMessage } from "../../shared/views/not-reported";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { checkSshFenceKeyAuthorized, usesSshFence, type FencingConfig } from "../fencing";
import type { NameNodeStatus } from "../readings/name-node";
import { hdfsDaemonDisplayNames } from "../settings";
import {
  findActiveNameNode,
  findDataNodeMemberName,
  type HdfsDaemon,
  type DataNode,
  type HdfsSnapshot,
  type JournalNode,
  type NameNode,
} from "../snapshot";
import { computeMaxUtilizationDeviation, listVolumeStorageUsage } from "./utilization";

type MetricValue = string | number | boolean;

/** Returns the role and metrics of every HDFS daemon, for display as cluster members. */
export function listHdfsMembers(snapshot: HdfsSnapshot): readonly EngineMember[] {
  const { daemons, nameNodes } = snapshot;
  const decommissioned = mapDecommissionedRoles(snapshot);
  return daemons.map((daemon) => ({
    member: daemon.member,
    node: daemon.node,
    role:
      (daemon.memberState.kind === "running" ? decommissioned.get(daemon.member) : null) ??
      buildRoleMetric("hdfs", daemon, daemon.answer),
    figures: buildDaemonMetrics(daemon, nameNodes),
  }));
}

/**
 * Maps the member name of each decommissioned DataNode to the role "decommissioned". The state comes from the active
 * NameNode, because a DataNode does not know that it is decommissioned.
 */
function mapDecommissionedRoles(snapshot: HdfsSnapshot): ReadonlyMap<string | null, ObservedMetric> {
  const status = findActiveNameNode(snapshot)?.answer;
  if (status?.kind !== "value") return new Map();
  return new Map(
    status.value.dataNodes
      .filter(({ state }) => state === "Decommissioned")
      .map((one) => [
        findDataNodeMemberName(snapshot, one),
        createMetricWithValue("hdfs/role.emptied", "text", status.evidence.id),
      ]),
  );
}

function buildDaemonMetrics(daemon: HdfsDaemon, nameNodes: readonly NameNode[]): readonly NamedMetric[] {
  const service: NamedMetric = {
    name: "hdfs/figure.service",
    figure: createMetricWithValue(hdfsDaemonDisplayNames[daemon.kind], "text", daemon.liveness.evidence.id),
  };
  switch (daemon.kind) {
    case "namenode":
      return [service, ...buildNameNodeMetrics(daemon, nameNodes)];
    case "zkfc":
      return [service];
    case "secondarynamenode":
      return [
        service,
        {
          name: "hdfs/figure.version",
          figure: extractMetric(daemon.answer, "text", ({ version }) => getValueOrNotReportedMessage(version)),
        },
      ];
    case "journalnode":
      return [service, ...buildJournalNodeMetrics(daemon)];
    case "datanode":
      return [service, ...buildDataNodeMetrics(daemon)];
  }
}

function buildNameNodeMetrics(nameNode: NameNode, all: readonly NameNode[]): readonly NamedMetric[] {
  const { answer, fencing } = nameNode;
  const buildMetric = (
    name: string,
    unit: MetricUnit,
    pick: (view: NameNodeStatus) => MetricValue | Message,
  ): NamedMetric => ({
    name: `hdfs/figure.${name}`,
    figure: extractMetric(answer, unit, pick),
  });
  return [
    buildMetric("transaction", "count", ({ transaction }) => transaction),
    buildMetric("files", "count", ({ files }) => getValueOrNotReportedMessage(files)),
    buildMetric("blocks", "count", ({ blocks }) => blocks.total),
    buildMetric("misplaced", "count", ({ blocks }) => blocks.misplaced ?? createMessage("hdfs/misplaced-uncounted")),
    {
      name: "hdfs/figure.used",
      fillsUp: true,
      figure: extractMetric(answer, "ratio", ({ capacity: { totalBytes, usedBytes } }) =>
        totalBytes === 0 ? createNotApplicableValue(createMessage("hdfs/no-data-nodes")) : usedBytes / totalBytes,
      ),
    },
    buildMetric("safeMode", "flag", ({ safeMode }) => safeMode !== ""),
    buildMetric("heap", "ratio", ({ heapRatio }) => getValueOrNotReportedMessage(heapRatio)),
    ...buildRpcMetrics("hdfs", answer),
    buildMetric("handlersUsed", "ratio", (view) => computeHandlerUsage(nameNode, view)),
    buildMetric("checkpointAt", "instant", ({ checkpointAt }) => checkpointAt),
    buildMetric("startedAt", "instant", ({ startedAt }) => getValueOrNotReportedMessage(startedAt)),
    {
      name: "hdfs/figure.fencing",
      figure: extractMetric(fencing, "text", ({ methods }) =>
        methods.length === 0 ? createNotApplicableValue(createMessage("hdfs/no-fencing")) : methods.join(", "),
      ),
    },
    {
      name: "hdfs/figure.fencingKey",
      figure: extractMetric(fencing, "flag", (own) =>
        checkFencingKey(
          own,
          all.filter((other) => other !== nameNode),
        ),
      ),
    },
    buildMetric("version", "text", ({ version }) => getValueOrNotReportedMessage(version)),
  ];
}

function computeHandlerUsage({ fencing, memberConfig }: NameNode, { ports }: NameNodeStatus): number | Message {
  if (fencing.kind !== "value") return fencing.reason;
  const { handlers } = fencing.value;
  const handled = ports.find(({ port }) => port === memberConfig.settings.port)?.handled ?? null;
  return handled === null || handlers === null ? createMessage("probe/not-told") : handled / handlers;
}

function checkFencingKey(own: FencingConfig, others: readonly NameNode[]): boolean | Message | NotApplicable {
  if (!usesSshFence(own) || others.length === 0) return createNotApplicableValue(createMessage("hdfs/no-sshfence"));
  const results = others.map((other) => checkSshFenceKeyAuthorized(own, other));
  return results.includes(false) ? false : (results.find((one) => one !== true) ?? true);
}

function buildJournalNodeMetrics({ answer }: JournalNode): readonly NamedMetric[] {
  return [
    { name: "hdfs/figure.transaction", figure: extractMetric(answer, "count", ({ transaction }) => transaction) },
    { name: "hdfs/figure.lag", figure: extractMetric(answer, "count", ({ lag }) => lag) },
    { name: "hdfs/figure.epoch", figure: extractMetric(answer, "count", ({ epoch }) => epoch) },
    {
      name: "hdfs/figure.sync",
      notableRise: anomalyThresholds.writeMs,
      figure: extractMetric(answer, "duration", ({ syncMs }) => getValueOrNotReportedMessage(syncMs)),
    },
    {
      name: "hdfs/figure.version",
      figure: extractMetric(answer, "text", ({ version }) => getValueOrNotReportedMessage(version)),
    },
  ];
}

function buildDataNodeMetrics(dataNode: DataNode): readonly NamedMetric[] {
  const { answer } = dataNode;
  const sum = (values: readonly number[]): number => values.reduce((one, other) => one + other, 0);
  return [
    { name: "hdfs/figure.traffic", charted: "bytes-per-second", figure: dataNode.traffic },
    {
      name: "hdfs/figure.stored",
      figure: extractMetric(answer, "bytes", ({ volumes }) => sum(volumes.map(({ usedBytes }) => usedBytes))),
    },
    {
      name: "hdfs/figure.free",
      figure: extractMetric(answer, "bytes", ({ volumes }) => sum(volumes.map(({ freeBytes }) => freeBytes))),
    },
    {
      name: "hdfs/figure.volumesOff",
      figure: extractMetric(
        answer,
        "ratio",
        () => computeMaxUtilizationDeviation(listVolumeStorageUsage(dataNode)) / 100,
      ),
    },
    { name: "hdfs/figure.failedVolumes", figure: extractMetric(answer, "count", (view) => view.failedVolumes.length) },
    {
      name: "hdfs/figure.transfers",
      figure: extractMetric(answer, "count", ({ transfers }) => getValueOrNotReportedMessage(transfers)),
    },
    {
      name: "hdfs/figure.version",
      figure: extractMetric(answer, "text", ({ version }) => getValueOrNotReportedMessage(version)),
    },
  ];
}
