import { expect, it } from "vitest";
import { mysqlComparison } from "../../../../main/engines/mysql/verify";
import { engines } from "../../../../tools/setup/all-engines";
import { parseRedisDirectives } from "../../../../main/engines/redis/server/verify/directives";
import { normalizeSettingValue, parseYamlLines } from "../../../../main/engines/shared/verify/setting-values";
import {
  listDrift,
  listSettingChanges,
  selectComparedSettings,
  type ServerSettings,
} from "../../../../main/monitor/verify/drift";
import { packBaseline, unpackBaseline } from "../../../../main/monitor/verify/settings-baseline";

const rules = mysqlComparison.settings;
const createServer = (member: string, values: Record<string, string>, atRestart = {}): ServerSettings => ({
  member,
  group: "",
  isFromFile: false,
  values: new Map(Object.entries(values)),
  atRestart: new Map(Object.entries(atRestart)),
});

it.each(engines)("$id compares settings, and none that is secret or identifies a server", (engine) => {
  const names =
    `requirepass masterauth primary_conninfo archive_command wsrep_sst_auth report_password sasl.jaas.config ssl.keystore.key s3.access-key
fs.azure.account.key.shop fs.s3a.secret.key env.java.opts.all server_id listen_addresses datadir advertised.listeners dfs.namenode.rpc-address.ns.nn1`.split(
      /\s/,
    );
  const own = engine.open((opened) => opened.verify!.settings);
  expect([...selectComparedSettings(new Map([...names, "timeout"].map((name) => [name, "x"])), own).keys()]).toEqual([
    "timeout",
  ]);
});

it("ranks by consequence, and leaves out roles, spellings and the settings of other versions", () => {
  const servers = [
    createServer(
      "a",
      {
        version: "8.0",
        read_only: "OFF",
        sort_buffer_size: "1",
        sync_binlog: "1",
        old: "1",
        max_allowed_packet: "1048576",
      },
      { max_allowed_packet: "1M", read_only: "1" },
    ),
    createServer("b", { version: "8.4", read_only: "ON", sort_buffer_size: "2", sync_binlog: "0" }, { read_only: "1" }),
    { ...createServer("c", { old: "2" }), group: "other" },
  ];
  expect(listDrift(servers, rules, []).map(({ kind, setting }) => `${kind} ${setting}`)).toEqual([
    "at-restart read_only",
    "between-servers sync_binlog",
    "version version",
    "between-servers sort_buffer_size",
  ]);
});

it("lists a successor difference once, under a code that changes with the value", () => {
  const list = (value: string) =>
    listDrift([createServer("a", { max_connections: "100" }), createServer("b", { max_connections: value })], rules, [
      { subject: { kind: "object", object: "max_connections", member: "b" }, facts: { value, currentLeader: "a" } },
    ]);
  expect(list("50")).toMatchObject([{ findings: [expect.any(String)] }]);
  expect(list("50")[0]!.code).not.toBe(list("40")[0]!.code);
  expect(list("50")[0]!.findings).not.toEqual(list("40")[0]!.findings);
});

it("names a successor difference without a setting after its members", () => {
  const differences = ["b", "c"].map((member) => ({
    subject: { kind: "object", object: "candidate.no-binary-log", member },
    facts: { member, currentLeader: "a", shortfall: "mysql/candidate.no-binary-log" },
  }));
  expect(listDrift([], rules, differences)).toMatchObject([{ setting: "b, c" }]);
});

it("finds changes against a stored baseline", () => {
  const before = new Map(
    [createServer("a", { x: "1", own: "1" }), createServer("b", { x: "2", other: "1" })].map(({ member, values }) => [
      member,
      values,
    ]),
  );
  expect(unpackBaseline(packBaseline(before))).toEqual(before);
  expect(listSettingChanges(before.get("a")!, createServer("a", { x: "3", own: "ON" }), rules)).toMatchObject([
    { facts: { setting: "x", old: "1", value: "3" } },
  ]);
});

it("sees no change of version while only one of a server's two products answers", () => {
  const list = (old, version) => listSettingChanges(new Map([["version", old]]), createServer("a", { version }), rules);
  expect(list("Patroni 3.0.2, PostgreSQL 15", "Patroni 3.0.2")).toEqual([]);
  expect(list("Patroni 3.0.2", "Patroni 3.0.2, PostgreSQL 15")).toEqual([]);
  expect(list("Patroni 3.0.2, PostgreSQL 15", "Patroni 3.0.2, PostgreSQL 16")).toHaveLength(1);
});

it.each([
  ["1GB", "1024MiB", true],
  ["1min", "60s", true],
  ["0", "0ms", true],
  ["iso, mdy", "ISO,MDY", true],
  ["1s", "1ms", false],
  ["18446744073709551615", "18446744073709551614", false],
])("%s and %s are the same value: %s", (one, other, expected) => {
  expect(normalizeSettingValue(one) === normalizeSettingValue(other)).toBe(expected);
});

it("reads files as their servers do", () => {
  expect(
    Object.fromEntries(
      parseRedisDirectives(["save 1 1", 'save ""', "save 900 1", "SAVE 60 5", "maxmemory 1g", "slave-priority 0"]),
    ),
  ).toEqual({ save: "900 1 60 5", maxmemory: "1000000000", "replica-priority": "0" });
  expect(
    Object.fromEntries(
      parseYamlLines(["state:", "  backend:", "    type: 'rocksdb'", "  list: [a]", "heartbeat.timeout: 5 s"]),
    ),
  ).toEqual({ "state.backend.type": "rocksdb", "heartbeat.timeout": "5 s" });
});
