import type { Command } from "../../../remote/ssh/access";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import type { ServiceControl } from "./service-control";
import { listProcessIdentifyingArguments } from "./identity";
import { buildReadCommandLineScript } from "./portable-shell";

/**
 * Describes how to stop and start a process that has no service manager: by its command line (`plain`) or with the
 * vendor's scripts (`script`).
 */
export type DirectOrScriptLaunchConfig = Extract<ServiceControl, { kind: "plain" | "script" }>;

export function getStartArguments(control: DirectOrScriptLaunchConfig): Command["argv"] {
  return control.kind === "plain" ? control.argv : control.start;
}

/**
 * How long to watch a newly started foreground process, in tenths of a second. This catches an immediate exit caused by
 * a bad option or a missing file.
 */
const startWatchDeciseconds = "15";

/**
 * A shell snippet that sets `$at` to the account's private state directory in /dev/shm. Each member has the files
 * `.out` (startup output), `.rc` (exit code), `.sid` (session), `.from` (log size before the start) and `.env` (saved environment
 * variables) there.
 */
const locateStateScript = `given=$PATH; PATH=/usr/sbin:/usr/bin:/sbin:/bin; at=/dev/shm/evenkeel.$(id -u)`;
const createStateScript = `${locateStateScript}
mkdir -p -m 700 "$at" && [ -O "$at" ] && [ ! -L "$at" ] || { echo "$at belongs to another account or cannot be created" >&2; exit 1; }
at=$at/$1`;
const printOutput = (filter: string): string => `${filter} "$at.out" 2>/dev/null; from=$(cat "$at.from" 2>/dev/null)
if [ -r "$log" ]; then [ "$(wc -c <"$log")" -gt "\${from:-0}" ] || from=0; tail -c "+$((from + 1))" "$log" | ${filter}; fi`;

/**
 * A shell script that runs the server in a detached session and records its exit code. Output goes to the server's
 * output file; without one, only the first 16 KiB is kept.
 */
const detachedScript = `at=$1 log=$2 given=$3; shift 3; echo $$ >"$at.sid"
run() { (PATH=$given; exec "$@") </dev/null 2>&1; echo $? >"$at.rc"; }
if [ "$log" ]; then run "$@" >>"$log"; else run "$@" | { dd bs=1 count=16384 of="$at.out" 2>/dev/null; cat >/dev/null; }; fi`;

const startScript = `${createStateScript} log=$3 tenths=$4 detached=$7
cd "$2" || exit; rm -f "$at.rc" "$at.out" "$at.from"; [ ! -r "$log" ] || wc -c <"$log" >"$at.from"
[ ! -e "$at.env" ] || while IFS= read -r line; do export "$line"; done <"$at.env"
umask "$5"; [ -z "$6" ] || ulimit -Sn "$6" || echo "The limit of open files stays at $(ulimit -Sn)."
shift 7; setsid /bin/sh -c "$detached" sh "$at" "\${tenths:+$log}" "$given" "$@" </dev/null >/dev/null 2>&1 &
while [ ! -s "$at.rc" ] && [ "$tenths" != 0 ]; do sleep 0.1; tenths=\${tenths:+$((tenths - 1))}; done
code=$(cat "$at.rc" 2>/dev/null); [ "\${code:-0}" != 0 ] || exit 0
sleep 0.2; ${printOutput("head -c 4096")}; exit "$code"`;

/**
 * Returns the base name of the files in /dev/shm that hold a server's startup output and exit code. A short FNV-1a hash
 * is enough, because the name must be unique only among one account's servers.
 */
function getStateFileName(control: DirectOrScriptLaunchConfig): string {
  let hash = 0x811c9dc5;
  for (const character of [control.workingDirectory, ...getStartArguments(control)].join("\0"))
    hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 0x01000193);
  return (hash >>> 0).toString(16);
}

function buildScriptCommand(
  control: DirectOrScriptLaunchConfig,
  account: string,
  script: string,
  ...words: readonly string[]
): Command {
  const { environment = {} } = control;
  const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  const shell = ["/bin/sh", "-c", script, "sh", getStateFileName(control), ...words] as const;
  if (variables.length === 0) return { argv: shell, runAs: account };
  // Clear the inherited environment (`env -i`) only if the environment saved from the server is complete. A missing
  // PATH shows that it is not: the server overwrote its environment in memory when it set its process title.
  return { argv: ["env", ...("PATH" in environment ? ["-i"] : []), ...variables, ...shell], runAs: account };
}

/**
 * A server must not inherit the locale and time zone of Evenkeel's commands. They would change its logs and its local
 * time, and discovery would then take them for the server's own.
 */
export function unsetOwnLocale(script: string, serverVariables: readonly string[]): string {
  const inherited = ["LANG", "LC_ALL", "TZ"].filter((name) => !serverVariables.includes(name));
  return inherited.length === 0 ? script : `unset ${inherited.join(" ")}; ${script}`;
}

/**
 * Builds the command that starts the process detached from the SSH session. If the process fails immediately, the
 * command prints its first output and fails too.
 */
export function buildLaunchCommand(control: DirectOrScriptLaunchConfig, account: string): Command {
  const { workingDirectory, outputFile = "", umask = "022", maxOpenFiles } = control;
  const tenths = control.kind === "plain" || control.foreground ? startWatchDeciseconds : "";
  const options = [workingDirectory, outputFile, tenths, umask, String(maxOpenFiles ?? "")];
  const script = unsetOwnLocale(startScript, Object.keys(control.environment ?? {}));
  return buildScriptCommand(control, account, script, ...options, detachedScript, ...getStartArguments(control));
}

