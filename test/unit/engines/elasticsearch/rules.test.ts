import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { elasticsearch } from "../../../../main/engines/elasticsearch";
import { detectServiceControl, locateInstallation } from "../../../../main/engines/elasticsearch/discovery/launch";
import { explainUnassignedCopy } from "../../../../main/engines/elasticsearch/health/diagnostics/allocation";
import { nodeFileFilter, parseNodeFile } from "../../../../main/engines/elasticsearch/reading/node-file";
import { searchComparison } from "../../../../main/engines/elasticsearch/verify";
import { computeMinFreeBytes } from "../../../../main/engines/elasticsearch/reading/cluster-settings";
import { parseExplanation } from "../../../../main/engines/elasticsearch/reading/explanation";
import { advanceEventSample, summarizeRecentEvents } from "../../../../main/engines/elasticsearch/model/recent-events";
import { replayCase } from "../../../../tools/record/case";
import { assessMembers } from "../../../../tools/record/evaluate-case";
import { listBlockerCodes } from "../../../support/field-cases";
import { enlargeSearchCluster } from "../../../support/search-cluster";

const engine = elasticsearch.open((opened) => opened);
const assess = (members) => assessMembers(engine, "edited", members);
const listFindings = (members) =>
  assess(members).findings.map(({ code, subject, level }) => `${code.split("/")[1]} ${subject.member ?? ""} ${level}`);

/** Changes a parsed value in the current and the previous poll, which is made a minute older. */
function editBothPolls(members, probe: string, change: (value, member: string) => unknown) {
  const edit = (readings, member: string, olderMs: number) => {
    const { kind, value, evidence } = readings[probe];
    if (kind !== "value") return readings;
    const edited = {
      kind,
      value: change(value, member),
      evidence: { ...evidence, takenAt: evidence.takenAt - olderMs },
    };
    return { ...readings, [probe]: edited };
  };
  return members.map((one) => ({
    ...one,
    readings: edit(one.readings, one.memberConfig.member, 0),
    previous: edit(one.previous, one.memberConfig.member, 60_000),
  }));
}

