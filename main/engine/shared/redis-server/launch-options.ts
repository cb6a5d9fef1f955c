/** The settings that decide which server starts, which data it loads and who can reach it, with their default values. */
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

export const checkedDirectives = Object.keys(launchSettingDefaults);

interface LaunchEvidence {
  readonly configFile: string;
  readonly saved: ReadonlyMap<string, string>;
  /** The running values. A value is null if CONFIG GET does not return it. */
  readonly running: ReadonlyMap<string, string | null>;
  readonly dataDirectory: string;
  readonly requiresPassword: boolean;
}

type Launch =
  | { readonly options: readonly string[]; readonly workingDirectory: string }
  /** Settings that the file lacks and that cannot be passed as options. */
  | { readonly missing: readonly string[] };

/** Finds the directory and the options with which the configuration file starts the same server again. */
export function reconstructLaunch(evidence: LaunchEvidence): Launch {
  const { saved, running, dataDirectory, requiresPassword } = evidence;
  const differing = checkedDirectives.filter((name) =>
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
    ? { options: [...options, "--dir", dataDirectory], workingDirectory: resolvePath(evidence.configFile, "..") }
    : { options, workingDirectory };
}

function differsFromSaved(name: string, saved: string | undefined, running: string | null): boolean {
  // Skip a saved maxmemory, because the file writes sizes with units. Skip "appendonly no", because that option would
  // make the server ignore an AOF that is enabled later.
  if (running === null || (name === "maxmemory" && saved !== undefined) || (name === "appendonly" && running === "no"))
    return false;
  const expected = saved === undefined ? (launchSettingDefaults[name] ?? []) : [saved];
  return !expected.some((value) => value.replace(/\s+/g, " ").toLowerCase() === running.toLowerCase());
}

/**
 * Redis changes to `dir` while it reads the file, so a relative `dir` depends on the start directory. Returns null if
 * no candidate resolves to the data directory.
 */
function findStartDirectory({ configFile, saved, dataDirectory }: LaunchEvidence): string | null {
  const dir = saved.get("dir") ?? ".";
  const depth = dir.split("/").filter((part) => part !== "" && part !== ".").length;
  const candidates = [resolvePath(configFile, ".."), dataDirectory, resolvePath(dataDirectory, "../".repeat(depth))];
  return candidates.find((start) => resolvePath(start, dir) === resolvePath(dataDirectory, ".")) ?? null;
}

function resolvePath(base: string, path: string): string {
  const parts: string[] = [];
  for (const part of (path.startsWith("/") ? path : `${base}/${path}`).split("/"))
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  return `/${parts.join("/")}`;
}
