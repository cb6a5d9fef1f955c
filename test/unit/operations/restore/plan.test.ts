import { describe, expect, it } from "vitest";
import { buildSettings } from "../../../../main/operations/restore/choose";
import {
  buildProgramCommand,
  createProgramProbe,
  findCommandProblem,
} from "../../../../main/operations/restore/program";
import { loadScript } from "../../../../main/remote/ssh/script";
import { ago, buildBackup, buildStatus, copyOf, createSite, hourMs, latest, say, test, toRecords, wal } from "./site";

const roomy = "space|1000000000|0";
const surveyWith = (...lines) => ({ survey: () => toRecords(roomy, ...lines) });
const only = (...status) => ({ statuses: [buildStatus(...status)] });
const unread = (problem) => ({ statuses: [{ ...buildStatus("pgbackrest"), reading: null, problem }] });
const withReading = (tool, reading) => {
  const status = buildStatus(tool);
  return { ...status, reading: { ...status.reading, ...reading } };
};
const atHour = (hours, table) => copyOf({ kind: "time", atMs: ago(hours), table });
const twoDumps = [buildBackup("a", 2, { databases: ["shop"] }), buildBackup("b", 3, { databases: ["blog"] })];

it.each([
  ["recoveries are barred", { barred: say("barred") }, {}, ["barred"]],
  ["the cluster is read-only", { readOnly: say("read-only") }, {}, ["read-only"]],
  ["the runner objects", { objections: [say("busy")] }, {}, ["busy"]],
  ["the directory needs quoting", {}, { directory: "/var/my copies" }, ["bad-directory"]],
  ["no source is known", { statuses: [] }, {}, ["backup/none-known"]],
  ["the source is not known", {}, { source: "other" }, ["backup/source-unknown"]],
  ["the source can only be tested", only("redis-snapshot"), {}, ["only-tested"]],
  ["the tool has no restore", only("hdfs-image"), {}, ["unsupported"]],
  ["the source was never read", unread(null), {}, ["backup/not-read"]],
  ["the source cannot be read", unread(say("denied")), {}, ["denied"]],
  ["every backup has failed", only("pgbackrest", [buildBackup("b", 1, { state: "failed" })]), {}, ["no-backup"]],
  ["an archive has no base backups", only("wal-archive"), {}, ["no-backup"]],
  ["no host responds", { silentNodes: ["n1", "n2"] }, {}, ["ssh/unreachable"]],
  ["the host lacks a program", surveyWith("problem|no-program|pg_ctl"), { node: "n2" }, ["problem.no-program"]],
  ["the reserve would be used", surveyWith("space|1000000000|900000000"), {}, ["no-space", "no-space"]],
  ["a dump fits only once", { ...only("dump"), ...surveyWith("bytes|500000000") }, {}, ["other-file", "no-space"]],
])("refuses a copy if %s", async (_, change, request, refused) => {
  expect(await createSite("postgres", change).plan(latest, request)).toMatchObject({ refused });
});

describe("the host of a copy", () => {
  const ownLogs = (times) => ({ survey: (node) => toRecords(roomy, `own-log|${times[node]}`) });
  const leaderless = { reference: {}, ...ownLogs({ n1: 1, n2: 2 }) };

  it.each([
    ["a standby's before the primary's", "postgres", ownLogs({ n1: 2, n2: 1 }), latest, "n2"],
    ["the primary's if no other responds", "postgres", { silentNodes: ["n2"] }, latest, "n1"],
    ["one outside the cluster before both", "postgres", only("barman", undefined, { node: "vault" }), latest, "vault"],
    ["the one with the newest log if no server leads", "postgres", leaderless, latest, "n2"],
    ["then any that responds", "postgres", { ...leaderless, silentNodes: ["n2"] }, latest, "n1"],
    ["for a test, the source's whatever its log", "postgres", leaderless, test, "n1"],
    ["for a dump, the source's whatever its log", "postgres", { ...leaderless, ...only("dump") }, latest, "n1"],
    ["for a dump of MySQL, the one that wrote it", "mysql", only("dump"), latest, "n1"],
    ["for a dump of PostgreSQL, a standby's", "postgres", only("dump"), latest, "n2"],
    ["for a physical backup of MySQL, a replica's", "mysql", surveyWith("bytes|2000"), latest, "n2"],
  ])("is %s", async (_, dialect, change, purpose, node) => {
    expect(await createSite(dialect, change).plan(purpose)).toMatchObject({ node });
  });
});

