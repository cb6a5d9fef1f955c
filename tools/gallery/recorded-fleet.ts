import type { Assessment } from "../../contract/model/assessment";
import type { NodeView, Reachability } from "../../contract/model/health";
import type { Cluster } from "../../contract/model/inventory";
import type { AnyEngine } from "../../main/engine/engine";
import { engines, hostEngine } from "../../main/engine/registry";
import { casesOf, readCase } from "../record/case";
import { assessCase } from "../record/judged";

/** Every recorded case stands for a cluster, whose id is `<engine>/<case>`. */
export function allClusterIds(): readonly string[] {
  return engines.flatMap(({ id }) => casesOf(id).map((name) => `${id}/${name}`));
}

export function engineOfCase(clusterId: string): AnyEngine {
  const engine = engines.find(({ id }) => clusterId.startsWith(`${id}/`));
  if (engine === undefined) throw new Error(`no engine has the case ${clusterId}`);
  return engine;
}

export function nameOfCase(clusterId: string): string {
  return clusterId.slice(clusterId.indexOf("/") + 1);
}

/** The cases of the fleet that most pictures show are called as people call clusters. */
const names: Readonly<Record<string, string>> = {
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
  "cassandra/healthy": "metrics",
  "hdfs/healthy": "archive",
  "yarn/healthy": "reports",
  "hdfs/healthy-uneven": "warehouse",
  "kafka/last-copy-killed": "clickstream",
  "kafka/consumer-lag": "billing-events",
};

const environments = ["production", "production", "staging"] as const;

export function clusterOfCase(clusterId: string): Cluster {
  const engine = engineOfCase(clusterId);
  const members = readCase(engine.id, nameOfCase(clusterId)).members.map(({ member }) => member);
  return {
    clusterId,
    name: names[clusterId] ?? `${engine.id}-${nameOfCase(clusterId)}`,
    engine: engine.id,
    nodes: [...new Set(members.map(({ node }) => node))].map((node) => ({ node, login: { host: node } })),
    members,
    addedAt: 0,
    environment: environments[clusterId.length % environments.length] ?? "production",
  };
}

/** Recordings of clusters hold nothing of their hosts, so each host that answered is shown with the figures of one recorded host. */
const hostFigures = hostEngine.open((host) => assessCase(host, "healthy")).members[0]?.figures ?? [];
/** How long what a recording shows has been so. */
const agesMs = [252_000, 2_280_000, 7_200_000, 41_000, 660_000];

/** Fifty clusters are asked for at each drawing of the fleet. */
const assessed = new Map<string, Assessment>();

function assessedCase(clusterId: string): Assessment {
  const known =
    assessed.get(clusterId) ?? engineOfCase(clusterId).open((one) => assessCase(one, nameOfCase(clusterId)));
  assessed.set(clusterId, known);
  return known;
}

/** The case as the core would tell it at this moment. */
export function assessmentOfCase(clusterId: string, nowMs: number): Assessment {
  const engine = engineOfCase(clusterId);
  const cluster = clusterOfCase(clusterId);
  const recorded = readCase(engine.id, nameOfCase(clusterId)).members;
  const beganAt = nowMs - (agesMs[clusterId.length % agesMs.length] ?? 0);
  const known = assessedCase(clusterId);
  return {
    ...known,
    clusterId,
    name: cluster.name,
    takenAt: nowMs - 1_500,
    tookMs: 180,
    staleAfterMs: 3_600_000,
    nodes: cluster.nodes.map(({ node }): NodeView => {
      const reachability: Reachability = recorded.find(({ member }) => member.node === node)?.reachability ?? {
        state: "connecting",
      };
      const isRead = reachability.state === "reachable";
      return {
        node,
        address: node,
        level: isRead ? "ok" : "unknown",
        reachability: reachability.state === "unreachable" ? { ...reachability, since: beganAt } : reachability,
        transport: null,
        figures: isRead ? [...hostFigures] : [],
      };
    }),
    findings: known.findings.map((finding) => ({ ...finding, firstSeenAt: beganAt })),
  };
}
