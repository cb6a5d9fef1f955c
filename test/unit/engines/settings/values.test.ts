import { expect, it } from "vitest";
import { formatAssignment, formatOptionLine } from "../../../../main/engines/mysql/verify/editor";
import { checkVariable, isSameVariable } from "../../../../main/engines/mysql/verify/variables";
import { formatAlterSystem } from "../../../../main/engines/postgresql/replication/verify/editor";
import { readParameter } from "../../../../main/engines/postgresql/server/verify/settings/parameter";
import { checkDirective, isSameDirective } from "../../../../main/engines/redis/server/verify/editor";

const describeCheck = (result) => result?.code?.replace("setting/value.", "") ?? result;

/** PostgreSQL 15's row for `shared_buffers`. */
const sharedBuffers = {
  ...{ name: "shared_buffers", value: "128MB", context: "postmaster", vartype: "integer", unit: "8kB", min_val: "16" },
  ...{
    max_val: "1073741823",
    choices: null,
    source: "configuration file",
    boot_val: "16384",
    in_file: "128MB",
    file: "/c",
  },
  ...{ allows_alter_system: null, altered: null, broken_place: null, exceptions: null },
};

function readPostgresql(row = {}) {
  const lookUp = (_node, { parse }) => ({
    kind: "value",
    value: parse(JSON.stringify([{ ...sharedBuffers, ...row }])),
  });
  return readParameter({ member: "a", node: "a" }, { setting: "x" }, lookUp).state;
}

it.each([
  ["1.5GB", "1.5GB"],
  [" 4096 ", "4096"],
  ["1gb", "not-an-amount"],
  ["5min", "not-an-amount"],
  ["64kB", "out-of-range"],
  ["9TB", "out-of-range"],
])("PostgreSQL checks shared_buffers = %j", (value, expected) => {
  expect(describeCheck(readPostgresql().check(value))).toBe(expected);
});

it("compares PostgreSQL's values in the parameter's own unit", () => {
  const { isSame } = readPostgresql();
  expect([isSame("128MB", "16384"), isSame("128MB", "0.125GB"), isSame("128MB", "128")]).toEqual([true, true, false]);
  expect(readPostgresql({ name: "wal_buffers" }).isSame("4MB", "-1")).toBe(true);
});

it("takes the files' value where Evenkeel's own role has another", () => {
  const state = readPostgresql({ source: "user", value: "1MB", exceptions: "ROLE postgres" });
  expect([state.running, state.warnings[0].facts.exceptions]).toEqual(["128MB", "ROLE postgres"]);
});

it("keeps a value as text", () => {
  expect(formatAlterSystem("p", String.raw`it's \ $(id)`)).toBe(String.raw`ALTER SYSTEM SET p = E'it''s \\ $(id)'`);
  expect(formatAlterSystem("search_path", '"$user", "a, ""b", c')).toBe(
    `ALTER SYSTEM SET search_path = '$user', 'a, "b', 'c'`,
  );
  expect(formatAssignment("x", "it's; DROP")).toBe("x = 'it''s; DROP'");
  expect(formatOptionLine("x", 'a "b" #c')).toBe(String.raw`x = "a \"b\" #c"`);
});

it.each([
  ["64M", "67108864"],
  ["2000", "1024"],
  ["1", "out-of-range"],
  ["1.5", "not-a-number"],
  ["64 megabytes", "not-a-number"],
])("MariaDB checks max_allowed_packet = %j", (value, expected) => {
  const variable = { choices: null, range: { min: "1024", max: "1073741824", step: 1024 } };
  expect(describeCheck(checkVariable("max_allowed_packet", value, "16777216", variable))).toBe(expected);
});

it("knows the spellings in which MySQL and Redis report a value", () => {
  expect(isSameVariable("STRICT_TRANS_TABLES,NO_ZERO_DATE", "no_zero_date, strict_trans_tables")).toBe(true);
  expect(isSameVariable("2.000000", "2")).toBe(true);
  expect([isSameDirective("maxmemory", "1000000", "1m"), isSameDirective("maxmemory", "1000000", "1mb")]).toEqual([
    true,
    false,
  ]);
  expect(isSameDirective("notify-keyspace-events", "xE", "Ex")).toBe(true);
  const limits = "normal 0 0 0 slave 536870912 67108864 60 pubsub 33554432 8388608 60";
  expect(isSameDirective("client-output-buffer-limit", limits, "replica 512mb 64mb 60")).toBe(true);
  expect(isSameDirective("client-output-buffer-limit", limits, "replica 512mb 64mb 6")).toBe(false);
});

it("checks the form of a Redis value", () => {
  expect(checkDirective("appendonly", "on", "no")).toBe("yes");
  expect(describeCheck(checkDirective("maxmemory", "a lot", "0"))).toBe("not-a-number");
});
