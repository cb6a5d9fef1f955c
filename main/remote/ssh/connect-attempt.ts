import type { Message } from "../../../contract/i18n/message";
import type { SshConnectionPool } from "./access";
import { SshError } from "./ssh-error";

/**
 * The result of an SSH connection attempt: `ready` if connected, `silent` if the host is unreachable, `booting` if it
 * is up but sshd does not listen yet, and `refused` if sshd responded but the login failed.
 */
export type HostConnectResult =
  | { readonly kind: "ready" | "silent" | "booting" }
  | { readonly kind: "refused"; readonly reason: Message };

export const networkErrors: readonly SshError["kind"][] = [
  "unresolvable",
  "unreachable",
  "silent",
  "link-lost",
  "lost-to-peers",
  "deadline",
  "closed",
];

/** Tries to connect to a host over SSH immediately, ignoring the reconnect backoff. */
export async function tryConnectToHost(access: SshConnectionPool, node: string): Promise<HostConnectResult> {
  const host = access.node(node);
  if (host.state().state === "broken") access.awaitReturn(node);
  try {
    await host.ready();
    return { kind: "ready" };
  } catch (error) {
    if (!(error instanceof SshError)) throw error;
    if (error.kind === "connection-refused") return { kind: "booting" };
    return networkErrors.includes(error.kind) ? { kind: "silent" } : { kind: "refused", reason: error.sentence };
  }
}
