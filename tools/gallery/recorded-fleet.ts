import { listChartMetrics } from "../../contract/logic/chart-metrics";
import { pickWorkloadMetric } from "../../contract/logic/statements/key-metrics";
import { hasRoleTrait } from "../../contract/logic/traits";
import type { Assessment } from "../../contract/model/assessment";
import type { Finding, HostHealthAndMetrics, NamedMetric, Reachability } from "../../contract/model/health";
import type { Cluster } from "../../contract/model/inventory";
import type { AnyEngine } from "../../main/engines/api/engine";
import { hostMonitoringEngine } from "../../main/engines/registry";
import { engines } from "../setup/all-engines";
import { createCause } from "../../main/engines/shared/investigate/causes";
import { listCaseNames, readCase } from "../record/case";
import { assessCase, rebuildProblems } from "../record/evaluate-case";

/** Lists one cluster ID for each recorded case, in the form `<engine>/<case>`. */
export function listRecordedClusterIds(): readonly string[] {
  return engines.flatMap(({ id }) => listCaseNames(id).map((name) => `${id}/${name}`));
}

export function getCaseEngine(clusterId: string): AnyEngine {
  const engine = engines.find(({ id }) => clusterId.startsWith(`${id}/`));
  if (engine === undefined) throw new Error(`no engine has the case ${clusterId}`);
  return engine;
}

export function getCaseName(clusterId: string): string {
  return clusterId.slice(clusterId.indexOf("/") + 1);
}

/** Replaces the temporary directories of the recorded test servers with a realistic path. */
export function replaceTemporaryPaths(text: string): string {
  return text.replaceAll(/\/tmp\/keel-\w+/g, "/var/lib/postgresql");
}

/** Realistic cluster names for the cases that appear in most screenshots. */
const displayNames: Readonly<Record<string, string>> = {
  "postgresql/primary-killed": "orders",
  "patroni/replica-lagging": "payments",
  "postgresql/one-node-unreachable": "reporting",
  "redis-cluster/limits": "sessions",
  "redis-cluster/healthy-unbalanced": "feeds",
  "postgresql/healthy": "catalog",
  "patroni/healthy": "users",
  "redis-cluster/healthy": "cache",
  "redis-sentinel/healthy": "queues",
  "etcd/healthy": "config",
  "zookeeper/healthy": "locks",
  "kafka/healthy": "events",
  "elasticsearch/healthy": "search",
  "cassandra/healthy": "metrics",
  "hdfs/healthy": "archive",
  "yarn/healthy": "reports",
  "hdfs/healthy-uneven": "warehouse",
  "hdfs/zookeeper-lost": "datalake",
  "zookeeper/quorum-lost": "coordination",
  "redis-replication/healthy": "counters",
  "mysql/healthy": "accounts",
  "flink/healthy": "enrichment",
  "hive/healthy": "analytics-sql",
  "hbase/healthy": "profiles",
  "spark/healthy": "nightly-etl",
  "kafka/healthy-combined": "telemetry",
  "kafka/last-copy-killed": "clickstream",
  "kafka/consumer-lag": "billing-events",
};

const environments = ["production", "production", "staging"] as const;

export function buildCaseCluster(clusterId: string): Cluster {
  const engine = getCaseEngine(clusterId);
  const members = readCase(engine.id, getCaseName(clusterId)).members.map(({ member }) => member);
  return {
    clusterId,
    name: displayNames[clusterId] ?? `${engine.id}-${getCaseName(clusterId)}`,
    engine: engine.id,
    nodes: [...new Set(members.map(({ node }) => node))].map((node) => ({ node, login: { host: node } })),
    members,
    addedAt: 0,
    // The other cases stand for clusters that were saved before the switch existed.
    ...(getCaseName(clusterId) === "healthy" && { readsShapes: true }),
    environment: /^(?:hdfs|yarn|zookeeper)\//.test(clusterId)
      ? "production"
      : (environments[clusterId.length % environments.length] ?? "production"),
  };
}

/**
 * Cluster recordings contain no host metrics, so every reachable host is shown with the metrics of one recorded host.
 */
const recordedHostMetrics = hostMonitoringEngine.open((host) => assessCase(host, "healthy")).members[0]?.figures ?? [];