describe("rules that compare two polls, or several nodes", () => {
  const healthy = replayCase(engine, "healthy");

  it.each([
    [0.8, []],
    [0.9, ["HeapPressure es1 watch"]],
    [0.97, ["HeapPressure es1 degraded"]],
  ])("rates an old generation that stays at %s", (heapPressure, expected) => {
    const members = editBothPolls(healthy, "stats", (stats, member) =>
      member === "es1" ? { ...stats, heapPressure } : stats,
    );
    expect(listFindings(members)).toEqual(expected);
  });

  it("names a hot node only among the nodes of its tier", () => {
    const hot = editBothPolls(healthy, "stats", (stats, member) => ({
      ...stats,
      cpuRatio: member === "es1" ? 0.9 : 0.1,
    }));
    expect(listFindings(hot)).toEqual(["HotNode es1 watch"]);
    const tiered = editBothPolls(hot, "identity", (identity, member) => ({
      ...identity,
      roles: ["master", member === "es1" ? "data_hot" : "data_warm"],
    }));
    expect(listFindings(tiered)).toEqual([]);
  });

  it.each([
    ["an ordinary index", {}, 0, ["elasticsearch/has-last-copies"]],
    ["OpenSearch's mounted snapshot", { blocks: new Map([["old", ["13"]]]) }, 1, []],
    ["Elasticsearch's mounted snapshot", { mountedIndices: { kind: "value", value: new Set(["old"]) } }, 1, []],
  ])("judges %s without a replica", (_, change, tolerated, blockers) => {
    const members = editBothPolls(healthy, "layout", (layout) => {
      const copies = layout.shards[0].copies.filter(({ isPrimary }) => isPrimary);
      return { ...layout, ...change, shards: [...layout.shards, { index: "old", number: 0, copies }] };
    });
    const seen = assess(members);
    expect(seen.tolerances.at(-1).tolerates).toBe(tolerated);
    expect(listBlockerCodes(seen, "elasticsearch/rolling-restart", "all")).toEqual(blockers);
  });

  it.each([
    ["the other copies", 900, ["CheckpointStuck  degraded"]],
    ["failed writes, on every copy", 3, []],
  ])("judges a checkpoint that stays behind %s", (_, others, expected) => {
    const members = editBothPolls(healthy, "copies", (copies) =>
      copies.map((copy, at) => ({ ...copy, localCheckpoint: at === 0 ? 3 : others, maxSequence: 900 })),
    );
    expect(listFindings(members)).toEqual(expected);
  });

  it("finds a large cluster healthy, and maps a part of it", () => {
    const { findings, consistency } = assess(enlargeSearchCluster(20, 4_000));
    expect(findings).toEqual([]);
    expect([consistency.shards.shards.length, consistency.shards.shardCount]).toEqual([750, 2_000]);
  });

  it("reports a node that got no share of the shards", () => {
    const members = enlargeSearchCluster(6, 600).map((one) => {
      const { layout } = one.readings;
      if (layout.kind !== "value") return one;
      const shards = layout.value.shards.filter(
        ({ copies }) => !copies.some(({ nodeId }) => nodeId.startsWith("data2")),
      );
      return { ...one, readings: { ...one.readings, layout: { ...layout, value: { ...layout.value, shards } } } };
    });
    expect(listFindings(members)).toContain("ShardsUneven data2 watch");
  });

  it.each([
    [["graylog_9"], "graylog_10", ["OldIndicesWriteBlocked  watch"]],
    [[".kibana_7.12.0_001"], ".kibana_7.17.3_001", ["OldIndicesWriteBlocked  watch"]],
    [["graylog_10"], "graylog_9", ["IndicesWriteBlocked  degraded"]],
    [["graylog_1", "orders"], "graylog_2", ["IndicesWriteBlocked  degraded", "OldIndicesWriteBlocked  watch"]],
  ])("judges write blocks on %j beside the open index %s as %j", (blocked, open, expected) => {
    const members = editBothPolls(healthy, "layout", (layout) => ({
      ...layout,
      shards: [...blocked, open].map((index) => ({ ...layout.shards[0], index })),
      blocks: new Map(blocked.map((index) => [index, ["8"]])),
    }));
    expect(listFindings(members).filter((one) => one.includes("Blocked"))).toEqual(expected);
  });

  it("does not report the write block of an index under a lifecycle policy", () => {
    const alter = (raw: string, probe: string) =>
      probe === "layout" ? raw.replace(/\{\}\n$/, '{"fresh":{"settings":{"index.lifecycle.name":"logs"}}}\n') : raw;
    expect(listFindings(replayCase(engine, "settings-left"))).toContain("IndicesWriteBlocked  degraded");
    expect(listFindings(replayCase(engine, "settings-left", alter))).not.toContain("IndicesWriteBlocked  degraded");
  });
});

it("reports refused work for five minutes, and not what an old node counted before the first poll", () => {
  let sample;
  const poll = (minute: number, count: number) => {
    sample = advanceEventSample(sample, new Map([["write", count]]), { atMs: 1e9 + minute * 60_000, uptimeMs: 1e8 });
    return summarizeRecentEvents(sample).count;
  };
  expect([poll(0, 500), poll(1, 507), poll(1, 507), poll(5, 507), poll(7, 507), poll(60, 900)]).toEqual([
    0, 7, 7, 7, 0, 0,
  ]);
});

it.each([
  [{ high: "90%" }, 400 * 2 ** 30],
  [{ high: "0.75" }, 1_000 * 2 ** 30],
  [{ high: "90%", "high.max_headroom": "150GB" }, 150 * 2 ** 30],
  [{ high: "90%", "high.max_headroom": "-1" }, 400 * 2 ** 30],
  [{ high: "500mb" }, 500 * 2 ** 20],
])("reads the watermark %j", (values, bytes) => {
  const defaults = new Map(
    Object.entries(values).map(([name, value]) => [`cluster.routing.allocation.disk.watermark.${name}`, value]),
  );
  const settings = { transient: new Map(), persistent: new Map(), defaults };
  expect(computeMinFreeBytes(settings, "high", 4_000 * 2 ** 30)).toBeCloseTo(bytes, -1);
});

