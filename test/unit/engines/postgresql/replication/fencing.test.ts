import { execFileSync, spawn, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Engine } from "../../../../../main/engines/api/engine";
import { listRules } from "../../../../../main/engines/api/findings";
import type { MemberProbeResults } from "../../../../../main/engines/api/member";
import type { RecoveryAction } from "../../../../../main/engines/api/recovery";
import { findings as postgresqlFindings } from "../../../../../main/engines/postgresql/replication/health/findings";
import {
  buildLivenessScript,
  parseLiveness,
  type PostmasterLiveness,
} from "../../../../../main/engines/postgresql/replication/reading/on-disk";
import {
  createPostgresqlProbes,
  type PostgresqlProbes,
} from "../../../../../main/engines/postgresql/replication/reading/probes";
import { rejoinAsStandby } from "../../../../../main/engines/postgresql/replication/recovery/rejoining/rejoin";
import { restartServerAction } from "../../../../../main/engines/postgresql/replication/recovery/restart";
import {
  rebuildStandbyAction,
  rewindAction,
} from "../../../../../main/engines/postgresql/replication/recovery/rejoining/rewind";
import { switchoverAction } from "../../../../../main/engines/postgresql/replication/recovery/switchover";
import { buildDisableFailedPrimaryStep } from "../../../../../main/engines/postgresql/replication/recovery/fencing/start-lock";
import { postgresqlSettings } from "../../../../../main/engines/postgresql/replication/settings";
import {
  buildPostgresClusterSnapshot,
  type PostgresClusterSnapshot,
} from "../../../../../main/engines/postgresql/replication/snapshot";
import { replayCase } from "../../../../../tools/record/case";

type Member = MemberProbeResults<typeof postgresqlSettings, PostgresqlProbes>;

const parts = { id: "postgresql", settings: postgresqlSettings, reading: { probes: createPostgresqlProbes } };
/** p2 is the old primary and is stopped. */
const recorded: readonly Member[] = replayCase(
  parts as unknown as Engine<typeof postgresqlSettings, PostgresqlProbes, unknown>,
  "old-primary-stopped",
);

/** Returns the recorded snapshot with one member fenced by these locks. */
function buildFencedSnapshot(member: string, locks: PostmasterLiveness["locks"]): PostgresClusterSnapshot {
  return buildPostgresClusterSnapshot(
    recorded.map((one): Member => {
      const { liveness } = one.readings;
      if (one.memberConfig.member !== member || liveness.kind !== "value") return one;
      return {
        ...one,
        readings: { ...one.readings, liveness: { ...liveness, value: { ...liveness.value, locks } } },
      };
    }),
  );
}

describe("a fenced server", () => {
  const objections = (
    action: RecoveryAction<PostgresClusterSnapshot>,
    name: string,
    locks: PostmasterLiveness["locks"],
  ): unknown =>
    action
      .targets(buildFencedSnapshot(name, locks))
      .flatMap(({ target, blockers: told }) => (target === name ? told : []));
  const kept = (member: string, back: string): unknown => ({
    code: "postgresql/kept-down",
    facts: { member, node: member, back },
  });
  const unmask = "systemctl unmask postgresql@15-main.service";
  const { dataDirectory } = recorded.find(({ memberConfig }) => memberConfig.member === "p2")!.memberConfig.settings;
  const remove = `rm ${dataDirectory}/recovery.conf`;

  it("is not rejoined until the fence is removed, and the command to remove it is shown", () => {
    for (const action of [rejoinAsStandby, rewindAction, rebuildStandbyAction]) {
      expect(objections(action, "p2", [])).toEqual([]);
      expect(objections(action, "p2", ["masked"])).toEqual([kept("p2", unmask)]);
      expect(objections(action, "p2", ["recovery.conf"])).toEqual([kept("p2", remove)]);
    }
  });

  it("is not stopped for a restart, because it could not start again", () => {
    expect(objections(restartServerAction, "p3", [])).toEqual([]);
    expect(objections(restartServerAction, "p3", ["masked"])).toEqual([kept("p3", unmask)]);
    expect(objections(restartServerAction, "p3", ["own"])).toEqual([kept("p3", remove)]);
  });

  it.each([["masked", unmask] as const, ...(["own", "recovery.conf"] as const).map((lock) => [lock, remove] as const)])(
    "blocks a switchover while it is the primary, because the switchover could not be rolled back: %s",
    (lock, back) => {
      const { servers } = buildFencedSnapshot("", []);
      const primary = servers.find(({ memberState }) => memberState.kind === "primary")?.member ?? "";
      const target = servers.find(({ memberState }) => memberState.kind === "standby")?.member ?? "";
      const against = (locks: PostmasterLiveness["locks"]): unknown =>
        switchoverAction.targets(buildFencedSnapshot(primary, locks)).find((one) => one.target === target)?.blockers;
      expect(against([])).not.toContainEqual(kept(primary, back));
      expect(against([lock])).toContainEqual(kept(primary, back));
    },
  );

  it("is reported while it runs, because it would not start again", () => {
    const found = (member: string, locks: PostmasterLiveness["locks"]): unknown =>
      listRules(postgresqlFindings)
        .filter(({ code }) => code === "postgresql/ServerWillNotStart")
        .flatMap((rule) => rule.find(buildFencedSnapshot(member, locks)).map(({ facts }) => facts));
    expect([found("p3", []), found("p2", ["own"])]).toEqual([[], []]);
    expect(found("p3", ["own"])).toEqual([{ member: "p3", node: "p3", back: remove }]);
  });
});

