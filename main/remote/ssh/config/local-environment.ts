// This module finds OpenSSH's files and agent on this computer, whose locations depend on the operating system.
import { posix, win32 } from "node:path";

/** The properties of the local computer that ssh_config can refer to. */
export interface LocalEnvironment {
  readonly homeDirectory: string;
  readonly user: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The operating system whose path conventions apply. Defaults to `process.platform`. */
  readonly platform?: NodeJS.Platform;
}

export function isWindows({ platform = process.platform }: LocalEnvironment): boolean {
  return platform === "win32";
}

function getProgramData({ environment }: LocalEnvironment): string {
  return environment.ProgramData ?? "C:\\ProgramData";
}

/** Returns the path of a system-wide file such as `ssh_config` or `ssh_known_hosts`. */
export function getSystemSshPath(name: string, desktop: LocalEnvironment): string {
  return isWindows(desktop) ? win32.join(getProgramData(desktop), "ssh", name) : posix.join("/etc/ssh", name);
}

/** Expands a leading `~`, and on Windows also OpenSSH's `__PROGRAMDATA__`. */
export function expandHome(path: string, desktop: LocalEnvironment): string {
  if (!isWindows(desktop)) return /^~(?:\/|$)/.test(path) ? posix.join(desktop.homeDirectory, path.slice(1)) : path;
  if (/^~(?:[\\/]|$)/.test(path)) return win32.join(desktop.homeDirectory, path.slice(1));
  const [, belowProgramData] = /^__PROGRAMDATA__([\\/].*)$/i.exec(path) ?? [];
  return belowProgramData === undefined ? path : win32.join(getProgramData(desktop), belowProgramData);
}

/**
 * Returns true if a path means the null device on Windows, such as `NUL` or `/dev/null`. Node would otherwise create an
 * ordinary file with that name.
 */
export function isWindowsNullDevice(path: string, desktop: LocalEnvironment): boolean {
  return isWindows(desktop) && /^(?:(?:[\\/]{1,2}\.[\\/])?nul:?|\/dev\/null)$/i.test(path);
}

/**
 * Returns the default SSH agent socket: `SSH_AUTH_SOCK` if it is set, or else OpenSSH's fixed named pipe on Windows.
 */
export function getDefaultAgentSocket(desktop: LocalEnvironment): string | null {
  const named = desktop.environment.SSH_AUTH_SOCK ?? "";
  if (named !== "") return named;
  return isWindows(desktop) ? "\\\\.\\pipe\\openssh-ssh-agent" : null;
}

/**
 * Restores the `\\.\pipe\` prefix of a Windows agent path, because ssh_config parsing turns `\\` into a single
 * backslash.
 */
export function normaliseAgentPath(path: string, desktop: LocalEnvironment): string {
  return isWindows(desktop) ? path.replace(/^[\\/]{1,2}\.[\\/]pipe[\\/]/i, "\\\\.\\pipe\\") : path;
}
