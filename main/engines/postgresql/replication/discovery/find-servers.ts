import type { Message } from "../../../../../contract/i18n/message";
import type { HostSshClient } from "../../../../remote/ssh/access";
import type { DiscoveryContext } from "../../../api/discovery";
import { isAccountSwitchRefused } from "../../../shared/control/host-access";

/**
 * A shell script that lists the running PostgreSQL servers on a host. A process is a postmaster if its PID matches the
 * postmaster.pid file in its working directory. For a container, the script compares the PID in the inner namespace,
 * which is the last value on the NSpid line. The table of sockets is read twice, because the kernel can skip a line if
 * another socket is closed meanwhile.
 */
const findServersScript = `
for p in /proc/[0-9]*; do
 name=; read -r name <"$p/comm" || continue
 case $name in postgres|postmaster) ;; *) continue ;; esac
 line=; read -r line <"$p/cmdline"; case $line in ""|"postgres: "*) continue ;; esac
 inner=\${p#/proc/}; while read -r key ids; do [ "$key" != NSpid: ] || inner=\${ids##*[!0-9]}; done <"$p/status"
 if [ ! -r "$p/cwd/postmaster.pid" ]; then
  if [ "$inner" = "\${p#/proc/}" ]; then echo "closed $(stat -c %U "$p")"; else echo "closed root"; fi; continue
 fi
 read -r owner <"$p/cwd/postmaster.pid"
 [ "$owner" = "$inner" ] || [ "$owner" = "\${p#/proc/}" ] || continue
 echo "server \${p#/proc/}"; echo "exe $(readlink "$p/exe")"; echo "account $(stat -c %U "$p")"; echo "output $(readlink "$p/fd/1")"
 [ ! -e "$p/cwd/patroni.dynamic.json" ] || echo patroni
 while read -r line; do echo "pidfile $line"; done <"$p/cwd/postmaster.pid"
done 2>/dev/null
[ -r /proc/1/comm ] || [ ! -e /proc/self/stat ] || echo hidden
cat /proc/self/net/unix /proc/self/net/unix | while read -r _ _ _ flags _ _ _ path; do
 case $flags:$path in 00010000:/*/.s.PGSQL.*) echo "socket $(stat -c %U "$path" 2>/dev/null || echo postgres) $path" ;; esac
done | sort -u`.trim();

export interface DiscoveredPostgresServer {
  readonly pid: number;
  readonly dataDirectory: string;
  readonly port: number;
  readonly socketDirectory: string;
  readonly listenAddress: string;
  readonly binDirectory: string;
  readonly account: string;
  readonly logFile: string;
  /** True if the data directory contains patroni.dynamic.json. */
  readonly isManagedByPatroni: boolean;
}

export interface DiscoveredPostgresSocket {
  readonly owner: string;
  readonly directory: string;
  readonly port: number;
}

interface HostScan {
  readonly servers: readonly DiscoveredPostgresServer[];
  /**
   * The OS accounts of the servers whose files were unreadable. The host is scanned again as each of these accounts,
   * through sudo.
   */
  readonly neededAccounts: readonly string[];
  /** The listening PostgreSQL Unix sockets. Every account can see them, even if `hidepid` hides the processes. */
  readonly sockets: readonly DiscoveredPostgresSocket[];
}

/**
 * Parses the servers and sockets in the output of `findServersScript`, for example:
 * ```
 * server 57
 * exe /usr/lib/postgresql/15/bin/postgres
 * account postgres
 * output /var/log/postgresql/postgresql-15-main.log
 * pidfile 57
 * pidfile /var/lib/postgresql/15/main
 * pidfile 1795496961
 * pidfile 5432
 * pidfile /var/run/postgresql
 * pidfile *
 * closed orders
 * socket postgres /var/run/postgresql/.s.PGSQL.5432
 * ```
 */
