import type { Command } from "../../../remote/ssh/access";
import { buildHostOrContainerCommand, mapPathToHost } from "../../shared/control/container";
import { parseServiceControl } from "../../shared/control/service-control";
import { isInContainer, type MysqlSettings } from "../settings";

/**
 * The names of Evenkeel's files in a data directory. InnoDB recreates `ibtmp1` at every start and keeps nothing in
 * it, so a directory of that name stops every version from starting, as any account, without touching its data. The
 * server does not look for tablespaces in a directory whose name starts with a dot.
 */
export const fileNames = { fence: "ibtmp1", login: "evenkeel-replication-login", copy: ".evenkeel-new" } as const;

/** Returns the path on the host. A container's data directory may be on no volume, and then has none. */
export function findHostPath({ control }: MysqlSettings, path: string): string | null {
  return mapPathToHost(parseServiceControl(control), path);
}

export function getHostDataDirectory(settings: MysqlSettings): string {
  return findHostPath(settings, settings.dataDirectory.replace(/\/$/, "")) || "/nonexistent";
}

/** A container's user may not exist on the host. */
export function getDataAccount(settings: MysqlSettings): string {
  return isInContainer(settings) ? "root" : settings.account;
}

/** Builds a command that runs a script on the host, with the data directory as `$1`. */
export function buildDataDirectoryCommand(
  settings: MysqlSettings,
  script: string,
  ...args: readonly string[]
): Command {
  return {
    argv: ["/bin/sh", "-c", script, "sh", getHostDataDirectory(settings), ...args],
    runAs: getDataAccount(settings),
  };
}

/** Defines `pick`, which finds a program by its MariaDB or its MySQL name. The installation's own programs come first. */
export const programPreamble = `base=$1; shift; PATH=$base/bin:$base/sbin:$base/libexec:$base/scripts:$PATH:/usr/sbin:/usr/libexec
pick() { for name; do [ ! -x "$base/bin/$name" ] || { echo "$base/bin/$name"; return; }; done; command -v "$1" || command -v "$2"; }`;

/** Builds a command that runs a script where the server's programs are: on its host, or in its container. */
export function buildProgramCommand(
  settings: MysqlSettings,
  serverState: "running" | "stopped",
  script: string,
  args: readonly string[],
): Command {
  const argv = buildProgramArgv(settings, script, args);
  return buildHostOrContainerCommand(parseServiceControl(settings.control), settings.account, argv, serverState);
}

export function buildProgramArgv(
  { baseDirectory }: MysqlSettings,
  script: string,
  args: readonly string[],
): Command["argv"] {
  return ["/bin/sh", "-c", `${programPreamble}\n${script}`, "sh", baseDirectory.replace(/\/$/, "") || "/usr", ...args];
}
