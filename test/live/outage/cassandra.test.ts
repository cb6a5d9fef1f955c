import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { queryCassandra, useQuorum, waitForSchemaAgreement } from "../../../tools/lab/cassandra-client";
import { openOutageSite, type OutageTarget } from "./site";

const target: OutageTarget = {
  engine: "cassandra",
  recipe: "cassandra",
  units: ["cassandra"],
  prepare: async (lab) => {
    for (const statement of [
      "CREATE KEYSPACE outage WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
      "CREATE TABLE outage.t (id int PRIMARY KEY)",
    ]) {
      await queryCassandra(lab.hosts[0].address, statement);
      await waitForSchemaAgreement(lab.hosts);
    }
  },
  // A conditional write needs a quorum. The commit log reaches the disk once a second.
  write: async (lab, host, id) => {
    await queryCassandra(lab.host(host).address, `INSERT INTO outage.t (id) VALUES (${id}) IF NOT EXISTS`);
    await lab.run(host, "sleep 2");
  },
  // At level ONE the coordinator may ask the replica that was off, whose last hints the power cut destroyed.
  read: async (lab, host) =>
    (await queryCassandra(lab.host(host).address, useQuorum, "SELECT JSON id FROM outage.t")).join(),
  emptyScript: "rm -r /var/lib/cassandra/*",
};

describe.skipIf(checkLabRequirements("cassandra") !== null)("outages of cassandra", { timeout: 600_000 }, () => {
  it("live: cassandra / start-cluster: loses no write after a power cut", async () => {
    const site = await openOutageSite(target);
    await site.cutPower("cs3", ["cs1"]);
    expect.soft(await site.judge("start-cluster")).toMatch(/^R2 (?!.*left-stopped)/);
    await site.empty("cs2");
    expect.soft(await site.recover("start-cluster")).toMatch(/^R2 .*left-stopped\(cs2\).*empty-needs-replacement/);
    await site.expectNothingLost("cs3");
  });
});
