import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { summarizeBackups } from "../../../../contract/logic/statements/last-backup";
import { hbase } from "../../../../main/engines/hbase";
import { explainAbort } from "../../../../main/engines/hbase/health/diagnostics/abort";
import { retryMissingBeans } from "../../../../main/engines/hbase/discovery";
import { parseRegionServerMetrics } from "../../../../main/engines/hbase/reading/beans";
import { parseAssignableRegions } from "../../../../main/engines/hbase/reading/rpc";
import { createRecentEvents } from "../../../../main/engines/shared/health/recent-events";
import { decodeProtobufMessage, encodeProtobufFields } from "../../../../main/remote/probe/parse/protobuf";
import { hbaseMethods } from "../../../../main/remote/probe/wire/hbase/methods";
import { loadScript } from "../../../../main/remote/ssh/script";
import { readResponse } from "../../../../tools/record/case";
import { editCase, listBlockerCodes, listFindingLevels } from "../../../support/field-cases";
import { parseLog } from "../../../support/inquiry";

const [master, server] = ["hb1:master", "hb3:regionserver"];
const only = (member: string) => new RegExp(`^${member}$`);

/** Replaces values in one member's beans. */
function editBean(
  member: string,
  probe: string,
  values: Record<string, number | string>,
  cluster = editCase(hbase, "healthy"),
) {
  let raw = readResponse("hbase", "healthy", member, probe);
  for (const [name, value] of Object.entries(values)) {
    const field = new RegExp(`("${name}" ?: ?)("[^"]*"|[\\d.]+)`);
    expect(raw).toMatch(field);
    raw = raw.replace(field, `$1${JSON.stringify(value)}`);
  }
  return cluster.answer(only(member), probe, raw);
}

function editStatus(edit: (status) => object, cluster = editCase(hbase, "healthy")) {
  const { status } = JSON.parse(readResponse("hbase", "healthy", master, "status"));
  return cluster.answer(only(master), "status", JSON.stringify({ status: { ...status, ...edit(status) } }));
}

const withQueue = (fields: object) =>
  `HTTP/1.1 200 OK\n\n${JSON.stringify({ beans: [{ name: "Hadoop:service=HBase,name=RegionServer,sub=Replication", ...fields }] })}`;

it("does not say that HBase needs no backup", () => {
  expect(summarizeBackups(editCase(hbase, "healthy").assess())).toEqual({ state: "not-tracked" });
});

