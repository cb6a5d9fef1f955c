import { describe, expect, it } from "vitest";
import { findLimitingTolerance } from "../../../contract/model/tolerance";
import { countToleratedHostFailures } from "../../../main/engines/redis/server/model/host-tolerance";
import { findEngineById } from "../../../main/engines/registry";
import { replayCase } from "../../../tools/record/case";
import { assessCase, assessMembers } from "../../../tools/record/evaluate-case";
import { buildClusterSummary } from "../../../main/fleet/inventory/summary";

/** Returns the lowest tolerance of a recording, in which `change` may add or remove members. */
function findSpare(path: string, change?: (members) => unknown[]): number | null {
  const [id, name] = path.split("/");
  const { tolerances } = findEngineById(id).open((engine) =>
    change === undefined ? assessCase(engine, name) : assessMembers(engine, name, change(replayCase(engine, name))),
  );
  return findLimitingTolerance(tolerances).tolerates;
}

describe("every engine with a leader counts alike", () => {
  it.each([
    "postgresql/primary-killed",
    "patroni/all-stopped",
    "patroni/no-leader",
    "mysql/leader-killed",
    "redis-replication/leader-killed",
    "redis-sentinel/master-killed",
    "hdfs/both-standby",
    "yarn/resourcemanager-killed-hadoop-2",
    "hbase/all-stopped",
    "spark/quorum-lost",
    "flink/no-leader",
  ])("%s: without a leader, the tolerance is exceeded", (path) => {
    expect(findSpare(path)).toBe(-1);
  });

  it.each([
    "postgresql/two-primaries",
    "patroni/split-view",
    "mysql/two-primaries",
    "redis-replication/split-view",
    "redis-sentinel/split-view",
    "hdfs/split-view",
    "yarn/split-view",
    "spark/split-view",
  ])("%s: with two leaders, it is exceeded too", (path) => {
    expect(findSpare(path)).toBe(-1);
  });

  it.each([
    "postgresql/primary-host-gone",
    "mysql/leader-unseen",
    "redis-replication/one-node-silent",
    "redis-sentinel/master-unseen",
    "yarn/one-node-silent",
  ])("%s: it is unknown if an unread server may lead", (path) => {
    expect(findSpare(path)).toBeNull();
  });

  it("it is unknown if a master that is not monitored may be active", () => {
    const withoutActive = (members) =>
      members.filter(({ readings }) => readings.resourceManager?.value?.state !== "active");
    expect(findSpare("yarn/healthy", withoutActive)).toBeNull();
  });
});

describe("a server that could not be read", () => {
  it.each(["hive/garbled", "spark/one-node-silent", "redis-cluster/one-node-silent"])(
    "%s: leaves the tolerance unknown if it may be the only spare",
    (path) => {
      expect(findSpare(path)).toBeNull();
    },
  );

  it("does not hide a spare that is confirmed", () => {
    const addReadMetastore = (members) => {
      const read = members.find(
        (one) => one.memberConfig.member.endsWith("metastore") && one.readings.request.kind === "value",
      );
      return [...members, { ...read, memberConfig: { ...read.memberConfig, member: "third:metastore" } }];
    };
    const withoutServers = (members) => members.filter((one) => one.memberConfig.member.endsWith("metastore"));
    const { tolerances } = findEngineById("hive").open((engine) =>
      assessMembers(engine, "garbled", addReadMetastore(withoutServers(replayCase(engine, "garbled")))),
    );
    expect(tolerances[0]).toMatchObject({ has: 2, tolerates: 1 });
  });
});

it("the list of clusters shows a count that has run out even if another is unknown, as the cluster's page does", () => {
  const assessment = findEngineById("hbase").open((engine) => assessCase(engine, "one-node-silent"));
  const cluster = { clusterId: "case", name: "case", engine: "hbase", nodes: [], members: [], addedAt: 0 };
  expect(assessment.tolerances.map(({ tolerates }) => tolerates)).toEqual([null, 0]);
  expect(buildClusterSummary(cluster, assessment, null).tolerates).toBe(0);
});

it("Redis Cluster, like the other Redis engines, counts no replica as spare that min-replicas-to-write needs", () => {
  const { tolerances } = findEngineById("redis-cluster").open((engine) => assessCase(engine, "writes-refused"));
  expect(tolerances.map(({ tolerates }) => tolerates)).toEqual([1, 0, 0]);
});

it.each([
  ["two replicas and five voters, each on a host", "b c", "a b c d e", 3, 2],
  ["both replicas on one host", "b b", "a b c d e", 3, 1],
  ["the only replica beside its master", "a", "a b c", 2, 0],
  ["two of five voters on one other host", "b c", "a b b d e", 3, 1],
  ["most voters beside the master", "b c", "a a b", 2, 0],
])("hosts that a Redis master on host a tolerates: %s", (_, successors, voters, votesNeeded, wanted) => {
  const hosts = { master: "a", successors: successors.split(" "), voters: voters.split(" "), votesNeeded };
  expect(countToleratedHostFailures(hosts)).toBe(wanted);
});
