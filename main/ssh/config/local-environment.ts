// Where OpenSSH looks for its files and its agent on this computer, and how paths may be written there.
import { posix, win32 } from "node:path";

/** The properties of the local computer that ssh_config can refer to. */
export interface LocalEnvironment {
  readonly homeDirectory: string;
  readonly user: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** The default is the platform of this process. */
  readonly platform?: NodeJS.Platform;
}

function isWindows({ platform = process.platform }: LocalEnvironment): boolean {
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

/** Node would take these names for ordinary files on Windows, and create them. */
export function isWindowsNullDevice(path: string, desktop: LocalEnvironment): boolean {
  return isWindows(desktop) && /^(?:(?:[\\/]{1,2}\.[\\/])?nul:?|\/dev\/null)$/i.test(path);
}

/** Windows does not set `SSH_AUTH_SOCK`; its OpenSSH agent always listens on the same named pipe. */
export function getDefaultAgent(desktop: LocalEnvironment): string | null {
  const named = desktop.environment.SSH_AUTH_SOCK ?? "";
  if (named !== "") return named;
  return isWindows(desktop) ? "\\\\.\\pipe\\openssh-ssh-agent" : null;
}

/** Restores the prefix of a named pipe, because ssh_config reads `\\` as one backslash. */
export function normaliseAgentPath(path: string, desktop: LocalEnvironment): string {
  return isWindows(desktop) ? path.replace(/^[\\/]{1,2}\.[\\/]pipe[\\/]/i, "\\\\.\\pipe\\") : path;
}

/** Notepad and PowerShell write a byte order mark, and PowerShell's `>` writes UTF-16. Elsewhere ssh rejects both. */
export function decodeConfigText(bytes: Buffer, desktop: LocalEnvironment): string {
  if (!isWindows(desktop)) return bytes.toString("utf8");
  return bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf16le" : "utf8").replace(/^\uFEFF/, "");
}
