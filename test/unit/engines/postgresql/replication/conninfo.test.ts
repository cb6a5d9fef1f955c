import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parseSynchronousStandbyNames } from "../../../../../main/engines/postgresql/replication/model/commits";
import { formatConninfo, parseConninfo } from "../../../../../main/engines/postgresql/replication/reading/conninfo";
import {
  buildReadConfigSettingsScript,
  parseConfigFileSettings,
} from "../../../../../main/engines/postgresql/replication/reading/stored-settings";

it.each([
  [String.raw`host = a user='re \'pl' password=x host=b`, { host: "b", user: "re 'pl" }],
  ["options='-c host=x' sslpassword='a b' port=5433", { options: "-c host=x", port: "5433" }],
  [
    "postgresql://re%20pl:x@a:5433/db?sslmode=require&password=",
    { user: "re pl", host: "a", port: "5433", dbname: "db", sslmode: "require" },
  ],
  ["postgres://[::1]:1,b:2", { host: "::1,b", port: "1,2" }],
  ["postgresql://?host=%2Frun", { host: "/run" }],
])("parses %s without its secrets, and writes it back", (connection, expected) => {
  const options = parseConninfo(connection);
  expect(Object.fromEntries(options)).toEqual(expected);
  expect(parseConninfo(formatConninfo(options))).toEqual(options);
});

it.each([
  ["", []],
  ["a, B", ["a", "B"]],
  ['ANY 2 ("15/main", "x, ""y""", *)', ["15/main", 'x, "y"', "*"]],
])("lists the synchronous standby names in %j", (setting, names) => {
  expect(parseSynchronousStandbyNames(setting)).toEqual(names);
});

it.each([
  ["'user=r password=hunter2 application_name=site_a port=1'", "site_a"],
  ["'application_name=''site a'' password=hunter2'", "site a"],
  ["'postgresql://r:hunter2@h?application_name=site_a&password=hunter2'", "site_a"],
  ["'password=hunter2 fallback_application_name=other'", null],
])("reads only the application name from primary_conninfo = %s", (value, applicationName) => {
  const directory = mkdtempSync(join(tmpdir(), "settings-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, "postgresql.auto.conf");
  const earlier = "primary_conninfo = 'application_name=old'\nrecovery_min_apply_delay = 1h # kept\n";
  writeFileSync(file, `${earlier}primary_conninfo = ${value}`);
  const output = execFileSync("/bin/sh", ["-c", buildReadConfigSettingsScript(["/nonexistent", file])], {
    encoding: "utf8",
  });
  expect(output).not.toContain("hunter2");
  expect(parseConfigFileSettings(output)).toMatchObject({ applicationName, applyDelay: "1h" });
});