describe("findings that the lab cannot produce on demand", () => {
  it.each([
    ["degraded hbase/WritesBlocked", server, "server", { blockedRequestCount: 4 }],
    ["degraded hbase/WritesBlocked", server, "server", { updatesBlockedTime: 900 }],
    ["degraded hbase/CallsRejected", server, "calls", { "exceptions.callQueueTooBig": 2 }],
    ["degraded hbase/LongPause", server, "server", { pauseWarnThresholdExceeded: 1 }],
    ["watch hbase/CompactionBehind", server, "server", { maxStoreFileCount: 17 }],
    ["watch hbase/TooManyRegions", server, "server", { regionCount: 2300 }],
    ["critical hbase/RegionHoles", master, "master", { holes: 1 }],
    ["degraded hbase/RegionOverlaps", master, "master", { overlaps: 2 }],
    ["watch hbase/OldWalsLarge", master, "master", { oldWALsDirSize: 2 ** 36 }],
    ["degraded hbase/MasterStarting", master, "master", { masterFinishedInitializationTime: 0 }],
  ])("%s follows from %s, %s: %j", (finding, member, probe, values) => {
    expect(listFindingLevels(editBean(member, probe, values).age(/./, 100_000).assess())).toContain(finding);
  });

  it("does not report events that an old process may have had long ago", () => {
    const firstPoll = (uptimeMs: number) => createRecentEvents(undefined, 0).hasGrown("x", 4, 120_000, uptimeMs);
    expect([firstPoll(100_000), firstPoll(86_400_000)]).toEqual([true, false]);
  });

  it("keeps an event for its time, and does not date one from before a long gap", () => {
    let memory: unknown;
    const poll = (atSeconds: number, count: number): boolean => {
      const events = createRecentEvents(memory, atSeconds * 1_000);
      const hasGrown = events.hasGrown("x", count, 120_000, Infinity);
      memory = { events: events.save() };
      return hasGrown;
    };
    expect([poll(0, 1), poll(5, 2), poll(100, 2), poll(130, 2), poll(900, 3)]).toEqual([
      false,
      true,
      true,
      false,
      false,
    ]);
  });

  it("reports a stuck region by name, and not as closed", () => {
    const table = { namespace: "default", name: "orders" };
    const stuck = editStatus(
      () => ({
        tables: [{ table, regions: { open: 5, split: 1, total: 7 } }],
        inTransition: [{ spec: { region: "ab12" }, now: { info: { table }, state: 2 } }],
      }),
      editBean(master, "master", { ritCountOverThreshold: 1, ritOldestAge: 400_000 }),
    );
    expect(stuck.assess().findings).toMatchObject([
      { code: "hbase/RegionsStuck", level: "critical", facts: { regions: "orders ab12 (OPENING)" } },
    ]);
  });

  it.each([
    [{ "source.p1.sizeOfLogQueue": 1, "source.p1.oldestWalAge": 3_000_000 }, []],
    [{ "source.p1-hb9,16020,1.sizeOfLogQueue": 40 }, ["degraded hbase/ReplicationBehind"]],
    [
      { "source.p1.sizeOfLogQueue": 1, "source.p1.oldestWalAge": 90_000, "source.p1.isInitializing": 1 },
      ["degraded hbase/ReplicationBehind"],
    ],
  ])("judges the replication queue %j", (fields, findings) => {
    expect(
      listFindingLevels(editCase(hbase, "healthy").answer(only(server), "replication", withQueue(fields)).assess()),
    ).toEqual(findings);
  });

  it("reports a disabled peer, a draining server and a dead one that is not monitored", () => {
    const live = JSON.parse(readResponse("hbase", "healthy", master, "status")).status.live;
    const cluster = editStatus(() => ({ dead: [{ host: "hb9", port: 16_020, startCode: 1 }] }))
      .answer(only(master), "disabledPeers", '{"peers":[{"id":"p1","state":{"isDisabled":1}}]}')
      .answer(only(master), "draining", JSON.stringify({ servers: live.filter(({ host }) => host === "hb3") }));
    expect(listFindingLevels(cluster.assess()).toSorted()).toEqual(
      ["DeadServerListed", "PeerDisabled", "RegionServerDraining"].map((name) => `watch hbase/${name}`),
    );
    expect(cluster.plan("hbase/return-regionserver", server).steps).toMatchObject([
      { effect: { method: "RecommissionRegionServer" } },
    ]);
  });

  it("reports a region that gets nearly all requests", () => {
    const answer = (writes: number) =>
      JSON.stringify({ regions: [{ spec: { region: "orders,ab12" }, reads: 0, writes }] });
    const cluster = editCase(hbase, "healthy")
      .answer(only(server), "regions", answer(0))
      .persist(only(server), "regions", 60_000)
      .answer(only(server), "regions", answer(120_000));
    expect(cluster.assess().findings).toMatchObject([
      { code: "hbase/HotRegion", facts: { table: "orders", perSecond: 2_000 } },
    ]);
  });

  it("reports a running server that the Master does not list", () => {
    const cluster = editStatus(({ live }) => ({ live: live.filter(({ host }) => host !== "hb3") })).age(/./, 100_000);
    expect(listFindingLevels(cluster.assess())).toEqual(["degraded hbase/RegionServerNotRegistered"]);
  });

  it("reports servers that are all down, an overloaded one, and a Master whose RPC fails", () => {
    const listFindings = (cluster) => listFindingLevels(cluster.assess());
    expect(listFindings(editCase(hbase, "healthy").kill(/regionserver/))).toContain("critical hbase/NoRegionServer");
    expect(listFindings(editBean(server, "server", { regionCount: 40 }))).toEqual(["watch hbase/RegionsUneven"]);
    expect(listFindings(editCase(hbase, "healthy").fail(only(master), ["status"], "wire/silent"))).toEqual([
      "unknown hbase/DaemonPartlyRead",
    ]);
  });

  it("does not report the unknown servers of closed regions, even while the Master's count is outdated", () => {
    const counted = () => editBean(master, "master", { unknownServerRegions: 3 });
    const unknown = [{ host: "old", port: 16_020, startCode: 1 }];
    const withLostTable = ({ tables }) => ({
      unknown,
      tables: [...tables, { table: { namespace: "default", name: "lost" }, regions: { open: 3, split: 0, total: 3 } }],
    });
    expect(editStatus(withLostTable, counted()).assess().findings).toMatchObject([
      { code: "hbase/RegionsOnUnknownServers", level: "critical", facts: { servers: "old,16020,1" } },
    ]);
    expect(editStatus(() => ({ unknown }), counted()).assess().findings).toEqual([]);
    expect(counted().assess().findings).toEqual([]);
    const asOldVersion = (status) => ({ ...withLostTable(status), unknown: [], version: { text: "2.4.18" } });
    expect(editStatus(asOldVersion, counted()).assess().findings).toMatchObject([
      { facts: { headline: "hbase/RegionsOnUnknownServers.unnamed" } },
    ]);
  });

  it("bridges the moment in which a server has no beans", () => {
    const cluster = editCase(hbase, "healthy").answer(only(server), "server", 'HTTP/1.1 200 OK\n\n{"beans":[]}');
    expect(cluster.snapshot().servers.map(({ isServing }) => isServing)).toEqual([true, true]);
  });

  it("says what it cannot check with Kerberos, and restarts without draining", () => {
    const cluster = editCase(hbase, "healthy").set(/./, { kerberos: true }).forget(/./);
    const seen = cluster.assess();
    expect(listFindingLevels(seen)).toEqual(["watch hbase/RegionsNotChecked"]);
    expect(listBlockerCodes(seen, "hbase/run-balancer", "all")).toEqual(["hbase/needs-rpc"]);
    expect(cluster.plan("hbase/restart-daemon", server).steps.map(({ title }) => title.code)).toEqual([
      "hbase/step.stop",
      "hbase/step.start",
    ]);
  });
});

