import { describe, expect, it } from "vitest";
import { emergencyFailoverAction } from "../../../../../main/engines/redis/sentinel/recovery/emergency-failover";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import {
  createSentinelProbes,
  type RedisSentinelProbes,
} from "../../../../../main/engines/redis/sentinel/reading/probes";
import { sentinelFailoverAction } from "../../../../../main/engines/redis/sentinel/recovery/failover";
import { redisSentinelEvaluators } from "../../../../../main/engines/redis/sentinel/recovery/conditions";
import { redisSentinelSettings } from "../../../../../main/engines/redis/sentinel/settings";
import {
  listMasters,
  listReplicas,
  buildSentinelSnapshot,
  type SentinelSnapshot,
} from "../../../../../main/engines/redis/sentinel/snapshot";
import type { SentinelMasterEntry } from "../../../../../main/engines/redis/sentinel/reading/parsers";
import { replayCase } from "../../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof redisSentinelSettings, RedisSentinelProbes>[];

const parts = { id: "redis-sentinel", settings: redisSentinelSettings, reading: { probes: createSentinelProbes } };
/**
 * Loads a recording of real sentinels. The tests modify it to simulate states that the lab cannot produce on demand.
 */
const recorded = (name: string): Members =>
  replayCase(parts as unknown as Engine<typeof redisSentinelSettings, RedisSentinelProbes, unknown>, name);

/** Changes what the sentinels report about the master. */
function withSentinelView(
  members: Members,
  change: (master: SentinelMasterEntry, node: string) => Partial<SentinelMasterEntry>,
): Members {
  return members.map((one): Members[number] => {
    const { master } = one.readings;
    if (master?.kind !== "value") return one;
    const value = { ...master.value, ...change(master.value, one.memberConfig.node) };
    return { ...one, readings: { ...one.readings, master: { ...master, value } } };
  });
}

const codes = (sentences: readonly { readonly code: string }[]): readonly string[] => sentences.map(({ code }) => code);
const targetCodes = (snapshot: SentinelSnapshot): readonly (readonly string[])[] =>
  emergencyFailoverAction.targets(snapshot).map(({ blockers }) => codes(blockers));

