// A backup that is opened although its cluster was never added.
import { beforeAll, expect, it } from "vitest";
import { findEngineById, loadEngines } from "../../../../main/engines/registry";
import { ago, buildBackup, buildStatus, createSite, latest, toRecords } from "./site";

beforeAll(() => loadEngines(["postgresql", "mysql", "etcd", "redis-replication"]), 60_000);

const mysqlHead = "-- MySQL dump";
const dumps = [buildBackup("/dumps/1.sql", 2)];

/** `heads` has the first line of each file that has one. Nothing is known of the source until it has been read. */
function createBackupHost(tool, backups, heads = {}, location = "/backups") {
  const status = buildStatus(tool, backups, { location });
  const site = createSite(undefined, { reference: {} });
  const { access, tracker } = site.deps.backups;
  const { ask } = access;
  const dialects = [];
  access.ask = (node, name, probe) => {
    site.dumpHead = Object.entries(heads).find(([path]) => probe.ask.command?.stdin?.includes(path))?.[1] ?? "";
    return ask(node, name, probe);
  };
  tracker.listStatuses = () => [site.readSources.length === 0 ? { ...status, reading: null } : status];
  site.deps.getEngineForCluster = ({ engine }) => {
    dialects.push(findEngineById(engine).open((own) => own.backups.dialect));
    return findEngineById(engine);
  };
  const open = () => site.ask("plan-unsaved", { source: status.source, purpose: latest });
  return { site, open, dialects };
}

it.each([
  ["pgBackRest's", "pgbackrest", undefined, {}, "postgres", "main"],
  ["mariadb-backup's", "mariadb-backup", undefined, {}, "mysql"],
  ["a dump of PostgreSQL", "dump", dumps, {}, "postgres"],
  ["a dump of MySQL", "dump", dumps, { "/dumps/1.sql": mysqlHead }, "mysql"],
  [
    "a dump of MySQL whose next run left an empty file",
    "dump",
    [buildBackup("/dumps/2.sql", 1, { state: "truncated", sizeBytes: 0 }), ...dumps],
    { "/dumps/1.sql": mysqlHead },
    "mysql",
  ],
])("%s is restored by its own kind of server", async (_, tool, backups, heads, dialect, location) => {
  const { site, open, dialects } = createBackupHost(tool, backups, heads, location);
  expect(await open()).toMatchObject({ state: "planned", plan: { clusterId: "unsaved:n1", target: "n1" } });
  expect([dialects, site.polled]).toEqual([[dialect], []]);
});

it.each([
  ["the tool belongs to no SQL server", "redis-snapshot", "restore/unsupported"],
  ["there is no dump", "dump", "restore/no-backup"],
])("is refused if %s", async (_, tool, code) => {
  expect(await createBackupHost(tool, []).open()).toMatchObject({ objections: [{ code }] });
});

it("rejects a location that the tool cannot have, before it asks the host", async () => {
  const { site, open } = createBackupHost("dump", dumps, {}, "dumps");
  await expect(open()).rejects.toMatchObject({ sentence: { code: "backup/wrong-location" } });
  expect(site.asked).toEqual([]);
});

it("makes the host's login known before it reads the source", async () => {
  const { site, open } = createBackupHost("mariadb-backup");
  site.deps.fleet.syncLogins = () => site.readSources.push("login");
  await open();
  expect(site.readSources).toEqual(["login", "mariadb-backup"]);
});

it("has a copy that can be followed, without a poll or markers", async () => {
  const { site, open } = createBackupHost("mariadb-backup");
  site.markers = [{ member: "n1", kind: "table-dropped", table: "shop.orders", atMs: ago(1) }];
  site.records = toRecords("phase|ready|5000", "expires|9");
  await site.ask("approve", (await open()).plan);
  expect(await site.ask("read", { clusterId: "unsaved:n1" })).toMatchObject({
    copies: [{ state: "ready" }],
    losses: [],
  });
});