describe("the source of a copy", () => {
  const statuses = [
    buildStatus("redis-snapshot"),
    withReading("dump", { recoveryPointAt: 3 }),
    withReading("barman", { recoveryPointAt: 1 }),
    withReading("pgbackrest", { recoveryPointAt: 2 }),
  ];

  it.each([
    ["the log that reaches furthest, for the latest data", statuses, latest, undefined, "pgbackrest"],
    ["the first with a log, for a time", statuses, atHour(1), undefined, "barman"],
    ["the first with a log, for a test", statuses, test, undefined, "barman"],
    ["a dump if it is asked for", statuses, latest, "dump", "dump"],
    ["a dump if nothing else makes a copy", statuses.slice(0, 2), atHour(1), undefined, "dump"],
  ])("is %s", async (_, all, purpose, source, name) => {
    expect(await createSite("postgres", { statuses: all }).start(purpose, { source })).toMatchObject({ source: name });
  });

  it("is read afresh, with its cluster and without the other sources", async () => {
    const site = createSite("postgres", { statuses });
    await site.plan(latest, { source: "barman" });
    expect([site.polled, site.readSources]).toEqual([["c"], ["barman"]]);
  });
});

describe("a plan says", () => {
  const neighbour = (node) => ({ clusterId: node, name: `on ${node}`, nodes: [], members: [{ node, settings: {} }] });
  const laterTimeline = { statuses: [withReading("pgbackrest", { lastTimeline: 2 })] };
  const gapped = only("pgbackrest", [buildBackup("b", 2, { wal: { ...wal, missing: "0000000100000000000000A1" } })]);
  const [remote, confined] = [surveyWith("remote"), surveyWith("apparmor|mysqld")];
  const truncated = only("dump", [buildBackup("b", 2, { state: "truncated" })]);

  it.each([
    ["postgres", {}, latest, ["title.latest", "plan.on-member", "plan.kept"]],
    ["postgres", { silentNodes: ["n2"] }, test, ["title.latest", "plan.on-leader", "plan.removed"]],
    ["postgres", only("barman", undefined, { node: "vault" }), latest, ["title.latest", "plan.kept"]],
    ["postgres", truncated, test, ["title.backup", "defective", "plan.on-member", "plan.removed"]],
    ["postgres", gapped, latest, ["title.latest", "gap", "plan.on-member", "plan.kept"]],
    ["postgres", { ...remote, ...only("dump") }, latest, ["title.backup", "plan.on-member", "plan.kept"]],
    ["postgres", remote, latest, ["title.latest", "plan.on-member", "plan.remote", "plan.kept"]],
    ["postgres", { ...confined, ...laterTimeline }, latest, ["title.latest", "plan.on-member", "plan.kept"]],
    [
      "postgres",
      { ...laterTimeline, reference: {} },
      latest,
      ["title.latest", "plan.newest-timeline", "plan.on-member", "plan.kept"],
    ],
    ["mysql", remote, latest, ["title.latest", "plan.on-member", "plan.source-log", "plan.kept"]],
    ["mysql", confined, latest, ["title.latest", "plan.on-member", "plan.apparmor", "plan.kept"]],
    ["mysql", { zone: () => null }, latest, ["title.latest", "plan.own-zone", "plan.on-member", "plan.kept"]],
    ["mysql", only("xtrabackup"), latest, ["title.latest", "plan.untested-tool", "plan.on-member", "plan.kept"]],
  ])("what applies to its %s backup and host: %#", async (dialect, change, purpose, [title, ...notes]) => {
    const planned = await createSite(dialect, change).plan(purpose);
    expect(planned.notes.filter((code) => code !== "plan.backup" && code !== "plan.limits")).toEqual([title, ...notes]);
  });

  it("which clusters share its host", async () => {
    const { warnings } = await createSite("postgres", { neighbours: ["n2", "n3"].map(neighbour) }).plan(latest);
    expect(warnings).toContainEqual(expect.objectContaining({ facts: { copyNode: "n2", clusters: "orders, on n2" } }));
  });

  it("how often a test recurs, and keeps only a copy", async () => {
    const site = createSite("postgres");
    const recurring = await site.plan({ ...test, recurrence: { everyMs: hourMs, anchorMs: 0 } });
    expect(recurring).toMatchObject({ action: "restore/test", settings: { keep_seconds: "0" } });
    expect(recurring.notes.at(-1)).toBe("plan.schedule");
    expect(await site.plan(latest)).toMatchObject({ action: "restore/copy", settings: { keep_seconds: "3600" } });
  });
});

