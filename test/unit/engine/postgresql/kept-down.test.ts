import { execFileSync, spawn, spawnSync } from "node:child_process";
import { copyFileSync, existsSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Engine, MemberReadings, RecoveryAction } from "../../../../main/engine/engine";
import { buildLivenessScript, parseLiveness, type Liveness } from "../../../../main/engine/postgresql/on-disk";
import { createPostgresqlProbes, type PostgresqlProbes } from "../../../../main/engine/postgresql/probes";
import { rejoinAsStandby } from "../../../../main/engine/postgresql/recovery/rejoin";
import { restartServerAction } from "../../../../main/engine/postgresql/recovery/restart";
import { rebuildAction, rewindAction } from "../../../../main/engine/postgresql/recovery/rewind";
import { switchoverAction } from "../../../../main/engine/postgresql/recovery/switchover";
import { lockFailedPrimary } from "../../../../main/engine/postgresql/recovery/start-lock";
import { postgresqlHealthRules } from "../../../../main/engine/postgresql/health";
import { postgresqlSettings } from "../../../../main/engine/postgresql/settings";
import { buildServersSnapshot, type ServersSnapshot } from "../../../../main/engine/postgresql/snapshot";
import { replay } from "../../../../tools/record/case";

type Member = MemberReadings<typeof postgresqlSettings, PostgresqlProbes>;

const parts = { id: "postgresql", settings: postgresqlSettings, probes: createPostgresqlProbes };
/** p2 is the old primary and stopped. */
const recorded: readonly Member[] = replay(
  parts as unknown as Engine<typeof postgresqlSettings, PostgresqlProbes, unknown>,
  "old-primary-stopped",
);

/** As recorded, but one is kept from being started. */
function keptDown(member: string, locks: Liveness["locks"]): ServersSnapshot {
  return buildServersSnapshot(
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

describe("a server that somebody keeps from being started", () => {
  const objections = (action: RecoveryAction<ServersSnapshot>, name: string, locks: Liveness["locks"]): unknown =>
    action.targets(keptDown(name, locks)).flatMap(({ target, objections: told }) => (target === name ? told : []));
  const kept = (member: string, back: string): unknown => ({
    code: "postgresql/kept-down",
    facts: { member, node: member, back },
  });
  const unmask = "systemctl unmask postgresql@15-main.service";
  const { dataDirectory } = recorded.find(({ memberConfig }) => memberConfig.member === "p2")!.memberConfig.settings;
  const remove = `rm ${dataDirectory}/recovery.conf`;

  it("is not brought back before that is taken back, and the command that does is told", () => {
    for (const action of [rejoinAsStandby, rewindAction, rebuildAction]) {
      expect(objections(action, "p2", [])).toEqual([]);
      expect(objections(action, "p2", ["masked"])).toEqual([kept("p2", unmask)]);
      expect(objections(action, "p2", ["recovery.conf"])).toEqual([kept("p2", remove)]);
    }
  });

  it("is not stopped for a restart, which it would not come back from", () => {
    expect(objections(restartServerAction, "p3", [])).toEqual([]);
    expect(objections(restartServerAction, "p3", ["masked"])).toEqual([kept("p3", unmask)]);
    expect(objections(restartServerAction, "p3", ["own"])).toEqual([kept("p3", remove)]);
  });

  it.each([["masked", unmask] as const, ...(["own", "recovery.conf"] as const).map((lock) => [lock, remove] as const)])(
    "is not switched away from, for it could not take its role back: %s",
    (lock, back) => {
      const { servers } = keptDown("", []);
      const primary = servers.find(({ memberState }) => memberState.kind === "primary")?.member ?? "";
      const target = servers.find(({ memberState }) => memberState.kind === "standby")?.member ?? "";
      const against = (locks: Liveness["locks"]): unknown =>
        switchoverAction.targets(keptDown(primary, locks)).find((one) => one.target === target)?.objections;
      expect(against([])).not.toContainEqual(kept(primary, back));
      expect(against([lock])).toContainEqual(kept(primary, back));
    },
  );

  it("is named while it runs, for it would not start again", () => {
    const found = (member: string, locks: Liveness["locks"]): unknown =>
      postgresqlHealthRules
        .filter(({ code }) => code === "postgresql/ServerWillNotStart")
        .flatMap((rule) => rule.find(keptDown(member, locks)).map(({ facts }) => facts));
    expect([found("p3", []), found("p2", ["own"])]).toEqual([[], []]);
    expect(found("p3", ["own"])).toEqual([{ member: "p3", node: "p3", back: remove }]);
  });
});

describe("what keeps a server down", () => {
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "evenkeel-kept-down-"));
  });
  afterEach(() => {
    rmSync(directory, { recursive: true });
  });
  /** The script itself, by the shell of this host. */
  const look = (): Liveness => {
    const script = buildLivenessScript(directory, join(directory, "postgresql.service"));
    return parseLiveness(execFileSync("/bin/sh", ["-c", script], { encoding: "utf8" }));
  };
  const locks = (): Liveness["locks"] => look().locks;

  it("is not taken for down by its pid file alone, which was removed or counts in a container, nor for running by what a dead one left", async () => {
    const program = join(directory, "postgres");
    copyFileSync(execFileSync("/bin/sh", ["-c", "readlink -f $(command -v sleep)"]).toString().trim(), program);
    for (const [argv0, kind] of [
      ["/usr/lib/postgresql/15/bin/postgres", "running"],
      ["postgres: checkpointer", "not-running"],
    ] as const) {
      const server = spawn(program, ["60"], { cwd: directory, argv0 });
      const ended = new Promise((done) => server.once("exit", done));
      await new Promise((done) => server.once("spawn", done));
      const seen = [look().kind];
      for (const pid of [1, 2 ** 22 + 1]) {
        writeFileSync(join(directory, "postmaster.pid"), `${pid}\n`);
        seen.push(look().kind);
      }
      rmSync(join(directory, "postmaster.pid"));
      server.kill();
      await ended;
      expect(seen).toEqual([kind, kind, kind]);
    }
    expect(look().kind).toBe("not-running");
  });

  it("is a unit that leads to /dev/null and a recovery.conf, and no unit of its own", () => {
    expect(locks()).toEqual([]);
    writeFileSync(join(directory, "postgresql.service"), "");
    expect(locks()).toEqual([]);
    rmSync(join(directory, "postgresql.service"));
    symlinkSync("/dev/null", join(directory, "postgresql.service"));
    expect(locks()).toEqual(["masked"]);
    writeFileSync(join(directory, "recovery.conf"), "");
    expect(locks()).toEqual(["masked", "recovery.conf"]);
  });

  it("is the lock of a failover, which touches nothing where a server was started meanwhile", async () => {
    const old = buildServersSnapshot(recorded).servers.find(({ member }) => member === "p2")!;
    const settings = { ...old.memberConfig.settings, dataDirectory: directory };
    const { effect, undo } = lockFailedPrimary({ ...old, memberConfig: { ...old.memberConfig, settings } });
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
