import { expect, it } from "vitest";
import { postgresqlModel } from "./postgresql-model";
import { sentinelModel } from "./sentinel-model";
import { simulate } from "./simulation";

const quiet = { fault: null, passingFault: null, repair: null, waitMs: 6_000, action: null, midway: null };
const hit = (kind, victim, pick = 0) => ({ kind, victim, pick });

/** Plays the rounds with an operator who knows only one action, and runs it in the last round. */
async function play(model, configuration, action, rounds) {
  const all = rounds.map((one) => ({ ...quiet, ...one }));
  all.at(-1).action = { pick: 0, target: 0 };
  const { log, violations } = await simulate({ ...model, actionWeights: { [action]: 1 } }, configuration, all);
  expect(violations, log.join("\n")).toEqual([]);
  return log.join("\n");
}

const sentinel = { version: "7.0.15", downAfterMs: 30_000, priorities: [100, 100, 10], minReplicas: 0, persists: true };

it("warns that a started primary cannot commit while its synchronous standby is down", async () => {
  const configuration = {
    size: 2,
    version: 15,
    synchronous: "everywhere",
    lastStandby: "ordinary",
    control: "systemd",
  };
  const rounds = [{ fault: hit("kill", "replica") }, { fault: hit("kill", "leader") }];
  expect(await play(postgresqlModel, configuration, "start-primary", rounds)).toContain("commits-will-wait");
});

it("refuses a planned Sentinel failover while the preferred replica's link is down", async () => {
  const rounds = [{ fault: hit("cut link", "replica", 1), waitMs: 70_000 }];
  expect(await play(sentinelModel, sentinel, "failover", rounds)).not.toContain("redis-sentinel/failover");
  expect(await play(sentinelModel, sentinel, "failover", [{}])).toContain("redis-sentinel/failover done");
});

it("warns that a forced Sentinel failover passes over a replica with more data", async () => {
  const rounds = [
    { fault: hit("kill sentinels", "replica") },
    { fault: hit("cut link", "replica", 1) },
    { fault: hit("kill", "leader"), waitMs: 70_000 },
  ];
  expect(await play(sentinelModel, sentinel, "failover-after-loss", rounds)).toContain("passes-over");
});

it("warns that the last replica rejects writes under min-replicas-to-write", async () => {
  const rounds = [
    { fault: hit("kill sentinels", "replica") },
    { fault: hit("kill", "replica", 1) },
    { fault: hit("kill", "leader"), waitMs: 70_000 },
  ];
  const log = await play(sentinelModel, { ...sentinel, minReplicas: 1 }, "failover-after-loss", rounds);
  expect(log).toContain("writes-will-fail");
});
