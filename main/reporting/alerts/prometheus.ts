// Exports the state of all clusters in the Prometheus text format, version 0.0.4.
import type { CanaryStatus } from "../../../contract/model/client-check";
import type { AlertChannelStatus } from "../../../contract/model/alerts";
import type { Assessment, ClusterSummary } from "../../../contract/model/assessment";
import type { BackupStatus } from "../../../contract/model/backups";
import type { ImportantJobStatus } from "../../../contract/model/jobs";
import { findLastSuccess, isSuccessfulBackup } from "../../../contract/logic/backups";
import type { MetricUnit } from "../../../contract/model/metric";
import { serviceSchema, healthLevelSchema, type MemberHealthAndMetrics } from "../../../contract/model/health";
import { isStale, downgradeStaleHealthLevel } from "../../../contract/logic/level";
import type { OwnFault } from "../../../contract/logic/own-faults";
import { getCurrentClusterStatus } from "../../../contract/logic/verdicts";
import { hasTrait } from "../../../contract/logic/traits";
import type { TraitTable } from "../../../contract/model/traits";
import { judgeService } from "../../../contract/logic/service";

export interface ClusterMetricsSource {
  readonly summary: ClusterSummary;
  /** The cluster's latest assessment, or null before the first poll. */
  readonly assessment: Assessment | null;
}

const helpTexts = {
  cluster_level: "1 for the cluster's current level, 0 for the others. Stale readings are unknown.",
  cluster_status: "1 for the current level of the cluster's health, balance and consistency.",
  cluster_service: "1 for what the cluster's clients get now, 0 for the others.",
  cluster_muted: "1 while the cluster is muted.",
  last_poll_timestamp_seconds: "When the cluster was last polled.",
  last_poll_age_seconds: "Age of the last poll when these metrics were written.",
  poll_delay_seconds: "How late the last poll started if Evenkeel could not keep up, otherwise 0.",
  findings: "Current findings by code and level.",
  failures_tolerated: "How many more members may fail before service or data is lost.",
  member_replaceable: "1 if the cluster could recover from the loss of this member, 0 if only its return would help.",
  host_reachable: "1 if the host answers over SSH.",
  member_lag_bytes: "Replication lag of a member.",
  member_lag_seconds: "Replication lag of a member.",
  member_lag_entries: "Replication lag of a member in log entries or transactions.",
  canary_writable: "1 while the canary's writes are acknowledged. Absent while it measures nothing.",
  canary_write_seconds: "The median duration of the canary's latest writes, over SSH.",
  canary_lag_seconds: "How far the canary's writes on a replica are behind.",
  backup_sources: "Confirmed backup sources; 0 means that no backup is known.",
  backup_readable: "1 if the last reading of the backup source succeeded.",
  backup_last_success_timestamp_seconds: "When the last successful backup ended.",
  backup_last_attempt_timestamp_seconds: "When the last finished attempt ended.",
  backup_last_attempt_successful: "1 if the last finished attempt succeeded.",
  backup_recovery_point_timestamp_seconds: "The latest time that a usable backup and an unbroken log reach.",
  job_failing: "1 if the important job has failed, is late or is missing.",
  job_last_success_timestamp_seconds: "When the important job last succeeded.",
  alerts_queued: "Alerts that wait for delivery.",
  alert_channel_failing: "1 if the last delivery to the channel failed.",
  own_faults: "How many faults Evenkeel itself has, such as a full disk or a corrupt data file.",
  own_fault: "1 for each fault of Evenkeel itself, until it ends or is acknowledged.",
} as const;

type MetricName = keyof typeof helpTexts;
type Sample = readonly [name: MetricName, labels: Readonly<Record<string, string>>, value: number | boolean];

export function formatPrometheusMetrics(
  clusters: readonly ClusterMetricsSource[],
  channels: readonly AlertChannelStatus[],
  nowMs: number,
  ownFaults: readonly OwnFault[] = [],
): string {
  const samples: readonly Sample[] = [
    ...clusters.flatMap((cluster) => {
      const { name, engine, environment } = cluster.summary;
      const common = { cluster: name, engine, ...(environment !== null && { environment }) };
      return sampleCluster(cluster, nowMs).map(([metric, labels, value]): Sample => [
        metric,
        { ...common, ...labels },
        value,
      ]);
    }),
    ...channels.flatMap(({ channel, queuedCount, failure }): readonly Sample[] => [
      ["alerts_queued", { channel: channel.name }, queuedCount],
      ["alert_channel_failing", { channel: channel.name }, failure !== null],
    ]),
    ["own_faults", {}, ownFaults.length],
    ...ownFaults.map(({ kind, subject, level }): Sample => ["own_fault", { kind, subject, level }, 1]),
  ];
  return Object.entries(helpTexts)
    .flatMap(([name, help]) => {
      // Deduplicate the samples by their labels, because Prometheus rejects a series that appears twice.
      const series = new Map(
        samples.filter(([own]) => own === name).map(([, labels, value]) => [formatLabels(labels), value]),
      );
      const lines = [...series].map(([labels, value]) => `evenkeel_${name}{${labels}} ${Number(value)}\n`);
      return lines.length === 0 ? [] : [`# HELP evenkeel_${name} ${help}\n# TYPE evenkeel_${name} gauge\n`, ...lines];
    })
    .join("");
}

