import { expect, it } from "vitest";
import { findRelatedClusters, groupRelatedClusters, findRootCauses } from "../../../contract/logic/platform";
import { buildClusterSummary } from "../../../main/fleet/inventory/summary";
import { buildHostRows } from "../../../renderer/views/hosts/hosts-model";
import { buildCaseAssessment, buildCaseCluster } from "../../../tools/gallery/recorded-fleet";

function summarize(clusterId: string, engine: string, nodes: string[], settings = {}, state = {}) {
  const saved = {
    ...{ clusterId, name: clusterId, engine, addedAt: 0 },
    nodes: nodes.map((node) => ({ node, login: { host: `10.0.0.${node.slice(1)}` } })),
    members: nodes.map((node) => ({ member: node, node, settings })),
  };
  return { ...buildClusterSummary(saved, null, null), level: "ok" as const, takenAt: 0, staleAfterMs: 1_000, ...state };
}

it("finds the clusters on the same hosts, dependencies first", () => {
  const hdfs = summarize("files", "hdfs", ["h1", "h2"], { zooKeepers: "h1:2181" });
  const fleet = [
    summarize("jobs", "yarn", ["h2"]),
    hdfs,
    summarize("locks", "zookeeper", ["h1", "z9"]),
    summarize("far", "zookeeper", ["z9"]),
  ];
  expect(findRelatedClusters(hdfs, fleet).map((one) => [one.cluster.clusterId, one.relation, one.sharedHosts])).toEqual(
    [
      ["locks", "dependency", ["h1"]],
      ["jobs", "dependent", ["h2"]],
    ],
  );
});

it.each([
  ["z9:2181,z8:2181/kafka", true],
  ["Z9.example.org:2181", true],
  ["10.0.0.9:2181", true],
  ["z99:2181", false],
  ["localhost:2181", false],
])("matches the configured ZooKeeper %s on other hosts: %s", (zooKeepers, isMatch) => {
  const fleet = [
    summarize("events", "kafka", ["k1"], { usesZooKeeper: true, zooKeepers }),
    summarize("locks", "zookeeper", ["z9"]),
  ];
  expect(groupRelatedClusters(fleet).map(({ dependencies }) => dependencies)).toEqual(
    isMatch ? [[{ from: "events", on: "locks", isConfigured: true }]] : [],
  );
});

it("groups KRaft Kafka with the ZooKeeper on its hosts without a dependency, and never one engine alone", () => {
  const fleet = [
    summarize("events", "kafka", ["k1"]),
    summarize("locks", "zookeeper", ["k1"]),
    summarize("one", "postgresql", ["p2"]),
    summarize("two", "postgresql", ["p2"]),
  ];
  expect(groupRelatedClusters(fleet)).toEqual([{ clusters: fleet.slice(0, 2), dependencies: [] }]);
});

function findCauses(locks: object, files: object, jobs: object, nowMs = 0) {
  const [platform] = groupRelatedClusters([
    summarize("locks", "zookeeper", ["z9"], {}, locks),
    summarize("files", "hdfs", ["h1"], { zooKeepers: "z9:2181" }, files),
    summarize("jobs", "yarn", ["h1"], {}, jobs),
  ]);
  return findRootCauses(platform!, nowMs);
}

it("attributes a failure to the deepest critical dependency, and only on fresh readings", () => {
  const [critical, degraded] = [{ level: "critical" }, { level: "degraded" }];
  expect(findCauses(critical, critical, degraded)).toEqual([
    { kind: "cluster", clusterId: "locks", affected: ["files", "jobs"] },
  ]);
  expect(findCauses(degraded, critical, degraded)).toEqual([
    { kind: "cluster", clusterId: "files", affected: ["jobs"] },
  ]);
  expect(findCauses(critical, {}, {})).toEqual([]);
  expect(findCauses({}, {}, critical)).toEqual([]);
  expect(findCauses(critical, critical, degraded, 5_000)).toEqual([]);
});

it("attributes the problems of several clusters to an unreachable host that they share", () => {
  const cut = { level: "unknown", hosts: [{ node: "h1", isUnreachable: true }] };
  expect(findCauses({}, cut, cut)).toEqual([{ kind: "hosts", nodes: ["h1"], affected: ["files", "jobs"] }]);
  expect(findCauses({}, cut, {})).toEqual([]);
});

it("lists each host once with its worst level, and shows no values from stale or missing readings", () => {
  const [healthy, down] = ["postgresql/healthy", "postgresql/primary-killed"].map((id) =>
    buildClusterSummary(buildCaseCluster(id), buildCaseAssessment(id, 0), null),
  );
  const [first] = buildHostRows([healthy!, down!], new Set());
  expect(first).toMatchObject({ node: "pg-1", level: "degraded", cpu: expect.any(Number) });
  expect(first?.clusters.map(({ roles }) => roles)).toEqual([["postgresql/role.primary"], ["postgresql/role.stopped"]]);
  const unknown = { level: "unknown", cpu: null, disk: null };
  expect(buildHostRows([healthy!], new Set([healthy!.clusterId]))[0]).toMatchObject(unknown);
  expect(
    buildHostRows([buildClusterSummary(buildCaseCluster("postgresql/healthy"), null, null)], new Set())[0],
  ).toMatchObject(unknown);
});
