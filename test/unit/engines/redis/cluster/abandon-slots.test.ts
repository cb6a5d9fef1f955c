import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import {
  createRedisClusterProbes,
  type RedisClusterProbes,
} from "../../../../../main/engines/redis/cluster/reading/probes";
import { abandonLostSlotsAction } from "../../../../../main/engines/redis/cluster/recovery/abandon-slots";
import { redisClusterEvaluators } from "../../../../../main/engines/redis/cluster/recovery/conditions";
import { redisClusterSettings } from "../../../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot, type ClusterSnapshot } from "../../../../../main/engines/redis/cluster/snapshot";
import type { ClusterNodesEntry } from "../../../../../main/engines/redis/cluster/model/topology";
import { replayCase } from "../../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof redisClusterSettings, RedisClusterProbes>[];

const parts = { id: "redis-cluster", settings: redisClusterSettings, reading: { probes: createRedisClusterProbes } };
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>, name);

/** Master r1 and its only replica r5 are killed. r2 and r3 serve the remaining slots. */
const gone = recorded("shard-gone");
const idOf = (member: string): string =>
  gone.find(({ memberConfig }) => memberConfig.member === member)?.memberConfig.settings.nodeId ?? "";

/** Returns the recorded snapshot with one member's description of itself changed. */
function telling(member: string, change: Partial<ClusterNodesEntry>): ClusterSnapshot {
  return buildRedisClusterSnapshot(
    gone.map((one): Members[number] => {
      const { nodes } = one.readings;
      if (one.memberConfig.member !== member || nodes.kind !== "value") return one;
      const value = nodes.value.map((known) => (known.isMyself ? { ...known, ...change } : known));
      return { ...one, readings: { ...one.readings, nodes: { ...nodes, value } } };
    }),
  );
}

const sent = (snapshot: ClusterSnapshot): unknown =>
  abandonLostSlotsAction
    .plan(snapshot, "r1")
    .steps.map(({ node, effect }) => [
      node,
      effect.kind === "calls"
        ? effect.calls.map((call) => (call.kind === "redis" ? call.command.join(" ") : ""))
        : effect,
    ]);

describe("abandoning the slots of a lost shard", () => {
  const snapshot = buildRedisClusterSnapshot(gone);

  it("assigns exactly those slots to the remaining masters, each with an epoch above the lost master's", () => {
    expect(sent(snapshot)).toEqual([
      ["r2", ["CLUSTER BUMPEPOCH", "CLUSTER DELSLOTSRANGE 0 2730", "CLUSTER ADDSLOTSRANGE 0 2730"]],
      ["r3", ["CLUSTER BUMPEPOCH", "CLUSTER DELSLOTSRANGE 2731 5460", "CLUSTER ADDSLOTSRANGE 2731 5460"]],
    ]);
  });

  it("completes only if the remaining masters also still own their previous slots", () => {
    const { goal } = abandonLostSlotsAction.plan(snapshot, "r1");
    const owns = goal.filter(({ code }) => code === "redis-cluster/holds.owns").map(({ facts }) => facts);
    expect(owns).toEqual([
      { member: "r2", slots: "5461-10922" },
      { member: "r3", slots: "10923-16383" },
      { member: "r2", slots: "0-2730" },
      { member: "r3", slots: "2731-5460" },
    ]);
  });

  it("assigns a slot that was migrating from the lost master to its migration target", () => {
    const importing = telling("r3", { openSlots: [{ slot: 7, direction: "importing", peerId: idOf("r1") }] });
    expect(sent(importing)).toEqual([
      ["r2", expect.arrayContaining(["CLUSTER ADDSLOTSRANGE 0 6 8 2730"]) as unknown],
      ["r3", expect.arrayContaining(["CLUSTER ADDSLOTSRANGE 7 7 2731 5460"]) as unknown],
    ]);
  });

  it("continues with the remaining slots after a partial run, but not with slots that a live node serves", () => {
    const evaluate = redisClusterEvaluators["redis-cluster/holds.unserved"]!;
    const half = telling("r2", {
      ranges: [
        { from: 0, to: 2730 },
        { from: 5461, to: 10922 },
      ],
    });
    expect(evaluate(half, { slots: "2731-5460" })).toBeNull();
    expect(evaluate(half, { slots: "0-2730" })?.code).toBe("redis-cluster/owns-other");
    expect(evaluate(snapshot, { slots: "0-2730" })).toBeNull();
    const copied = telling("r4", { masterId: idOf("r1") });
    expect(evaluate(copied, { slots: "0-2730" })?.code).toBe("redis-cluster/a-copy-lives");
    expect(abandonLostSlotsAction.blockers(copied).map(({ code }) => code)).toEqual(["redis-cluster/a-copy-lives"]);
  });
});
