import type { HostSshClient } from "../access";
import type { ResolvedLogin } from "./resolved-login";

/**
 * The chain of SSH logins to a node, such as `ops@bastion:22 > root@10.0.0.5:22`. The whole chain identifies the node,
 * because the same private address behind two bastions is two different servers.
 */
export interface SshRoute {
  readonly way: string;
  /** True if the route comes from an open connection. Otherwise it is the route that the next connection would use. */
  readonly isOpen: boolean;
}

/**
 * Returns a node's route. An open connection takes precedence over the current config, because commands are sent over
 * that connection.
 */
export async function getNodeRoute(node: HostSshClient, resolve: () => Promise<ResolvedLogin>): Promise<SshRoute> {
  const open = node.login();
  return { way: formatSshRoute(open ?? (await resolve())), isOpen: open !== null };
}

export function formatSshRoute(login: ResolvedLogin): string {
  return [...login.jumps, login].map(({ user, hostName, port }) => `${user}@${hostName}:${port}`).join(" > ");
}
