import type { Command } from "../../ssh/access";
import { findContainer, hostPath, toolCommand } from "../shared/control/container";
import { controlOf } from "../shared/service-control";
import type { PostgresqlSite } from "./settings";

export function isInContainer({ settings }: PostgresqlSite): boolean {
  return findContainer(controlOf(settings.control)) !== null;
}

/** Runs a program as the server's account, in its container if it has one. Paths are as the server sees them. */
export function buildTool({ settings }: PostgresqlSite, argv: Command["argv"], state: "running" | "stopped"): Command {
  return toolCommand(controlOf(settings.control), settings.account, argv, state);
}

/**
 * Converts a path as the server sees it to the path on the host. Returns null for a container file that is not on a
 * volume.
 */
export function findHostPath({ settings }: PostgresqlSite, path: string): string | null {
  return hostPath(controlOf(settings.control), path);
}

/**
 * Returns the data directory's path on the host. Discovery rejects containers whose data directory is not on a volume.
 */
export function findHostDirectory(site: PostgresqlSite): string {
  return findHostPath(site, site.settings.dataDirectory) ?? "/nonexistent";
}

/** The host account that may change the data directory. A container's user need not exist on the host. */
export function findHostAccount(site: PostgresqlSite): string {
  const container = findContainer(controlOf(site.settings.control));
  return container === null ? site.settings.account : "root";
}
