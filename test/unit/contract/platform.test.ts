import { expect, it } from "vitest";
import { findNeighbours } from "../../../contract/logic/platform";
import { buildClusterSummary } from "../../../main/core/summary";
import { listHosts } from "../../../renderer/views/hosts/hosts-model";
import { buildCaseAssessment, buildCaseCluster } from "../../../tools/gallery/recorded-fleet";

it("finds the clusters on the same hosts, likely dependencies first", () => {
  const cluster = (clusterId: string, engine: string, ...nodes: string[]) => ({ clusterId, engine, nodes });
  const hdfs = cluster("files", "hdfs", "h1", "h2");
  const fleet = [
    cluster("jobs", "yarn", "h2"),
    hdfs,
    cluster("locks", "zookeeper", "h1", "z"),
    cluster("far", "zookeeper", "z"),
  ];
  expect(findNeighbours(hdfs, fleet).map((one) => [one.cluster.clusterId, one.relation, one.sharedHosts])).toEqual([
    ["locks", "dependency", ["h1"]],
    ["jobs", "dependent", ["h2"]],
  ]);
});

it("lists each host once with its worst level, and shows no values from stale or missing readings", () => {
  const [healthy, down] = ["postgresql/healthy", "postgresql/primary-killed"].map((id) =>
    buildClusterSummary(buildCaseCluster(id), buildCaseAssessment(id, 0), null),
  );
  const [first] = listHosts([healthy!, down!], new Set());
  expect(first).toMatchObject({ node: "pg-1", level: "degraded", cpu: expect.any(Number) });
  expect(first?.clusters.map(({ roles }) => roles)).toEqual([["postgresql/role.primary"], ["postgresql/role.stopped"]]);
  const unknown = { level: "unknown", cpu: null, disk: null };
  expect(listHosts([healthy!], new Set([healthy!.clusterId]))[0]).toMatchObject(unknown);
  expect(
    listHosts([buildClusterSummary(buildCaseCluster("postgresql/healthy"), null, null)], new Set())[0],
  ).toMatchObject(unknown);
});
