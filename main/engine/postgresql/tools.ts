import type { Command } from "../../ssh/access";
import { findContainer, mapPathToHost, buildToolCommand } from "../shared/control/container";
import { parseServiceControl } from "../shared/service-control";
import type { PostgresqlMemberConfig } from "./settings";

export function isInContainer({ settings }: PostgresqlMemberConfig): boolean {
  return findContainer(parseServiceControl(settings.control)) !== null;
}

/** Runs a program as the server's account, in its container if it has one. Paths are as the server sees them. */
export function buildServerCommand(
  { settings }: PostgresqlMemberConfig,
  argv: Command["argv"],
  state: "running" | "stopped",
): Command {
  return buildToolCommand(parseServiceControl(settings.control), settings.account, argv, state);
}

/**
 * Converts a path as the server sees it to the path on the host. Returns null for a container file that is not on a
 * volume.
 */
export function findHostPath({ settings }: PostgresqlMemberConfig, path: string): string | null {
  return mapPathToHost(parseServiceControl(settings.control), path);
}

/**
 * Returns the data directory's path on the host. Discovery rejects containers whose data directory is not on a volume.
 */
export function findHostDataDirectory(memberConfig: PostgresqlMemberConfig): string {
  return findHostPath(memberConfig, memberConfig.settings.dataDirectory) ?? "/nonexistent";
}

/** The host account that may change the data directory. A container's user need not exist on the host. */
export function findHostAccount(memberConfig: PostgresqlMemberConfig): string {
  const container = findContainer(parseServiceControl(memberConfig.settings.control));
  return container === null ? memberConfig.settings.account : "root";
}
