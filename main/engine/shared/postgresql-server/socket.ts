import type { Message } from "../../../../contract/i18n/message";
import type { DialTarget } from "../../../ssh/access";
import { quoteShellArgs } from "../../../ssh/quote";

/**
 * Builds the target for a server's Unix socket on the host. The socket is opened as `peerAccount`, or as the SSH
 * account if that is empty.
 */
export function buildSocketTarget(directory: string, port: number, peerAccount: string): DialTarget {
  const path = `${directory}/.s.PGSQL.${port}`;
  if (peerAccount === "") return { kind: "socket", path };
  // The first line of the socket's lock file is the postmaster's process ID.
  const locate = `pid=; read -r pid <${quoteShellArgs([`${path}.lock`])}; [ -z "$pid" ] || [ ! -e "/proc/$pid" ] || echo /`;
  return { kind: "socket", path, relay: { runAs: peerAccount, locate } };
}

/**
 * Builds the target for the socket of a server in a container. The server's PID changes at each start, so it is found
 * by its data directory on the host.
 */
export function buildContainerSocketTarget(directory: string, port: number, hostDataDirectory: string): DialTarget {
  const locate = `for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"; case $name in postgres|postmaster) ;; *) continue ;; esac
 [ "$p/cwd" -ef ${quoteShellArgs([hostDataDirectory])} ] && { echo "$p/root"; break; }
done`;
  return { kind: "socket", path: `${directory}/.s.PGSQL.${port}`, relay: { runAs: "root", locate } };
}

/** Returns true if the host is reachable but the SSH account cannot open a shell as another account. */
export function isAccountRefused({ code }: Message): boolean {
  return /^ssh\/(sudo-|channel-refused)/.test(code);
}
