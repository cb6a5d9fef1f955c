import { createMessage } from "../../../../contract/i18n/message";
import type { NamedMetric } from "../../../../contract/model/health";
import type { MetricUnit, ObservedMetric } from "../../../../contract/model/metric";
import type { Reading } from "../../../remote/probe/probe";
import type { EngineMember } from "../../api/member";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  extractMetric,
} from "../../shared/views/metric-values";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { serviceNames } from "../settings";
import type { Daemon, HbaseSnapshot, RegionServer } from "../snapshot";
import { measureLocality, measureRegions, measureRequests, measureStoreBytes } from "./balance";

export function listHbaseMembers({ daemons, servers, leader }: HbaseSnapshot): readonly EngineMember[] {
  const serversByName = new Map(servers.map((one) => [one.member, one]));
  return daemons.map((daemon) => {
    const { member, node, kind, answer, readings } = daemon;
    const server = serversByName.get(member);
    return {
      member,
      node,
      role: buildRoleMetric("hbase", daemon, answer, server?.isDraining === true ? "draining" : undefined),
      // The regions of a lost server stay with it until its ZooKeeper session expires.
      isAwaited: server !== undefined && server.liveName !== null && !server.isDraining,
      figures: [
        name("service", createMetricWithValue(serviceNames[kind], "text", answer.evidence.id)),
        ...(server === undefined ? listMasterFigures(daemon, daemon === leader) : listServerFigures(server)),
        name(
          "heap",
          pick(readings.heap, "ratio", (ratio) => ratio),
        ),
      ],
    };
  });
}

const name = (figureName: string, figure: ObservedMetric): NamedMetric => ({
  name: `hbase/figure.${figureName}`,
  figure,
});

function pick<T>(
  reading: Reading<T> | undefined,
  unit: MetricUnit,
  read: (value: T) => string | number | null | undefined,
): ObservedMetric {
  if (reading === undefined) return createMissingMetric(createMessage("hbase/needs-rpc"), null);
  return extractMetric(reading, unit, (value) => read(value) ?? createMessage("probe/not-told"));
}

function listMasterFigures(
  { readings: { master, status }, answer }: Daemon,
  isActive: boolean,
): readonly NamedMetric[] {
  const ofCluster = (figureName: string, figure: ObservedMetric): NamedMetric =>
    name(
      figureName,
      isActive || answer.kind !== "value"
        ? figure
        : createNotApplicableMetric(createMessage("hbase/only-active-tells"), answer.evidence.id),
    );
  return [
    ofCluster(
      "servers",
      pick(master, "count", ({ live }) => live.length),
    ),
    ofCluster(
      "inTransition",
      // The Master renews its count only once a minute, whereas its list is current.
      status?.kind === "value"
        ? pick(status, "count", ({ inTransition }) => inTransition.length)
        : pick(master, "count", ({ inTransition }) => inTransition?.count),
    ),
    ofCluster(
      "oldWals",
      pick(master, "bytes", ({ oldWalBytes }) => oldWalBytes),
    ),
    ofCluster(
      "version",
      pick(status, "text", ({ version }) => version),
    ),
  ];
}

function listServerFigures(server: RegionServer): readonly NamedMetric[] {
  const { server: metrics, calls } = server.readings;
  return [
    { ...name("requests", measureRequests(server)), charted: "per-second" },
    name("regions", measureRegions(server)),
    name("storeBytes", measureStoreBytes(server)),
    name(
      "memStore",
      pick(metrics, "bytes", ({ memStoreBytes }) => memStoreBytes),
    ),
    name("locality", measureLocality(server)),
    name(
      "compactionQueue",
      pick(metrics, "count", ({ compactionQueue }) => compactionQueue),
    ),
    name(
      "wals",
      pick(metrics, "count", ({ walCount }) => walCount),
    ),
    {
      ...name(
        "waiting",
        pick(calls, "count", ({ queued }) => queued),
      ),
      notableRise: anomalyThresholds.waiting,
    },
  ];
}
