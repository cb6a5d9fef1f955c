import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { listForcedStartFaults } from "../../../main/engines/etcd/recovery/forced-start-faults";
import { buildFlushCommand, buildReadCommandLineScript } from "../../../main/engines/shared/control/portable-shell";
import { listStandardTools } from "../../../main/engines/shared/control/standard-tools";
import { pathIsAbsentShellFunction } from "../../../main/engines/shared/control/unit-check";
import { checkSingleVoter } from "../../../main/engines/zookeeper/recovery/single-voter";

const main = join(import.meta.dirname, "../../../main");
const sources = readdirSync(main, { recursive: true, encoding: "utf8" })
  .filter((path) => /\.(ts|sh)$/.test(path))
  .map((path) => ({
    path: path.replaceAll("\\", "/"),
    code: readFileSync(join(main, path), "utf8").replace(/^\s*(\/?\*|\/\/|#).*/gm, ""),
  }));
const findUses = (pattern: RegExp) => sources.filter(({ code }) => pattern.test(code)).map(({ path }) => path);

describe("host scripts", () => {
  it("read a command line with a plain `read` only where its first word is enough", () => {
    const firstWordOnly = [
      "fleet/discover/survey.ts",
      "engines/postgresql/replication/discovery/find-servers.ts",
      "engines/postgresql/replication/reading/tools.ts",
      "engines/redis/server/reading/liveness.ts",
    ];
    expect(findUses(/\bread -r [^;|\n]*<[^ ;]*cmdline/).filter((path) => !firstWordOnly.includes(path))).toEqual([]);
  });

  it.each([
    ["RHEL 7's systemctl", /systemctl[^|\n]* (--value|-P) /],
    ["RHEL 7's journalctl", /short-(unix|full|iso-precise)|--output-fields/],
    ["BusyBox", /chown[^;&\n]*--reference|--sparse| -printf | -newermt /],
  ])("use no option that %s lacks", (_system, pattern) => {
    expect(findUses(pattern)).toEqual([]);
  });

  it("do not pass a file to `sync`, which flushes every disk on RHEL 7", () => {
    expect(findUses(/(^|&&|;) *sync ["$.\w]/m).filter((path) => !path.startsWith("ssh/"))).toEqual([]);
  });

  it("name the standard tools that a plan checks for", () => {
    const script = `if find "$1" -exec true {} + && x=$(awk 1 f | sed 1q); then echo "no stat here"; fi`;
    expect(listStandardTools({ argv: ["/bin/sh", "-c", script] })).toEqual(["find", "awk", "sed"]);
    expect(listStandardTools({ argv: ["docker", "exec", "db", "/bin/sh", "-c", script] })).toEqual([]);
  });
});

function createDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-scripts-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return directory;
}

describe.skipIf(process.platform !== "linux")("shell snippets", () => {
  it.each(["5.2.15(1)-release", "4.2.46(2)-release"])("join a process's arguments in bash %s", async (version) => {
    const child = spawn("sh", ["-c", "read x", "a b", "", "-Dc=\\d"]);
    onTestFinished(() => void child.kill());
    await once(child, "spawn");
    // The event can come before the kernel has published the new program's arguments.
    await expect.poll(() => readFileSync(`/proc/${child.pid}/cmdline`, "utf8")).toContain("read x");
    const script = `BASH_VERSION='${version}'; ${buildReadCommandLineScript(`/proc/${child.pid}`)}; printf %s "$line"`;
    expect(execFileSync("bash", ["-c", script], { encoding: "utf8" })).toBe("sh-cread xa b-Dc=\\d");
  });

  it("flush a file or directory without changing or creating it", () => {
    const cwd = createDirectory();
    writeFileSync(join(cwd, "file"), "kept");
    const flush = (word: string) => spawnSync("/bin/sh", ["-c", buildFlushCommand(word)], { cwd }).status === 0;
    expect([flush("file"), flush("."), flush("missing")]).toEqual([true, true, false]);
    expect([readdirSync(cwd), readFileSync(join(cwd, "file"), "utf8")]).toEqual([["file"], "kept"]);
  });

  it("end on a relative path, without calling it absent", () => {
    const script = `${pathIsAbsentShellFunction}; absent "$1"`;
    const run = (path: string) => spawnSync("/bin/sh", ["-c", script, "sh", path], { timeout: 20_000 }).status;
    expect([run("EnvironmentFile=/etc/missing"), run("/missing/file")]).toEqual([1, 0]);
  });

  it.each([
    ["zookeeper-3.4.14.jar", "bin/zkServer.sh", ["zookeeper/single-voter-unsupported"]],
    ["lib/zookeeper-3.4.5-cdh5.16.2.jar", "lib/*", ["zookeeper/single-voter-unsupported"]],
    ["lib/zookeeper-3.4.13.jar", "lib/zookeeper.jar", ["zookeeper/single-voter-unsupported"]],
    ["lib/zookeeper-3.9.3.jar", "bin/zkServer.sh", []],
    ["other.jar", "other.jar", ["zookeeper/warning.single-voter-unchecked"]],
  ])("tell from %s whether a stopped ZooKeeper started by %s can vote alone", (jar, named, codes) => {
    const home = createDirectory();
    for (const folder of ["bin", "lib"]) mkdirSync(join(home, folder));
    for (const file of [jar, "bin/zkServer.sh", "zoo.cfg"]) writeFileSync(join(home, file), "");
    symlinkSync(join(home, jar), join(home, "lib/zookeeper.jar"));
    const control = `plain:${JSON.stringify(["java", "-cp", `/etc:${home}/${named}`])} /`;
    const server = {
      member: "z1",
      reachability: { state: "reachable" },
      liveness: { kind: "value", value: { kind: "not-running" } },
      memberConfig: { settings: { control, account: "zookeeper", configFile: `${home}/zoo.cfg` } },
    };
    const lookUp = (_node, { ask }) => {
      const [program, ...args] = ask.command.argv;
      return { kind: "value", value: spawnSync(program, args, { encoding: "utf8" }).stdout };
    };
    const { blockers = [], warnings = [] } = checkSingleVoter(server, lookUp);
    expect([...blockers, ...warnings].map(({ code }) => code)).toEqual(codes);
  });
});

it.each([
  ["3.4.23", false, "3.5.22"],
  ["3.5.22", false, undefined],
  ["3.5.22", true, "3.5.25"],
  ["3.6.0", false, "3.6.1"],
  ["3.6.5", true, "3.6.6"],
  ["3.7.0", true, undefined],
])("a forced start of etcd %s (with learners: %s) names the fixed release %s", (version, hasLearners, fixed) => {
  expect(listForcedStartFaults("e1", version, hasLearners)[0]?.facts["fixed"]).toBe(fixed);
});
