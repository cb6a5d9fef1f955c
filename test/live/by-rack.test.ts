import { describe, expect, it } from "vitest";
import type { RunRecord } from "../../contract/model/recovery";
import { queryCassandra } from "../../tools/lab/cassandra-client";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { summarizeRun } from "../../tools/lab/console";
import { createKafkaAdmin } from "./kafka-admin";
import { startDedicatedCluster } from "./own-cluster";

const why = checkLabRequirements("kafka", "cassandra");

/** Returns the servers whose steps waited only for the process to be running. */
const notWaitedFor = ({ steps }: RunRecord): readonly string[] =>
  steps
    .filter(({ step }) => step.postconditions.some(({ code }) => code.endsWith("holds.runs")))
    .map(({ step }) => step.node);

describe.skipIf(why !== null)(`Rack-by-rack restarts on the lab ${why ?? ""}`, { timeout: 600_000 }, () => {
  it("live: kafka / rolling-restart-by-rack: is refused while a partition needs one of a rack's two brokers; otherwise both start in parallel", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("kafka");
    const action = "kafka/rolling-restart-by-rack";
    await lab.run("k3", "sed -i s/rack-3/rack-2/ /opt/kafka/config/server.properties; systemctl restart kafka");
    await untilOffered("rolling-restart-by-rack");
    expect(await console.plan(action, "all")).toMatchObject({
      objections: [{ code: "kafka/partitions-depend", facts: { member: "k2, k3" } }],
    });
    const { said } = createKafkaAdmin(() => lab, "k1");
    for (const topic of ["orders", "payments"])
      await said("configs", `--alter --topic ${topic} --add-config min.insync.replicas=1`);
    const run = await console.recover(action, "all");
    expect([summarizeRun(run), notWaitedFor(run)]).toEqual(["done", ["k2"]]);
  });

  it("live: cassandra / rolling-restart-by-rack: two of three nodes in one rack start in parallel for ONE, but not for QUORUM", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("cassandra", { password: "cassandra" });
    const action = "cassandra/rolling-restart-by-rack";
    await queryCassandra(
      lab.host("cs1").address,
      "CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', 'dc1': 3}",
    );
    await lab.run(
      "cs3",
      `sed -i s/rack3/rack2/ /opt/cassandra/conf/cassandra-rackdc.properties
systemctl set-environment JAVA_TOOL_OPTIONS=-Dcassandra.ignore_rack=true; systemctl restart cassandra`,
    );
    await untilOffered("rolling-restart-by-rack");
    expect(await console.plan(action, "QUORUM")).toMatchObject({
      objections: [{ code: "cassandra/rows-at-risk", facts: { member: "cs2, cs3" } }],
    });
    const run = await console.recover(action, "ONE");
    expect([summarizeRun(run), notWaitedFor(run)]).toEqual(["done", ["cs2"]]);
  });
});
