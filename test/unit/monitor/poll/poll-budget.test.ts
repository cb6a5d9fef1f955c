// Fails when a routine poll asks or receives more than its budget. See docs/development/benchmarks.md.
import { expect, it } from "vitest";
import { buildMemberConfig } from "../../../../main/fleet/inventory/gather";
import { createProbeRunner } from "../../../../main/remote/probe/run-probes";
import { findResponse, readCase } from "../../../../tools/record/case";
import { engines } from "../../../../tools/setup/all-engines";

/** The probes that are sent and the KiB that they receive, for all members of the recording `healthy`. */
const budgets = {
  cassandra: [33, 22],
  elasticsearch: [11, 8],
  etcd: [20, 472],
  flink: [11, 21],
  hbase: [15, 86],
  hdfs: [32, 140],
  hive: [7, 5],
  kafka: [45, 19],
  mysql: [32, 19],
  patroni: [33, 8],
  postgresql: [30, 5],
  "redis-cluster": [47, 48],
  "redis-replication": [20, 19],
  "redis-sentinel": [33, 36],
  spark: [17, 10],
  yarn: [26, 105],
  zookeeper: [29, 123],
};
const pollCount = 60;
const pollIntervalMs = 5_000;

/** Each probe keeps its rules for caching, and gets its recorded response. A series counts as one. */
async function measureMember(engine, member) {
  const own = Object.entries(engine.reading.probes(buildMemberConfig(engine, member)));
  const probes = Object.fromEntries(
    own.map(([name, { series: _series, buildQuery: _build, condense: _condense, ...probe }]) => [
      name,
      { ...probe, ask: { kind: "read", script: name }, cachesFailure: true },
    ]),
  );
  const cost = { requests: 0, bytes: 0 };
  const read = (name) => {
    const stdout = findResponse(engine.id, "healthy", member.member, name) ?? "";
    cost.requests += 1;
    cost.bytes += Buffer.byteLength(stdout);
    return Promise.resolve({ stdout, droppedBytes: 0 });
  };
  let nowMs = 0;
  const take = createProbeRunner({ clock: { nowMs: () => nowMs, monotonicMs: () => nowMs }, wire: {} });
  let previous = new Map();
  for (; nowMs < pollCount * pollIntervalMs; nowMs += pollIntervalMs) {
    const results = await take({ node: member.node, read }, member.member, probes, previous, "routine");
    previous = new Map(Object.values(results).map((one) => [one.reading.evidence.id, one]));
  }
  return cost;
}

it.each(engines)("a routine poll of $id stays within its budget", async (registered) => {
  const { members } = readCase(registered.id, "healthy");
  const costs = await registered.open((engine) =>
    Promise.all(members.map(({ member }) => measureMember(engine, member))),
  );
  const getMean = (field) => costs.reduce((sum, one) => sum + one[field], 0) / pollCount;
  const [requests, kibibytes] = budgets[registered.id];
  expect(getMean("requests")).toBeLessThanOrEqual(requests);
  expect(getMean("bytes") / 1024).toBeLessThanOrEqual(kibibytes);
  // A budget with much room would let the next rise pass.
  expect(getMean("requests")).toBeGreaterThan(0.8 * requests);
});
