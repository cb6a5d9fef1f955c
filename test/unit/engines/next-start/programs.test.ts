import { spawn, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { knownPrograms } from "../../../../tools/setup/all-engines";
import { buildProcessTableScript, parseProcessTable } from "../../../../main/engines/shared/control/process-table";
import { findKnownProgram } from "../../../../main/engines/shared/start/next-start/known-programs";

it.each(knownPrograms.launchers)("knows the launcher $sample", (launcher) => {
  expect(findKnownProgram({ ...knownPrograms, launchers: [launcher] }, launcher.sample).startsServer).toBe(true);
});

it.each(knownPrograms.tools)("knows the tool $sample", (tool) => {
  expect(findKnownProgram({ ...knownPrograms, tools: [tool] }, tool.sample).startsServer).toBe(false);
});

it("knows a launcher with a version, and no script that only resembles one", () => {
  expect(findKnownProgram(knownPrograms, "/opt/bin/etcd-v3.5.9").startsServer).toBe(true);
  expect(findKnownProgram(knownPrograms, "/opt/bin/etcd-reset.sh")).toBeNull();
});

it.runIf(process.platform === "linux").each(knownPrograms.companions)(
  "tells the companion $sample from a server of the same name",
  async ({ names, sample }) => {
    const directory = mkdtempSync(join(tmpdir(), "evenkeel-companion-"));
    const program = join(directory, names[0].replace("*", "server"));
    symlinkSync("/bin/sh", program);
    const children = [sample, "--server"].map((words) => spawn(program, ["-c", "echo; read -r _", words]));
    onTestFinished(() => {
      for (const child of children) child.kill();
      rmSync(directory, { recursive: true });
    });
    await Promise.all(children.map(({ stdout }) => once(stdout, "data")));

    const script = `${buildProcessTableScript(knownPrograms)}\nexit 0`;
    const table = parseProcessTable(execFileSync("/bin/sh", ["-c", script], { encoding: "utf8" }), knownPrograms);
    expect(children.map(({ pid }) => table.find((row) => row.pid === pid).isWorker)).toEqual([true, false]);
  },
);
