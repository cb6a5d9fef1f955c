import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { listRules } from "../../../../main/engines/api/findings";
import { findings as redisClusterFindings } from "../../../../main/engines/redis/cluster/health/findings";
import {
  createRedisClusterProbes,
  type RedisClusterProbes,
} from "../../../../main/engines/redis/cluster/reading/probes";
import { redisClusterSettings } from "../../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot } from "../../../../main/engines/redis/cluster/snapshot";
import type { Engine } from "../../../../main/engines/api/engine";
import { assessAltered, listFindingCodes } from "../../../support/altered";
import { replayCase, type ResponseModifier } from "../../../../tools/record/case";

/** Replaces the value of one line in an INFO response. */
const withLine = (raw: string, name: string, value: string): string =>
  raw.replace(new RegExp(String.raw`(\\n${name}:)[^\\]*`), `$1${value}`);

const factsOf = ({ findings }: Assessment, code: string): readonly unknown[] =>
  findings.filter((one) => one.code === code).map(({ level, facts }) => [level, facts["next"]]);

describe("a failed save on a master", () => {
  const parts = { id: "redis-cluster", settings: redisClusterSettings, reading: { probes: createRedisClusterProbes } };
  const failing = replayCase(
    parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>,
    "healthy",
    (raw, probe, member) =>
      probe === "info" && member === "r1" ? withLine(raw, "rdb_last_bgsave_status", "err") : raw,
  );
  const levelWith = (save: string, stops: string): unknown => {
    const [first] = failing;
    if (first === undefined) throw new Error("the recording has no member");
    const probe = createRedisClusterProbes(first.memberConfig).saving;
    const value = probe.parse(JSON.stringify(["save", save, "stop-writes-on-bgsave-error", stops]));
    const reported = failing.map((one) => ({
      ...one,
      readings: { ...one.readings, saving: { kind: "value" as const, value, evidence: one.readings.info.evidence } },
    }));
    const rule = listRules(redisClusterFindings).find(({ code }) => code === "redis-cluster/PersistenceFails");
    return rule?.find(buildRedisClusterSnapshot(reported)).map(({ level }) => level);
  };

  it("blocks writes only if snapshots and stop-writes-on-bgsave-error are both enabled", () => {
    expect(levelWith("3600 1", "yes")).toEqual(["critical"]);
    expect(levelWith("3600 1", "no")).toEqual(["degraded"]);
    expect(levelWith("", "yes")).toEqual(["watch"]);
  });
});

it.each([
  ["redis-cluster", "r5"],
  ["redis-sentinel", "s2:6379"],
])("%s: a replica in its initial sync is reported as syncing, not as having a wrong password", (id, replica) => {
  const copying: ResponseModifier = (raw, probe, member) =>
    probe === "info" && member === replica
      ? withLine(withLine(raw, "master_link_status", "down"), "master_sync_in_progress", "1")
      : raw;
  const codes = listFindingCodes(assessAltered(id, "healthy", copying));
  expect(codes).toContain(`${id}/ReplicaCopying`);
  expect(codes).not.toContain(`${id}/ReplicaLinkDown`);
});

describe("sentinels", () => {
  it("that mark a responding master as down are reported as probably failing to authenticate", () => {
    const reported = assessAltered("redis-sentinel", "healthy", (raw, probe) =>
      probe === "master" ? raw.replace('"flags","master"', '"flags","s_down,o_down,master"') : raw,
    );
    expect(factsOf(reported, "redis-sentinel/ObjectivelyDown")).toEqual([["critical", "redis-sentinel/down.serves"]]);
  });

  it("that are all running but fewer than the quorum get the advice to lower the quorum", () => {
    const reported = assessAltered("redis-sentinel", "healthy", (raw, probe) => {
      if (probe === "master") return raw.replace('"quorum","2"', '"quorum","4"');
      return probe === "quorum"
        ? '{"error":"NOQUORUM 3 usable Sentinels. Not enough available Sentinels to reach the specified quorum for this master"}'
        : raw;
    });
    const [first] = reported.findings.filter(({ code }) => code === "redis-sentinel/NoQuorum");
    expect(first?.facts["command"]).toBe("SENTINEL SET mymaster quorum 2");
  });

  it.each([["s1"], ["s1", "s2", "s3"]])(
    "that know no other sentinel yet (%s …) are never advised to lower the quorum",
    (...fresh) => {
      const reported = assessAltered("redis-sentinel", "healthy", (raw, probe, member) => {
        if (!fresh.includes(member)) return raw;
        if (probe === "master") return raw.replace('"num-other-sentinels","2"', '"num-other-sentinels","0"');
        return probe === "quorum"
          ? '{"error":"NOQUORUM 1 usable Sentinels. Not enough available Sentinels to reach the specified quorum for this master"}'
          : raw;
      });
      expect(factsOf(reported, "redis-sentinel/NoQuorum").map((one) => (one as readonly unknown[])[1])).toEqual(
        fresh.map(() => "redis-sentinel/quorum.few"),
      );
    },
  );
});

it("a Redis Cluster node without an address is identified by its ID", () => {
  const reported = assessAltered("redis-cluster", "healthy", (raw, probe, member) =>
    probe === "nodes" && member === "r1"
      ? raw.replace(
          /"$/,
          String.raw`aaaa1bbd0b30a9d8b0d7c1d20ce60a1d9be3dd06 :0@0 slave,fail,noaddr - 1 1 0 disconnected\n"`,
        )
      : raw,
  );
  expect(reported.findings.map(({ facts }) => facts["member"])).toContain("aaaa1bbd");
});
