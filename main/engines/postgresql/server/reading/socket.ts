import type { DialTarget } from "../../../../remote/ssh/access";
import { quoteShellArgs } from "../../../../remote/ssh/quote";

/**
 * Builds the connection target for a PostgreSQL server's Unix socket. The socket is opened as the OS account
 * `peerAccount`, or as the SSH account if that is empty.
 */
export function buildSocketTarget(directory: string, port: number, peerAccount: string): DialTarget {
  const path = `${directory}/.s.PGSQL.${port}`;
  if (peerAccount === "") return { kind: "socket", path };
  // A shell snippet that prints the root directory under which the socket path is resolved: `/` if the postmaster is
  // running, and nothing otherwise. The postmaster's PID is the first line of the socket's lock file.
  const locate = `pid=; read -r pid <${quoteShellArgs([`${path}.lock`])}; [ -z "$pid" ] || [ ! -e "/proc/$pid" ] || echo /`;
  return { kind: "socket", path, relay: { runAs: peerAccount, locate } };
}

/**
 * Builds the connection target for the Unix socket of a server in a container, which is reached through
 * /proc/<pid>/root. The process is found by its data directory, because its PID changes at each start.
 */
export function buildContainerSocketTarget(directory: string, port: number, hostDataDirectory: string): DialTarget {
  const locate = `for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"; case $name in postgres|postmaster) ;; *) continue ;; esac
 [ "$p/cwd" -ef ${quoteShellArgs([hostDataDirectory])} ] && { echo "$p/root"; break; }
done`;
  return { kind: "socket", path: `${directory}/.s.PGSQL.${port}`, relay: { runAs: "root", locate } };
}
