import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir, userInfo } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  buildRedisConfigScanCommand,
  parseRedisConfigScan,
} from "../../../../main/engines/redis/server/reading/config-file";
import { reconstructRedisStartOptions } from "../../../../main/engines/redis/server/discovery/launch-options";
import { ValueUnavailableError } from "../../../../main/remote/probe/probe";

function readConfig(files) {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-redis-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const [name, text] of Object.entries<string>(files)) writeFileSync(join(directory, name), text);
  const [program, ...words] = buildRedisConfigScanCommand(join(directory, "redis.conf"), directory, ["user"]);
  return execFileSync(program, words, { encoding: "utf8" });
}

describe("a configuration file", () => {
  it("is read with its includes, and no password leaves the host", () => {
    const output = readConfig({
      "redis.conf":
        'replicaof old 1\r\n  REQUIREPASS "hunter 2"\nuser app on >hunter2\ninclude *.inc\n# slaveof comment 1\n',
      "role.inc": "SlaveOf '10.0.0.1' 6379\nmasterauth hunter2\ndbfilename \"my dump.rdb\"",
      "my dump.rdb": "REDIS",
    });
    expect(output).not.toContain("hunter");
    const { directives, roleFiles, owners, dataFiles } = parseRedisConfigScan(output);
    expect(Object.fromEntries(directives)).toMatchObject({ replicaof: "10.0.0.1 6379", "master-login": "set" });
    expect(roleFiles.map((file) => owners.get(file))).toEqual([userInfo().username, userInfo().username]);
    expect(dataFiles).toMatchObject({ snapshot: { ageSeconds: expect.any(Number) }, appendOnly: null });
  });

  it.each(["missing.conf", "redis.conf"])("counts as unreadable if it includes %s", (name) => {
    expect(() => parseRedisConfigScan(readConfig({ "redis.conf": `include ${name}\n` }))).toThrow(
      ValueUnavailableError,
    );
  });
});

describe("the start command of a manually started server", () => {
  const reconstruct = (saved, running = {}, requiresPassword = false) =>
    reconstructRedisStartOptions({
      configFile: "/etc/redis.conf",
      saved: new Map(Object.entries(saved)),
      running: new Map(Object.entries(running)),
      dataDirectory: "/srv/7001/data",
      requiresPassword,
    });

  it.each([
    ["./", "/srv/7001/data", []],
    ["./data", "/srv/7001", []],
    ["/srv/7001/data/", "/etc", []],
    ["/var/lib/redis", "/etc", ["--dir", "/srv/7001/data"]],
  ])("uses the same data directory with dir %s", (dir, workingDirectory, options) => {
    expect(reconstruct({ dir })).toEqual({ workingDirectory, options });
  });

  it("repeats the options that differ from the file", () => {
    expect(reconstruct({ port: "6379" }, { port: "7001", "cluster-enabled": "yes", daemonize: "no" })).toMatchObject({
      options: ["--port", "7001", "--cluster-enabled", "yes"],
    });
  });

  it("is refused if the password came from an option", () => {
    expect(reconstruct({}, {}, true)).toEqual({ missing: ["requirepass"] });
  });
});
