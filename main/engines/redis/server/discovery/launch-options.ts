import { resolveHostPath } from "../../../shared/paths";
/**
 * The Redis settings that must be the same after a restart, with their default values. They determine the server's
 * port, data files, memory limit and cluster mode.
 */
const launchSettingDefaults: Readonly<Record<string, readonly string[]>> = {
  port: ["6379"],
  bind: ["", "* -::*"],
  "protected-mode": ["yes"],
  daemonize: ["no"],
  logfile: [""],
  dbfilename: ["dump.rdb"],
  appendonly: ["no"],
  appendfilename: ["appendonly.aof"],
  maxmemory: ["0"],
  "maxmemory-policy": ["noeviction"],
  "cluster-enabled": ["no"],
  "cluster-config-file": ["nodes.conf"],
  "cluster-node-timeout": ["15000"],
  "tls-port": ["0"],
};

export const redisLaunchSettingNames = Object.keys(launchSettingDefaults);

interface LaunchEvidence {
  readonly configFile: string;
  readonly saved: ReadonlyMap<string, string>;
  /** The current value of each setting, from CONFIG GET. A value is null if the server does not return it. */
  readonly running: ReadonlyMap<string, string | null>;
  readonly dataDirectory: string;
  readonly requiresPassword: boolean;
}

type Launch =
  | { readonly options: readonly string[]; readonly workingDirectory: string }
  /**
   * The result if the server's start command cannot be rebuilt. `missing` names the running settings that are not in
   * the configuration file and cannot be passed on the command line.
   */
  | { readonly missing: readonly string[] };

/**
 * Rebuilds the command-line options and working directory of a manually started server by comparing its running
 * settings with its configuration file.
 */
export function reconstructRedisStartOptions(evidence: LaunchEvidence): Launch {
  const { saved, running, dataDirectory, requiresPassword } = evidence;
  const differing = redisLaunchSettingNames.filter((name) =>
    differsFromSaved(name, saved.get(name), running.get(name) ?? null),
  );
  const savesPassword = ["client-login", "aclfile", "user"].some((name) => (saved.get(name) ?? "") !== "");
  const missing = [
    ...(requiresPassword && !savesPassword ? ["requirepass"] : []),
    ...differing.filter((name) => name === "tls-port"),
    ...(dataDirectory === "" ? ["dir"] : []),
  ];
  if (missing.length > 0) return { missing };
  const options = differing.flatMap((name) => {
    const value = running.get(name) ?? "";
    return [`--${name}`, ...(name === "bind" ? value.split(" ") : [value])];
  });
  const workingDirectory = findStartDirectory(evidence);
  return workingDirectory === null
    ? { options: [...options, "--dir", dataDirectory], workingDirectory: resolveHostPath(evidence.configFile, "..") }
    : { options, workingDirectory };
}

function differsFromSaved(name: string, saved: string | undefined, running: string | null): boolean {
  // Ignore three cases. A setting whose running value is unknown cannot be compared. A `maxmemory` in the file may have
  // units, so it cannot be compared as text. And `appendonly no` must not become a start option, because the server
  // would then disregard an AOF that is enabled later.
  if (running === null || (name === "maxmemory" && saved !== undefined) || (name === "appendonly" && running === "no"))
    return false;
  const expected = saved === undefined ? (launchSettingDefaults[name] ?? []) : [saved];
  return !expected.some((value) => value.replace(/\s+/g, " ").toLowerCase() === running.toLowerCase());
}

/**
 * Finds the directory from which the server must be started so that a relative `dir` setting resolves to its data
 * directory. Returns null if none is found.
 */
function findStartDirectory({ configFile, saved, dataDirectory }: LaunchEvidence): string | null {
  const dir = saved.get("dir") ?? ".";
  const depth = dir.split("/").filter((part) => part !== "" && part !== ".").length;
  const candidates = [
    resolveHostPath(configFile, ".."),
    dataDirectory,
    resolveHostPath(dataDirectory, "../".repeat(depth)),
  ];
  return candidates.find((start) => resolveHostPath(start, dir) === resolveHostPath(dataDirectory, ".")) ?? null;
}
