// On the lab a failed step changes nothing on its host, so no scenario repeats this script after it has run.
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

const script = "main/engines/postgresql/replication/recovery/from-backup/set-login.sh";
const connection = "host=db-1 user=replicator";

it.each([
  ["saves the login", "", `\nprimary_conninfo = '${connection}'\n`],
  ["keeps the password that an earlier attempt has set", `primary_conninfo = '${connection} password=0f3a'\n`, ""],
])("%s", (_what, before, added) => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-login-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const settings = join(directory, "postgresql.auto.conf");
  writeFileSync(settings, before);

  const { status } = spawnSync("sh", [script, "/nonexistent", directory, "", connection, ""]);

  expect([status, readFileSync(settings, "utf8")]).toEqual([0, before + added]);
});
