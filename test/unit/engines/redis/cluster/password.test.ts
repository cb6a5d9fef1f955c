import { expect, it } from "vitest";
import { redisClusterEngine } from "../../../../../main/engines/redis/cluster";
import {
  finishSlotMigrationAction,
  rebalanceBySlotsAction,
} from "../../../../../main/engines/redis/cluster/recovery/slots";
import { replayCase } from "../../../../../tools/record/case";

const engine = redisClusterEngine.open((opened) => opened);

it.each([
  ["slot-open", finishSlotMigrationAction],
  ["healthy-unbalanced", rebalanceBySlotsAction],
])("%s: does not offer to run redis-cli if any node requires a password", (recording, action) => {
  const listBlockers = (locked) => {
    const members = replayCase(engine, recording).map((one) => {
      const { evidence } = one.readings.requiresLogin;
      const requiresLogin = { kind: "value", value: one.memberConfig.member === locked, evidence };
      return { ...one, readings: { ...one.readings, requiresLogin } };
    });
    return action.blockers(engine.reading.snapshot(members));
  };
  expect(listBlockers(null)).toEqual([]);
  expect(listBlockers("r6")).toMatchObject([
    {
      code: "redis-cluster/tool-needs-login",
      facts: { members: "r6", node: "r6", address: expect.stringMatching(/^[\d.]+:6379$/) },
    },
  ]);
});