function parseScan(text: string): HostScan {
  const lines = text.split("\n");
  const servers = text.split(/^(?=server \d+$)/m).flatMap((block): readonly DiscoveredPostgresServer[] => {
    const own = block.split("\n");
    const listValues = (word: string): readonly string[] =>
      own.filter((line) => line.startsWith(`${word} `) || line === word).map((line) => line.slice(word.length + 1));
    const [, dataDirectory = "", , port = "", socketDirectory = "", listenAddress = ""] = listValues("pidfile");
    const [program = ""] = listValues("exe");
    if (dataDirectory === "" || !/^\d+$/.test(port) || program === "") return [];
    const [output = ""] = listValues("output");
    return [
      {
        pid: Number(listValues("server")[0]),
        dataDirectory,
        port: Number(port),
        socketDirectory,
        listenAddress,
        binDirectory: program.replace(/\/[^/]*$/, ""),
        account: listValues("account")[0] ?? "postgres",
        // Use the postmaster's stdout as the log file only if it is a regular file, and not a pipe, socket or device.
        logFile: output.startsWith("/") && !output.startsWith("/dev/") ? output : "",
        isManagedByPatroni: own.includes("patroni"),
      },
    ];
  });
  const sockets = [...text.matchAll(/^socket (\S+) (.*)\/\.s\.PGSQL\.(\d+)$/gm)].map(
    ([, owner = "", directory = "", port]) => ({ owner, directory, port: Number(port) }),
  );
  const closed = lines.flatMap((line) => /^closed (\S+)$/.exec(line)?.[1] ?? []);
  const hidden = lines.includes("hidden")
    ? sockets.filter(({ port }) => !servers.some((one) => one.port === port))
    : [];
  return { servers, sockets, neededAccounts: [...new Set([...closed, ...hidden.map(({ owner }) => owner)])] };
}

export interface PostgresHostScanResult {
  /**
   * The servers found on the host. `fileAccount` is the OS account that could read a server's files, or empty for the
   * SSH account.
   */
  readonly servers: readonly (DiscoveredPostgresServer & { readonly fileAccount: string })[];
  /** Sockets of servers whose files could not be read, one for each port. */
  readonly closedSockets: readonly DiscoveredPostgresSocket[];
  /** The accounts that sudo refused to switch to, with the reason. */
  readonly refusals: readonly { readonly account: string; readonly reason: Message }[];
}

const limits = { deadlineMs: 15_000, maxBytes: 1 << 20 };

/** Scans the host as the SSH account, and then through sudo as the owner of each server that was unreadable. */
export async function findServers(access: HostSshClient, context: DiscoveryContext): Promise<PostgresHostScanResult> {
  const first = parseScan((await access.run({ argv: ["/bin/sh", "-c", findServersScript] }, limits)).stdout);
  const servers = new Map(first.servers.map((server) => [server.pid, { ...server, fileAccount: "" }]));
  const accounts = new Set(first.neededAccounts);
  // Scan again as root if the host runs a PostgreSQL container that the first scan missed. When /proc is mounted with
  // `hidepid`, an unprivileged account sees neither the container's process nor its socket.
  if (
    (await context.processes()).some(
      ({ name, pid, container }) => isPostgresProcessName(name) && container != null && !servers.has(pid),
    )
  )
    accounts.add("root");
  const refusals: PostgresHostScanResult["refusals"][number][] = [];
  // Try root last, so that each server is read with the least privilege necessary.
  for (const runAs of [...accounts].sort((one, other) => Number(one === "root") - Number(other === "root")))
    try {
      const scan = parseScan((await access.read(findServersScript, { ...limits, runAs })).stdout);
      for (const server of scan.servers)
        if (!servers.has(server.pid)) servers.set(server.pid, { ...server, fileAccount: isRoot(access) ? "" : runAs });
    } catch (error) {
      const reason = context.describeReason(error);
      if (!isAccountSwitchRefused(reason)) throw error;
      refusals.push({ account: runAs, reason });
    }
  const found = [...servers.values()];
  const closed = first.sockets.filter(
    ({ port, owner }) => refusals.some(({ account }) => account === owner) && !found.some((one) => one.port === port),
  );
  return { servers: found, closedSockets: [...new Map(closed.map((one) => [one.port, one])).values()], refusals };
}

export function isPostgresProcessName(processName: string): boolean {
  return processName === "postgres" || processName === "postmaster";
}

function isRoot(access: HostSshClient): boolean {
  const state = access.state();
  return state.state === "ready" && state.isRoot;
}
