import { describe, expect, it } from "vitest";
import { buildTopology } from "../../../contract/logic/build-topology";
import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import { pickFeaturedMetrics } from "../../../contract/logic/statements/key-metrics";
import { summarizeBackups } from "../../../contract/logic/statements/last-backup";
import { describeLeadership } from "../../../contract/logic/statements/leadership";
import { listEngineTabs } from "../../../contract/logic/traits";
import { engines } from "../../../tools/setup/all-engines";
import { buildClusterSummary } from "../../../main/fleet/inventory/summary";
import { buildTrends } from "../../../renderer/charts/trend-model";
import { getServerOutage, layOutTopology, listTreeMembers } from "../../../renderer/components/topology/topology-model";
import { findClusterTab, listClusterPages, listClusterTabs } from "../../../renderer/state/route";
import { findLimitingTolerance } from "../../../contract/model/tolerance";
import {
  chooseDefaultServer,
  listServerActions,
  listTopologyMembers,
} from "../../../renderer/views/cluster/topology-card-model";
import { countFleetHosts } from "../../../renderer/views/fleet/fleet-model";
import { mapActionsByRow } from "../../../renderer/views/workloads/row-actions-model";
import { buildCaseAssessment, buildCaseCluster, listRecordedClusterIds } from "../../../tools/gallery/recorded-fleet";
import { plannedStopCode } from "../../../contract/logic/platform";

const read = (clusterId) => buildCaseAssessment(clusterId, 0);
const layOut = (topology, servers) => layOutTopology(topology, new Map(servers.map((one) => [one.member, one])));

