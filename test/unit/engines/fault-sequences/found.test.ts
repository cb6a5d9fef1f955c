import { expect, it } from "vitest";
import { postgresqlModel } from "./postgresql-model";
import { sentinelModel } from "./sentinel-model";
import { simulate } from "./simulation";

const quiet = { fault: null, passingFault: null, repair: null, waitMs: 6_000, action: null, midway: null };
const hit = (kind, victim, pick = 0) => ({ kind, victim, pick });

/** Plays the rounds with an operator who knows only one action, and runs it in the last round. */
async function play(model, configuration, action, rounds, target = 0) {
  const all = rounds.map((one) => ({ ...quiet, ...one }));
  all.at(-1).action = { pick: 0, target };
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

const postgresql = { size: 3, version: 15, synchronous: "everywhere", lastStandby: "delayed", control: "systemd" };

it("does not call a restart verified if only a frozen standby is left to confirm commits", async () => {
  const log = await play(postgresqlModel, postgresql, "restart-server", [{ fault: hit("freeze", "replica") }], 1);
  expect(log).toContain("restart-server p3 R2 [commits-will-wait]");
  expect(log).toContain("restart-server done recovery/done-still-critical");
});

it("does not call a start verified while the master has fewer replicas than min-replicas-to-write", async () => {
  const rounds = [hit("kill", "replica"), hit("kill", "replica"), hit("kill sentinels", "leader")].map((fault) => ({
    fault,
  }));
  const start = (target) => play(sentinelModel, { ...sentinel, minReplicas: 1 }, "start-member", rounds, target);
  expect(await start(2)).toContain("start-member done recovery/done-still-critical");
});

it.each([null, true])(
  "names the primary's loss if a cascading standby's source is off too (restart: %s)",
  async (restartsEvenkeel) => {
    const configuration = { ...postgresql, synchronous: "nowhere", lastStandby: "cascading" };
    const rounds = [
      { fault: hit("power off", "replica") },
      { fault: hit("kill", "leader"), waitMs: 70_000, restartsEvenkeel },
    ];
    expect(await play(postgresqlModel, configuration, "failover-on-attestation", rounds)).toContain("unsent-lost");
  },
);

it("warns that a restarted delayed standby may hold the only copy of synchronous commits", async () => {
  const rounds = [
    { fault: hit("kill", "replica") },
    { fault: hit("freeze", "leader"), passingFault: hit("stop", "replica") },
    { repair: 1 },
  ];
  const log = await play(postgresqlModel, { ...postgresql, synchronous: "first primary" }, "failover", rounds);
  expect(log).toMatch(/failover p2 R3 \[.*wal-not-reported/);
});

it("warns that a master that starts empty erases its frozen replicas", async () => {
  const rounds = [hit("freeze", "replica"), hit("freeze", "replica"), hit("kill", "leader")].map((fault) => ({
    fault,
  }));
  expect(await play(sentinelModel, { ...sentinel, persists: false }, "start-member", rounds)).toContain("starts-empty");
});

it("warns that a replaced master stays a second master if it is started while no sentinel runs", async () => {
  const rounds = [
    { fault: hit("kill", "leader"), waitMs: 70_000 },
    { fault: hit("kill sentinels", "replica") },
    { fault: hit("kill sentinels", "leader") },
  ];
  expect(await play(sentinelModel, sentinel, "start-member", rounds)).toMatch(/start-member s1:6379 R3 .*stays-master/);
});

it("stops a started Sentinel server that comes back in the wrong role", async () => {
  const rounds = [
    { fault: hit("kill", "leader"), passingFault: hit("kill", "replica"), repair: 0, waitMs: 2_000 },
    { fault: hit("kill", "leader") },
  ];
  const configuration = { ...sentinel, downAfterMs: 3_000, priorities: [100, 100, 100], persists: false };
  expect(await play(sentinelModel, configuration, "start-member", rounds, 1)).toContain("stop-wrong-role");
});

it.each([3_000, 5_000, 6_000])(
  "does not start a master that the sentinels replace after %i ms",
  async (downAfterMs) => {
    const rounds = [{ fault: hit("kill", "leader"), waitMs: 2_000 }];
    const log = await play(sentinelModel, { ...sentinel, downAfterMs }, "start-member", rounds);
    expect(log).toContain("start-member s1:6379: redis-sentinel/replacing-master");
  },
);

it.each([
  ["will not replace for some time", sentinel],
  ["cannot replace", { ...sentinel, downAfterMs: 3_000, priorities: [100, 0, 0] }],
])("starts a master that the sentinels %s", async (_case, configuration) => {
  const log = await play(sentinelModel, configuration, "start-member", [
    { fault: hit("kill", "leader"), waitMs: 2_000 },
  ]);
  expect(log).toContain("start-member done recovery/verified");
});
