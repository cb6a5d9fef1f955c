import { passwordWords, shortPasswordWord, tokenWords } from "../../../contract/logic/secret-words";
import { redactNamedSecrets } from "../../../contract/logic/redact";
import {
  buildProcessTableScript,
  parseProcessTable,
  type ProcessRow,
} from "../../engines/shared/control/process-table";
import type { KnownPrograms } from "../../engines/api/programs";
import { getKnownPrograms } from "../../engines/registry";

/** Environment variables to ignore, because they describe a login session or a service manager and not the server. */
const sessionNames =
  "_|PWD|OLDPWD|SHLVL|TERM|MAIL|LS_COLORS|PS1|STY|WINDOW|TMUX*|DISPLAY|MOTD_SHOWN|SSH_*|SUDO_*|XDG_*|DBUS_*|LESS*|HIST*|SYSTEMD_*|INVOCATION_ID|JOURNAL_STREAM|NOTIFY_SOCKET";
/**
 * Environment variables that servers are known to read. The listing script prints values only for these; for all
 * others, it prints only the name.
 */
const listServerNames = ({ variables }: KnownPrograms): string =>
  ["PATH|HOME|USER|LOGNAME|SHELL|LANG|LANGUAGE|LC_*|TZ|TMPDIR|LD_*|MALLOC_*|KRB5*", ...variables].join("|");
const secretEndings = [...passwordWords, ...tokenWords];
const secretNames = [...secretEndings, `_${shortPasswordWord}`, "_pw", "secret*", "credential*", "_key", "jaas_config"]
  .map((ending) => `*${ending.toUpperCase()}`)
  .join("|");
const secretValues = secretEndings
  .map((word) => `*${word.replace(/./g, (one) => `[${one.toUpperCase()}${one}]`)}=*`)
  .join("|");

/**
 * A shell script that prints the details of the processes whose names match its arguments, with one line per
 * command-line argument. Other processes and a server's workers are skipped, because inspecting a process takes several commands. The
 * supervisord program name is taken from `supervisorctl`, because a process's environment may be unreadable or
 * overwritten by its process title (Redis, PostgreSQL).
 */
export const buildListProcessesScript = (programs: KnownPrograms): string =>
  `
[ -e /proc/self/stat ] || { echo "system $(uname -s)"; exit 0; }
${buildProcessTableScript(programs)}
above() { line=; read -r line <"/proc/$1/stat"; line=\${line##*) }; line=\${line#* }; echo "\${line%% *}"; }
program() { { supervisorctl status || sudo -n supervisorctl status; } | while read -r name _ _ pid _; do
 [ "$pid" = "$1," ] && echo "$name"; done; }
variables() { while IFS= read -r line; do name=\${line%%=*}
 case $name in ''|"$line"|[0-9]*|*[!A-Za-z0-9_]*|${sessionNames}) continue;;
  SUPERVISOR_PROCESS_NAME|SUPERVISOR_GROUP_NAME) printf '%s\\n' "$line"; continue;;
  ETCD_INITIAL_CLUSTER_TOKEN) echo "withheld $name"; continue;;
  ${listServerNames(programs)}) ;; *) echo "withheld $name"; continue;; esac
 case $name in ${secretNames}) echo "required $name"; continue;; esac
 case $line in ${secretValues}|*://*:*@*) echo "required $name";; *) printf 'variable %s\\n' "$line";; esac
done; }
mounts() { while read -r _ _ _ root point options _; do case $root in /|/proc*|/sys*) continue;; esac
 case $point in /proc*|/sys*|/dev*) ;; *) printf 'mount %s %s %s\\n' "\${options%%,*}" "$root" "$point"
  for source in "$root" "$point"; do [ "$source" -ef "$p/root$point" ] && printf 'volume %s %s %s\\n' "\${options%%,*}" "$source" "$point" && break; done;;
 esac; done; }
addresses() { sed -n '/32 host LOCAL/{x;s/.* /address /p;};h' "$1/net/fib_trie" | sort -u; }
{ sed 's/^/own-cgroup /' /proc/self/cgroup; addresses /proc/self | sed 's/^/own-/'; } 2>/dev/null
for p in /proc/[0-9]*; do
 name=; read -r name <"$p/comm" || continue
 wanted=; for one in "$@"; do case $name in $one) wanted=1;; esac; done; [ "$wanted" ] || continue
 case $child_workers in *" $p "*) continue;; esac
 parent=$(above "\${p#/proc/}"); [ "$parent" ] || continue
 echo "process \${p#/proc/} $parent $name"
 kept=\${p#/proc/}; by=$parent; keeper=
 while read -r keeper <"/proc/$by/comm"; do
  case $keeper in runsv|supervisord) break;; esac
  [ "$by" -gt 1 ] || break; kept=$by; by=$(above "$by")
 done
 echo "keeper $keeper"
 case $keeper in
  runsv) echo "directory $(readlink "/proc/$by/cwd" || tr '\\0' '\\n' <"/proc/$by/cmdline" | sed -n 2p)";;
  supervisord) echo "supervised $(program "$kept")";;
 esac
 echo "account $(stat -c %U "$p")"; echo "program $(readlink "$p/exe")"; echo "cwd $(readlink "$p/cwd")"; echo "output $(readlink "$p/fd/1")"
 nested=
 while read -r word one more; do case $word in Umask:|Uid:|Gid:) echo "$word $one";; NSpid:) echo "$word $one $more"; nested=$more;; esac; done <"$p/status"
 while read -r _ word _ one _; do [ "$word" != open ] || echo "open-files $one"; done <"$p/limits"
 while read -r line; do printf 'cgroup %s\\n' "$line"; case $line in *docker*|*libpod*|*kubepods*) nested=1;; esac; done <"$p/cgroup"
 [ -z "$nested" ] || { mounts <"$p/mountinfo"; addresses "$p"; sed 's/^/Uid-map /' "$p/uid_map"; sed 's/^/Gid-map /' "$p/gid_map"; }
 [ ! -e /run/ambari-agent/ambari-agent.pid ] || echo "agent ambari"
 tr '\\n\\0' ' \\n' <"$p/environ" | variables
 tr '\\n\\0' ' \\n' <"$p/cmdline" | sed 's/^/arg /'
done 2>/dev/null
exit 0
`.trim();

