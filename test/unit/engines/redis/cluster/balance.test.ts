import { expect, it } from "vitest";
import { assessRedisClusterBalance } from "../../../../../main/engines/redis/cluster/views/balance";
import { createRedisClusterProbes } from "../../../../../main/engines/redis/cluster/reading/probes";
import { redisClusterSettings } from "../../../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot } from "../../../../../main/engines/redis/cluster/snapshot";
import { replayCase } from "../../../../../tools/record/case";

const engine = { id: "redis-cluster", settings: redisClusterSettings, reading: { probes: createRedisClusterProbes } };

/** Gives the three recorded masters these numbers of slots and mebibytes, and returns the advised rebalances. */
function listAdvice(slotCounts, mebibytes) {
  const members = structuredClone(replayCase(engine, "healthy"));
  const ids = members[0].readings.nodes.value.filter(({ role }) => role === "master").map(({ id }) => id);
  for (const { readings } of members)
    for (const node of readings.nodes.value) {
      const at = ids.indexOf(node.id);
      if (at < 0) continue;
      const from = slotCounts.slice(0, at).reduce((sum, count) => sum + count, 0);
      node.ranges = slotCounts[at] === 0 ? [] : [{ from, to: from + slotCounts[at] - 1 }];
      if (node.flags.includes("myself")) readings.info.value.memory.datasetBytes = mebibytes[at] * 2 ** 20;
    }
  const [slots, bytes] = assessRedisClusterBalance(buildRedisClusterSnapshot(members));
  return [slots, bytes].filter(({ verdict }) => verdict === "skewed").map(({ plan }) => plan?.action);
}

it.each([
  ["a master has joined", [8192, 8192, 0], [300, 300, 1], ["redis-cluster/rebalance-by-slots"]],
  ["a master has joined an empty cluster", [8192, 8192, 0], [0.1, 0.1, 0.3], ["redis-cluster/rebalance-by-slots"]],
  ["an empty cluster's servers differ in overhead", [5461, 5462, 5461], [1.4, 0.8, 0.8], []],
  ["even slots hold uneven data", [5461, 5462, 5461], [600, 100, 100], ["redis-cluster/rebalance-by-bytes"]],
  ["the data has been evened out", [2400, 6992, 6992], [266, 267, 267], []],
  ["data that was half as large again has been evened out", [3641, 6371, 6372], [133, 133, 134], []],
  ["the data has been evened out in part", [4000, 6192, 6192], [440, 180, 180], ["redis-cluster/rebalance-by-bytes"]],
])("advises at most one rebalance when %s", (_situation, slotCounts, mebibytes, advice) => {
  expect(listAdvice(slotCounts, mebibytes)).toEqual(advice);
});