describe("a manual failover", () => {
  it("waits, before it pauses writes, for a sentinel that last saw a candidate as a master", () => {
    const listWaits = (members) => {
      const snapshot = buildSentinelSnapshot(members);
      const { steps } = sentinelFailoverAction.plan(snapshot, listMasters(snapshot)[0].member);
      const { awaited } = steps.find(({ title }) => title.code === "redis-sentinel/step.hold");
      return awaited.flatMap(({ code, facts }) => redisSentinelEvaluators[code](snapshot, facts) ?? []);
    };
    const outdated = replayCase(parts, "healthy", (raw, probe, member) =>
      probe === "replicas" && member === "s2" ? raw.replace(/(role-reported\W+)slave/, "$1master") : raw,
    );
    expect(listWaits(recorded("healthy"))).toEqual([]);
    expect(listWaits(outdated)).toEqual([{ code: "redis-sentinel/replica-role-outdated", facts: { member: "s2" } }]);
  });

  it("waits, instead of giving up, when a PING has moved the paused master's offset", () => {
    const snapshot = buildSentinelSnapshot(
      replayCase(parts, "healthy", (raw) =>
        raw.includes("role:master")
          ? raw.replace(/(master_repl_offset:)(\d+)/, (_, key, bytes) => `${key}${Number(bytes) + 14}`)
          : raw,
      ),
    );
    const { steps } = sentinelFailoverAction.plan(snapshot, listMasters(snapshot)[0].member);
    const { preconditions, awaited = [] } = steps.find(({ title }) => title.code === "redis-sentinel/step.failover");
    const listUnmet = (conditions) =>
      codes(conditions.flatMap(({ code, facts }) => redisSentinelEvaluators[code](snapshot, facts) ?? []));
    expect(listUnmet(preconditions)).toEqual([]);
    expect(listUnmet(awaited)).toEqual(["redis-sentinel/preferred-behind"]);
  });

  it("is refused while a sentinel has not seen the last failover, because its result would be overruled", () => {
    const healthy = recorded("healthy");
    const behind = withSentinelView(healthy, ({ configEpoch }, node) => ({
      configEpoch: configEpoch + (node === "s3" ? 0 : 1),
    }));
    expect(codes(sentinelFailoverAction.blockers(buildSentinelSnapshot(healthy)))).toEqual([]);
    expect(codes(sentinelFailoverAction.blockers(buildSentinelSnapshot(behind)))).toEqual([
      "redis-sentinel/knows-earlier",
    ]);
  });

  it("is refused while a server that could be promoted is unreachable", () => {
    expect(codes(sentinelFailoverAction.blockers(buildSentinelSnapshot(recorded("refused"))))).toEqual([
      "redis-sentinel/promotable-unseen",
    ]);
    const unknown = recorded("healthy").filter(
      ({ memberConfig }) => memberConfig.node !== "s3" || memberConfig.settings.kind !== "data",
    );
    expect(sentinelFailoverAction.blockers(buildSentinelSnapshot(unknown))).toMatchObject([
      { code: "redis-sentinel/promotable-unseen", facts: { members: expect.stringMatching(/:6379$/) as string } },
    ]);
  });

  it("is refused while the highest-priority replica is far behind, even if another replica is not", () => {
    const healthy = recorded("healthy");
    const first = listReplicas(buildSentinelSnapshot(healthy))[0]?.member ?? "";
    const preferring = (priority: number): SentinelSnapshot =>
      buildSentinelSnapshot(
        healthy.map((one): Members[number] => {
          const { info } = one.readings;
          if (one.memberConfig.member !== first || info.kind !== "value" || info.value.replication?.role !== "replica")
            return one;
          const replication = { ...info.value.replication, priority, offsetBytes: -(1 << 21) };
          return { ...one, readings: { ...one.readings, info: { ...info, value: { ...info.value, replication } } } };
        }),
      );
    expect(sentinelFailoverAction.blockers(preferring(10))).toMatchObject([
      { code: "redis-sentinel/preferred-behind", facts: { members: first } },
    ]);
    expect(codes(sentinelFailoverAction.blockers(preferring(200)))).toEqual([]);
  });

  it("pauses writes no longer than announced, and resumes them if it stops before the failover", () => {
    const snapshot = buildSentinelSnapshot(withSentinelView(recorded("healthy"), () => ({ downAfterMs: 30_000 })));
    const target = sentinelFailoverAction.targets(snapshot)[0]?.target ?? "";
    const { steps, warnings } = sentinelFailoverAction.plan(snapshot, target);
    const heldMs = [...JSON.stringify(steps.map(({ effect }) => effect)).matchAll(/"PAUSE","(\d+)","WRITE"/g)].map(
      ([, forMs]) => Number(forMs),
    );
    const { holdMs } = warnings.find(({ code }) => code === "redis-sentinel/warning.writes-held")?.facts ?? {};
    expect(heldMs).toHaveLength(2);
    expect(heldMs.reduce((sum, forMs) => sum + forMs, 0)).toBe(holdMs);
    expect(steps.map(({ rollsBackOnFailure }) => rollsBackOnFailure === true)).toEqual([true, false, false]);
    expect(steps[0]?.undo).toMatchObject({ kind: "by", effect: { command: ["CLIENT", "UNPAUSE"] } });
  });

  it("raises a short down-after-milliseconds above the pause, and restores each sentinel's own value", () => {
    const downAfter = { s1: 3_000, s2: 4_000, s3: 90_000 };
    const snapshot = buildSentinelSnapshot(
      withSentinelView(recorded("healthy"), (_, node) => ({ downAfterMs: downAfter[node as "s1"] })),
    );
    const { steps } = sentinelFailoverAction.plan(snapshot, sentinelFailoverAction.targets(snapshot)[0]!.target);
    const listValues = (effect: unknown) =>
      [...JSON.stringify(effect).matchAll(/"down-after-milliseconds","(\d+)"/g)].map(([, ms]) => Number(ms));
    expect(listValues(steps[0]?.effect)).toEqual([60_000, 60_000, 90_000]);
    expect(listValues(steps[0]?.undo)).toEqual([3_000, 4_000, 90_000]);
    expect(listValues(steps.at(-1)?.effect)).toEqual([3_000, 4_000, 90_000]);
  });

  it("does not resume writes on the old master if another master exists", () => {
    const healthy = buildSentinelSnapshot(recorded("healthy"));
    const { steps } = sentinelFailoverAction.plan(healthy, sentinelFailoverAction.targets(healthy)[0]!.target);
    const undo = steps.find(({ title }) => title.code === "redis-sentinel/step.hold")?.undo;
    const [condition] = undo?.kind === "by" ? undo.preconditions : [];
    const check = redisSentinelEvaluators[condition!.code]!;
    expect(check(healthy, condition!.facts)).toBeNull();
    const split = buildSentinelSnapshot(recorded("split-view"));
    expect(listMasters(split).map(({ member }) => check(split, { member })?.code)).toEqual(
      Array(2).fill("redis-sentinel/masters-are"),
    );
  });

  it("completes only when every sentinel reports the new failover", () => {
    const after = recorded("after-master-killed");
    const snapshot = buildSentinelSnapshot(after);
    const lost = snapshot.data.find(({ memberState }) => memberState.kind === "stopped")?.member ?? "";
    const { configEpoch = 0 } = snapshot.advertisedMaster ?? {};
    const moved = redisSentinelEvaluators["redis-sentinel/holds.moved-on"]!;
    expect(moved(snapshot, { member: lost, configEpoch: configEpoch - 1 })).toBeNull();
    expect(moved(snapshot, { member: lost, configEpoch })?.code).toBe("redis-sentinel/not-moved-on");
    const lagging = withSentinelView(after, (master, node) => ({
      configEpoch: master.configEpoch - (node === "s3" ? 1 : 0),
    }));
    expect(moved(buildSentinelSnapshot(lagging), { member: lost, configEpoch: configEpoch - 1 })).not.toBeNull();
  });
});

