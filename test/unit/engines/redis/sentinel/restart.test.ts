import { describe, expect, it } from "vitest";
import { addKeys } from "../support";
import { deriveRiskLevel } from "../../../../../contract/logic/plan-risk";
import type { Condition } from "../../../../../main/engines/api/recovery";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import {
  createSentinelProbes,
  type RedisSentinelProbes,
} from "../../../../../main/engines/redis/sentinel/reading/probes";
import { restartMemberAction, startMemberAction } from "../../../../../main/engines/redis/sentinel/recovery/restart";
import { conditions, redisSentinelEvaluators } from "../../../../../main/engines/redis/sentinel/recovery/conditions";
import { redisSentinelSettings } from "../../../../../main/engines/redis/sentinel/settings";
import {
  listMasters,
  listReplicas,
  buildSentinelSnapshot,
  type SentinelSnapshot,
} from "../../../../../main/engines/redis/sentinel/snapshot";
import { replayCase } from "../../../../../tools/record/case";

const parts = { id: "redis-sentinel", settings: redisSentinelSettings, reading: { probes: createSentinelProbes } };
const recorded = (name: string): readonly MemberProbeResults<typeof redisSentinelSettings, RedisSentinelProbes>[] =>
  replayCase(parts as unknown as Engine<typeof redisSentinelSettings, RedisSentinelProbes, unknown>, name, addKeys);

const stoppedIn = (snapshot: SentinelSnapshot): string =>
  snapshot.data.find(({ memberState }) => memberState.kind === "stopped")?.member ?? "";
const warned = (snapshot: SentinelSnapshot): readonly string[] =>
  startMemberAction.plan(snapshot, stoppedIn(snapshot)).warnings.map(({ code }) => code);

describe("starting a data server managed by sentinels", () => {
  const killed = buildSentinelSnapshot(recorded("no-quorum-master-killed"));

  it("refuses the current master, which may start empty and erase its replicas", () => {
    const { blockers } = startMemberAction.plan(killed, stoppedIn(killed));
    expect(blockers[0]).toMatchObject({
      code: "redis-sentinel/would-wipe",
      facts: {
        member: stoppedIn(killed),
        replicas: listReplicas(killed)
          .map(({ member }) => member)
          .join(", "),
      },
    });
    expect(listReplicas(killed).length).toBeGreaterThan(0);
  });

  it("does not warn if the previous poll shows an append-only file", () => {
    const seen = listReplicas(killed)[0]?.info;
    if (seen?.kind !== "value" || seen.value.persistence === null) throw new Error("the recording has no replica");
    const buildWithPreviousPoll = (usesAppendOnlyFile: boolean): SentinelSnapshot => {
      const info = { ...seen.value, persistence: { ...seen.value.persistence!, usesAppendOnlyFile } };
      const data = killed.data.map((one) =>
        one.member === stoppedIn(killed) ? { ...one, before: { info, takenAt: 0 } } : one,
      );
      return { ...killed, data, members: [...data, ...killed.sentinels] };
    };
    expect(warned(buildWithPreviousPoll(true))).toEqual(["redis-sentinel/warning.writes-dropped"]);
    expect(startMemberAction.plan(buildWithPreviousPoll(true), stoppedIn(killed))).toMatchObject({
      blockers: [],
      effects: [],
    });
    expect(startMemberAction.plan(buildWithPreviousPoll(false), stoppedIn(killed)).blockers[0].code).toBe(
      "redis-sentinel/would-wipe",
    );
  });

  it("also warns if the replication topology is unknown", () => {
    const silent = buildSentinelSnapshot(
      recorded("no-quorum-master-killed").map((one) => {
        if (one.memberConfig.member === stoppedIn(killed)) return one;
        const reason = { code: "ssh/timeout", facts: { node: one.memberConfig.node } };
        const readings = Object.fromEntries(
          Object.entries(one.readings).map(([probe, { evidence }]) => [probe, { kind: "failed", reason, evidence }]),
        ) as unknown as typeof one.readings;
        return { ...one, readings };
      }),
    );
    expect(deriveRiskLevel("none", startMemberAction.plan(silent, stoppedIn(silent)).effects)).toBe("R3");
    expect(warned(silent)).toEqual(["redis-sentinel/warning.may-be-copied", "redis-sentinel/warning.writes-dropped"]);
  });

  it("does not warn if another server has become the master", () => {
    expect(warned(buildSentinelSnapshot(recorded("after-master-killed")))).toEqual([
      "redis-sentinel/warning.writes-dropped",
    ]);
  });
});

describe("restarting a stopped or hung former master", () => {
  const after = buildSentinelSnapshot(recorded("after-master-killed"));
  const former = stoppedIn(after);
  const reason = { code: "wire/silent", facts: {} } as const;
  const hung = after.data.map((one) =>
    one.member === former ? { ...one, memberState: { kind: "hung", pid: 7, reason } as const } : one,
  );
  const master = listMasters(after).map(({ member }) => member)[0] ?? "";

  /** Simulates the moment after it has started, when two servers claim to be the master. */
  const back = after.data.map((one) =>
    one.member === former ? { ...one, memberState: listMasters(after)[0]?.memberState ?? one.memberState } : one,
  );
  const evaluate = ({ code, facts }: Condition): string | null =>
    redisSentinelEvaluators[code]?.({ ...after, data: back, members: [...back, ...after.sentinels] }, facts)?.code ??
    null;

  it("makes it a replica of the new master immediately, and warns that writes in between are lost", () => {
    for (const { steps, warnings, goal } of [
      startMemberAction.plan(after, former),
      restartMemberAction.plan({ ...after, data: hung, members: [...hung, ...after.sentinels] }, former),
    ]) {
      expect(warnings.map(({ code }) => code)).toContain("redis-sentinel/warning.writes-dropped");
      expect(steps.at(-1)?.effect).toMatchObject({
        calls: [{ command: ["REPLICAOF", expect.any(String), "6379"] }, { command: ["CONFIG", "REWRITE"] }],
      });
      expect(goal).toContainEqual(conditions.copies({ member: former, master }));
      expect((steps.at(-1)?.preconditions ?? []).map(evaluate)).toEqual([null, null]);
      expect(evaluate(conditions.copies({ member: former, master }))).toBe("redis-sentinel/is-not-replica");
    }
  });
});

it("does not restart the sentinels' hung master, although a former master responds", () => {
  const split = buildSentinelSnapshot(recorded("split-view"));
  const advertised = split.membersByAddress.get(split.advertisedMaster.address);
  const hang = (one) => (one.member === advertised ? { ...one, memberState: { kind: "hung", pid: 7 } } : one);
  const data = split.data.map(hang);
  const hung = { ...split, data, members: [...data, ...split.sentinels] };
  expect(listMasters(hung)).toHaveLength(1);
  expect(restartMemberAction.targets(hung).find(({ target }) => target === advertised).blockers).toMatchObject([
    { code: "redis-sentinel/fail-over-first" },
  ]);
});