describe("the topology", () => {
  it("shows every server of every recorded case exactly once", () => {
    for (const clusterId of listRecordedClusterIds()) {
      const assessment = read(clusterId);
      const shown = layOut(buildTopology(assessment), listTopologyMembers(assessment)).flatMap(({ trees, grouped }) => [
        ...trees.flatMap(listTreeMembers),
        ...grouped,
      ]);
      expect(shown.toSorted(), clusterId).toEqual(assessment.members.map(({ member }) => member).toSorted());
    }
  }, 120_000);

  it("opens a ring at a leader and keeps the link that closes it", () => {
    const role = { state: "known", value: "x", unit: "text", evidence: "" };
    const servers = ["a", "b"].map((member) => ({
      member,
      role,
      level: "ok",
      roleTraits: member === "b" ? ["leads"] : [],
    }));
    const links = ["ab", "ba"].map(([from, to]) => ({ from, to, state: "flows", lag: null }));
    expect(layOut({ groups: [{ title: null, members: servers, links }] }, servers)[0].trees).toMatchObject([
      { member: "b", otherLinks: [{ from: "a" }], replicas: [{ member: "a", otherLinks: [] }] },
    ]);
  });

  it("keeps a stopped standby beside the others, but never puts a second primary under the first", () => {
    const listTrees = (clusterId) =>
      layOut(buildTopology(read(clusterId)), listTopologyMembers(read(clusterId)))[0].trees;
    expect(listTrees("postgresql/standby-stopped")).toMatchObject([
      { member: "pg-1", replicas: [{ link: { state: "flows" } }, { member: "pg-3", link: undefined }] },
    ]);
    expect(listTrees("postgresql/two-primaries").map(({ member }) => member)).toEqual(["pg-1", "pg-2", "pg-3"]);
  });

  it("keeps the odd servers of a large cluster and groups the others", () => {
    const names = Array.from({ length: 200 }, (_, at) => `s${at}`);
    const role = { state: "known", value: "x", unit: "text", evidence: "" };
    const servers = names.map((member) => ({
      member,
      role,
      roleTraits: member === "s190" ? ["stopped"] : [],
      level: member === "s150" ? "degraded" : "ok",
    }));
    const members = names.map((member) => ({ member, figures: [], isSuccessor: false }));
    const links = names.slice(1).map((to) => ({ from: "s0", to, state: "flows", lag: null }));
    for (const group of [
      { title: null, members, links },
      { title: "DataNode", members, links: [] },
    ]) {
      const [{ trees, grouped }] = layOut({ groups: [group] }, servers);
      expect(trees.flatMap(listTreeMembers)).toEqual(expect.arrayContaining(["s0", "s150", "s190"]));
      expect(grouped.length).toBeGreaterThan(190);
    }
  });

  it("selects the leader, or the server that is down", () => {
    expect(chooseDefaultServer(listTopologyMembers(read("etcd/healthy")))).toBe("e3");
    expect(chooseDefaultServer(listTopologyMembers(read("postgresql/standby-stopped")))).toBe("pg-3");
  });

  it("calls a server probably down only if its peers have lost its host too", () => {
    const assessment = read("postgresql/one-node-unreachable");
    const { node } = assessment.nodes.find(({ reachability }) => reachability.state === "unreachable");
    const listOutages = (findings) =>
      listTopologyMembers({ ...assessment, findings }).flatMap((one) => getServerOutage(one) ?? []);
    expect(listOutages(assessment.findings)).toEqual(["unreachable"]);
    const lost = { ...assessment.findings[0], level: "unknown", subject: { kind: "node", node }, isCorroborated: true };
    expect(listOutages([lost])).toEqual(["probably-down"]);
  });

  it("does not draw a server that a run or a patch has stopped as down", () => {
    const assessment = read("postgresql/standby-stopped");
    const expected = { during: "run", work: { code: "ui/patch", facts: {} } };
    const listOutages = (findings) =>
      listTopologyMembers({ ...assessment, findings }).flatMap((one) => getServerOutage(one) ?? []);
    expect(listOutages(assessment.findings)).toEqual(["down"]);
    expect(listOutages(assessment.findings.map((one) => ({ ...one, expected })))).toEqual(["stopped-on-purpose"]);
    const { node } = assessment.members.find(({ member }) => member === "pg-3");
    const window = { code: "assess/InMaintenance", level: "watch", subject: { kind: "node", node }, facts: { node } };
    expect(listOutages([window])).toEqual(["stopped-on-purpose"]);
    expect(listOutages([window, ...assessment.findings])).toEqual(["down"]);
  });

  it("does not draw the servers of a planned stop as down", () => {
    const assessment = read("patroni/all-stopped");
    const stop = { ...assessment.findings[0], code: plannedStopCode, level: "watch" };
    const stopped = { ...assessment, level: "watch", findings: [stop] };
    expect(new Set(listTopologyMembers(assessment).map(getServerOutage))).toEqual(new Set(["down"]));
    expect(new Set(listTopologyMembers(stopped).map(getServerOutage))).toEqual(new Set(["stopped-on-purpose"]));
    expect(describeLeadership(stopped).kind).toBe("none");
  });

  it("offers the leader a switchover, and no blocked recovery", () => {
    const actions = listServerActions(read("postgresql/healthy").recoveries, "pg-1");
    expect(actions).toContainEqual({ action: "postgresql/switchover", target: "pg-2", isHandover: true });
    expect(actions.map(({ action }) => action)).not.toContain("postgresql/failover");
  });
});

it.each([
  ["postgresql/healthy", "sole"],
  ["redis-cluster/healthy", "shared"],
  ["cassandra/healthy", "leaderless"],
  ["mysql/healthy-galera", "leaderless"],
  ["flink/healthy-on-yarn", "unmonitored"],
  ["postgresql/primary-killed", "none"],
  ["postgresql/primary-host-gone", "unknown"],
])("the leadership of %s is %s", (clusterId, kind) => {
  expect(describeLeadership(read(clusterId)).kind).toBe(kind);
});

it("no healthy cluster is said to lack its leader", () => {
  const healthy = listRecordedClusterIds().filter((one) => one.includes("/healthy"));
  expect(healthy.filter((one) => describeLeadership(read(one)).kind === "none")).toEqual([]);
}, 120_000);

it("an unknown tolerance limits the redundancy, unless another has run out", () => {
  const find = (...all) => findLimitingTolerance(all.map((tolerates) => ({ tolerates }))).tolerates;
  expect([find(2, 1), find(1, null), find(null, 0)]).toEqual([1, null, 0]);
});

it("the last backup is the newest successful one of any source", () => {
  const source = (problem, ...backups) => ({
    problem,
    reading: { backups: backups.map(([at, state]) => ({ at, state })) },
  });
  const summarize = (...sources) => summarizeBackups({ engine: "x", backups: { sources } });
  expect(summarize(source(null, [9, "failed"], [3, "usable"]), source(null, [5, "unverified"]))).toEqual({
    state: "unverified",
    atMs: 5,
  });
  expect(summarize(source({ code: "x" }, [3, "usable"])).state).toBe("out-of-reach");
  expect(summarize(source(null, [9, "truncated"])).state).toBe("none");
  expect(summarize({ problem: null, reading: null }).state).toBe("unread");
  expect(summarizeBackups(read("yarn/healthy")).state).toBe("not-needed");
});

