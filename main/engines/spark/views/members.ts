import { type Message, createMessage } from "../../../../contract/i18n/message";
import type { NamedMetric } from "../../../../contract/model/health";
import type { MetricUnit } from "../../../../contract/model/metric";
import type { EngineMember } from "../../api/member";
import { buildRoleMetric } from "../../shared/views/role-metric";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import {
  type MetricScalarValue,
  type NotApplicable,
  createMetricWithValue,
  extractMetric,
} from "../../shared/views/metric-values";
import { getValueOrNotReportedMessage } from "../../shared/views/not-reported";
import { findFullestDirectory } from "../health/cluster";
import { serviceNames } from "../settings";
import { type SparkMember, type SparkSnapshot, findRegistration } from "../snapshot";

export function listSparkMembers(snapshot: SparkSnapshot): readonly EngineMember[] {
  return snapshot.members.map((one) => ({
    member: one.member,
    node: one.node,
    role: buildRoleMetric("spark", one, one.answer),
    figures: listFigures(snapshot, one),
  }));
}

function listFigures(snapshot: SparkSnapshot, daemon: SparkMember): readonly NamedMetric[] {
  const { kind, answer, readings } = daemon;
  const { leader, workers, applications } = snapshot;
  const create = (
    name: string,
    unit: MetricUnit,
    value: MetricScalarValue | Message | NotApplicable,
    from = answer,
  ): NamedMetric => ({ name: `spark/figure.${name}`, figure: extractMetric(from, unit, () => value) });
  const ofCluster = (name: string, unit: MetricUnit, value: number | Message) =>
    create(name, unit, daemon === leader ? value : { none: createMessage("spark/only-active-tells") });
  const listed = findRegistration(snapshot, daemon.member);
  const ofWorker = (name: string, unit: MetricUnit, value: MetricScalarValue | undefined) =>
    create(name, unit, value ?? createMessage("spark/not-registered", { member: daemon.member }), leader?.answer);
  const serving = (workers ?? []).filter(({ isServing }) => isServing);
  const fullest = findFullestDirectory(daemon);
  return [
    { name: "spark/figure.service", figure: createMetricWithValue(serviceNames[kind], "text", answer.evidence.id) },
    ...(kind === "master" || kind === "yarn"
      ? [
          { ...ofCluster("tasks", "per-second", snapshot.tasksPerSecond), charted: "per-second" as const },
          ofCluster(
            "running",
            "count",
            applications.filter(({ state, workerId }) => state === "RUNNING" && workerId === undefined).length,
          ),
          {
            ...ofCluster("waiting", "count", applications.filter(({ waitMs }) => waitMs !== null).length),
            notableRise: anomalyThresholds.waiting,
          },
        ]
      : []),
    ...(kind === "master"
      ? [
          ofCluster("workers", "count", serving.length),
          ofCluster(
            "freeCores",
            "count",
            serving.reduce((sum, one) => sum + one.cores - one.usedCores, 0),
          ),
          ofCluster(
            "freeMemory",
            "bytes",
            serving.reduce((sum, one) => sum + one.memoryBytes - one.usedBytes, 0),
          ),
        ]
      : []),
    ...(kind === "worker"
      ? [ofWorker("usedCores", "count", listed?.usedCores), ofWorker("usedMemory", "bytes", listed?.usedBytes)]
      : []),
    ...(fullest ? [create("disk", "ratio", fullest.ratio, readings.space)] : []),
    ...(kind === "yarn"
      ? []
      : [
          create(
            "version",
            "text",
            getValueOrNotReportedMessage(daemon.version),
            answer.kind === "value" ? readings.version : answer,
          ),
        ]),
  ];
}
