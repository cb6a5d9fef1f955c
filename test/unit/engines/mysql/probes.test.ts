import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { mysql } from "../../../../main/engines/mysql";
import { createMysqlProbes } from "../../../../main/engines/mysql/reading/probes";
import { replayCase } from "../../../../tools/record/case";

/** The kernel adds the page faults of every finished child to the shell's count, so even a subshell shows there. */
function startsProcess(script: string): boolean {
  const report = 'read -r _ _ _ _ _ _ _ _ _ _ faults _ </proc/$$/stat; echo "$faults"';
  return execFileSync("/bin/sh", ["-c", `{\n${script}\n} >/dev/null; ${report}`], { encoding: "utf8" }) !== "0\n";
}

it.skipIf(process.platform !== "linux")("starts no process in a regular poll, not even for the option files", () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-probes-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, "conf.d"));
  writeFileSync(join(directory, "my.cnf"), `[mysqld]\nport = 3306\n!includedir ${directory}/conf.d\n`);
  writeFileSync(join(directory, "conf.d/replica.cnf"), "[mysqld]\nread_only\n");
  writeFileSync(join(directory, "mysqld-auto.cnf"), '{"super_read_only": {"Value": "ON"}}');
  const { memberConfig } = mysql.open((opened) => replayCase(opened, "healthy-mysql-8"))[0];
  // The shell itself stands for the server, so that the scripts find a process to inspect.
  const own = { optionFiles: join(directory, "my.cnf"), dataDirectory: directory, processName: "sh" };
  const probes = createMysqlProbes({ ...memberConfig, settings: { ...memberConfig.settings, ...own } });
  const onHost = Object.entries(probes).flatMap(([name, { ask, asked = "in-cycles" }]) =>
    asked === "in-cycles" && ask.kind !== "mysql" ? [[name, ask.kind !== "read" || startsProcess(ask.script)]] : [],
  );
  expect(startsProcess("(:)")).toBe(true);
  expect(Object.fromEntries(onHost)).toEqual({ bootOptions: false, liveness: false, stoppedDataFiles: false });
});