/** The host was recorded at full load. Its CPU and memory usage are replaced by ordinary values that vary by host. */
function buildHostMetrics(node: string): HostHealthAndMetrics["figures"] {
  const variation = ((node.codePointAt(node.length - 1) ?? 0) * 7 + node.length) % 20;
  const values: Readonly<Record<string, number>> = {
    "linux/figure.cpu": 0.14 + variation / 100,
    "linux/figure.memoryUsed": 0.58 - variation / 100,
  };
  return recordedHostMetrics.map((one) => {
    const value = values[one.name];
    return value === undefined || one.figure.state !== "known" ? one : { ...one, figure: { ...one.figure, value } };
  });
}

/** Simulated ages for the findings in the recordings. */
const findingAgesMs = [252_000, 2_280_000, 7_200_000, 41_000, 660_000];

/** Caches assessments, because each render of the fleet page requests about fifty clusters. */
const assessmentCache = new Map<string, Assessment>();

function getCachedAssessment(clusterId: string): Assessment {
  const known =
    assessmentCache.get(clusterId) ??
    addExampleThroughput(getCaseEngine(clusterId).open((one) => assessCase(one, getCaseName(clusterId))));
  assessmentCache.set(clusterId, known);
  return known;
}

/** Returns the assessment of a recorded case as the core would report it at the given time. */
export function buildCaseAssessment(clusterId: string, nowMs: number): Assessment {
  const engine = getCaseEngine(clusterId);
  const cluster = buildCaseCluster(clusterId);
  const recorded = readCase(engine.id, getCaseName(clusterId)).members;
  const firstFindingAt = nowMs - (findingAgesMs[clusterId.length % findingAgesMs.length] ?? 0);
  const known = getCachedAssessment(clusterId);
  return rebuildProblems({
    ...known,
    clusterId,
    name: cluster.name,
    takenAt: nowMs - 1_500,
    tookMs: 180,
    staleAfterMs: 3_600_000,
    nodes: cluster.nodes.map(({ node }): HostHealthAndMetrics => {
      const reachability: Reachability = recorded.find(({ member }) => member.node === node)?.reachability ?? {
        state: "connecting",
      };
      const isRead = reachability.state === "reachable";
      return {
        node,
        address: node,
        level: isRead ? "ok" : "unknown",
        reachability: reachability.state === "unreachable" ? { ...reachability, since: firstFindingAt } : reachability,
        transport: null,
        figures: isRead ? buildHostMetrics(node) : [],
      };
    }),
    members:
      clusterId === "postgresql/primary-killed"
        ? known.members.map((one) => ({ ...one, lastLag: { bytes: 48_000, ms: 1_800, atMs: firstFindingAt - 3_000 } }))
        : known.members,
    // This recording lacks the list of open transactions, so the example has an empty one.
    ...(clusterId === "kafka/consumer-lag" && {
      consistency: {
        ...known.consistency,
        tables: known.consistency.tables.map((one) => ({ ...one, complete: true })),
      },
    }),
    findings: known.findings.map((finding) => ({
      ...finding,
      firstSeenAt: firstFindingAt,
      ...(clusterId === "postgresql/primary-killed" && { diagnosis: buildExampleDiagnosis(finding, nowMs) }),
    })),
  });
}

const unrecordedRateReasons = ["probe/not-told", "probe/needs-two-readings"];

/** Many recordings lack the second reading or the counter from which the throughput is computed, so they get an example. */
function addExampleThroughput(assessment: Assessment): Assessment {
  const workload = pickWorkloadMetric(assessment.traits, listChartMetrics(assessment));
  if (workload === undefined) return assessment;
  const { code, unit } = workload;
  const members = assessment.members.map((server) => {
    const value = (hasRoleTrait(server, "leads") ? 128 : 21) * (unit === "bytes-per-second" ? 2 ** 20 : 1);
    const figures = server.figures.map((one): NamedMetric =>
      one.name === code && one.figure.state === "missing" && unrecordedRateReasons.includes(one.figure.reason.code)
        ? { ...one, figure: { state: "known", value, unit, evidence: "" } }
        : one,
    );
    return { ...server, figures };
  });
  return { ...assessment, members };
}

/** A recording has no investigation, so a stopped server gets the result of one. */
function buildExampleDiagnosis({ kind, facts }: Finding, nowMs: number): Finding["diagnosis"] {
  if (kind !== "stopped") return undefined;
  const causes = [createCause("logs/exit.out-of-memory", facts)];
  return { takenAt: nowMs - 6_000, causes, ruledOut: [], unread: [], lastErrors: [], changes: [] };
}
