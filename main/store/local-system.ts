// What each operating system can tell about this computer and its processes, so that a stale lock can be recognised.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { uptime } from "node:os";
import { win32 } from "node:path";

/** Each reader returns null if the system does not tell. */
export interface LocalSystem {
  readonly platform: NodeJS.Platform;
  readMachineId(): string | null;
  readBootId(): string | null;
  readUptimeSeconds(): number;
  /** Linux only: the process's start in clock ticks since boot. Also null if it has exited or is a zombie. */
  readStartTicks(pid: number): string | null;
  /** The time at which the process was created. Starts a program, which takes up to a second on Windows. */
  queryStartMs(pid: number): number | null;
}

export function createLocalSystem(platform: NodeJS.Platform): LocalSystem {
  const isLinux = platform === "linux";
  let machineId: string | null = null;
  return {
    platform,
    readMachineId: () =>
      platform === "darwin" ? (machineId ??= queryMacHardwareId()) : isLinux ? readSystemdId() : null,
    readBootId: () => (isLinux ? (readFileOrNull("/proc/sys/kernel/random/boot_id")?.trim() ?? null) : null),
    readUptimeSeconds: uptime,
    readStartTicks: (pid) => (isLinux ? readStartTicks(pid) : null),
    queryStartMs: platform === "win32" ? queryWindowsStartMs : queryUnixStartMs,
  };
}

export function readFileOrNull(path: string): string | null {
  try {
    return readFileSync(path, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return null;
    throw error;
  }
}

/** An image that has never booted contains `uninitialized` instead of an ID. */
function readSystemdId(): string | null {
  return /^[0-9a-f]{32}$/.exec(readFileOrNull("/etc/machine-id")?.trim() ?? "")?.[0] ?? null;
}

/**
 * ```
 * 4711 (node) S 1 4711 4711 0 -1 4194304 … 8835217 …
 * ```
 */
function readStartTicks(pid: number): string | null {
  const text = readFileOrNull(`/proc/${pid}/stat`);
  if (text === null) return null;
  const [state, ...rest] = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return state === "Z" || state === "X" ? null : (rest[18] ?? null);
}

/**
 * ```
 *       "IOPlatformUUID" = "564D1E2A-77C1-4B0E-9F3A-0C5D8E7B6A41"
 * ```
 */
function queryMacHardwareId(): string | null {
  const output = readOutput("/usr/sbin/ioreg", ["-rd1", "-c", "IOPlatformExpertDevice"]);
  return /"IOPlatformUUID" = "([0-9A-F-]{36})"/.exec(output)?.[1] ?? null;
}

/**
 * ```
 * Sat Dec  5 08:41:07 2026
 * ```
 */
function queryUnixStartMs(pid: number): number | null {
  const output = readOutput("/bin/ps", ["-o", "lstart=", "-p", String(pid)], { LC_ALL: "C", TZ: "UTC0" });
  return /^\w{3} \w{3} +\d+ [\d:]{8} \d{4}$/.test(output) ? Date.parse(`${output} UTC`) : null;
}

/**
 * `Get-Process` may not read the start of a system process, which often has the PID after a reboot. CIM may.
 * ```
 * 2026-12-05T08:41:07.1234567Z
 * ```
 */
function queryWindowsStartMs(pid: number): number | null {
  const script = [
    `$start = (Get-Process -Id ${pid}).StartTime`,
    `if (-not $start) { $start = (Get-CimInstance Win32_Process -Filter 'ProcessId=${pid}').CreationDate }`,
    "$start.ToUniversalTime().ToString('o')",
  ].join("; ");
  const program = win32.join(process.env.SystemRoot ?? "C:\\Windows", "System32/WindowsPowerShell/v1.0/powershell.exe");
  const output = readOutput(program, ["-NoProfile", "-NonInteractive", "-Command", script]);
  return /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(output) ? Date.parse(output) : null;
}

/** Returns an empty string if the program is missing or fails. The caller then leaves the lock alone. */
function readOutput(program: string, args: readonly string[], env = process.env): string {
  const { status, stdout } = spawnSync(program, args, { env, encoding: "utf8", timeout: 10_000, windowsHide: true });
  return status === 0 ? stdout.trim() : "";
}
