import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { cassandra } from "../../../../main/engines/cassandra";
import { startLab, checkLabRequirements, type Lab } from "../../../../tools/lab/start-lab";
import { getMemberMetric, LiveRing, listCassandraFindings } from "../../cassandra-ring";
import { openLabConsole, summarizeRun, type LabConsole } from "../../../../tools/lab/console";
import { createCaseRecorder } from "../../record-case";

const why = checkLabRequirements("cassandra-4");

// A short subset of the scenarios. cassandra.test.ts explains how to run all of them against this version.
describe.skipIf(why !== null)(`Cassandra 4.1 on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  let ring: LiveRing;

  beforeAll(async () => {
    lab = await startLab("cassandra-4");
    console = openLabConsole(lab.sshConfigPath, "cassandra");
    ring = new LiveRing(lab, console, "cf1");
  }, 900_000);
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });

  const recordCase = createCaseRecorder(cassandra, "4.1.10", () => ({ lab, console }));

  it("live: cassandra / A: discovers all 4.1 nodes from one host", async () => {
    await ring.changeSchemaInSteps(
      "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
      "CREATE TABLE shop.orders (id int PRIMARY KEY, what text)",
    );
    await ring.change(...[1, 2, 3, 4, 5].map((id) => `INSERT INTO shop.orders (id, what) VALUES (${id}, 'tea')`));
    const found = await console.discover("cf2");
    expect(found.problems).toEqual([]);
    const [cluster] = found.clusters;
    expect(cluster?.members.map(({ member }) => member)).toEqual(["cf1", "cf2", "cf3"]);
    await console.keep(cluster!, "cassandra-4");
  });

  it("live: cassandra / B: a healthy 4.1 ring has no findings", async () => {
    const seen = await ring.untilWell();
    expect([listCassandraFindings(seen), seen.unknowns]).toEqual([[], 0]);
    await console.until((now) => getMemberMetric(now, "cf1", "heap") !== null);
    await recordCase("healthy-4", "Nothing; looked at twice.");
  });

  it("live: cassandra / clean-up: after the replication factor is reduced, each node deletes the data that it no longer owns", async () => {
    await ring.setCopies(2, "shop");
    await ring.untilWell();
    expect(summarizeRun(await console.recover("cassandra/clean-up", "all"))).toBe("done");
    const log = await lab.run("cf2", "cat /var/log/cassandra/system.log");
    expect(log).toMatch(/(?:Finished Cleanup|No sstables to CLEANUP) for shop\.orders/);
  }, 600_000);

  // This scenario runs last, so the node does not have to be restarted.
  it(
    "live: cassandra / node-killed: a dead 4.1 node is reported, matching nodetool status",
    { tags: ["recording"], timeout: 600_000 },
    async () => {
      await ring.under();
      await ring.setCopies(3, "shop");
      await ring.kill("cf3");
      const seen = await ring.untilSaid("degraded cassandra/NodeStopped");
      expect(seen.tolerances[1]).toMatchObject({ has: 2, tolerates: 0 });
      await ring.untilUnheard("cf3");
      await expect
        .poll(() => ring.statusToldBy("cf1"), { timeout: 120_000, interval: 2_000 })
        .toEqual({ cf1: "UN", cf2: "UN", cf3: "DN" });
      await recordCase("node-killed-4", "One of three nodes was killed and kept dead.", () => pause(2_000));
    },
  );
});
