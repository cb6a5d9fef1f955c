import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { visitTableScript } from "../../../../main/remote/ssh/visit-table";

function run(shell, table, script) {
  const cwd = mkdtempSync(join(tmpdir(), "evenkeel-table-"));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  writeFileSync(join(cwd, "table"), table);
  return execFileSync(shell, ["-c", `${visitTableScript}\n${script}`], {
    cwd,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "pipe"],
  });
}

describe.runIf(process.platform === "linux")("a table of the kernel", () => {
  it("has whole rows in bash if an earlier row changes in length meanwhile", () => {
    const visit = String.raw`show() { echo "$1"; printf 'nr_dirty 9\noom_kill 0\n' >table; }; ek_table table show`;
    expect(run("bash", "nr_dirty 1000\noom_kill 0\n", visit)).toBe("nr_dirty\noom_kill\n");
  });

  it.each(["/bin/sh", "bash"])("is no pattern for file names in %s, whose later patterns still work", (shell) => {
    expect(run(shell, "socket *\n", 'show() { echo "$2"; }; ek_table table show; echo *')).toBe("*\ntable\n");
  });
});
