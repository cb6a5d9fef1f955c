// Findings that need other settings or more polls than a recording has.
import { expect, it } from "vitest";
import { cassandra } from "../../../main/engines/cassandra";
import { flink } from "../../../main/engines/flink";
import { hdfs } from "../../../main/engines/hdfs";
import { kafka } from "../../../main/engines/kafka";
import { yarn } from "../../../main/engines/yarn";
import { zookeeper } from "../../../main/engines/zookeeper";
import { editCase, listFindingLevels } from "../../support/field-cases";
import { readResponse } from "../../../tools/record/case";

it.each([
  { engine: zookeeper, member: /^z1$/ },
  { engine: kafka, member: /^k1$/ },
  { engine: cassandra, member: /^cs1$/ },
  { engine: hdfs, member: /^h3:datanode$/ },
  { engine: yarn, member: /^y3:nodemanager$/ },
])("$engine.id reports KeepsRestarting if two polls see different young processes", ({ engine, member }) => {
  const buildLiveness = (pid: number) => `process ${pid} (java) S ${"0 ".repeat(18)}9900 0\nuptime 100.00 100.00\n`;
  const assess = (pid: number) =>
    editCase(engine, "healthy")
      .answer(member, "liveness", buildLiveness(7))
      .persist(member, "liveness", 5_000)
      .answer(member, "liveness", buildLiveness(pid))
      .assess();
  expect(listFindingLevels(assess(7))).toEqual([]);
  expect(listFindingLevels(assess(8))).toEqual([`degraded ${engine.id}/KeepsRestarting`]);
});

it("names the subtree whose quota has rejected a write since the previous poll", () => {
  const buildMetrics = (count: number) =>
    `zk_shop_quota_exceeded_error_per_namespace\t${count}\n${readResponse("zookeeper", "healthy", "z1", "mntr")}`;
  const assess = (count: number) =>
    editCase(zookeeper, "healthy")
      .answer(/^z1$/, "mntr", buildMetrics(3))
      .persist(/^z1$/, "mntr", 5_000)
      .answer(/^z1$/, "mntr", buildMetrics(count))
      .assess().findings;
  expect(assess(3)).toEqual([]);
  expect(assess(5)).toMatchObject([{ code: "zookeeper/QuotaExceeded", level: "degraded", facts: { path: "/shop" } }]);
});

it("only notes Cassandra's disk guardrail on a ring without logins, whose clients are exempt", () => {
  const seen = editCase(cassandra, "healthy", (raw, probe) =>
    probe === "gossip" ? raw.replace('"address": "198.18.0.131",', '$& "disk_usage": "FULL",') : raw,
  ).assess();
  expect(listFindingLevels(seen)).toEqual(["watch cassandra/DiskGuardrailReached"]);
});

it("reports Cassandra's failed reads from a twentieth of all", () => {
  const buildStatus = (Uptime: number, Latency: number, Failures: number) => {
    const { beans } = JSON.parse(readResponse("cassandra", "repair-interrupted", "cs1", "jvm"));
    const added = Object.entries({ Latency, TotalLatency: Latency, Timeouts: 0, Failures }).map(([name, Count]) => ({
      name: `org.apache.cassandra.metrics:type=ClientRequest,scope=Read,name=${name}`,
      Count,
    }));
    return JSON.stringify({ beans: [...beans.map((one) => ("Uptime" in one ? { ...one, Uptime } : one)), ...added] });
  };
  const assess = (failedCount: number) =>
    editCase(cassandra, "repair-interrupted")
      .answer(/^cs1$/, "jvm", buildStatus(80_000, 0, 0))
      .persist(/^cs1$/, "jvm", 5_000)
      .answer(/^cs1$/, "jvm", buildStatus(85_000, 1_000, failedCount))
      .assess()
      .findings.filter(({ code }) => code === "cassandra/RequestsFail");
  expect(assess(49)).toEqual([]);
  expect(assess(50)).toMatchObject([{ facts: { member: "cs1", count: 50 } }]);
});

it.each([
  [84, []],
  [85, ["watch flink/CheckpointStorageLow"]],
  [95, ["degraded flink/CheckpointStorageLow"]],
])("rates Flink's checkpoint storage at %i percent", (percent, expected) => {
  const row = `nas:/export 1000000 ${percent * 10_000} ${(100 - percent) * 10_000} ${percent}% /mnt/shared\n`;
  const seen = editCase(flink, "healthy")
    .answer(/:jobmanager$/, "storageSpace", row)
    .assess();
  expect(listFindingLevels(seen)).toEqual(expected);
});
