import { describe, expect, it } from "vitest";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import {
  createRedisClusterProbes,
  type RedisClusterProbes,
} from "../../../../../main/engines/redis/cluster/reading/probes";
import { forgetNodeAction } from "../../../../../main/engines/redis/cluster/recovery/forget";
import { redisClusterEvaluators } from "../../../../../main/engines/redis/cluster/recovery/conditions";
import { rebalanceBySlotsAction } from "../../../../../main/engines/redis/cluster/recovery/slots";
import { redisClusterSettings } from "../../../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot, type ClusterSnapshot } from "../../../../../main/engines/redis/cluster/snapshot";
import type { Condition } from "../../../../../main/engines/api/recovery";
import { replayCase } from "../../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof redisClusterSettings, RedisClusterProbes>[];

const parts = { id: "redis-cluster", settings: redisClusterSettings, reading: { probes: createRedisClusterProbes } };
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>, name);
/** Evaluates the conditions on the snapshot and returns the failures. */
const instead = (snapshot: ClusterSnapshot, claims: readonly Condition[]): readonly string[] =>
  claims.flatMap(({ code, facts }) => redisClusterEvaluators[code]?.(snapshot, facts)?.code ?? []);

describe("forgetting a dead node", () => {
  const killed = recorded("replica-killed");
  const snapshot = buildRedisClusterSnapshot(killed);
  const target = snapshot.nodes.find(({ memberState }) => memberState.kind === "stopped");
  const { steps } = forgetNodeAction.plan(snapshot, target?.member ?? "");

  it("stops if any member is in contact with the node again", () => {
    const received = buildRedisClusterSnapshot(
      killed.map((one): Members[number] => {
        const { nodes } = one.readings;
        if (one.memberConfig.member !== "r6" || nodes.kind !== "value") return one;
        const value = nodes.value.map((known) =>
          known.id === target?.id ? { ...known, failure: "none" as const } : known,
        );
        return { ...one, readings: { ...one.readings, nodes: { ...nodes, value } } };
      }),
    );
    expect(steps.length).toBe(5);
    for (const { preconditions } of steps) {
      expect(instead(snapshot, preconditions)).toEqual([]);
      expect(instead(received, preconditions)).toEqual(["redis-cluster/not-proven-stopped"]);
    }
  });

  it("stops if the node is running again", () => {
    const back = buildRedisClusterSnapshot(
      killed.map((one): Members[number] => {
        const { liveness } = one.readings;
        if (one.memberConfig.member !== target?.member || liveness.kind !== "value") return one;
        const value = { kind: "running", pid: 77, isStopped: false, ageMs: null } as const;
        return { ...one, readings: { ...one.readings, liveness: { ...liveness, value } } };
      }),
    );
    for (const { preconditions } of steps)
      expect(instead(back, preconditions)).toEqual(["redis-cluster/not-proven-stopped"]);
  });
});

describe("moving slots to a master with a memory limit", () => {
  const unbalanced = recorded("healthy-unbalanced");
  const { steps } = rebalanceBySlotsAction.plan(buildRedisClusterSnapshot(unbalanced), "all masters");
  /** Gives every server a memory limit that exceeds its usage by this fraction. */
  const limited = (share: number): ClusterSnapshot =>
    buildRedisClusterSnapshot(
      unbalanced.map((one): Members[number] => {
        const { info } = one.readings;
        if (info.kind !== "value" || info.value.memory === null) return one;
        const memory = { ...info.value.memory, mostBytes: Math.round(info.value.memory.usedBytes * share) };
        return { ...one, readings: { ...one.readings, info: { ...info, value: { ...info.value, memory } } } };
      }),
    );

  it("is refused if the incoming data would reach the limit", () => {
    const objections = (snapshot: ClusterSnapshot): readonly string[] =>
      rebalanceBySlotsAction.blockers(snapshot).map(({ code }) => code);
    expect(objections(buildRedisClusterSnapshot(unbalanced))).toEqual([]);
    expect(objections(limited(10))).toEqual([]);
    expect(objections(limited(1.1))).toEqual(["redis-cluster/no-room"]);
    expect(objections(buildRedisClusterSnapshot(recorded("no-room")))).toEqual(["redis-cluster/no-room"]);
  });

  it("checks free memory before every batch", () => {
    const [first] = steps;
    expect(instead(buildRedisClusterSnapshot(unbalanced), first?.preconditions ?? [])).toEqual([]);
    expect(instead(limited(10), first?.preconditions ?? [])).toEqual([]);
    for (const { preconditions } of steps)
      expect(instead(limited(1.1), preconditions)).toContain("redis-cluster/no-room");
  });
});