describe("fence and process detection on the host", () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-kept-down-"));
  });
  afterEach(() => {
    rmSync(directory, { recursive: true });
  });
  /** Runs the real liveness script in the local shell. */
  const inspect = (): PostmasterLiveness => {
    const script = buildLivenessScript(directory, join(directory, "postgresql.service"));
    return parseLiveness(execFileSync("/bin/sh", ["-c", script], { encoding: "utf8" }));
  };
  const locks = (): PostmasterLiveness["locks"] => inspect().locks;

  it("finds a running server despite a missing or wrong PID file, and ignores a dead server's leftover processes", async () => {
    const program = join(directory, "postgres");
    copyFileSync(execFileSync("/bin/sh", ["-c", "readlink -f $(command -v sleep)"]).toString().trim(), program);
    for (const [argv0, kind] of [
      ["/usr/lib/postgresql/15/bin/postgres", "running"],
      ["postgres: checkpointer", "not-running"],
    ] as const) {
      const server = spawn(program, ["60"], { cwd: directory, argv0 });
      const ended = new Promise((done) => server.once("exit", done));
      await new Promise((done) => server.once("spawn", done));
      const seen = [inspect().kind];
      for (const pid of [1, 2 ** 22 + 1]) {
        writeFileSync(join(directory, "postmaster.pid"), `${pid}\n`);
        seen.push(inspect().kind);
      }
      rmSync(join(directory, "postmaster.pid"));
      server.kill();
      await ended;
      expect(seen).toEqual([kind, kind, kind]);
    }
    expect(inspect().kind).toBe("not-running");
  });

  it("treats a masked unit and a recovery.conf as fences, but not an ordinary unit file", () => {
    expect(locks()).toEqual([]);
    writeFileSync(join(directory, "postgresql.service"), "");
    expect(locks()).toEqual([]);
    rmSync(join(directory, "postgresql.service"));
    symlinkSync("/dev/null", join(directory, "postgresql.service"));
    expect(locks()).toEqual(["masked"]);
    writeFileSync(join(directory, "recovery.conf"), "");
    expect(locks()).toEqual(["masked", "recovery.conf"]);
  });

  it("detects a failover's fence, which is not written if the server was started in the meantime", async () => {
    const old = buildPostgresClusterSnapshot(recorded).servers.find(({ member }) => member === "p2")!;
    const settings = { ...old.memberConfig.settings, dataDirectory: directory };
    const { effect, undo } = buildDisableFailedPrimaryStep({ ...old, memberConfig: { ...old.memberConfig, settings } });
    const run = (one: typeof effect): number | null => {
      const [program = "", ...words] = one.kind === "run" ? one.command.argv : [];
      return spawnSync(program, words, { stdio: "ignore" }).status;
    };
    const server = spawn("sleep", ["60"], { cwd: directory });
    const ended = new Promise((done) => server.once("exit", done));
    writeFileSync(join(directory, "postmaster.pid"), `${server.pid}\n`);
    expect([run(effect), existsSync(join(directory, "recovery.conf"))]).toEqual([1, false]);
    expect(server.exitCode).toBeNull();
    server.kill();
    await ended;
    expect([run(effect), locks()]).toEqual([0, ["own"]]);
    expect([undo.kind === "by" && run(undo.effect), locks()]).toEqual([0, []]);
  });
});