describe("the log is replayed to its end", () => {
  const archived = { binaryLogs: "/archive" };
  const ownLog = { reference: { leaderNode: "n1", binaryLogDirectories: { n1: "/logs" } }, silentNodes: ["n2"] };

  it.each([
    ["not after a dump, whose logs have the mistake too", only("dump"), latest, ""],
    ["after a dump whose logs are archived", only("dump", undefined, archived), latest, "yes"],
    ["not after several dumps, which have a position each", only("dump", twoDumps, archived), latest, ""],
    ["from the replica's source", {}, latest, "yes"],
    ["from the primary's own log", ownLog, latest, "yes"],
    ["from an archive", only("mariadb-backup", undefined, archived), test, "yes"],
    ["not by a test that would need the replica's source", {}, test, ""],
  ])("%s", async (_, change, purpose, follows) => {
    expect(await createSite("mysql", change).plan(purpose)).toMatchObject({ settings: { follows_logs: follows } });
  });
});

it.each([
  ["only the dump of the named database", atHour(1, "shop.orders"), "a"],
  ["every dump for a table without a database", atHour(1, "orders"), "a b"],
  ["every dump for the latest data", copyOf({ kind: "latest", table: "shop.orders" }), "a b"],
])("a copy of MySQL loads %s", async (_, purpose, backups) => {
  expect(await createSite("mysql", only("dump", twoDumps)).plan(purpose)).toMatchObject({ settings: { backups } });
  expect(await createSite("postgres", only("dump", twoDumps)).plan(purpose)).toMatchObject({
    settings: { backups: "a b" },
  });
});

it.each([
  ["postgres", "dump", "public.orders"],
  ["mysql", "dump", "orders"],
  ["postgres", "barman", "shop.public.orders"],
])("in a %s %s that names no database, the wanted table is %s", async (dialect, tool, table) => {
  const site = createSite(dialect, only(tool, [buildBackup("b", 2)]));
  expect(await site.plan(copyOf({ kind: "latest", table: 'shop.public."orders"' }))).toMatchObject({
    settings: { table },
  });
});

it("a test of MySQL loads every dump of the run", async () => {
  expect(await createSite("mysql", only("dump", twoDumps)).plan(test)).toMatchObject({ settings: { backups: "a b" } });
});

it("a table loses its database's name if any dump of the run has none", async () => {
  const site = createSite("postgres", only("dump", [twoDumps[0], buildBackup("/plain.sql", 3)]));
  const { settings } = await site.plan(copyOf({ kind: "latest", table: "shop.public.orders" }));
  expect(settings).toMatchObject({ databases: "shop restored_2", table: "public.orders" });
});

it("an increment has the data of its own time, not of its parent's", async () => {
  const site = createSite("mysql", only("mariadb-backup", [buildBackup("2", 1, { parent: "1" }), buildBackup("1", 9)]));
  expect((await site.plan(latest)).warnings[0].facts).toEqual({ atMs: ago(1) });
});