it("a trend leaves out what follows the viewed time, and keeps a gap", () => {
  const points = [0, 10_000, 900_000, 910_000, 2_000_000].map((atMs) => ({ atMs, low: 1, mean: 1, high: 1 }));
  const history = { stepMs: 10_000, gapMs: 25_000, untilMs: 2_000_000, series: [{ series: "a", points }] };
  const trend = buildTrends(history, 1_000_000).get("a");
  expect(trend.points.map(({ atMs }) => atMs)).toEqual([5_000, 905_000]);
  expect(trend.gapMs).toBeLessThan(900_000);
});

it("the fleet counts a host once", () => {
  const rows = ["postgresql/one-node-unreachable", "postgresql/one-node-unreachable"].map((id) =>
    buildClusterSummary(buildCaseCluster(id), read(id), null),
  );
  expect(countFleetHosts(rows)).toEqual({ all: 3, unreachable: 1 });
});

it.each(engines.map(({ id }) => id))("Metrics opens with up to a dozen charts for %s", (id) => {
  const assessment = read(`${id}/healthy`);
  const ids = pickFeaturedMetrics(assessment, listChartMetrics(assessment)).map((one) => one.id);
  // Hive has only three metrics of its own, and all are shown.
  expect(ids).toHaveLength(id === "hive" ? 9 : 12);
  expect(ids).toEqual(expect.arrayContaining(["node/linux/figure.cpu", "node/linux/figure.fullestDisk"]));
});

it("only the engines that declare them have jobs or topics", () => {
  const tabs = engines.flatMap((engine) => engine.open(listEngineTabs).map((tab) => `${engine.id} ${tab}`));
  expect(tabs.toSorted()).toEqual(["flink jobs", "kafka topics", "spark jobs", "yarn jobs"]);
});

it("no engine has more than seven tabs, and every link leads to one of them or to the Actions page", () => {
  for (const engine of engines) {
    const own = engine.open(listEngineTabs);
    const tabs = listClusterTabs(own);
    expect(tabs).toHaveLength(7);
    const reached = new Set(listClusterPages(own).map((page) => findClusterTab(page, own)));
    expect(reached).toEqual(new Set([...tabs, null]));
  }
  expect(["metrics", "activity"].map((page) => findClusterTab(page, ["jobs"]))).toEqual(["jobs", "jobs"]);
});

it("a row gets its job's actions, but not those of a server with the same name", () => {
  const listActions = (clusterId, row) =>
    mapActionsByRow(read(clusterId).recoveries)
      .get(row)
      ?.map(({ action }) => action);
  expect(listActions("flink/healthy", "count")).toEqual(
    expect.arrayContaining(["flink/take-savepoint", "flink/restart-job"]),
  );
  expect(listActions("kafka/healthy", "k1")).toBeUndefined();
});

describe("an engine's own objects", () => {
  it.each([
    ["healthy", "green"],
    ["node-stopped", "yellow"],
    ["stale-copy", "red"],
    ["quorum-lost", undefined],
  ])("Elasticsearch, %s, is %s, and has no tree", (name, colour) => {
    const assessment = read(`elasticsearch/${name}`);
    const { headline, tables } = assessment.consistency;
    const code = colour && `elasticsearch/colour.${colour}`;
    expect([headline.value?.code, tables.at(-1).rows[0]?.cells[0].value]).toEqual([code, code]);
    const bands = layOut(buildTopology(assessment), listTopologyMembers(assessment));
    expect(bands.flatMap(({ trees }) => trees.flatMap(({ replicas }) => replicas))).toEqual([]);
  });

  it.each([
    ["healthy", "ok"],
    ["server-hung", "degraded"],
    ["regions-closed", "degraded"],
    ["all-stopped", "unknown"],
  ])("HBase's regions, %s, are %s", (name, level) => {
    expect(read(`hbase/${name}`).consistency.headline.level).toBe(level);
  });
});
