import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { Companion, KnownPrograms } from "../../api/programs";
import { buildReadCommandLineScript } from "./portable-shell";

/** One process on a host, with only the fields that any account can read. */
export interface ProcessRow {
  readonly pid: number;
  readonly parentPid: number;
  /** True for a server's declared companion, such as a PostgreSQL backend or a JVM that only launches the server. */
  readonly isWorker: boolean;
  readonly hasServerName: boolean;
  readonly cgroup: string;
  readonly name: string;
}

function buildCompanionTest(companions: readonly Companion[]): string {
  const allNames = new Set(companions.flatMap(({ names }) => names));
  const patterns = companions.flatMap(({ names, words }) =>
    names.flatMap((name) => words.map((word) => `${name}/*${quoteShellArgs([word])}*`)),
  );
  return `case $name in ${[...allNames].join("|")}) ${buildReadCommandLineScript("$p")}
  case $name/$line in ${patterns.join("|")}) role=worker;; esac;;
 esac`;
}

/**
 * Builds a shell script that prints one row per process, using only builtins. It prints `hidden` if /proc is mounted with
 * `hidepid`. The cgroup comes from the `name=systemd` hierarchy if there is one, otherwise from the unified hierarchy.
 * It leaves in `child_workers` the /proc paths of the workers that a server has started, of which there may be thousands.
 */
export function buildProcessTableScript({ companions }: KnownPrograms): string {
  return `[ -r /proc/1/stat ] || echo hidden
child_workers=
for p in /proc/[0-9]*; do
 line=; read -r line <"$p/stat" || continue
 name=\${line#*\\(}; name=\${name%\\)*}; line=\${line##*\\) }
 case $line in [ZX]*) continue;; esac
 line=\${line#* }; parent=\${line%% *} role=- group=
 ${buildCompanionTest(companions)}
 [ $role = worker ] && read -r line <"/proc/$parent/comm" && [ "$line" = "$name" ] && child_workers="$child_workers $p "
 while read -r line; do case $line in *:name=systemd:/?*) group=\${line#*:*:}; break;; 0::*) group=\${line#0::};; esac; done <"$p/cgroup"
 printf 'row\\t%s\\t%s\\t%s\\t%s\\t%s\\n' "\${p#/proc/}" "$parent" "$role" "$group" "$name"
done 2>/dev/null`;
}

/** Parses tab-separated lines such as `row 214 1 - /system.slice/etcd.service etcd`. */
export function parseProcessTable(text: string, { serverNames }: KnownPrograms): readonly ProcessRow[] {
  return text.split("\n").flatMap((line) => {
    const [word, pid, parentPid, role, cgroup = "", name = ""] = line.split("\t");
    if (word !== "row") return [];
    const kind = { isWorker: role === "worker", hasServerName: serverNames.includes(name) };
    return [{ pid: Number(pid), parentPid: Number(parentPid), ...kind, cgroup, name }];
  });
}

export function listUnitProcesses(table: readonly ProcessRow[], unit: string, uid?: number): readonly ProcessRow[] {
  return table.filter(({ cgroup }) => {
    const owner = /\/user@(\d+)\.service\//.exec(cgroup)?.[1];
    return `${cgroup}/`.includes(`/${unit}/`) && owner === uid?.toString();
  });
}

/** Lists a process's parent, grandparent and so on. */
export function listAncestors(table: readonly ProcessRow[], pid: number): readonly ProcessRow[] {
  const ancestors: ProcessRow[] = [];
  let row = table.find((one) => one.pid === pid);
  while (row !== undefined) {
    const { parentPid } = row;
    row = table.find((one) => one.pid === parentPid && !ancestors.includes(one));
    if (row !== undefined) ancestors.push(row);
  }
  return ancestors;
}

/** Lists a process and its descendants. */
export function listProcessTree(table: readonly ProcessRow[], pid: number): readonly ProcessRow[] {
  const family = new Set(table.filter((row) => row.pid === pid));
  for (const parent of family) for (const row of table) if (row.parentPid === parent.pid) family.add(row);
  return [...family];
}

const wrapperPattern =
  /^(sh|bash|dash|ash|su|sudo|runuser|tini|docker-init|dumb-init|catatonit|jsvc|.*\.sh|\(sd-pam\))$/;
const logWriterPattern = /^(tee|cat|tail|logger|rotatelogs|cronolog|svlogd|multilog|systemd-cat|ts)$/;

/**
 * Lists the unrelated processes that would also be killed by stopping the server's unit or container. If `serverPid` is
 * 0 (unknown), the first process that is not a wrapper script is taken to be the server.
 */
export function findOtherProcessesInUnit(
  group: readonly ProcessRow[],
  mainPid: number,
  serverPid: number,
): readonly ProcessRow[] {
  const candidates = mainPid > 0 ? listProcessTree(group, mainPid) : group;
  const server =
    group.find(({ pid }) => pid === serverPid) ??
    candidates.find(({ name, isWorker }) => !isWorker && !wrapperPattern.test(name) && !logWriterPattern.test(name));
  if (server === undefined) return [];
  const own = new Set([...listAncestors(group, server.pid), ...listProcessTree(group, server.pid)]);
  // If the server is Patroni, count the PostgreSQL processes as its own. They are not in its process tree, because
  // Patroni detaches the postmaster.
  if (/^(patroni|python)/.test(server.name))
    for (const { pid, name } of group)
      if (/^post(gres|master)$/.test(name)) for (const row of listProcessTree(group, pid)) own.add(row);
  // Returns true if the process in `row` is a second server with the same name that happens to be the parent or child
  // of `server`. For example, a script that runs `server-a & exec server-b` makes server-a a child of server-b.
  const isSecondServer = (row: ProcessRow): boolean =>
    row.name === server.name &&
    row.hasServerName &&
    !row.isWorker &&
    (row.parentPid === server.pid || row.pid === server.parentPid);
  return group.filter(
    (row) =>
      isSecondServer(row) ||
      !(own.has(row) || row.isWorker || logWriterPattern.test(row.name) || wrapperPattern.test(row.name)),
  );
}

/**
 * Like `findOtherProcessesInUnit`, for a systemd unit with the given properties. It leaves out the unit's control
 * process, which runs one of the unit's own commands, such as the `pg_ctlcluster` of a start or a reload.
 */
export function findUnitBystanders(
  group: readonly ProcessRow[],
  properties: ReadonlyMap<string, string> | undefined,
  serverPid: number,
): readonly ProcessRow[] {
  const commands = listProcessTree(group, Number(properties?.get("ControlPID")));
  const serverName = group.find(({ pid }) => pid === serverPid)?.name;
  // A start script that has not exited yet may have launched a second server, which will outlive the script.
  return findOtherProcessesInUnit(group, Number(properties?.get("MainPID") ?? 0), serverPid).filter(
    (row) => !commands.includes(row) || row.name === serverName,
  );
}

/** Formats processes for a message: `redis-server (412), sleep (415)`. */
export function formatProcessList(rows: readonly ProcessRow[]): string {
  const named = rows.slice(0, 5).map(({ name, pid }) => `${name} (${pid})`);
  return [...named, ...(rows.length > 5 ? ["…"] : [])].join(", ");
}
