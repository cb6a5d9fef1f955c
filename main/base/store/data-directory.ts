import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { posix, win32 } from "node:path";

export interface LocalUserEnvironment {
  readonly platform: NodeJS.Platform;
  readonly homeDirectory: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/**
 * If any of these files exists, the data directory is in use. They are created when a cluster or host is saved, not
 * when the app is merely opened.
 */
const savedHostFiles = ["state.sqlite", "inventory.json", "inventory.json.bak", "hosts.json"];

/**
 * Returns the default data directory for the app and the CLI: the operating system's application data folder. On
 * Windows and macOS, the legacy location under `~/.config` is returned if it is the only one that contains saved hosts.
 */
export function findDataDirectory(
  account: LocalUserEnvironment = { platform: process.platform, homeDirectory: homedir(), environment: process.env },
  exists: (path: string) => boolean = existsSync,
): string {
  const { platform, homeDirectory, environment } = account;
  const paths = platform === "win32" ? win32 : posix;
  const locate = (variable: string | undefined, ...belowHome: string[]): string =>
    paths.join(
      variable === undefined || variable === "" ? paths.join(homeDirectory, ...belowHome) : variable,
      "Evenkeel",
    );
  const xdg = locate(environment.XDG_CONFIG_HOME, ".config");
  if (platform !== "win32" && platform !== "darwin") return xdg;
  const defaultDirectory =
    platform === "win32"
      ? locate(environment.APPDATA, "AppData", "Roaming")
      : locate(undefined, "Library", "Application Support");
  const isInUse = (directory: string): boolean => savedHostFiles.some((name) => exists(paths.join(directory, name)));
  return [defaultDirectory, xdg].find(isInUse) ?? defaultDirectory;
}