it("reads nested and dotted settings, and leaves secrets on the host", () => {
  const input =
    'path:\n  data: [/a, /b]\ndiscovery.zen:\n  ping.unicast.hosts: "x, y"\nxpack.ssl.keystore.password: hunter2\n';
  const { stdout } = spawnSync("/bin/sh", ["-c", nodeFileFilter], { input, encoding: "utf8" });
  const file = parseNodeFile(stdout);
  expect([file.list("path.data"), file.list("discovery.zen.ping.unicast.hosts")]).toEqual([
    ["/a", "/b"],
    ["x", "y"],
  ]);
  expect(stdout).not.toContain("hunter2");
});

it("finds the files of version 8 after its launcher has exited", () => {
  const argv = [
    "java",
    "--module-path",
    "/opt/es/lib",
    "-m",
    "org.elasticsearch.server/org.elasticsearch.bootstrap.Elasticsearch",
  ];
  const server = { pid: 9, parentPid: 1, argv, workingDirectory: "/opt/es/logs", environment: {} };
  expect(locateInstallation("elasticsearch", server, [server])).toMatchObject({
    home: "/opt/es",
    configFile: "/opt/es/config/elasticsearch.yml",
    args: null,
  });
});

describe("the allocator's answer", () => {
  const snapshot = engine.reading.snapshot(replayCase(engine, "healthy"));
  const explain = (body: object) =>
    explainUnassignedCopy(
      snapshot,
      snapshot.layout.shards[0],
      parseExplanation(`HTTP/1.1 200 OK\n\n${JSON.stringify(body)}`),
    );
  const refuse = (...deciders: readonly string[]) => ({
    node_id: "a",
    node_name: "a",
    deciders: deciders.map((decider) => ({ decider, decision: "NO", explanation: decider })),
  });

  it.each([
    [[refuse("enable", "same_shard")], "too-few-nodes"],
    [[refuse("same_shard"), refuse("filter", "awareness"), refuse("disk_threshold")], "disk"],
    [[refuse("something_new")], "refused"],
  ])("is judged by the node that is closest to taking the copy: %#", (nodes, cause) => {
    expect(explain({ can_allocate: "no", node_allocation_decisions: nodes }).message.code).toBe(
      `elasticsearch/cause.${cause}`,
    );
  });

  it("does not pass on a document's content", () => {
    const details =
      "failed shard; nested: MapperParsingException[failed to parse field [card]. Preview of field's value: '4111']";
    const cause = explain({
      can_allocate: "no",
      unassigned_info: { details },
      node_allocation_decisions: [refuse("max_retry")],
    });
    expect(cause.message.facts.failure).toBe("MapperParsingException[failed to parse …");
  });
});

it("controls a node of version 8 by its unit, although its launcher is the unit's main process", () => {
  const unit = { kind: "systemd", unit: "elasticsearch.service" };
  const launcher = { pid: 7, argv: ["java", "org.elasticsearch.launcher.CliToolLauncher"], service: { kind: "plain" } };
  const server = { pid: 8, parentPid: 7, argv: ["java"], workingDirectory: "/", service: unit };
  const installation = locateInstallation("elasticsearch", server, [{ ...launcher, workingDirectory: "/" }, server]);
  expect(detectServiceControl("elasticsearch", server, installation)).toBe(unit);
});

it("does not prefer the elected master's settings, because clients work with every node", () => {
  const sources = searchComparison.listSettingSources(engine.reading.snapshot(replayCase(engine, "healthy")), null);
  expect(sources.map(({ isLeader = false }) => isLeader)).toEqual([false, false, false]);
});
