import { expect, it } from "vitest";
import { postgresqlModel } from "./postgresql-model";
import { sentinelModel } from "./sentinel-model";
import { simulate } from "./simulation";

// Only the long run draws enough sequences to reach these two, so the short run plays them directly.
const failover = {
  fault: null,
  passingFault: null,
  repair: null,
  waitMs: 2_000,
  action: { pick: 0, target: 0 },
  midway: null,
};
const hit = (kind, victim) => ({ kind, victim, pick: 0 });

async function playFailovers(model, configuration, rounds) {
  const all = rounds.map((one) => ({ ...failover, ...one }));
  const { log, violations } = await simulate({ ...model, actionWeights: { failover: 1 } }, configuration, all);
  expect(violations, log.join("\n")).toEqual([]);
  return log.join("\n");
}

it("announces the loss in a second PostgreSQL failover, to a standby that missed the first", async () => {
  const configuration = { size: 3, version: 15, synchronous: "nowhere", lastStandby: "ordinary", control: "systemd" };
  const log = await playFailovers(postgresqlModel, configuration, [
    { fault: hit("kill", "leader"), passingFault: hit("kill", "replica") },
    { fault: hit("kill", "leader") },
  ]);
  expect(log).toMatch(/postgresql\/failover p2 R3 .*missed-timeline.*\n.*step\.lock p3/);
});

it("keeps one master when a planned Sentinel failover waits for a replica whose link is cut", async () => {
  const configuration = {
    version: "7.0.15",
    downAfterMs: 3_000,
    priorities: [100, 100, 100],
    minReplicas: 0,
    persists: true,
  };
  const log = await playFailovers(sentinelModel, configuration, [
    { fault: hit("cut link", "replica"), waitMs: 2_000 },
    { action: null },
  ]);
  expect(log).toContain("cut link");
  expect(log).not.toContain("step.hold");
});
