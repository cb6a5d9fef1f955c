import { loadScript } from "../script";

/** Defines the shell functions `ek_find_tree` and `ek_end_tree`. */
export const processTreeFunctions = loadScript(new URL("./process-tree.sh", import.meta.url));

/** Identifies a shell process. A PID can be reused, so it is combined with the start time and the node's boot ID. */
export interface ShellProcess {
  readonly bootId: string;
  readonly pid: number;
  /** The process start time, in clock ticks since boot. */
  readonly startTicks: number;
}

/**
 * Builds a script that prints the node's boot ID and the shell's /proc/self/stat line, which together identify the
 * shell process. It uses only shell builtins. It prints nothing if /proc is missing or belongs to another PID
 * namespace.
 */
export function buildPrintShellPidScript(mark: string): string {
  const read =
    'read -r ek_boot </proc/sys/kernel/random/boot_id && read -r ek_self </proc/self/stat && [ "${ek_self%% *}" = $$ ]';
  return `{ ${read}; } 2>/dev/null && printf '\\n%s=%s %s\\n' ${mark} "$ek_boot" "$ek_self"\n`;
}

/**
 * Parses the process identity from a shell's output. Returns null if it is missing or incomplete. For example:
 * ```
 * 5f0c…=0f1c2d3e-… 4711 (sh) S 4710 4711 4711 0 -1 4194560 118 0 0 0 0 0 0 0 20 0 1 0 8812345 2510848 …
 * ```
 */
export function parseShellProcessInfo(text: string, mark: string): ShellProcess | null {
  const at = text.indexOf(`\n${mark}=`);
  const found =
    at < 0 ? null : /^([0-9a-f-]{36}) (\d+) \(.*\) \S (?:\S+ ){18}(\d+) .*\n/.exec(text.slice(at + mark.length + 2));
  return found === null ? null : { bootId: found[1] ?? "", pid: Number(found[2]), startTicks: Number(found[3]) };
}

/**
 * Builds a script of builtins that kills the given shell with its children and prints `ended`. It prints `gone` if the
 * PID no longer exists or has been reused.
 */
export function buildKillScript({ bootId, pid, startTicks }: ShellProcess): string {
  return (
    `${processTreeFunctions}\nek_boot= ek_self=\n` +
    `{ read -r ek_boot </proc/sys/kernel/random/boot_id && read -r ek_self </proc/${pid}/stat; } 2>/dev/null\n` +
    // Split the part of the /proc/PID/stat line that follows the process name in parentheses. The first field is then
    // the process state, and the twentieth is the start time.
    "set -f; set -- ${ek_self##*) }; set +f\n" +
    `if [ "$ek_boot \${20-}" = "${bootId} ${startTicks}" ]; then ek_tree=${pid}; ek_find_tree\n` +
    `kill -KILL ${pid} && { kill -KILL $ek_found 2>/dev/null; echo ended; }; else echo gone; fi\n`
  );
}
