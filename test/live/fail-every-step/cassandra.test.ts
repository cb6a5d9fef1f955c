import { describe, it } from "vitest";
import { queryCassandra, waitForSchemaAgreement } from "../../../tools/lab/cassandra-client";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { createRetryingClient } from "./clients";
import { failEveryStep, useSite } from "./harness";

async function startClient(lab) {
  for (const statement of [
    "CREATE KEYSPACE steps WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
    "CREATE TABLE steps.t (id uuid PRIMARY KEY)",
  ]) {
    await queryCassandra(lab.hosts[0].address, statement);
    await waitForSchemaAgreement(lab.hosts);
  }
  // A conditional write needs a quorum.
  return createRetryingClient(
    lab.hosts.map(({ name }) => name),
    (host) => queryCassandra(lab.host(host).address, "INSERT INTO steps.t (id) VALUES (uuid()) IF NOT EXISTS"),
  );
}

describe.skipIf(checkLabRequirements("cassandra") !== null)("failed steps in cassandra", { timeout: 600_000 }, () => {
  const site = useSite("cassandra", "cassandra", "cs1", startClient);

  it("live: cassandra / restart-node: survives the failure of each step", () =>
    failEveryStep(site, { action: "cassandra/restart-node" }));
});
