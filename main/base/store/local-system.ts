// This module reads the local machine ID, boot ID, uptime and process start times on each operating system. These
// values are used to detect stale lock files.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { uptime } from "node:os";
import { win32 } from "node:path";

/**
 * Platform-specific information about this computer and its processes. A method returns null if the operating system
 * does not provide the value.
 */
export interface LocalSystemInfo {
  readonly platform: NodeJS.Platform;
  readMachineId(): string | null;
  readBootId(): string | null;
  readUptimeSeconds(): number;
  /**
   * Returns a process's start time in clock ticks since boot. Returns null if the process has exited or is a zombie, or
   * the system is not Linux.
   */
  readStartTicks(pid: number): string | null;
  /**
   * Returns a process's start time in Unix milliseconds. This runs an external program, which takes up to a second on
   * Windows.
   */
  queryStartMs(pid: number): number | null;
}

export function createLocalSystemInfo(platform: NodeJS.Platform): LocalSystemInfo {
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

/**
 * Returns the ID in /etc/machine-id, or null if it is missing or invalid. An image that has never booted contains
 * `uninitialized`.
 */
function readSystemdId(): string | null {
  return /^[0-9a-f]{32}$/.exec(readFileOrNull("/etc/machine-id")?.trim() ?? "")?.[0] ?? null;
}

/**
 * Returns a process's start time from field 22 of /proc/PID/stat:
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
 * Returns the Mac's hardware UUID from this line of `ioreg` output:
 * ```
 * "IOPlatformUUID" = "564D1E2A-77C1-4B0E-9F3A-0C5D8E7B6A41"
 * ```
 */
function queryMacHardwareId(): string | null {
  const output = readOutput("/usr/sbin/ioreg", ["-rd1", "-c", "IOPlatformExpertDevice"]);
  return /"IOPlatformUUID" = "([0-9A-F-]{36})"/.exec(output)?.[1] ?? null;
}

/**
 * Returns a process's start time from `ps -o lstart=`, which prints:
 * ```
 * Sat Dec  5 08:41:07 2026
 * ```
 */
function queryUnixStartMs(pid: number): number | null {
  const output = readOutput("/bin/ps", ["-o", "lstart=", "-p", String(pid)], { LC_ALL: "C", TZ: "UTC0" });
  return /^\w{3} \w{3} +\d+ [\d:]{8} \d{4}$/.test(output) ? Date.parse(`${output} UTC`) : null;
}

/**
 * Returns a Windows process's start time through PowerShell. Falls back to CIM, because `Get-Process` cannot read the
 * start time of system processes. The script prints:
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

/** Runs a program and returns its trimmed output, or an empty string if the program is missing or fails. */
function readOutput(program: string, args: readonly string[], env = process.env): string {
  const { status, stdout } = spawnSync(program, args, { env, encoding: "utf8", timeout: 10_000, windowsHide: true });
  return status === 0 ? stdout.trim() : "";
}
