import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { patroni } from "../../../../../main/engines/postgresql/patroni";
import {
  buildFindPostmasterScript,
  parsePostmasterState,
} from "../../../../../main/engines/postgresql/patroni/reading/server";
import { assessAltered } from "../../../../support/altered";
import { replayCase } from "../../../../../tools/record/case";

function planRequestBody(state) {
  return patroni.open((engine) => {
    const members = replayCase(engine, "server-not-running", (raw) => raw.replaceAll("start failed", state));
    const snapshot = engine.reading.snapshot(members);
    const { member } = snapshot.members.find(({ memberState }) => memberState.kind === "serverless");
    const { steps } = engine.recovery.actions
      .find(({ action }) => action === "patroni/reinitialize")
      .plan(snapshot, member);
    return JSON.stringify(steps[0].effect);
  });
}

it("cancels a start that never finishes, and no other work of Patroni", () => {
  expect(planRequestBody("starting")).toContain("force");
  expect(planRequestBody("start failed")).not.toContain("force");
});

it("is blocked while Patroni rewinds the replica", () => {
  const listBlockers = (prefix) =>
    assessAltered("patroni", "server-not-running", (raw, probe) => (probe === "postmaster" ? prefix + raw : raw))
      .recoveries.find(({ action }) => action === "patroni/reinitialize")
      .targets.flatMap(({ target, objections }) => objections.map(({ code }) => `${target} ${code}`));
  expect(listBlockers("")).not.toContain("t3 patroni/being-rewound");
  expect(listBlockers("rewinding\n")).toContain("t3 patroni/being-rewound");
});

it.each([
  ["pg_rewind", (directory) => ["-D", directory, "--source-server", "host=t1"]],
  ["postgres", (directory) => ["--single", "-D", directory, "-c", "archive_mode=on", "template1"]],
])("recognizes a running %s by its data directory", async (name, buildArguments) => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-rewind-"));
  symlinkSync("/bin/sh", join(directory, name));
  const program = spawn(join(directory, name), ["-c", "echo; read line", ...buildArguments(directory)]);
  try {
    await once(program.stdout, "data");
    const inspect = (dataDirectory) =>
      parsePostmasterState(execFileSync("/bin/sh", ["-c", buildFindPostmasterScript(dataDirectory)]).toString());
    expect(inspect(directory)).toEqual({ kind: "not-running", isBeingRewound: true });
    expect(inspect(directory.slice(0, -1))).toEqual({ kind: "not-running", isBeingRewound: false });
  } finally {
    program.kill();
    rmSync(directory, { recursive: true });
  }
});
