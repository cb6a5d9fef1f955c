import { opendirSync, truncateSync, writeFileSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { startEmbeddedCluster } from "../../../tools/lab/embedded/embedded-cluster";
import { openTestCore } from "./open-core";

/** Adds segments of zeros, as PostgreSQL preallocates them, until one is the first that pg_waldump would open. */
function putUnusedSegmentFirst(walDirectory: string) {
  const findFirst = () => {
    const directory = opendirSync(walDirectory);
    let entry = directory.readSync();
    while (entry !== null && !/^[0-9A-F]{24}$/.test(entry.name)) entry = directory.readSync();
    directory.closeSync();
    return entry!.name;
  };
  // Some file systems list the oldest file first, and then no unused segment can be first.
  for (let number = 1; number <= 500 && !findFirst().startsWith("00000000"); number++) {
    const path = `${walDirectory}/${String(number).padStart(24, "0")}`;
    writeFileSync(path, "");
    truncateSync(path, 16 << 20);
  }
}

it("counts what a promotion by hand lost, recommends a way back that works, and keeps the count afterwards", async ({
  skip,
}) => {
  const lab = await startEmbeddedCluster();
  const core = openTestCore(lab.sshConfigPath, { watch: true });
  onTestFinished(async () => {
    await core.close();
    await lab.stop();
  });
  skip(!lab.hasRewind, "this PostgreSQL build has no pg_rewind or pg_waldump");
  const { clusterId } = await core.add("keel-1", "postgresql", "orders");
  const listCritical = async () =>
    (await core.read(clusterId)).findings.filter(({ level }) => level === "critical").map(({ code }) => code);
  const pollCritical = () => expect.poll(listCritical, { timeout: 60_000 });
  await core.read(clusterId);
  for (const standby of ["keel-2", "keel-3"]) lab.kill(standby);
  for (const table of ["a", "b", "c"]) await lab.psql("keel-1", `CREATE TABLE lost_${table} ()`);
  // Otherwise it would be chance whether a routine poll sees these writes, and so whether their loss becomes a finding.
  await core.read(clusterId);
  const [{ data_directory: dataDirectory }] = await lab.psql("keel-1", "SHOW data_directory");
  await lab.killPrimary();
  putUnusedSegmentFirst(`${dataDirectory}/pg_wal`);
  await lab.start("keel-2");
  await pollCritical().toEqual(["postgresql/NoPrimary"]);
  await lab.psql("keel-2", "SELECT pg_promote()");
  await pollCritical().toEqual(["problem/DataLost"]);

  const { incidents } = await core.ask("incidents:list", { clusterId, fromMs: 0 });
  expect(incidents).toMatchObject([{ state: "resolved", actedMs: null }]);
  const inspect = () => core.ask("incident:read", { incidentId: incidents[0]!.incidentId, inspects: ["loss"] });
  const { losses } = await inspect();
  expect(losses).toMatchObject([
    { level: "critical", messages: [{ facts: { count: 3, member: "keel-1", successor: "keel-2" } }] },
  ]);
  const rejoin = await core.ask("recovery:plan", {
    clusterId,
    action: "postgresql/rejoin-as-standby",
    target: "keel-1",
  });
  expect(JSON.stringify(rejoin)).toContain("postgresql/has-diverged");
  const listWaysBack = async () =>
    (await inspect()).tasks.filter(({ kind }) => kind === "way-back").flatMap(({ acts }) => acts);
  await expect.poll(listWaysBack, { timeout: 60_000 }).not.toEqual([]);
  const [wayBack, ...others] = await listWaysBack();
  expect([wayBack?.action, others]).toEqual([expect.stringMatching(/rewind|rebuild/), []]);
  expect(await core.recover(clusterId, wayBack!.action, "keel-1")).toMatchObject({ state: "done" });
  expect((await inspect()).losses).toEqual(losses);
});

it("does not take a stopped primary's logical slot for an unmonitored standby", async () => {
  const lab = await startEmbeddedCluster();
  const core = openTestCore(lab.sshConfigPath);
  onTestFinished(async () => {
    await core.close();
    await lab.stop();
  });
  const { clusterId } = await core.add("keel-1", "postgresql", "orders");
  await lab.psql("keel-1", "ALTER SYSTEM SET wal_level = logical");
  await lab.killPrimary();
  await lab.start("keel-1");
  await lab.psql("keel-1", "SELECT pg_create_logical_replication_slot('analytics', 'pgoutput')");
  await lab.psql("keel-1", "SELECT pg_create_physical_replication_slot('remote_standby')");
  await lab.killPrimary();

  const response = await core.ask("recovery:plan", { clusterId, action: "postgresql/start-primary", target: "keel-1" });
  expect(response.plan.effects).toMatchObject([
    { kind: "possible-loss", message: { facts: { slots: "remote_standby" } } },
  ]);
});
