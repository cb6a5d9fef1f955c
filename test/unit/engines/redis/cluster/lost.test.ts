import { describe, expect, it } from "vitest";
import { deriveRiskLevel } from "../../../../../contract/logic/plan-risk";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import { isShardMasterDown, shardFindings } from "../../../../../main/engines/redis/cluster/health/shards";
import {
  createRedisClusterProbes,
  type RedisClusterProbes,
} from "../../../../../main/engines/redis/cluster/reading/probes";
import { redisClusterSettings } from "../../../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot } from "../../../../../main/engines/redis/cluster/snapshot";
import { redisClusterEvaluators } from "../../../../../main/engines/redis/cluster/recovery/conditions";
import { findRecovery, hang } from "../support";
import type { ClusterNodesEntry } from "../../../../../main/engines/redis/cluster/model/topology";
import { replayCase } from "../../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof redisClusterSettings, RedisClusterProbes>[];

const restartNodeAction = findRecovery("redis-cluster/restart-node");
const startNodeAction = findRecovery("redis-cluster/start-node");
const parts = { id: "redis-cluster", settings: redisClusterSettings, reading: { probes: createRedisClusterProbes } };
/** The recording of a killed master whose host shows no process. The tests change how the other nodes see it. */
const killed: Members = replayCase(
  parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>,
  "master-killed",
);
const victim = "r1";

/** Returns the masters that count as lost after each viewer's entry for the killed master is changed. */
function lost(change: (viewer: string) => Partial<ClusterNodesEntry>, members: Members = killed): readonly string[] {
  const id = killed.find(({ memberConfig }) => memberConfig.member === victim)?.memberConfig.settings.nodeId;
  const snapshot = buildRedisClusterSnapshot(
    members.map((one): Members[number] => {
      const { nodes } = one.readings;
      if (nodes.kind !== "value") return one;
      const value = nodes.value.map((known) =>
        known.id === id ? { ...known, ...change(one.memberConfig.member) } : known,
      );
      return { ...one, readings: { ...one.readings, nodes: { ...nodes, value } } };
    }),
  );
  return snapshot.shards
    .filter((shard) => isShardMasterDown(snapshot, shard))
    .map(({ master }) => master.id.slice(0, 4));
}

describe("a master whose host shows no process", () => {
  const name = killed
    .find(({ memberConfig }) => memberConfig.member === victim)
    ?.memberConfig.settings.nodeId.slice(0, 4);

  it("is lost as soon as no node is connected to it, even before any node suspects a failure", () => {
    expect(lost(() => ({ failure: "none", isLinked: false }))).toEqual([name]);
  });

  it("stays lost while one node tries to reconnect, which it shows as a link", () => {
    expect(lost((viewer) => ({ failure: "none", isLinked: viewer === "r6" }))).toEqual([name]);
  });

  it("is not lost while most nodes are connected to it, because the probe may be using the wrong port", () => {
    expect(lost((viewer) => ({ failure: "none", isLinked: !["r5", "r6"].includes(viewer) }))).toEqual([]);
  });

  it("is lost on the other nodes' reports alone only if they have agreed on the failure", () => {
    const unreachable = killed.map((one): Members[number] =>
      one.memberConfig.member !== victim || one.readings.info.kind !== "failed"
        ? one
        : {
            ...one,
            readings: {
              ...one.readings,
              liveness: { ...one.readings.info, evidence: one.readings.liveness.evidence },
            },
          },
    );
    expect(lost(() => ({ failure: "suspected", isLinked: false }), unreachable)).toEqual([]);
    expect(lost(() => ({ failure: "agreed", isLinked: false }), unreachable)).toEqual([name]);
  });
});

/** Adds a previous poll that shows whether the killed master uses an append-only file. */
function withPreviousPoll(members: Members, usesAppendOnlyFile: boolean): Members {
  return members.map((one): Members[number] => {
    const info = killed.find(({ readings }) => readings.info.kind === "value")?.readings.info;
    if (one.memberConfig.member !== victim || info?.kind !== "value" || info.value.persistence === null) return one;
    const value = { ...info.value, persistence: { ...info.value.persistence, usesAppendOnlyFile } };
    return { ...one, previous: { ...one.readings, info: { ...info, value } } };
  });
}

describe("restarting the last remaining node of a shard", () => {
  const warned = (members: Members, target: string): unknown => {
    const { effects, warnings } = restartNodeAction.plan(buildRedisClusterSnapshot(members), target);
    return [deriveRiskLevel("interruption", effects), warnings.map(({ code }) => code)];
  };
  const planHung = (members: Members) =>
    restartNodeAction.plan(buildRedisClusterSnapshot(hang(victim)(members)), victim);

  it("is refused for a hung master without persistence, which would empty its replica", () => {
    expect(planHung(killed).blockers[0].code).toBe("redis-cluster/would-wipe");
    expect(planHung(withPreviousPoll(killed, false)).blockers[0].code).toBe("redis-cluster/would-wipe");
    expect(planHung(withPreviousPoll(killed, true))).toMatchObject({
      blockers: [],
      warnings: [{ code: "redis-cluster/warning.restart" }],
    });
  });

  it("warns that a replica without persistence loses its data if its master is down", () => {
    const inMemory = killed.map((one): Members[number] => {
      const { info } = one.readings;
      if (one.memberConfig.member !== "r5" || info.kind !== "value" || info.value.persistence === null) return one;
      const persistence = { ...info.value.persistence, usesAppendOnlyFile: false };
      return { ...one, readings: { ...one.readings, info: { ...info, value: { ...info.value, persistence } } } };
    });
    expect(warned(inMemory, "r5")).toEqual(["R3", ["redis-cluster/warning.memory-only"]]);
    expect(warned(killed, "r5")).toEqual(["R2", []]);
    expect(warned(killed, "r4")).toEqual(["R2", []]);
  });
});

