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

/** Where the host has a file of the server; null for a file in a container that is on no volume. */
export function findHostPath({ settings }: PostgresqlSite, path: string): string | null {
  return hostPath(controlOf(settings.control), path);
}

/** The data directory on the host. If a container keeps it on no volume, discovery has refused that server. */
export function findHostDirectory(site: PostgresqlSite): string {
  return findHostPath(site, site.settings.dataDirectory) ?? "/nonexistent";
}

/** The host account that may change the data directory. A container's user need not exist on the host. */
export function findHostAccount(site: PostgresqlSite): string {
  const container = findContainer(controlOf(site.settings.control));
  return container === null ? site.settings.account : "root";
}
