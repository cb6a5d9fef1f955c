import { describe, expect, it } from "vitest";
import { deriveRiskLevel } from "../../../../../contract/logic/plan-risk";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import {
  createRedisClusterProbes,
  type RedisClusterProbes,
} from "../../../../../main/engines/redis/cluster/reading/probes";
import { canAutoFailOver } from "../../../../../main/engines/redis/cluster/recovery/safety";
import { findRecovery } from "../support";
import { redisClusterEvaluators } from "../../../../../main/engines/redis/cluster/recovery/conditions";
import { redisClusterSettings } from "../../../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot, type ClusterSnapshot } from "../../../../../main/engines/redis/cluster/snapshot";
import { parseRedisInfo, type RedisInfo } from "../../../../../main/remote/probe/parse/redis-info";
import { readResponse, replayCase } from "../../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof redisClusterSettings, RedisClusterProbes>[];

const forcedFailoverAction = findRecovery("redis-cluster/forced-failover");
const parts = { id: "redis-cluster", settings: redisClusterSettings, reading: { probes: createRedisClusterProbes } };
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>, name);

/** Returns the recorded snapshot with the link downtime and key count of the killed master's only replica changed. */
function copy(members: Members, linkDownSeconds: number | null, keyCount: number): ClusterSnapshot {
  return buildRedisClusterSnapshot(
    members.map((one): Members[number] => {
      const { info } = one.readings;
      if (info.kind !== "value" || info.value.replication?.role !== "replica" || info.value.replication.isLinkUp)
        return one;
      const replication = { ...info.value.replication, linkDownSeconds };
      return {
        ...one,
        readings: { ...one.readings, info: { ...info, value: { ...info.value, replication, keyCount } } },
      };
    }),
  );
}

const planned = (snapshot: ClusterSnapshot): unknown => {
  const { effects, warnings } = forcedFailoverAction.plan(snapshot, "r5");
  // Ignores the separate warning about fencing the old master.
  return [
    deriveRiskLevel("interruption", effects),
    warnings.map(({ code }) => code).filter((code) => code !== "redis-cluster/warning.may-be-started"),
  ];
};
const eligible = ({ shards, ...rest }: ClusterSnapshot): readonly boolean[] =>
  shards.flatMap(({ master, replicas }) =>
    // The recording has automatic failover disabled on the replicas, so clear their flags.
    master.failure === "agreed"
      ? replicas.map((one) => canAutoFailOver({ shards, ...rest }, { ...one, flags: [] }))
      : [],
  );

/**
 * Returns the Redis 7.0 INFO of a replica that never connected, with the link downtime as servers before redis#8785
 * print it. They report `server.unixtime - server.repl_down_since` even while the latter is still 0.
 */
function printedByOlder(linkDownSeconds: number): RedisInfo {
  const raw = readResponse("redis-cluster", "replica-never-linked", "r5", "info");
  const older = raw.replace(
    "master_link_down_since_seconds:-1",
    `master_link_down_since_seconds:${String(linkDownSeconds)}`,
  );
  expect(older).not.toBe(raw);
  return parseRedisInfo(older);
}

const linkDown = ({ replication }: RedisInfo): number | null | undefined =>
  replication?.role === "replica" ? replication.linkDownSeconds : undefined;

describe("a replication link that was never up", () => {
  it("is recognized when an older server reports a downtime longer than its uptime", () => {
    expect(linkDown(printedByOlder(1_795_863_728))).toBeNull();
  });

  it("is not assumed if the downtime is within the server's uptime", () => {
    const { uptimeSeconds } = printedByOlder(0);
    expect(linkDown(printedByOlder(0))).toBe(0);
    expect(linkDown(printedByOlder(uptimeSeconds))).toBe(uptimeSeconds);
  });
});

describe("a forced failover to the only replica of a killed master", () => {
  const stale = recorded("replica-stale");

  it("warns of data loss and marks the replica ineligible if its link has been down longer than Redis allows", () => {
    const snapshot = buildRedisClusterSnapshot(stale);
    expect(planned(snapshot)).toEqual(["R3", ["redis-cluster/warning.old-copy"]]);
    expect(eligible(snapshot)).toEqual([false]);
  });

  it("has the normal risk if the link downtime is within ten seconds plus node timeout times validity factor", () => {
    const usual = ["R2", ["redis-cluster/warning.unsent-lost"]];
    expect(planned(copy(stale, 16, 100))).toEqual(usual);
    expect(eligible(copy(stale, 16, 100))).toEqual([true]);
    expect(planned(copy(stale, 17, 100))).not.toEqual(usual);
  });

  it("fails its precondition if the link downtime exceeds the limit after planning", () => {
    const { steps } = forcedFailoverAction.plan(copy(stale, 16, 100), "r5");
    const claim = steps.at(-1)?.preconditions.find(({ code }) => code === "redis-cluster/holds.holds-copy");
    const evaluate = redisClusterEvaluators["redis-cluster/holds.holds-copy"]!;
    expect(evaluate(copy(stale, 16, 100), claim?.facts ?? {})).toBeNull();
    expect(evaluate(copy(stale, 17, 100), claim?.facts ?? {})?.code).toBe("redis-cluster/copy-is");
  });

  it("is refused for an empty replica that never connected, and warns of data loss if it loaded data from disk", () => {
    const empty = recorded("replica-never-linked");
    const objections = (snapshot: ClusterSnapshot): readonly string[] =>
      forcedFailoverAction.targets(snapshot).flatMap((one) => one.blockers.map(({ code }) => code));
    expect(objections(buildRedisClusterSnapshot(empty))).toEqual(["redis-cluster/never-copied"]);
    expect(objections(copy(empty, null, 100))).toEqual([]);
    expect(planned(copy(empty, null, 100))).toEqual(["R3", ["redis-cluster/warning.never-linked"]]);
    expect(eligible(copy(empty, null, 100))).toEqual([false]);
  });
});