it("needs the space for the backup that a time starts from", async () => {
  const backups = [buildBackup("new", 2, { wal }), buildBackup("old", 26, { wal, sizeBytes: 2_000_000_000 })];
  const site = createSite("postgres", only("pgbackrest", backups));
  expect(await site.plan(atHour(1))).toMatchObject({ settings: { backups: "new" } });
  expect(await site.plan(atHour(3))).toMatchObject({ refused: ["no-space"] });
});

describe("production's settings", () => {
  it("of PostgreSQL reach the copy, unless they would need quoting", async () => {
    const row = { name: "shop", locale: "de_DE/de_DE", zone: "Europe/Berlin", monetary: "C; x", next_transaction: "9" };
    const planWith = (...serverSettings) => createSite("postgres", { ...only("dump"), serverSettings }).plan(latest);
    const settings = { server_options: "timezone=Europe/Berlin", collations: "de_DE/de_DE", zone_name: "" };
    expect(await planWith(row)).toMatchObject({ settings });
    const fallback = [
      { ...row, locale: "a b" },
      { ...row, name: "", locale: "C/C" },
    ];
    expect(await planWith(...fallback)).toMatchObject({ settings: { collations: "C/C" } });
  });

  it.each([
    ["+08:00", " --default-time-zone=+08:00"],
    ["Europe/Berlin", ""],
  ])("of MySQL reach the copy, with the zone %s only if an empty server knows it", async (zone, option) => {
    const serverSettings = [{ name: "", locale: "latin1_bin", server: "latin1_bin", zone }];
    const { settings } = await createSite("mysql", { serverSettings }).plan(latest);
    expect(settings.server_options).toBe(`--character-set-server=latin1 --collation-server=latin1_bin${option}`);
  });

  it("are not needed for a plan", async () => {
    expect(await createSite("postgres", { serverSettings: null }).plan(latest)).toMatchObject({
      settings: { server_options: "" },
    });
  });

  const describeZone = (node, account) => `${node}\n${account ?? "login"}`;
  it.each([
    ["the primary's host, as root", { leaderNode: "n2" }, describeZone, ["n2", "root"]],
    [
      "the login if root is refused",
      { leaderNode: "n2" },
      (node, account) => (account ? null : describeZone(node)),
      ["n2", "login"],
    ],
    [
      "any member without a primary",
      {},
      (node, account) => (node === "n1" ? null : describeZone(node, account)),
      ["n2", "root"],
    ],
  ])("take MySQL's system zone from %s", async (_, reference, zone, expected) => {
    const { settings } = await createSite("mysql", { reference, zone }).plan(latest);
    expect([settings.zone_name, settings.zone_rule]).toEqual(expected);
  });
});

