import { describe, expect, it } from "vitest";
import { deriveRiskLevel } from "../../../contract/logic/plan-risk";
import type { Engine } from "../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../main/engines/api/member";
import type { PlannedSteps } from "../../../main/engines/api/recovery";
import {
  createPostgresqlProbes,
  type PostgresqlProbes,
} from "../../../main/engines/postgresql/replication/reading/probes";
import {
  failoverAction,
  operatorAttestedFailoverAction,
} from "../../../main/engines/postgresql/replication/recovery/failover";
import { postgresqlSettings } from "../../../main/engines/postgresql/replication/settings";
import { buildPostgresClusterSnapshot } from "../../../main/engines/postgresql/replication/snapshot";
import { createRedisClusterProbes, type RedisClusterProbes } from "../../../main/engines/redis/cluster/reading/probes";
import { forcedFailoverAction } from "../../../main/engines/redis/cluster/recovery/failover";
import { redisClusterSettings } from "../../../main/engines/redis/cluster/settings";
import { buildRedisClusterSnapshot } from "../../../main/engines/redis/cluster/snapshot";
import { createSentinelProbes, type RedisSentinelProbes } from "../../../main/engines/redis/sentinel/reading/probes";
import { emergencyFailoverAction } from "../../../main/engines/redis/sentinel/recovery/emergency-failover";
import { redisSentinelSettings } from "../../../main/engines/redis/sentinel/settings";
import { buildSentinelSnapshot } from "../../../main/engines/redis/sentinel/snapshot";
import { replayCase } from "../../../tools/record/case";

/** Returns the plan's warning about replicas that do not respond, and the plan's risk. */
const summarize = ({ warnings, effects }: PlannedSteps): unknown => [
  warnings.find(({ code }) => code.endsWith("/warning.copies-left-out"))?.facts,
  deriveRiskLevel("interruption", effects),
];

describe("a failover plan warns that a stopped replica may have acknowledged writes that the new primary lacks", () => {
  it("for a PostgreSQL standby that crashed with its primary", () => {
    const parts = { id: "postgresql", settings: postgresqlSettings, reading: { probes: createPostgresqlProbes } };
    const recorded = (name: string): readonly MemberProbeResults<typeof postgresqlSettings, PostgresqlProbes>[] =>
      replayCase(parts as unknown as Engine<typeof postgresqlSettings, PostgresqlProbes, unknown>, name);
    const killed = recorded("primary-killed");
    const crashed = recorded("standby-stopped").find(({ memberConfig }) => memberConfig.member === "pg-3");
    const both = buildPostgresClusterSnapshot(
      killed.map((one) => (one.memberConfig.member === "pg-3" ? (crashed ?? one) : one)),
    );
    expect(failoverAction.blockers(both)).toEqual([]);
    for (const recovery of [failoverAction, operatorAttestedFailoverAction])
      expect(summarize(recovery.plan(both, "pg-2"))).toEqual([{ member: "pg-2", members: "pg-3" }, "R3"]);
    expect(summarize(failoverAction.plan(buildPostgresClusterSnapshot(killed), "pg-2"))).toEqual([undefined, "R2"]);
  });

  it("for a Redis replica that failed with its master, but not for one that failed long before", () => {
    const parts = {
      id: "redis-cluster",
      settings: redisClusterSettings,
      reading: { probes: createRedisClusterProbes },
    };
    const killed: readonly MemberProbeResults<typeof redisClusterSettings, RedisClusterProbes>[] = replayCase(
      parts as unknown as Engine<typeof redisClusterSettings, RedisClusterProbes, unknown>,
      "master-killed",
    );
    const idOf = (name: string): string =>
      killed.find(({ memberConfig }) => memberConfig.member === name)?.memberConfig.settings.nodeId ?? "";
    const master = killed.find(({ memberConfig }) => memberConfig.member === "r1");
    /** r6 also replicates from r1 and is also down. It was last in contact `ms` before r1 was. */
    const goneBefore = (ms: number): unknown => {
      const members = killed.map((one): (typeof killed)[number] => {
        if (one.memberConfig.member === "r6") return { ...one, readings: master?.readings ?? one.readings };
        const { nodes } = one.readings;
        if (nodes.kind !== "value") return one;
        const lastContactAt = (nodes.value.find(({ id }) => id === idOf("r1"))?.lastContactAt ?? 0) - ms;
        const value = nodes.value.map((known) =>
          known.id === idOf("r6")
            ? { ...known, masterId: idOf("r1"), failure: "agreed" as const, lastContactAt }
            : known,
        );
        return { ...one, readings: { ...one.readings, nodes: { ...nodes, value } } };
      });
      return summarize(forcedFailoverAction.plan(buildRedisClusterSnapshot(members), "r5"));
    };
    expect(goneBefore(0)).toEqual([{ member: "r5", members: "r6" }, "R3"]);
    expect(goneBefore(3_600_000)).toEqual([undefined, "R2"]);
  });

  it("for a replica that no sentinel can promote", () => {
    const parts = { id: "redis-sentinel", settings: redisSentinelSettings, reading: { probes: createSentinelProbes } };
    const killed: readonly MemberProbeResults<typeof redisSentinelSettings, RedisSentinelProbes>[] = replayCase(
      parts as unknown as Engine<typeof redisSentinelSettings, RedisSentinelProbes, unknown>,
      "no-quorum-master-killed",
    );
    const snapshot = buildSentinelSnapshot(killed);
    const [lost = ""] = emergencyFailoverAction.targets(snapshot).map(({ target }) => target);
    expect(summarize(emergencyFailoverAction.plan(snapshot, lost))).toEqual([undefined, "R3"]);
    const gone = killed.find(({ memberConfig }) => memberConfig.member === lost)?.readings;
    const [first = "", second = ""] = snapshot.data.map(({ member }) => member).filter((member) => member !== lost);
    const members = killed.map((one) =>
      one.memberConfig.member === first ? { ...one, readings: gone ?? one.readings } : one,
    );
    expect(summarize(emergencyFailoverAction.plan(buildSentinelSnapshot(members), lost))).toEqual([
      { member: second, members: first },
      "R3",
    ]);
  });
});
