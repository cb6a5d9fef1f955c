// The migration to format 4 as a whole: its backup, and what may go wrong around it.
import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { migrateDataDirectory } from "../../../../main/base/migrations";
import { hasEarlierFiles, isReplaced } from "../../../../main/base/migrations/format-4/file-names";
import { runMigration } from "../../../../main/base/migrations/replace-files";
import { tryAcquireLock } from "../../../../main/base/store/lock";
import { readRecord } from "../../../../tools/lab/saved-state";
import { canMount, fillDisk, mountSmallDisk } from "../store/disks";
import { jsonReleases, openFixture } from "./fixture";

const latest = jsonReleases.at(-1);
const listBackups = (data) => readdirSync(data).filter((name) => name.startsWith("backup-"));

it.each(jsonReleases)(
  "keeps the files of release %s in one backup, and leaves none of them in use",
  async (release) => {
    const { data, digests } = openFixture(release);
    const before = digests();
    await migrateDataDirectory(data);
    const after = digests();
    await migrateDataDirectory(data);
    expect(digests()).toEqual(after);

    const [backup, ...others] = listBackups(data);
    // Reading a database moves its write-ahead log into it, and the reserve holds no data.
    const kept = Object.keys(before).filter((name) => !/\.sqlite|\.reserve$/.test(name));
    expect(kept.filter((name) => after[join(backup, name)] !== before[name])).toEqual([]);
    expect([others, existsSync(join(data, backup, "history.sqlite"))]).toEqual([[], true]);
    expect(readdirSync(data).filter((name) => !/^backup-|\.log$|\.reserve$/.test(name))).toEqual([
      "format.json",
      "history.sqlite",
      "state-copy.sqlite",
      "state.sqlite",
    ]);
  },
);

it("changes nothing while an older watch runs, and names its process", async () => {
  const { data, digests, evenkeel } = openFixture(latest);
  const watch = tryAcquireLock(join(data, "journal.lock"), "older");
  const before = digests();
  expect(await evenkeel("list")).toMatchObject({
    code: 3,
    out: expect.stringContaining(`An older Evenkeel (process ${process.pid} on`),
  });
  expect(digests()).toEqual(before);
  watch.release();
  expect(await evenkeel("list")).toMatchObject({ code: 0, out: "orders\tpostgresql\t3" });
});

it("also precedes a command that works through a server", async () => {
  const { data, evenkeel } = openFixture(latest);
  expect((await evenkeel("list", "--server", "keel-1")).code).toBe(3);
  expect(readRecord(data, "inventory")).toHaveLength(1);
});

it("upgrades again after someone has put the backup back", async () => {
  const { data, evenkeel } = openFixture(latest);
  await evenkeel("preferences", "read-only=on");
  cpSync(join(data, listBackups(data)[0]), data, { recursive: true });
  expect((await evenkeel("preferences")).out).toContain("read-only\toff");
  expect(listBackups(data)).toHaveLength(2);
});

describe.skipIf(!canMount)("on a full disk", () => {
  function copyToSmallDisk() {
    const fixture = openFixture(2);
    const original = join(fixture.work, "original");
    cpSync(fixture.data, original, { recursive: true });
    cpSync(original, mountSmallDisk(8_192, fixture.data), { recursive: true });
    return fixture;
  }

  it("says how much it needs, changes nothing, and succeeds once there is room", async () => {
    const { data, digests, evenkeel } = copyToSmallDisk();
    const free = fillDisk(data, 100);
    const before = digests();
    expect(await evenkeel("list")).toMatchObject({ code: 3, out: expect.stringMatching(/needs 4\.\d+ MiB/) });
    expect(digests()).toEqual(before);
    free();
    expect((await evenkeel("list")).code).toBe(0);
  });

  it("restores the directory if the disk fills halfway", async () => {
    const { data, digests } = copyToSmallDisk();
    const before = digests();
    const { buildDatabases } = await import("../../../../main/base/migrations/format-4/build");
    let free;
    const build = (...folders) => ((free = fillDisk(data, 20)), buildDatabases(...folders));
    const migration = { format: 4, hasEarlierFiles, isReplaced, build };
    await expect(runMigration(data, migration, () => true)).rejects.toMatchObject({ kind: "upgrade-failed" });
    free();
    expect(digests()).toEqual(before);
  });
});

it("keeps the secrets out of the backup, and replaces a corrupt file of secrets by its copy", async () => {
  const { data, write } = openFixture(latest);
  const vault = JSON.stringify({ format: 1, key: null, entries: [] });
  write("secrets.json", "{");
  write("secrets.json.bak", vault);
  await migrateDataDirectory(data);
  expect(readFileSync(join(data, "secrets.json"), "utf8")).toBe(vault);
  expect([data, join(data, listBackups(data)[0])].flatMap((one) => readdirSync(one)).join()).not.toMatch(
    /secrets.*secrets/,
  );
});

it.each([
  ["postgresql", { control: "postgresql@15-main" }, "systemd:postgresql@15-main"],
  ["postgresql", { control: "pg_ctl" }, "pg_ctl"],
  ["postgresql", { control: "runit:/etc/sv/pg" }, "runit:/etc/sv/pg"],
  ["redis-cluster", { control: 'plain:["redis-server"] /', dataDirectory: "/srv/1" }, 'plain:["redis-server"] /srv/1'],
  ["redis-cluster", { control: 'plain:["redis-server"] /opt', dataDirectory: "/srv/1" }, 'plain:["redis-server"] /opt'],
  [
    "redis-sentinel",
    { control: 'plain:["redis-server"] /', dataDirectory: "/srv/1", kind: "sentinel" },
    'plain:["redis-server","--sentinel"] /srv/1',
  ],
])("upgrades how a server of %s with %j is started", async (engine, settings, control) => {
  const { data, editJson } = openFixture(1);
  editJson("inventory.json", ([cluster]) =>
    Object.assign(cluster, { engine }).members.forEach((one) => (one.settings = settings)),
  );
  await migrateDataDirectory(data);
  expect(readRecord(data, "inventory")[0].members[0].settings.control).toBe(control);
});