/**
 * A shell snippet that saves the environment variables named in `$3` from process `$2` on the host, so that the next
 * start can reuse their values.
 */
const saveVariablesScript = `${createStateScript}
(umask 077; tr '\\n\\0' ' \\n' <"/proc/$2/environ" | grep -E "^($3)=" >"$at.new"; mv "$at.new" "$at.env") || exit; PATH=$given`;

/**
 * Builds the command that stops a process with its stop script, or with SIGTERM if it has none. If the `kill` parameter
 * is given (for a hung process), that command is used instead.
 */
export function buildTerminateCommand(
  control: DirectOrScriptLaunchConfig,
  account: string,
  pid: number,
  kill?: Command["argv"],
): Command {
  const vendor = kill === undefined && control.kind === "script" ? control.stop : null;
  const argv = kill ?? vendor ?? ["kill", "-TERM", String(pid)];
  const withheld = pid === 0 ? [] : (control.withheld ?? []);
  if (vendor === null && withheld.length === 0) return { argv, runAs: account };
  // Run the stop command through a shell, so that `kill` resolves to the shell builtin. Minimal hosts have no `kill`
  // executable.
  const run = `${vendor === null ? "" : 'cd "$4" || exit; '}shift 4; "$@"`;
  const script = withheld.length === 0 ? run : `${saveVariablesScript}\n${run}`;
  const launchContext = vendor === null ? { ...control, environment: {} } : control;
  return buildScriptCommand(
    launchContext,
    account,
    script,
    String(pid),
    withheld.join("|"),
    control.workingDirectory,
    ...argv,
  );
}

const checkScript = `${locateStateScript}
[ -w /dev/shm ] && { [ ! -e "$at" ] || [ -O "$at" ]; } || echo "unwritable $at"
[ ! -s "$at/$1.env" ] || echo saved
[ "$4" = 0 ] || { echo "cwd $(readlink "/proc/$4/cwd")"; sed -En 's/^(0:|[0-9]+:name=systemd):/cgroup /p' "/proc/$4/cgroup"; }
[ "$4" = 0 ] || [ -r "/proc/$4/environ" ] || [ ! -e "/proc/$4" ] || echo "owner $(stat -c %U "/proc/$4")"
[ -z "$3" ] || [ -w "$3" ] || { [ ! -e "$3" ] && [ -w "\${3%/*}/" ]; } || echo "unwritable $3"
cd "$2" 2>/dev/null || { echo "directory $2"; echo checked; exit; }
for program in "$5" "$6"; do [ "$program" ] || continue
 found=$(PATH=$given; command -v "$program") && [ -f "$found" ] && [ -x "$found" ] || echo "program $program"
done
shift 6; for file; do [ -r "$file" ] || echo "file $file"; done; echo checked`;

/**
 * Builds a read-only command that checks, as the server's account, that the programs, directories and files needed to
 * start the server are accessible.
 */
export function buildStartPrerequisitesCommand(
  control: DirectOrScriptLaunchConfig,
  account: string,
  pid: number,
): Command {
  const [program, ...words] = getStartArguments(control);
  const stopProgram = control.kind === "script" ? (control.stop?.[0] ?? "") : "";
  const configurations = words.flatMap(
    (word) => /^(?:--?config(?:[-_]file)?=)?([^-=:][^=:]*\.(?:conf|cfg|ya?ml|properties))$/.exec(word)?.[1] ?? [],
  );
  // Choose the configuration files to check for readability. If a script starts the server, skip file names that have
  // no directory, because the script may look for them outside the working directory.
  const named = configurations.filter((path) => control.kind === "plain" || path.includes("/"));
  const files = [...new Set([...(control.files ?? []), ...named])];
  const options = [control.workingDirectory, control.outputFile ?? "", String(pid), program, stopProgram];
  return buildScriptCommand(control, account, checkScript, ...options, ...files);
}

/**
 * A script that the start has left running in its session is still starting the server. hbase-daemon.sh returns after a
 * second, while bin/hbase first runs other JVMs. The fields are state, parent, group and session.
 */
const exitIfInSession = `read -r stat <"$p/stat"; stat=\${stat##*) }; case $stat in Z*) continue;; esac
   stat=\${stat#* * * }; [ "\${stat%% *}" != "$session" ] || exit 0`;

/**
 * Builds a command that checks whether a server that Evenkeel just started has exited. If so, the command prints
 * `failed`, followed by the server's startup output.
 */
export function buildStartupFailureCheckCommand(control: DirectOrScriptLaunchConfig, account: string): Command {
  const fragments = listProcessIdentifyingArguments({
    ...control,
    ...(control.kind === "plain" && { match: control.match ?? [] }),
  });
  const matches = fragments
    .map((text) => `case $line in *${quoteShellArgs([text])}*) ;; *) continue;; esac; `)
    .join("");
  const script = `${locateStateScript}/$1 log=$2
code=$(cat "$at.rc" 2>/dev/null) || exit 0
if [ "$code" = 0 ]; then [ "$3" ] || exit 0
 session=$(cat "$at.sid" 2>/dev/null)
 for p in /proc/[0-9]*; do [ -O "$p" ] && read -r line <"$p/comm" || continue
  case $line in bash|*.sh) ${exitIfInSession};; esac; [ "$line" = "$3" ] || continue
  ${buildReadCommandLineScript("$p")}; [ "$line" ] || continue; ${matches}exit 0
 done 2>/dev/null
fi
echo failed; ${printOutput("tail -c 262144")}`;
  const words = [control.outputFile ?? "", control.processName ?? ""];
  return buildScriptCommand({ ...control, environment: {} }, account, script, ...words);
}