describe("the program of a copy", () => {
  function build(dialect, status, placement = {}, reference = {}) {
    const { cluster } = createSite(dialect);
    const known = { ...status, cluster, dialect, production: { serverOptions: [], collations: new Map() } };
    const logs = { leaderNode: "n1", binaryLogDirectories: { n2: "/logs" }, ...reference };
    const fleet = [cluster, { members: [{ node: "n2", settings: {} }] }];
    return buildSettings(
      { ...known, reference: logs },
      { node: "n2", isTest: false, fleet, ...placement },
      status.reading.backups[0],
    );
  }
  const [physical, mariadb] = [buildStatus("pgbackrest"), buildStatus("mariadb-backup")];
  const readBy = (account) => buildStatus("pgbackrest", undefined, { account });
  const increments = [buildBackup("2", 1, { parent: "1" }), buildBackup("other", 2), buildBackup("1", 3)];
  const unnamed = ["/a-2", "/b-2", "/a-1"].map((label, at) => buildBackup(label, 1 + at));

  it.each([
    ["postgres", physical, {}, { live_log: "/data/n2/pg_wal", replica_file: "", data_directories: ["/data/n2"] }],
    [
      "postgres",
      physical,
      {},
      { account: "db", reads_as_root: "", is_source_host: "", programs: "/usr/bin", timeline: "current" },
    ],
    ["postgres", physical, { isTest: true, node: "n1" }, { live_log: "", is_source_host: "yes" }],
    ["postgres", physical, { node: "vault" }, { live_log: "" }],
    ["postgres", withReading("pgbackrest", { lastTimeline: 2 }), {}, { timeline: 2 }],
    ["postgres", readBy("root"), {}, { account: "db", reads_as_root: "yes" }],
    ["postgres", readBy(""), {}, { account: "db", reads_as_root: "yes" }],
    ["postgres", readBy("barman"), {}, { account: "barman" }],
    [
      "postgres",
      buildStatus("dump", unnamed),
      {},
      { backups: ["/a-2", "/b-2"], databases: ["restored", "restored_2"] },
    ],
    ["mysql", mariadb, {}, { live_log: "/logs", replica_file: "/data/n2/master.info" }],
    ["mysql", mariadb, { isTest: true }, { live_log: "/logs", replica_file: "" }],
    ["mysql", mariadb, { node: "n1" }, { replica_file: "" }],
    ["mysql", mariadb, { node: "vault" }, { replica_file: "" }],
    ["mysql", buildStatus("mariadb-backup", undefined, { binaryLogs: "/a" }), { isTest: true }, { live_log: "" }],
    ["mysql", buildStatus("mariadb-backup", increments), {}, { backups: ["1", "2"] }],
  ])("of %s gets the settings for its source: %#", (dialect, status, placement, settings) => {
    expect(build(dialect, status, placement)).toMatchObject(settings);
  });

  it.each([
    [undefined, 1],
    [{ probe: {} }, 1],
    [["a", "b"], 2],
  ])("of Redis with the shards %j loads %i snapshots", (parts, count) => {
    const snapshots = buildStatus(
      "redis-snapshot",
      [1, 2, 3].map((hours) => buildBackup(`${hours}`, hours)),
    );
    expect(build(undefined, snapshots, {}, { parts }).backups).toHaveLength(count);
  });

  it.each([
    ["postgres", "dump", 0, "start", ["postgres-dump"]],
    ["mysql", "dump", 0, "start", ["mysql-dump"]],
    ["postgres", "barman", 0, "search", ["search-wal"]],
    ["mysql", "xtrabackup", 0, "search", []],
    ["postgres", "barman", 1, "start", ["postgres-service"]],
    ["mysql", "xtrabackup", 1, "start", ["mysql-service"]],
  ])("has only its own scripts: %s, %s, for a rebuild %i, %s", (dialect, tool, is_for_rebuild, verb, expected) => {
    const { stdin } = buildProgramCommand({ tool, dialect, node: "n1", settings: { is_for_rebuild } }, verb);
    const isIncluded = (name) =>
      stdin.includes(loadScript(new URL(`../../../../main/operations/restore/host/${name}.sh`, import.meta.url)));
    const optional = ["postgres-dump", "mysql-dump", "search-wal", "postgres-service", "mysql-service"];
    expect(optional.filter(isIncluded)).toEqual(expected);
  });

  it("does not exist for another tool", () => {
    expect(() => buildProgramCommand({ tool: "wal-g", settings: {} }, "start")).toThrow("wal-g cannot be restored");
  });

  it("fails its step with the problem that it reports", async () => {
    const { readResult } = (await createSite("postgres").plan(latest)).steps[0].effect;
    expect(readResult("exit 0")).toBeNull();
    expect(readResult("problem\tsocket\nexit 1")).toMatchObject({ problem: { code: "restore/problem.socket" } });
  });

  it("has longer for a search than the host allows the search itself", () => {
    const program = { tool: "barman", dialect: "postgres", node: "n1", settings: {} };
    const { ask, deadlineMs } = createProgramProbe(program, "search");
    expect(deadlineMs).toBeGreaterThan(1_000 * Number(/^max_search_seconds=(\d+)$/m.exec(ask.command.stdin)[1]));
  });

  it.each([
    ["exit 0", undefined],
    ["problem\tsocket\nexit 0", "restore/problem.socket"],
    ["bash: not found\nexit 127", "restore/problem.not-started"],
  ])("that prints %j has the problem %s", (output, code) => {
    expect(findCommandProblem(output, "n1")?.code).toBe(code);
  });
});