describe("recoveries", () => {
  it("refuses a failover while a lost server is being recovered", () => {
    const seen = editCase(hbase, "healthy").kill(only(server)).assess();
    expect(listBlockerCodes(seen, "hbase/failover", master)).toEqual(["hbase/recovering"]);
  });

  it("leaves the balancer off if it was off", () => {
    const listSwitches = (cluster) =>
      cluster
        .plan("hbase/rolling-restart", "all")
        .steps.flatMap(({ effect }) => (effect.method === "SetBalancerRunning" ? [effect.params.on] : []));
    expect(listSwitches(editCase(hbase, "healthy"))).toEqual([false, true]);
    expect(listSwitches(editStatus(() => ({ isBalancerOn: false })))).toEqual([]);
  });

  it("never assigns the parent of a split", () => {
    const row = (region: string, ...columns: string[]) => ({ cells: columns.map((column) => ({ region, column })) });
    const rows = [row("orders,aa", "splitA", "splitB", "state"), row("orders,bb", "state")];
    expect(parseAssignableRegions(JSON.stringify({ rows }))).toEqual(["bb"]);
  });
});

it("keeps no row key from a region's name, and rejects a field of another type", () => {
  const name = `orders,jane@example.org,1798615962370.${"c".repeat(32)}.`;
  const { response } = hbaseMethods.GetRegionLoad;
  expect(
    decodeProtobufMessage(encodeProtobufFields({ 1: [{ 1: { 1: 1, 2: name }, 8: 2 ** 40, 9: 0 }] }), response),
  ).toEqual({
    regions: [{ spec: { region: `orders,${"c".repeat(32)}` }, reads: 2 ** 40, writes: 0 }],
  });
  expect(() => decodeProtobufMessage(encodeProtobufFields({ 1: 7 }), response)).toThrow(RangeError);
});

describe.skipIf(process.platform === "win32")("the cause of an abort", () => {
  const script = loadScript(
    new URL("../../../../main/engines/hbase/health/diagnostics/read-abort.sh", import.meta.url),
  );
  const start =
    "2026-12-30 13:02:19,948 INFO  [main] regionserver.HRegionServer: STARTING executorService HRegionServer";
  const pause = (time: string) =>
    `2026-12-30 ${time},747 WARN  [JvmPauseMonitor] util.JvmPauseMonitor: Detected pause in JVM or host machine (eg GC): pause of approximately 23798ms`;
  const abort = (reason: string) =>
    `2026-12-30 13:05:11,827 ERROR [regionserver/hb3:16020] regionserver.HRegionServer: ***** ABORTING region server hb3,16020,1798615941291: ${reason}`;
  const dead = abort("org.apache.hadoop.hbase.YouAreDeadException: Server REPORT rejected");
  const closing = Array.from(
    { length: 5_000 },
    () => "2026-12-30 13:05:12,067 INFO  [RS_CLOSE_REGION] regionserver.HRegion: Closed",
  );

  it.each([
    ["hbase/cause.pause", [pause("13:05:11"), dead]],
    ["hbase/log.declared-dead", [pause("13:03:00"), dead]],
    [
      "hbase/log.hdfs-safe-mode",
      [
        abort("Replay of WAL required. Forcing server shutdown *****"),
        ...Array.from(
          { length: 90 },
          () => "\tat org.apache.hadoop.hbase.regionserver.HRegion.flushcache(HRegion.java:2552)",
        ),
        "Caused by: org.apache.hadoop.hdfs.server.namenode.SafeModeException: Cannot create directory /hbase/data. Name node is in safe mode.",
      ],
    ],
    [undefined, [dead, start]],
  ])("is %s, however much was logged afterwards", (code, lines) => {
    const directory = mkdtempSync(join(tmpdir(), "evenkeel-hbase-"));
    onTestFinished(() => rmSync(directory, { recursive: true }));
    writeFileSync(join(directory, "log"), [start, ...lines, ...closing].join("\n"));
    const output = execFileSync("/bin/sh", ["-c", script, "sh", join(directory, "log")], { encoding: "utf8" });
    expect(explainAbort(parseLog(hbase, server, output), { member: server, node: "hb3" })?.message.code).toBe(code);
  });
});

it("discovery asks again for beans that are missing for a moment", async () => {
  const healthy = readResponse("hbase", "healthy", server, "server");
  const responses = [healthy.replace(/\{[^]*/, '{"beans":[]}'), healthy];
  const { name } = await retryMissingBeans(() => Promise.resolve(responses.shift()).then(parseRegionServerMetrics));
  expect(name).toMatch(/^hb3,16020,/);
});
