import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../../../contract/model/assessment";
import { cassandra } from "../../../../main/engines/cassandra";
import { asSuperuser, queryCassandra, waitForSchemaAgreement } from "../../../../tools/lab/cassandra-client";
import { cassandraPassword } from "../../../../tools/lab/clusters/cassandra-java8";
import { listAvailableTargets, openLabConsole, summarizeRun, type LabConsole } from "../../../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../../../tools/lab/start-lab";
import { getMemberMetric, getTableRows, listCassandraFindings, LiveRing } from "../../cassandra-ring";
import { createCaseRecorder } from "../../record-case";

const why = checkLabRequirements("cassandra-passwords", "cassandra-3");
let lab: Lab;
let console: LabConsole;
let ring: LiveRing;

/** Starts a ring with one replicated table. The SSH login is an ordinary account with sudo. */
function setUpLab(name: string, hasPasswords: boolean, replicas: string): void {
  beforeAll(async () => {
    lab = await startLab(name);
    console = openLabConsole(lab.adminSshConfigPath, cassandraPassword);
    const { name: first, address: host } = lab.hosts[0]!;
    ring = new LiveRing(lab, console, first);
    for (const statement of [
      `CREATE KEYSPACE shop WITH replication = {'class': 'NetworkTopologyStrategy', ${replicas}}`,
      "CREATE TABLE shop.orders (id int PRIMARY KEY, what text)",
    ]) {
      await queryCassandra(hasPasswords ? asSuperuser(host) : host, statement);
      await waitForSchemaAgreement(lab.hosts, hasPasswords);
    }
  }, 900_000);
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });
}

const waitUntilGreen = (): Promise<Assessment> =>
  console.until((seen) => listCassandraFindings(seen).length === 0 && seen.unknowns === 0, 120_000);

/** Waits until the other nodes see the dead node as down and exactly these findings are reported. */
async function waitUntilMissed(dead: string, ...findings: readonly string[]): Promise<Assessment> {
  const others = lab.hosts.flatMap(({ name }) => (name === dead ? [] : name)).join(", ");
  const isMissed = (seen: Assessment): boolean =>
    getTableRows(seen, "nodes").some((row) => row[0] === dead && row.at(-1) === others);
  await console.until(isMissed, 120_000);
  return ring.untilSaid(...findings);
}

describe.skipIf(why !== null)(`Cassandra 4.0 with passwords on the lab ${why ?? ""}`, () => {
  setUpLab("cassandra-passwords", true, "'dc1': 3");
  const recordCase = createCaseRecorder(cassandra, "4.0.17", () => ({ lab, console }), "cycle", cassandraPassword);

  it("live: cassandra / passwords: finds a 4.0 ring and its JMX role, asks once for each password, and is green", async () => {
    const { clusters, problems } = await console.ask("discovery:start", {
      discoveryId: "live",
      login: { host: "cp2" },
      service: { user: "monitor", certFile: "", keyFile: "" },
    });
    expect(problems).toEqual([]);
    expect(clusters[0]?.members.map(({ member, settings }) => [member, settings["jmxUser"]])).toEqual(
      ["cp1", "cp2", "cp3"].map((member) => [member, "operator"]),
    );
    await console.keep(clusters[0]!, "cassandra");
    const seen = await waitUntilGreen();
    expect(console.asked).toMatchObject([
      { engine: "Cassandra", user: "monitor" },
      { engine: "Cassandra JMX", user: "operator" },
    ]);
    expect(getMemberMetric(seen, "cp1", "heap")).toBeGreaterThan(0);
    expect(listAvailableTargets(seen, "cassandra/repair-keyspace")).toEqual([]);
    await recordCase("healthy-passwords", "Nothing; CQL and JMX require a password.");
  }, 300_000);

  it("live: cassandra / jmx-password: drains and restarts a node, and the password is in no command line, file or report", async () => {
    await lab.run("cp2", `sed -i '1a echo "$@" >>/tmp/nodetool-arguments' /opt/cassandra/bin/nodetool`);
    const plan = await console.plan("cassandra/restart-node", "cp2");
    const run = await console.ended(await console.approve(plan));
    expect(summarizeRun(run)).toBe("done");
    expect(await lab.run("cp2", "cat /tmp/nodetool-arguments")).toBe(
      "-p 7199 -u operator -pwf /dev/stdin info\n-p 7199 -u operator -pwf /dev/stdin drain\n",
    );
    expect(await lab.run("cp2", "cat /var/log/cassandra/system.log")).toContain("DRAINED");
    await console.ask("report:export", { clusterId: run.clusterId, format: "json", language: "en" });
    const files = readdirSync(console.directory, { recursive: true, withFileTypes: true }).filter((one) =>
      one.isFile(),
    );
    const onHost = await lab.run(
      "cp2",
      "journalctl --no-pager; find /var/lib/evenkeel /var/tmp /tmp /home -type f -exec cat {} + || :",
    );
    const texts = [
      JSON.stringify(plan),
      onHost,
      ...files.map((one) => readFileSync(join(one.parentPath, one.name), "utf8")),
    ];
    expect(texts.filter((text) => text.includes(cassandraPassword))).toEqual([]);
  }, 400_000);

  it(
    "live: cassandra / no-grants: a role without grants on system_views is green with JMX, and stops no node without JMX",
    { tags: ["recording"], timeout: 300_000 },
    async () => {
      for (const { name } of lab.hosts) await console.change(name, { user: "reader" });
      expect(listAvailableTargets(await waitUntilGreen(), "cassandra/restart-node")).toHaveLength(3);
      await recordCase("healthy-no-grants", "Nothing; the CQL role has no grants.");
      await console.change("cp1", { jmxUser: "" });
      const seen = await console.until((now) =>
        listCassandraFindings(now).includes("unknown cassandra/NodePartlyRead"),
      );
      expect(listAvailableTargets(seen, "cassandra/restart-node")).toEqual([]);
      await console.change("cp1", { jmxUser: "operator" });
    },
  );

  it(
    "live: cassandra / seed-killed: a dead 4.0 seed is reported, and only starting it is offered",
    { tags: ["recording"], timeout: 400_000 },
    async () => {
      for (const { name } of lab.hosts) await console.change(name, { user: "reader" });
      await lab.faults.kill("cp1", "cassandra");
      const seen = await waitUntilMissed("cp1", "degraded cassandra/NodeStopped");
      expect(listAvailableTargets(seen, "cassandra/restart-node")).toEqual(["cp1"]);
      await recordCase("seed-killed-passwords", "A seed was killed and kept dead; the CQL role has no grants.");
      expect(summarizeRun(await console.recover("cassandra/restart-node", "cp1"))).toBe("done");
      await waitUntilGreen();
    },
  );
});

