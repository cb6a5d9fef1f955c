import { execFileSync, spawn } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import { createMessage } from "../../../../../contract/i18n/message";
import type { Engine } from "../../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import { haManagersProbe } from "../../../../../main/engines/postgresql/replication/reading/probes";
import {
  createPostgresqlProbes,
  type PostgresqlProbes,
} from "../../../../../main/engines/postgresql/replication/reading/probes";
import { failoverAction } from "../../../../../main/engines/postgresql/replication/recovery/failover";
import { restartServerAction } from "../../../../../main/engines/postgresql/replication/recovery/restart";
import { switchoverAction } from "../../../../../main/engines/postgresql/replication/recovery/switchover";
import { postgresqlSettings } from "../../../../../main/engines/postgresql/replication/settings";
import {
  buildPostgresClusterSnapshot,
  type PostgresClusterSnapshot,
} from "../../../../../main/engines/postgresql/replication/snapshot";
import { replayCase } from "../../../../../tools/record/case";

const parts = { id: "postgresql", settings: postgresqlSettings, reading: { probes: createPostgresqlProbes } };
/** Simulates these HA tools on pg-3. Null means that the host hides other users' processes. */
const managedBy = (name: string, managers: readonly string[] | null): PostgresClusterSnapshot => {
  const members: readonly MemberProbeResults<typeof postgresqlSettings, PostgresqlProbes>[] = replayCase(
    parts as unknown as Engine<typeof postgresqlSettings, PostgresqlProbes, unknown>,
    name,
  );
  return buildPostgresClusterSnapshot(
    members.map((one): (typeof members)[number] => {
      const { evidence } = one.readings.liveness;
      const value = one.memberConfig.member === "pg-3" ? managers : [];
      const read: typeof one.readings.managers =
        value === null
          ? { kind: "not-there", reason: createMessage("probe/processes-hidden"), evidence }
          : { kind: "value", value, evidence };
      return { ...one, readings: { ...one.readings, managers: read } };
    }),
  );
};

it("warns of a tool that may promote a server before stopping the primary, and raises the plan's risk", () => {
  const summarize = (managers: readonly string[]): unknown =>
    [
      failoverAction.plan(managedBy("primary-killed", managers), "pg-2"),
      switchoverAction.plan(managedBy("healthy", managers), "pg-2"),
      restartServerAction.plan(managedBy("healthy", managers), "pg-1"),
      restartServerAction.plan(managedBy("healthy", managers), "pg-2"),
    ].map(({ warnings, effects }) => [
      warnings.find(({ code }) => code === "postgresql/warning.other-managers")?.facts["managers"],
      mayLoseData({ effects }),
    ]);
  const none = [undefined, false];
  const named = ["repmgrd (pg-3)", true];
  expect([summarize([]), summarize(["repmgrd"])]).toEqual([
    [none, none, none, none],
    [named, named, named, none],
  ]);
});

it("warns of a host that hides its processes before stopping the primary, because it may run such a tool", () => {
  const summarize = (managers: readonly string[] | null): unknown =>
    [
      failoverAction.plan(managedBy("primary-killed", managers), "pg-2"),
      switchoverAction.plan(managedBy("healthy", managers), "pg-2"),
      restartServerAction.plan(managedBy("healthy", managers), "pg-1"),
      restartServerAction.plan(managedBy("healthy", managers), "pg-2"),
    ].map(({ warnings }) => warnings.find(({ code }) => code === "postgresql/warning.managers-not-seen")?.facts);
  const named = { nodes: "pg-3" };
  expect(summarize(null)).toEqual([named, named, named, undefined]);
  expect(summarize([])).toEqual([undefined, undefined, undefined, undefined]);
});

it.runIf(process.platform === "linux")("detects such a tool by its process", async () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-managers-"));
  const { ask, parse } = haManagersProbe;
  const found = (): unknown =>
    parse(execFileSync("/bin/sh", ["-c", ask.kind === "read" ? ask.script : ""], { encoding: "utf8" }));
  const program = join(directory, "pg_autoctl");
  copyFileSync(
    execFileSync("/bin/sh", ["-c", "readlink -f $(command -v sleep)"], { encoding: "utf8" }).trim(),
    program,
  );
  const before = found();
  const manager = spawn(program, ["60"], { argv0: "sleep" });
  const ended = new Promise((done) => manager.once("exit", done));
  try {
    await new Promise((done) => manager.once("spawn", done));
    expect([before, found()]).toEqual([[], ["pg_autoctl"]]);
  } finally {
    manager.kill();
    await ended;
    rmSync(directory, { recursive: true });
  }
});
