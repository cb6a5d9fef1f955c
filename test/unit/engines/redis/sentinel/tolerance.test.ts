import { expect, it } from "vitest";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import {
  createSentinelProbes,
  type RedisSentinelProbes,
} from "../../../../../main/engines/redis/sentinel/reading/probes";
import { redisSentinelSettings } from "../../../../../main/engines/redis/sentinel/settings";
import { buildSentinelSnapshot } from "../../../../../main/engines/redis/sentinel/snapshot";
import { assessSentinelTolerance } from "../../../../../main/engines/redis/sentinel/model/tolerance";
import { replayCase } from "../../../../../tools/record/case";

type Members = readonly MemberProbeResults<typeof redisSentinelSettings, RedisSentinelProbes>[];

const parts = { id: "redis-sentinel", settings: redisSentinelSettings, reading: { probes: createSentinelProbes } };
const healthy: Members = replayCase(
  parts as unknown as Engine<typeof redisSentinelSettings, RedisSentinelProbes, unknown>,
  "healthy",
);

/** Returns the failure tolerances by name if every sentinel reports this many usable sentinels. */
function tolerated(usableCount: number, deployment = healthy): unknown {
  const members = deployment.map((one): Members[number] => {
    const { quorum } = one.readings;
    if (quorum?.kind !== "value") return one;
    return { ...one, readings: { ...one.readings, quorum: { ...quorum, value: { ...quorum.value, usableCount } } } };
  });
  return Object.fromEntries(
    assessSentinelTolerance(buildSentinelSnapshot(members)).map(({ object, tolerates }) => [
      object.code.split(".")[1],
      tolerates,
    ]),
  );
}

it("host tolerance uses the same vote count, in which sentinels that cannot reach each other have no quorum", () => {
  expect(tolerated(3)).toEqual({ votes: 1, replicas: 2, hosts: 1 });
  expect(tolerated(1)).toEqual({ votes: -1, replicas: 2, hosts: 0 });
});

/** Adds two hosts that run only a sentinel. */
function addTwoSentinels(): Members {
  const sentinel = healthy.find(({ readings }) => readings.quorum !== undefined);
  const added = ["s4", "s5"].map((node) => ({
    ...sentinel,
    memberConfig: { ...sentinel.memberConfig, node, member: node },
  }));
  return [...healthy, ...added].map((one) => {
    const { master } = one.readings;
    if (master?.kind !== "value") return one;
    const value = { ...master.value, otherSentinelCount: 4 };
    return { ...one, readings: { ...one.readings, master: { ...master, value } } };
  });
}

it("five sentinels and two replicas, on hosts of their own, tolerate the loss of two hosts", () => {
  expect(tolerated(5, addTwoSentinels())).toEqual({ votes: 2, replicas: 2, hosts: 2 });
  expect(tolerated(4, addTwoSentinels())).toEqual({ votes: 1, replicas: 2, hosts: 1 });
});