describe.skipIf(why !== null)(`Cassandra 3.11 in two data centres on the lab ${why ?? ""}`, () => {
  setUpLab("cassandra-3", false, "'dc1': 2, 'dc2': 1");
  const recordCase = createCaseRecorder(cassandra, "3.11.19", () => ({ lab, console }));

  it("live: cassandra / no-virtual-tables: finds both data centres of a 3.11 ring, and is green", async () => {
    const { clusters, problems } = await console.discover("ct3");
    expect(problems).toEqual([]);
    expect(clusters[0]?.members.map(({ member }) => member).sort()).toEqual(["ct1", "ct2", "ct3"]);
    await console.keep(clusters[0]!, "cassandra");
    const seen = await waitUntilGreen();
    expect(getMemberMetric(seen, "ct1", "writesWaiting")).not.toBeNull();
    expect(listAvailableTargets(seen, "cassandra/repair-keyspace")).toEqual([]);
    await recordCase("healthy-3", "Nothing; two nodes are in one data centre and the third is in another.");
  }, 300_000);

  it(
    "live: cassandra / gossip-stopped-3: a 3.11 node that left gossip is reported, and no other node may be stopped",
    { tags: ["recording"], timeout: 400_000 },
    async () => {
      await lab.run("ct2", "nodetool disablegossip");
      const seen = await waitUntilMissed("ct2", "critical cassandra/RowsRefused");
      expect(seen.findings.map(({ code }) => code)).toContain("cassandra/GossipStopped");
      expect(listAvailableTargets(seen, "cassandra/restart-node")).toEqual(["ct2"]);
      await recordCase("gossip-stopped-3", "Gossip was disabled on one of the two nodes of a data centre.");
      await lab.run("ct2", "nodetool enablegossip");
      await waitUntilGreen();
    },
  );

  it("live: cassandra / data-centre-lost: the loss of a 3.11 data centre is critical only for its local quorum, and bin/cassandra starts the node again", async () => {
    await lab.faults.kill("ct3", "java");
    const seen = await waitUntilMissed("ct3", "critical cassandra/RowsRefused");
    expect(seen.findings.filter(({ code }) => code === "cassandra/RowsRefused")).toMatchObject([
      { facts: { keyspace: "shop", level: expect.stringMatching(/LOCAL_QUORUM.*dc2/) as string } },
    ]);
    await recordCase("data-centre-lost-3", "The only node of one data centre was killed and kept dead.");
    expect(JSON.stringify(await console.plan("cassandra/restart-node", "ct3"))).toMatch(
      /bin\/cassandra.*ring_delay_ms=120000/,
    );
    expect(summarizeRun(await console.recover("cassandra/restart-node", "ct3"))).toBe("done");
    await waitUntilGreen();
  }, 400_000);
});
