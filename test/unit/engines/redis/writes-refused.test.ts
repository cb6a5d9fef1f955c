import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import type { Engine } from "../../../../main/engines/api/engine";
import { listRules } from "../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { findings as redisClusterFindings } from "../../../../main/engines/redis/cluster/health/findings";
import {
  createRedisClusterProbes,
  type RedisClusterProbes,
} from "../../../../main/engines/redis/cluster/reading/probes";
import { redisClusterSettings } from "../../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot } from "../../../../main/engines/redis/cluster/snapshot";
import { assessAltered } from "../../../support/altered";
import { replayCase } from "../../../../tools/record/case";

type Member = MemberProbeResults<typeof redisClusterSettings, RedisClusterProbes>;

const parts = { id: "redis-cluster", settings: redisClusterSettings, reading: { probes: createRedisClusterProbes } };
/** r1 has one good replica and requires two. */
const recorded: readonly Member[] = replayCase(
  parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>,
  "writes-refused",
);

/** Simulates a login that is not allowed to read settings. */
function withoutSettings(one: Member): Member {
  const { replicasNeeded } = one.readings;
  const reason = createMessage("wire/permission-denied", {
    user: "reader",
    node: one.memberConfig.node,
    problem: "NOPERM",
  });
  return {
    ...one,
    readings: { ...one.readings, replicasNeeded: { kind: "failed", reason, evidence: replicasNeeded.evidence } },
  };
}

/** Changes the number of good replicas that r1 reports. */
function hearing(one: Member, goodReplicaCount: number): Member {
  const { info } = one.readings;
  if (one.memberConfig.member !== "r1" || info.kind !== "value" || info.value.replication?.role !== "master")
    return one;
  const replication = { ...info.value.replication, goodReplicaCount };
  return { ...one, readings: { ...one.readings, info: { ...info, value: { ...info.value, replication } } } };
}

const refused = (members: readonly Member[]): readonly unknown[] =>
  listRules(redisClusterFindings)
    .filter(({ code }) => code === "redis-cluster/WritesRefused")
    .flatMap(({ find }) => find(buildRedisClusterSnapshot(members)))
    .map(({ facts, unconfirmedReason }) => (unconfirmedReason === undefined ? facts : { ...facts, unconfirmedReason }));

describe("a master with min-replicas-to-write", () => {
  it("is reported as refusing writes if it has fewer good replicas than required", () => {
    expect(refused(recorded)).toEqual([{ member: "r1", good: 1, needed: 2 }]);
  });

  it("is not reported as refusing writes if the required number is unreadable", () => {
    expect(refused(recorded.map(withoutSettings))).toEqual([]);
  });

  it("is reported as refusing writes if it has no good replica, even if the required number is unreadable", () => {
    const deaf = recorded.map((one) => hearing(withoutSettings(one), 0));
    expect(refused(deaf)).toEqual([{ member: "r1", good: 0, needed: 1 }]);
  });
});

it("a failed save blocks writes on a master but not on a replica", () => {
  const levelWith = (failing: string): string =>
    assessAltered("redis-cluster", "healthy", (raw, probe, member) =>
      probe === "info" && member === failing
        ? raw.replace("rdb_last_bgsave_status:ok", "rdb_last_bgsave_status:err")
        : raw,
    ).level;
  expect(levelWith("r4")).toBe("degraded");
  expect(levelWith("r1")).toBe("critical");
});
