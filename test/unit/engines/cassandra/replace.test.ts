import { execFileSync, spawnSync } from "node:child_process";
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { createCleanupHistoryProbe } from "../../../../main/engines/cassandra/reading/cleanups";
import { createHintFilesProbe } from "../../../../main/engines/cassandra/reading/hint-files";
import { createCassandraProbes, type CassandraProbes } from "../../../../main/engines/cassandra/reading/probes";
import {
  buildPreventNodeStartupStep,
  buildDataDirectoryBackupSteps,
  listStorageBlockers,
} from "../../../../main/engines/cassandra/recovery/storage-steps";
import { replaceNode } from "../../../../main/engines/cassandra/recovery/replace-node";
import { restartNode } from "../../../../main/engines/cassandra/recovery/restart";
import { cassandraSettings } from "../../../../main/engines/cassandra/settings";
import { findNode, buildCassandraSnapshot, type CassandraNode } from "../../../../main/engines/cassandra/snapshot";
import { createStorageProbe, type NodeStorageState } from "../../../../main/engines/cassandra/reading/storage";
import type { RecoveryStepCommand } from "../../../../main/engines/api/recovery";
import type { Engine } from "../../../../main/engines/api/engine";
import type { MemberProbeResults } from "../../../../main/engines/api/member";
import { ValueUnavailableError } from "../../../../main/remote/probe/probe";
import { replayCase } from "../../../../tools/record/case";

type Member = MemberProbeResults<typeof cassandraSettings, CassandraProbes>;

const parts = { id: "cassandra", settings: cassandraSettings, reading: { probes: createCassandraProbes } };
/** cs3 is stopped. */
const recorded: readonly Member[] = replayCase(
  parts as unknown as Engine<typeof cassandraSettings, CassandraProbes, unknown>,
  "node-killed",
);

let root: string;
let home: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "evenkeel-cassandra-"));
  chmodSync(root, 0o755);
  home = join(root, "lib");
  for (const name of ["data/system", "commitlog", "hints"]) mkdirSync(join(home, name), { recursive: true });
  writeFileSync(join(home, "commitlog/CommitLog-7-1.log"), "");
  configure();
});
afterEach(() => {
  chmodSync(home, 0o755);
  rmSync(root, { recursive: true });
});

function configure(...lines: readonly string[]): void {
  const own = [`data_file_directories:`, `  - ${home}/data/`, `commitlog_directory: ${home}/commitlog`];
  writeFileSync(join(root, "cassandra.yaml"), [...own, ...lines, ""].join("\n"));
}

function siteWith(changed: Partial<Member["memberConfig"]["settings"]>): Member["memberConfig"] {
  const [old] = recorded;
  if (old === undefined) throw new Error("nothing is recorded");
  const own = { configFile: join(root, "cassandra.yaml"), dataDirectory: `${home}/data` };
  return { ...old.memberConfig, settings: { ...old.memberConfig.settings, ...own, ...changed } };
}

interface InspectionOptions {
  /** A directory of fake programs that comes first in PATH. */
  readonly fakes?: string;
  readonly storageDirectory?: string;
}

/** Runs the probe's real script as a non-root user. */
function inspect({ fakes = "", storageDirectory = home }: InspectionOptions = {}): NodeStorageState {
  const { ask, parse } = createStorageProbe(siteWith({ storageDirectory }));
  const [program = "", ...words] = ask.kind === "run" ? ask.command.argv : [];
  const text = execFileSync(program, words, {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "ignore"],
    env: { PATH: `${fakes}:${process.env["PATH"] ?? ""}` },
    ...(process.getuid?.() === 0 && { uid: 65_534, gid: 65_534 }),
  });
  return parse(text);
}

/** Returns the stopped node with this storage reading. */
function stopped(value: NodeStorageState): CassandraNode {
  const members = recorded.map((one): Member => {
    const { evidence } = one.readings.storage;
    return { ...one, readings: { ...one.readings, storage: { kind: "value", value, evidence } } };
  });
  const node = findNode(buildCassandraSnapshot(members), "cs3");
  if (node === null) throw new Error("cs3 is not recorded");
  return node;
}

function run(effect: RecoveryStepCommand | undefined): number | null {
  const [program = "", ...words] = effect?.kind === "run" ? effect.command.argv : [];
  return spawnSync(program, words, { stdio: "ignore" }).status;
}

const listBlockers = (storage: NodeStorageState): readonly string[] =>
  listStorageBlockers(stopped(storage), null).map(({ code, facts }) => `${code} ${String(facts["path"])}`);

