import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

it.each([
  ["/data/copies", "enforce", "", "/usr/sbin/mysqld"],
  ["/data/copies", "enforce", "/data/mysql/** rwk,", "/usr/sbin/mysqld"],
  ["/data/copies", "enforce", "/data/** rwk,", ""],
  ["/data/copies", "complain", "", ""],
  ["/var/tmp", "enforce", "", ""],
])("a copy in %s, with MySQL's profile in %s mode and the rule %j, is warned of %j", (parent, mode, rule, expected) => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-apparmor-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "local"));
  writeFileSync(join(directory, "local/usr.sbin.mysqld"), `  ${rule}\n`);
  writeFileSync(join(directory, "loaded"), `/usr/bin/man (enforce)\n/usr/sbin/mysqld (${mode})\n`);
  const script =
    'shopt -s nullglob; . main/operations/restore/host/inspect.sh; parent=$1; find_confined_server "$2/loaded" "$2"';
  expect(execFileSync("bash", ["--norc", "-c", script, "bash", parent, directory], { encoding: "utf8" }).trim()).toBe(
    expected,
  );
});
