import type { MysqlCall, MysqlLogin } from "../../remote/probe/probe";
import type { DialTarget } from "../../remote/ssh/access";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { visitTableScript } from "../../remote/ssh/visit-table";
import type { MemberConfig, SettingFields } from "../api/member";
import { findContainer } from "../shared/control/container";
import { buildForEachProcessScript, type ProcessMatcher } from "../shared/process/process-liveness";
import { parseServiceControl } from "../shared/control/service-control";
import { getTlsOptions, tlsSettings } from "../shared/network/tls";

/**
 * The settings of one server. Discovery fills them in. All paths are as the server sees them, which is inside its
 * container if it has one.
 */
export const mysqlSettings = {
  /** The address and port to connect to from the server's own host, unless `socket` is set. */
  host: { kind: "text", default: "127.0.0.1" },
  port: { kind: "number", default: 3306 },
  /** The address and port at which the other servers reach this one. */
  peerHost: { kind: "text", default: null },
  peerPort: { kind: "number", default: 3306 },
  /** The other addresses and names of the server, separated by spaces. */
  otherAddresses: { kind: "text", default: "" },
  /** The path of the Unix socket. Empty to connect over TCP. */
  socket: { kind: "text", default: "" },
  /** The OS account that opens the socket, for `unix_socket` or `auth_socket`. Empty to use the SSH account. */
  peerAccount: { kind: "text", default: "" },
  user: { kind: "text", default: "root" },
  /** If set, Evenkeel does not first try to log in without a password, which the server would count as a failure. */
  usesPassword: { kind: "flag", default: false },
  /** The OS account that the server runs as; root for a container. */
  account: { kind: "text", default: "mysql" },
  control: { kind: "text", default: "" },
  /** `mysqld` or `mariadbd`, as in /proc/<pid>/comm. */
  processName: { kind: "text", default: "mysqld" },
  /** The installation directory, whose `bin` has the client programs. */
  baseDirectory: { kind: "text", default: "" },
  dataDirectory: { kind: "text", default: "" },
  /** The option files that the server looks for at startup, in order and separated by colons. Some may not exist. */
  optionFiles: { kind: "text", default: "" },
  /** The options of the server's command line that `bootOptions` needs, separated by spaces. They contain no secrets. */
  launchOptions: { kind: "text", default: "" },
  /** The OS account that reads the server's files through sudo. Empty to use the SSH account. */
  fileAccount: { kind: "text", default: "" },
  logFile: { kind: "text", default: "" },
  /** `group` or `galera` if discovery found the server in such a cluster. It applies while the server cannot be read. */
  clustering: { kind: "text", default: "" },
  /** Keeps a replica from being promoted, such as one for backups or in another data centre. */
  neverPromote: { kind: "flag", default: false },
  ...tlsSettings,
} as const satisfies SettingFields;

export type MysqlMemberConfig = MemberConfig<typeof mysqlSettings>;
export type MysqlSettings = MysqlMemberConfig["settings"];

export function getProcessMatcher({ processName, control }: MysqlSettings): ProcessMatcher {
  return { name: processName, words: [], control };
}

export function isInContainer({ control }: MysqlSettings): boolean {
  return findContainer(parseServiceControl(control)) !== null;
}

function chooseConnectionTarget(settings: MysqlSettings): DialTarget {
  const { socket: path, host, port, peerAccount } = settings;
  if (path === "") return { kind: "tcp", host, port };
  const locate = (root: string): string =>
    buildForEachProcessScript(getProcessMatcher(settings), `echo ${root}; break`);
  if (isInContainer(settings)) return { kind: "socket", path, relay: { runAs: "root", locate: locate('"$p/root"') } };
  if (peerAccount === "") return { kind: "socket", path };
  // A killed server leaves its socket behind, and each poll would start a relay for nothing. The kernel's table lists
  // only the sockets that are in use, and `hidepid` does not hide it.
  const isListening = `${visitTableScript}
ek_socket() { [ $# -gt 7 ] && shift 7 && [ "$*" = ${quoteShellArgs([path])} ] || return 0; ek_root=/; return 1; }
ek_root=; for _ in 1 2; do [ "$ek_root" ] || ek_table /proc/self/net/unix ek_socket; done; echo "$ek_root"`;
  return { kind: "socket", path, relay: { runAs: peerAccount, locate: isListening } };
}

export function buildMysqlLogin(settings: MysqlSettings): MysqlLogin {
  const tls = getTlsOptions(settings);
  return {
    target: chooseConnectionTarget(settings),
    user: settings.user,
    ...(settings.usesPassword && { password: "required" }),
    ...(tls !== null && { tls }),
  };
}

/**
 * Builds the call for a recovery step. It has a connection of its own, so that a statement that waits for a lock does
 * not hold up the polls, and so that the `prelude`, such as `SET SESSION sql_log_bin = 0`, affects nothing else.
 */
export function buildSqlStepCall(
  { settings }: MysqlMemberConfig,
  statement: string,
  prelude: readonly string[] = [],
): MysqlCall {
  const login = buildMysqlLogin(settings);
  return { kind: "mysql", login, statement, endsSession: true, ...(prelude.length > 0 && { prelude }) };
}