function formatLabels(labels: Sample[1]): string {
  const escape = (value: string): string => value.replace(/[\\"]/g, "\\$&").replaceAll("\n", "\\n");
  return Object.entries(labels)
    .map(([name, value]) => `${name}="${escape(value)}"`)
    .join(",");
}

/** Returns the samples of one cluster. A missing or stale value is omitted, never reported as zero. */
function sampleCluster({ summary, assessment }: ClusterMetricsSource, nowMs: number): readonly Sample[] {
  const current = downgradeStaleHealthLevel(summary, nowMs);
  const always: readonly Sample[] = [
    ...healthLevelSchema.options.map((level): Sample => ["cluster_level", { level }, level === current]),
    ["cluster_muted", {}, summary.mute !== null],
  ];
  if (assessment === null) return always;
  const polled: readonly Sample[] = [
    ...always,
    ...Object.entries(getCurrentClusterStatus(assessment, nowMs)).map(([aspect, level]): Sample => [
      "cluster_status",
      { aspect, level },
      1,
    ]),
    ["last_poll_timestamp_seconds", {}, assessment.takenAt / 1_000],
    ["poll_delay_seconds", {}, (assessment.pollDelayMs ?? 0) / 1_000],
    ["last_poll_age_seconds", {}, Math.max(0, nowMs - assessment.takenAt) / 1_000],
  ];
  if (isStale(assessment, nowMs)) return polled;
  const { findings, ifGone, nodes, members } = assessment;
  const served = judgeService(assessment);
  const counts = new Map<string, number>();
  for (const { code, level } of findings) counts.set(`${code} ${level}`, (counts.get(`${code} ${level}`) ?? 0) + 1);
  return [
    ...polled,
    ...serviceSchema.options.map((service): Sample => ["cluster_service", { service }, service === served]),
    ...findings.map(({ code, level }): Sample => ["findings", { code, level }, counts.get(`${code} ${level}`) ?? 1]),
    ...(summary.tolerates === null ? [] : [["failures_tolerated", {}, summary.tolerates] as const]),
    ...ifGone
      .filter(({ level }) => level !== "unknown")
      .map(({ member, level }): Sample => ["member_replaceable", { member }, level !== "critical"]),
    ...sampleCanary(assessment.clientCheck?.canary),
    ...nodes.map(({ node, reachability }): Sample => [
      "host_reachable",
      { host: node },
      reachability.state === "reachable",
    ]),
    ...members.flatMap((member) => sampleLag(assessment.traits, member)),
    ...(assessment.backups === undefined ? [] : sampleBackups(assessment.backups.sources)),
    ...(assessment.importantJobs ?? []).flatMap(sampleJob),
  ];
}

/** Prometheus reserves the label `job` for the name of the scrape. */
function sampleJob({ name, owner, state, lastSuccessAt, isStale }: ImportantJobStatus): readonly Sample[] {
  if (state === "never-seen" || isStale === true) return [];
  const labels = { name, owner };
  const failing: Sample = ["job_failing", labels, ["failed", "killed", "late", "missing"].includes(state)];
  return lastSuccessAt === null
    ? [failing]
    : [failing, ["job_last_success_timestamp_seconds", labels, lastSuccessAt / 1_000]];
}

function sampleBackups(sources: readonly BackupStatus[]): readonly Sample[] {
  const samples = sources.flatMap(({ source, reading, problem }): readonly Sample[] => {
    const labels = { source: source.name, tool: source.tool, host: source.node };
    if (problem !== null) return [["backup_readable", labels, 0]];
    if (reading === null) return [];
    const attempt = reading.backups.find(({ state }) => state !== "running");
    const sampleTime = (name: MetricName, atMs?: number | null): readonly Sample[] =>
      atMs == null ? [] : [[name, labels, atMs / 1_000]];
    return [
      ["backup_readable", labels, 1],
      ...sampleTime("backup_last_success_timestamp_seconds", findLastSuccess(reading)?.at),
      ...sampleTime("backup_last_attempt_timestamp_seconds", attempt?.at),
      ...sampleTime("backup_recovery_point_timestamp_seconds", reading.recoveryPointAt),
      ...(attempt === undefined
        ? []
        : [["backup_last_attempt_successful", labels, isSuccessfulBackup(attempt)] as const]),
    ];
  });
  return [["backup_sources", {}, sources.length], ...samples];
}

const lagMetrics: Partial<Record<MetricUnit, readonly [MetricName, number]>> = {
  bytes: ["member_lag_bytes", 1],
  duration: ["member_lag_seconds", 1_000],
  count: ["member_lag_entries", 1],
};

function sampleLag(traits: TraitTable | undefined, { member, figures }: MemberHealthAndMetrics): readonly Sample[] {
  return figures.flatMap(({ name, figure }): readonly Sample[] => {
    if (!hasTrait(traits, name, "lag") || figure.state !== "known" || typeof figure.value !== "number") return [];
    const metric = lagMetrics[figure.unit];
    return metric === undefined ? [] : [[metric[0], { member }, figure.value / metric[1]]];
  });
}

function sampleCanary(canary: CanaryStatus | undefined): readonly Sample[] {
  if (canary?.state === "failing") return [["canary_writable", {}, false]];
  if (canary?.state !== "writing" || canary.latencyMs === null) return [];
  return [
    ["canary_writable", {}, true],
    ["canary_write_seconds", {}, canary.latencyMs / 1_000],
    ...canary.lags.flatMap(({ member, lagMs }): Sample[] =>
      lagMs === null ? [] : [["canary_lag_seconds", { member }, lagMs / 1_000]],
    ),
  ];
}