describe("starting a master whose shard has not failed over", () => {
  const warned = (members: Members): unknown => {
    const { effects, warnings } = startNodeAction.plan(buildRedisClusterSnapshot(members), victim);
    return [deriveRiskLevel("interruption", effects), warnings.map(({ code }) => code)];
  };
  it("is refused if nothing shows that the master persists its data", () => {
    const { blockers } = startNodeAction.plan(buildRedisClusterSnapshot(killed), victim);
    expect(blockers).toMatchObject([
      { code: "redis-cluster/would-wipe", facts: { replicas: "r5" } },
      { code: "redis-replication/files-unread" },
    ]);
  });

  it("warns if its replicas are unknown", () => {
    const members = killed.map((one): Members[number] => {
      const { liveness } = one.readings;
      if (one.memberConfig.member === victim) return one;
      const reason = { code: "ssh/timeout", facts: { node: one.memberConfig.node } };
      const failed = (reading: { readonly evidence: typeof liveness.evidence }) =>
        ({ kind: "failed", reason, evidence: reading.evidence }) as const;
      const readings = Object.fromEntries(
        Object.entries(one.readings).map(([probe, reading]) => [probe, failed(reading)]),
      ) as unknown as typeof one.readings;
      return { ...one, readings: { ...readings, liveness: failed(liveness) } };
    });
    expect(warned(members)).toEqual([
      "R3",
      ["redis-cluster/warning.may-be-copied", "redis-cluster/warning.writes-dropped"],
    ]);
  });

  it("does not warn if the previous poll shows an append-only file", () => {
    expect(warned(withPreviousPoll(killed, true))).toEqual(["R2", []]);
  });
});

describe("a former master that was restarted", () => {
  it("does not count as rejoined while it still claims its successor's slots", () => {
    const joined = (members: Members): string | undefined =>
      redisClusterEvaluators["redis-cluster/holds.joined"]?.(buildRedisClusterSnapshot(members), { member: victim })
        ?.code;
    const healthy: Members = replayCase(
      parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>,
      "healthy",
    );
    const ranges = buildRedisClusterSnapshot(healthy).nodes.find(({ member }) => member === victim)?.own?.ranges ?? [];
    const replaced = healthy.map((one): Members[number] => {
      const { nodes } = one.readings;
      if (one.memberConfig.member !== "r5" || nodes.kind !== "value") return one;
      const value = nodes.value.map((known) =>
        known.isMyself ? { ...known, role: "master" as const, masterId: null, ranges } : known,
      );
      return { ...one, readings: { ...one.readings, nodes: { ...nodes, value } } };
    });
    expect([joined(healthy), joined(replaced)]).toEqual([undefined, "redis-cluster/claimed-twice"]);
  });
});

describe("the start of a stopped replica", () => {
  const healthy: Members = replayCase(parts as never, "healthy");
  const planStart = (members: Members) => {
    const { nodes } = buildRedisClusterSnapshot(members);
    const masterId = nodes.find(({ member }) => member === victim).id;
    const replica = nodes.find(({ own }) => own?.masterId === masterId).member;
    const { readings } = killed.find(({ memberConfig }) => memberConfig.member === victim);
    const stopped = members.map((one) => (one.memberConfig.member === replica ? { ...one, readings } : one));
    return startNodeAction.plan(buildRedisClusterSnapshot(stopped), replica);
  };

  it("must reach a master's cluster bus, and ends when the replica has joined", () => {
    const { goal, steps } = planStart(healthy);
    expect(goal).toMatchObject([{ code: "redis-cluster/holds.joined" }]);
    expect(steps[0].effect.prerequisites).toMatchObject([{ targets: Array(3).fill({ port: 16379 }) }]);
  });

  it("does not wait for a link to a master that is down", () => {
    expect(planStart(killed).goal).toMatchObject([{ code: "redis-cluster/holds.serving" }]);
  });
});

it("suspects an outage of a shard before the cluster does, only if the peers cannot reach the master's host", () => {
  const listReasons = (code: string) => {
    const snapshot = buildRedisClusterSnapshot(replayCase(parts as never, "healthy"));
    const reason = { code, facts: {} };
    const gone = { reachability: { state: "unreachable", reason }, memberState: { kind: "unseen", reason }, own: null };
    const master = snapshot.shards[0].master.id;
    const nodes = snapshot.nodes.map((node) => (node.id === master ? { ...node, ...gone } : node));
    return shardFindings["redis-cluster/ShardWithoutMaster"]
      .find({ ...snapshot, nodes } as never)
      .map((one) => one.unconfirmedReason?.code);
  };
  expect([listReasons("ssh/lost-to-peers"), listReasons("ssh/silent")]).toEqual([["redis-cluster/not-all-seen"], []]);
});
