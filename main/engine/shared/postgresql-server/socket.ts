import type { Sentence } from "../../../../contract/i18n/message";
import type { DialTarget } from "../../../ssh/access";
import { quote } from "../../../ssh/quote";

/** A server's Unix socket on the host, opened as `peerAccount`, or as the login if that is empty. */
export function buildSocketTarget(directory: string, port: number, peerAccount: string): DialTarget {
  const path = `${directory}/.s.PGSQL.${port}`;
  if (peerAccount === "") return { kind: "socket", path };
  // The first line of the socket's lock file is the postmaster's process ID.
  const locate = `pid=; read -r pid <${quote([`${path}.lock`])}; [ -z "$pid" ] || [ ! -e "/proc/$pid" ] || echo /`;
  return { kind: "socket", path, relay: { runAs: peerAccount, locate } };
}

/** The socket of a server in a container. Its process ID changes at each start, so it is found by its data directory on the host. */
export function buildContainerSocketTarget(directory: string, port: number, hostDataDirectory: string): DialTarget {
  const locate = `for p in /proc/[0-9]*; do name=; read -r name <"$p/comm"; case $name in postgres|postmaster) ;; *) continue ;; esac
 [ "$p/cwd" -ef ${quote([hostDataDirectory])} ] && { echo "$p/root"; break; }
done`;
  return { kind: "socket", path: `${directory}/.s.PGSQL.${port}`, relay: { runAs: "root", locate } };
}

/** The host works, but the login cannot get a shell as another account. */
export function isAccountRefused({ code }: Sentence): boolean {
  return /^ssh\/(sudo-|channel-refused)/.test(code);
}