describe("the directories of a node that must start empty", () => {
  const held = (storage: NodeStorageState): readonly string[] =>
    storage.directories.map(({ path, holds }) => `${path.slice(home.length)} ${holds}`);

  it("are all listed, including the directory of the system tables", () => {
    mkdirSync(join(home, "own/system"), { recursive: true });
    configure(`local_system_data_file_directory: ${home}/own`);
    const seen = inspect();
    expect(held(seen)).toEqual([
      "/data files",
      "/commitlog files",
      "/hints nothing",
      "/saved_caches nothing",
      "/own files",
    ]);
    expect(listBlockers(seen)).toEqual([]);
  });

  it("are reported as inaccessible, not empty, if the SSH user cannot enter them", () => {
    chmodSync(home, 0o600);
    const seen = inspect();
    expect(held(seen)).toEqual(["/data closed", "/commitlog closed", "/hints closed", "/saved_caches closed"]);
    expect(listBlockers(seen)).toHaveLength(4);
  });

  it("are reported as unknown if they cannot be derived from the node's storage directory or configuration", () => {
    expect(listBlockers(inspect({ storageDirectory: "" }))).toEqual([
      "cassandra/directory-untold hints_directory",
      "cassandra/directory-untold saved_caches_directory",
    ]);
    configure("hints_directory: [", "  /srv/hints]", "saved_caches_directory: caches");
    expect(listBlockers(inspect())).toEqual([
      "cassandra/directory-untold hints_directory",
      "cassandra/directory-untold caches",
    ]);
  });

  it("are still listed if their disk does not report its free space", () => {
    const fakes = join(root, "fakes");
    mkdirSync(fakes);
    writeFileSync(join(fakes, "df"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
    const seen = inspect({ fakes });
    expect(held(seen)).toHaveLength(4);
    expect(seen.directories[0]?.availableBytes).toBeNull();
    expect(inspect().directories[0]?.availableBytes).toBeGreaterThan(0);
  });

  it("are not moved aside if one is a symbolic link, because Cassandra would fill the link's own disk", () => {
    mkdirSync(join(root, "big/system"), { recursive: true });
    rmSync(join(home, "data"), { recursive: true });
    symlinkSync(join(root, "big"), join(home, "data"));
    expect(listBlockers(inspect())).toEqual([`cassandra/directory-is-disk ${home}/data`]);
    rmSync(join(root, "big"), { recursive: true });
    expect(listBlockers(inspect())).toEqual([`cassandra/directory-closed ${home}/data`]);
  });

  it("are renamed all together or not at all, and can be renamed back", () => {
    const [step] = buildDataDirectoryBackupSteps(stopped(inspect()), ".kept-1");
    const back = step?.undo.kind === "by" ? step.undo.effect : undefined;
    const before = readdirSync(home);
    expect([run(step?.effect), readdirSync(home)]).toEqual([0, ["commitlog.kept-1", "data.kept-1", "hints"]]);
    mkdirSync(join(home, "data"));
    expect([run(back), readdirSync(home)]).toEqual([0, before]);
    // The second directory cannot be renamed.
    rmSync(join(home, "commitlog"), { recursive: true });
    expect([run(step?.effect), readdirSync(home)]).toEqual([1, ["data", "hints"]]);
  });
});

it("does not start a node whose last write is older than gc_grace_seconds", () => {
  const offered = (): readonly string[] | undefined => {
    const node = stopped(inspect());
    const members = recorded.map((one) =>
      one.memberConfig.member === "cs3" ? { ...one, readings: node.readings } : one,
    );
    const target = restartNode.targets(buildCassandraSnapshot(members)).find((one) => one.target === "cs3");
    return target?.blockers.map(({ code }) => code);
  };
  expect(offered()).toEqual([]);
  const long = new Date(Date.now() - 11 * 24 * 3_600_000);
  for (const name of ["commitlog/CommitLog-7-1.log", "commitlog"]) utimesSync(join(home, name), long, long);
  expect(offered()).toEqual(["cassandra/away-too-long"]);
});

it("blocks and unblocks a node's start with one line in its configuration", () => {
  const file = join(root, "cassandra.yaml");
  const before = readFileSync(file, "utf8");
  const step = buildPreventNodeStartupStep({ ...stopped(inspect()), memberConfig: siteWith({}) });
  expect(run(step?.effect)).toBe(0);
  expect(inspect().isStartBlocked).toBe(true);
  expect(run(step?.undo.kind === "by" ? step.undo.effect : undefined)).toBe(0);
  expect([inspect().isStartBlocked, readFileSync(file, "utf8")]).toEqual([false, before]);
});

it("reads from the hint files which nodes have pending hints, and since when", () => {
  const { ask, parse } = createHintFilesProbe(siteWith({ hintsDirectory: join(home, "hints") }));
  const inspect = (): unknown =>
    parse(spawnSync("/bin/sh", ["-c", ask.kind === "read" ? ask.script : ""], { encoding: "utf8" }).stdout);
  expect(inspect()).toEqual([]);
  const hostId = "d0d85b35-069b-4d41-a708-c1f5598e001f";
  for (const since of ["1798064367780", "1798064300000"])
    writeFileSync(join(home, "hints", `${hostId}-${since}-2.hints`), "");
  expect(inspect()).toEqual([{ hostId, address: "", files: 2, oldest: 1_798_064_300_000 }]);
  rmSync(join(home, "hints"), { recursive: true });
  expect(inspect).toThrow(ValueUnavailableError);
});

describe("the cleanup log", () => {
  const log = (at: string, what: string): string =>
    `INFO  [main] 2026-12-23T${at},123 CompactionManager.java:512 - ${what}\n`;
  function cleaned(): unknown {
    const { ask, parse } = createCleanupHistoryProbe(siteWith({ logDirectory: root }));
    const [program = "", ...words] = ask.kind === "run" ? ask.command.argv : [];
    return parse(spawnSync(program, words, { encoding: "utf8" }).stdout);
  }

  it("includes the compressed log files rotated since yesterday", () => {
    const packed =
      log("10:00:00", "Finished Cleanup for shop.orders successfully") +
      log("10:00:01", "No sstables to CLEANUP for shop.carts");
    writeFileSync(join(root, "system.log"), log("11:00:00", "Finished Cleanup for shop.carts successfully"));
    writeFileSync(join(root, "system.log.2026-12-23.0.zip"), gzipSync(packed));
    writeFileSync(
      join(root, "system.log.2026-12-20.0.zip"),
      gzipSync(log("12:00:00", "Finished Cleanup for shop.old successfully")),
    );
    utimesSync(join(root, "system.log.2026-12-20.0.zip"), 1_700_000_000, 1_700_000_000);
    expect(cleaned()).toEqual(
      new Map([
        ["shop.carts", "2026-12-23T11:00:00,123"],
        ["shop.orders", "2026-12-23T10:00:00,123"],
      ]),
    );
  });

  it("blocks a cleanup if it is unreadable, because nothing else shows that a cleanup has finished", () => {
    expect(cleaned).toThrow(ValueUnavailableError);
  });
});

describe("starting a replacement node", () => {
  /**
   * Runs the real start script against a fake `systemctl show` that prints these states in order and then repeats the
   * last.
   */
  function start(port: number, ...states: readonly string[]): number | null {
    const fakes = join(root, "fakes");
    mkdirSync(fakes, { recursive: true });
    writeFileSync(join(root, "states"), states.map((state) => `${state}\n`).join(""));
    const systemctl = `#!/bin/sh
[ "$1" = show ] || exit 0
sed -n 1p ${root}/states | tr ' ' '\\n'
[ "$(wc -l <${root}/states)" = 1 ] || sed -i 1d ${root}/states\n`;
    writeFileSync(join(fakes, "systemctl"), systemctl, { mode: 0o755 });
    const members = recorded.map((one) => ({
      ...one,
      memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, port } },
    }));
    const effect = replaceNode.plan(buildCassandraSnapshot(members), "cs3").steps.at(-1)?.effect;
    const argv = effect?.kind === "run" ? effect.command.argv : [];
    const [program = "", ...words] = argv.map((word) => word.replaceAll("/run/systemd/system", `${root}/units`));
    const env = { PATH: `${fakes}:${process.env["PATH"] ?? ""}` };
    return spawnSync(program, words, { env, stdio: "ignore", timeout: 60_000 }).status;
  }
  const running = "SubState=running ActiveEnterTimestampMonotonic=7";

  it("succeeds when the node accepts clients", async () => {
    const server = createServer().listen(0, "127.0.0.1");
    await new Promise((done) => server.once("listening", done));
    expect(start((server.address() as AddressInfo).port, running)).toBe(0);
    server.close();
  });

  it("fails if the process exits while its unit stays active, or if the unit restarts", () => {
    expect(start(1, running, "SubState=exited ActiveEnterTimestampMonotonic=7")).toBe(1);
    expect(start(1, running, "SubState=running ActiveEnterTimestampMonotonic=9")).toBe(1);
  });
});