describe("a failover without a vote", () => {
  it("is refused while a sentinel still reaches the master whose host shows no process", () => {
    const killed = recorded("no-quorum-master-killed");
    expect(targetCodes(buildSentinelSnapshot(killed))).toEqual([[]]);
    const received = withSentinelView(killed, () => ({ flags: ["master"] }));
    expect(targetCodes(buildSentinelSnapshot(received))).toEqual([["redis-sentinel/hears-it"]]);
  });

  it("is sent to a sentinel that has seen the latest failover", () => {
    const killed = recorded("master-killed");
    const behind = withSentinelView(killed, ({ configEpoch }, node) => ({
      configEpoch: configEpoch + (node === "s3" ? 1 : 0),
    }));
    const [target = ""] = emergencyFailoverAction.targets(buildSentinelSnapshot(behind)).map((one) => one.target);
    expect(emergencyFailoverAction.plan(buildSentinelSnapshot(behind), target).steps.at(-1)?.node).toBe("s3");
  });

  it("waits for a sentinel that last saw a candidate as a master, and would demote it again", () => {
    const listWaits = (members) => {
      const snapshot = buildSentinelSnapshot(members);
      const [{ target }] = emergencyFailoverAction.targets(snapshot);
      const { awaited } = emergencyFailoverAction.plan(snapshot, target).steps.at(-1);
      return codes(awaited.flatMap(({ code, facts }) => redisSentinelEvaluators[code](snapshot, facts) ?? []));
    };
    // The master of this recording was killed within seconds of a failover.
    const refreshed = replayCase(parts, "no-quorum-master-killed", (raw, probe) =>
      probe === "replicas" ? raw.replace(/(role-reported\W+)master/, "$1slave") : raw,
    );
    expect(listWaits(refreshed)).toEqual([]);
    expect(listWaits(recorded("no-quorum-master-killed"))).toEqual(["redis-sentinel/replica-role-outdated"]);
  });

  it("waits for a promotable replica only before the failover step, not when verifying earlier steps", () => {
    const killed = buildSentinelSnapshot(recorded("no-quorum-master-killed"));
    const [target = ""] = emergencyFailoverAction.targets(killed).map((one) => one.target);
    const { steps } = emergencyFailoverAction.plan(killed, target);
    const waiting = steps.map(({ postconditions, awaited = [] }) =>
      [postconditions, awaited].map((claims) => claims.some(({ code }) => code === "redis-sentinel/holds.promotable")),
    );
    expect(waiting).toEqual([...steps.slice(1).map(() => [false, false]), [false, true]]);
  });
});
