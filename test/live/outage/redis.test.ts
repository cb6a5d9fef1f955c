import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import type { Lab } from "../../../tools/lab/start-lab";
import { openOutageSite, type OutageTarget } from "./site";

const runEverywhere = (script: string) => (lab: Lab) => Promise.all(lab.hosts.map(({ name }) => lab.run(name, script)));
const describeTarget = (engine: string): OutageTarget => ({
  engine,
  recipe: engine,
  units: ["redis-server", "redis-sentinel"],
  prepare: runEverywhere("redis-cli config set appendonly yes appendfsync always; redis-cli config rewrite"),
  // In a cluster, the key b is in the first shard.
  write: (lab, host, id) => lab.run(host, `redis-cli -c sadd b ${id} | grep -x 1`),
  read: (lab, host) => lab.run(host, "printf 'readonly\\nsmembers b\\n' | redis-cli"),
  emptyScript: "rm -r /var/lib/redis/*",
});

async function findReplica(lab: Lab, master: string): Promise<string> {
  const info = await lab.run(master, "redis-cli info replication");
  return lab.hosts.find(({ address }) => info.includes(`ip=${address},`)).name;
}

describe.skipIf(checkLabRequirements("redis-cluster") !== null)("outages of redis", { timeout: 600_000 }, () => {
  it.for([
    ["redis-replication", "g1", "g2", "g3"],
    ["redis-sentinel", "s1", "s2", "s3"],
  ])("live: %s / start-cluster: loses no write after a power cut", async ([engine, master, behind, ahead]) => {
    const site = await openOutageSite(describeTarget(engine));
    await site.cutPower(master, [behind]);
    expect.soft(await site.recover("start-cluster")).toMatch(new RegExp(`^R2 .*first.last-leader.${master}`));
    await site.expectNothingLost(master);

    await site.cutPower(master, [behind], ahead);
    await site.empty(master);
    expect.soft(await site.recover("start-cluster")).toContain(`fail-over-next(${ahead}`);
    if (engine === "redis-replication") await site.recover("failover", ahead);
    await site.expectNothingLost(ahead);
  });

  it("live: redis-replication / start-cluster: a master's older snapshot does not replace a replica's", async () => {
    const site = await openOutageSite({ ...describeTarget("redis-replication"), prepare: runEverywhere(":") });
    await site.write("g1");
    await site.lab.run("g1", "redis-cli save");
    await site.write("g1");
    await site.untilHeld("g3");
    await site.lab.run("g3", "redis-cli save");
    for (const host of ["g1", "g2", "g3"]) await site.lab.faults.kill(host, "redis-server");
    expect.soft(await site.recover("start-cluster")).toContain("fail-over-next(g3)");
    await site.recover("failover", "g3");
    await site.expectNothingLost("g3");
  });

  it("live: redis-cluster / start-cluster: loses no write after a power cut", async () => {
    const site = await openOutageSite(describeTarget("redis-cluster"));
    const replica = await findReplica(site.lab, "r1");
    await site.cutPower("r1", [replica]);
    expect.soft(await site.recover("start-cluster")).toMatch(/^R2 .*first.last-leader\(r1\)/);
    await site.expectNothingLost("r1");

    await site.cutPower("r1", [], replica);
    await site.empty("r1");
    expect.soft(await site.recover("start-cluster")).toContain(`fail-over-next(${replica})`);
    await site.untilOffered("forced-failover");
    await site.recover("forced-failover", replica);
    await site.expectNothingLost(replica);
  });

  it("live: redis-cluster / continue-without-lost: replicas replace two masters, which return as replicas", async () => {
    const site = await openOutageSite(describeTarget("redis-cluster"));
    const replica = await findReplica(site.lab, "r1");
    await site.write("r1");
    await site.untilHeld(replica);
    await site.switchOff(["r1", "r2"]);
    await site.untilOffered("continue-without-lost");
    expect.soft(await site.recover("continue-without-lost")).toMatch(/^R3 outage.attestation\(r1, r2\)/);
    await site.write(replica);
    await site.switchOn(["r1", "r2"]);
    await site.expectNothingLost("r1");
    expect(await site.lab.run("r1", "redis-cli role")).toMatch(/^slave/);
  });
});