/** One process from the listing script's output. Fields that the login user cannot read are empty. */
export interface ListedProcess {
  readonly pid: number;
  readonly parentPid: number;
  readonly name: string;
  readonly argv: readonly [string, ...string[]];
  readonly account: string;
  readonly workingDirectory: string;
  readonly cgroups: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly withheld: readonly string[];
  readonly required: readonly string[];
  readonly namespacePid: number;
  readonly isInContainer: boolean;
  /**
   * The ID of the container in which the process runs. Empty if neither its cgroup nor its mounts contain a container
   * ID.
   */
  readonly containerId: string;
  /** Returns the values of all lines in this process's listing that start with the keyword `word`. */
  all(word: string): readonly string[];
  one(word: string): string;
  readonly lines: readonly string[];
}

export interface ProcessListing {
  /** True if /proc is mounted with `hidepid`, so that the SSH user sees only its own processes. */
  readonly isHidden: boolean;
  /** The name of the operating system if it has no Linux /proc, and otherwise null. */
  readonly systemWithoutProc: string | null;
  readonly table: readonly ProcessRow[];
  readonly hostAddresses: readonly string[];
  readonly processes: readonly ListedProcess[];
}

/**
 * Parses the output of the process listing script. Processes that exited while being read have no arguments and are
 * omitted.
 * ```
 * process 214 1 redis-server
 * keeper systemd
 * account redis
 * cwd /var/lib/redis
 * NSpid: 214
 * cgroup 0::/system.slice/redis-server.service
 * variable LANG=C.UTF-8
 * arg /usr/bin/redis-server 0.0.0.0:6379 [cluster]
 * ```
 */
export function parseProcessListing(text: string): ProcessListing {
  const blocks = text.split(/^(?=process \d+ \d+ )/m);
  const head = blocks[0] ?? "";
  const ownCgroups = head.match(/^own-cgroup .*/gm)?.join("\n") ?? "";
  return {
    isHidden: head.startsWith("hidden\n"),
    systemWithoutProc: /^system (.*)/.exec(head)?.[1] ?? null,
    table: parseProcessTable(head, getKnownPrograms()),
    hostAddresses: head.match(/(?<=^own-address ).*/gm) ?? [],
    processes: blocks.flatMap((block) => parseProcess(block.split("\n"), ownCgroups) ?? []),
  };
}

function parseProcess(lines: readonly string[], ownCgroups: string): ListedProcess | null {
  const head = /^process (\d+) (\d+) (.*)$/.exec(lines[0] ?? "");
  const all = (word: string): readonly string[] =>
    lines.filter((line) => line.startsWith(`${word} `)).map((line) => line.slice(word.length + 1));
  const one = (word: string): string => all(word)[0] ?? "";
  const [program, ...words] = all("arg");
  if (head === null || program === undefined) return null;
  const variables = all("variable").map((line) => ({ line, name: line.slice(0, line.indexOf("=")) }));
  const isSecret = ({ line }: { readonly line: string }): boolean => redactNamedSecrets(line) !== line;
  const required = [...all("required"), ...variables.filter(isSecret).map(({ name }) => name)];
  const pids = one("NSpid:").trim().split(/\s+/);
  // Find the container ID in the process's cgroup path. Ignore the host's own ID, in case the host is itself a
  // container. Also ignore IDs after `conmon-`, because Podman's monitor process runs outside the container.
  const [byCgroup] = (
    all("cgroup")
      .join("\n")
      .match(/(?<!conmon-)\b[0-9a-f]{64}\b/g) ?? []
  )
    .filter((id) => !ownCgroups.includes(id))
    .reverse();
  const isNested = pids.length > 1;
  const byMount = isNested ? /containers\/([0-9a-f]{64})\//.exec(all("mount").join("\n"))?.[1] : undefined;
  return {
    pid: Number(head[1]),
    parentPid: Number(head[2]),
    name: head[3] ?? "",
    argv: [program, ...words],
    account: one("account"),
    workingDirectory: one("cwd"),
    cgroups: all("cgroup"),
    environment: Object.fromEntries(
      variables.filter((variable) => !isSecret(variable)).map(({ line, name }) => [name, line.slice(name.length + 1)]),
    ),
    withheld: [...new Set([...all("withheld"), ...required])].sort(),
    required,
    namespacePid: Number(isNested ? pids.at(-1) : head[1]),
    isInContainer: isNested || byCgroup !== undefined,
    containerId: byCgroup ?? byMount ?? "",
    all,
    one,
    lines,
  };
}
