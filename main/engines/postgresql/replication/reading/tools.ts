import type { Command } from "../../../../remote/ssh/access";
import { findContainer, mapPathToHost, buildHostOrContainerCommand } from "../../../shared/control/container";
import { parseServiceControl } from "../../../shared/control/service-control";
import type { PostgresqlMemberConfig } from "../settings";

export function isInContainer({ settings }: PostgresqlMemberConfig): boolean {
  return findContainer(parseServiceControl(settings.control)) !== null;
}

/**
 * Builds a command that runs a program as the server's OS account, inside its container if it has one. For a container,
 * paths must be container paths.
 */
export function buildCommandAsPostgresUser(
  { settings }: PostgresqlMemberConfig,
  argv: Command["argv"],
  state: "running" | "stopped",
): Command {
  return buildHostOrContainerCommand(parseServiceControl(settings.control), settings.account, argv, state);
}

/**
 * Converts a path as the server sees it to the path on the host. Returns null for a container file that is not on a
 * volume.
 */
export function translateContainerPathToHost({ settings }: PostgresqlMemberConfig, path: string): string | null {
  return mapPathToHost(parseServiceControl(settings.control), path);
}

/**
 * Returns the data directory's path on the host. Discovery rejects containers whose data directory is not on a volume.
 */
export function findHostDataDirectory(memberConfig: PostgresqlMemberConfig): string {
  return translateContainerPathToHost(memberConfig, memberConfig.settings.dataDirectory) ?? "/nonexistent";
}

/**
 * Returns the OS account to use for changing the data directory from the host. For a container this is root, because
 * the container's user may not exist on the host.
 */
export function getDataDirectoryOsAccount(memberConfig: PostgresqlMemberConfig): string {
  const container = findContainer(parseServiceControl(memberConfig.settings.control));
  return container === null ? memberConfig.settings.account : "root";
}

/** A shell function that lists the PIDs of the server in `$data`, or only of those with a word in their title. */
export const findServerProcessesFunction = `processes() { for p in /proc/[0-9]*; do [ "$p/cwd" -ef "$data" ] && read -r comm <"$p/comm" || continue
 case $comm in postgres|postmaster) title=; read -r title <"$p/cmdline"; case $title in *\${1:+": $1"}*) echo "\${p#/proc/}" ;; esac ;; esac; done 2>/dev/null; }`;
