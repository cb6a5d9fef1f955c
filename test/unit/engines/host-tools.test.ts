// Host scripts must not depend on which awk or date a host has. Debian's mawk writes a number above 2^31 as 2.14748e+09.
import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { lacksSpaceScript } from "../../../main/engines/mysql/recovery/rejoining/rebuild-scripts";

/** Runs a script in an empty directory, which is also its `$1`. `programs` stand in for those of the same name. */
function run(script: string, programs: Record<string, string>, input = "") {
  const cwd = mkdtempSync(join(tmpdir(), "evenkeel-tools-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(cwd, name), `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  const env = { PATH: `${cwd}:${process.env.PATH}`, main: resolve("main") };
  return spawnSync("bash", ["--norc", "-c", script, "bash", cwd], { cwd, env, input, encoding: "utf8" });
}

it("measures three terabytes of data", () => {
  const programs = { du: "echo 3221225473 data", df: "printf 'head\\n/dev/sda 9 8 1 90%% /\\n'" };
  expect(run(lacksSpaceScript, programs)).toMatchObject({ status: 0, stderr: "" });
  expect(run('. "$main/engines/postgresql/server/reading/measure-data.sh"', programs).stdout).toContain(
    "tables 3221225473\n",
  );
});

it("tells the tables of a binary log apart when their numbers are large", () => {
  const event = (text: string) => `#250301 14:32:07 server id 171  end_log_pos 1063 CRC32 0x4f3c1a77 \t${text}`;
  const log = [
    "evenkeel-file binlog.000001",
    event("GTID 0-171-9 trans"),
    event("Table_map: `shop`.`orders` mapped to number 3000000001 (has triggers)"),
    event("Table_map: `shop`.`audit` mapped to number 3000000002"),
    event("Delete_rows_v1: table id 3000000001 flags: STMT_END_F"),
    "# Number of rows: 7",
  ];
  const script = `. "$main/operations/restore/host/series.sh"; . "$main/operations/restore/host/binary-log-events.sh"
    table=orders position=0-171-8 summarize_events >/dev/null; cat largest`;
  expect(run(script, {}, `${log.join("\n")}\n`).stdout).toMatch(/^deletes\tshop\.orders\t.*\t0-171-9\t7\t/);
});

it("times a restore with a date that ignores the width in %3N, as that of the Rust coreutils does", () => {
  const date = 'exec /bin/date "${@//%3N/%N}"';
  const { stdout } = run('. "$main/operations/restore/host/common.sh"; PATH=$1:$PATH; read_time_ms', { date });
  expect(Math.abs(Number(stdout) - Date.now())).toBeLessThan(60_000);
});
