// Runs conda-forge's Node for Windows under Wine. What it downloads and creates stays in .cache/wine.
import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";

const cache = resolve(".cache/wine");
const node = join(cache, "node/node.exe");
const prefix = join(cache, "prefix");

/**
 * No other variable is inherited, so that the tests cannot use the account's own SSH agent, display or data directory.
 */
const wineEnvironment = {
  PATH: process.env.PATH ?? "",
  HOME: cache,
  LANG: "C.UTF-8",
  NO_COLOR: "1",
  WINEPREFIX: prefix,
  WINEARCH: "win64",
  WINEDEBUG: "-all",
  // Wine would offer to download Mono and Gecko, and would add menu entries.
  WINEDLLOVERRIDES: "mscoree,mshtml=;winemenubuilder.exe=d",
};

export interface WindowsProcess {
  readonly child: ChildProcess;
  /** Returns what the process has written so far, to both outputs. */
  readOutput(): string;
  readonly ended: Promise<{ readonly exitCode: number | null; readonly output: string }>;
}

export interface WindowsAccount {
  /** The profile directory as Linux sees it. */
  readonly home: string;
  /** The same directory as Windows sees it. */
  readonly windowsHome: string;
  /** Starts Node in the profile directory. */
  startNode(args: readonly string[], environment?: Readonly<Record<string, string>>): WindowsProcess;
  /** Kills every process of this Wine prefix and removes the profile. */
  remove(): void;
}

/** Wine shows the Linux root as drive Z. */
export function toWindowsPath(path: string): string {
  return `Z:${resolve(path).replaceAll("/", "\\")}`;
}

export function createWindowsAccount(): WindowsAccount {
  installOnce();
  // Wine's services inherit the output of whichever program starts them, so they are started here and kept running.
  execFileSync("sh", ["-c", "wineserver -p300; wine cmd /c exit"], { env: wineEnvironment, stdio: "ignore" });
  const home = mkdtempSync(join(prefix, "drive_c/users/evenkeel-"));
  const windowsHome = `C:\\users\\${basename(home)}`;
  let started = 0;
  return {
    home,
    windowsHome,
    startNode: (args, environment = {}) => {
      // Under Wine 8 Node cannot write to a Linux pipe, so its output goes to a file.
      started += 1;
      const outputPath = join(home, `output-${started}.txt`);
      const output = openSync(outputPath, "a");
      const preload = toWindowsPath(join(import.meta.dirname, "preload.mjs")).replaceAll("\\", "/");
      const child = spawn("wine", [node, "--import", `file:///${preload}`, ...args], {
        cwd: home,
        stdio: ["ignore", output, output],
        env: { ...wineEnvironment, EVENKEEL_WINE_PROFILE: windowsHome, ...environment },
      });
      closeSync(output);
      const readOutput = (): string => readFileSync(outputPath, "utf8");
      return {
        child,
        readOutput,
        ended: once(child, "exit").then(([exitCode]) => ({ exitCode, output: readOutput() })),
      };
    },
    remove: () => {
      // The first command fails if the server has already exited.
      execFileSync("sh", ["-c", "wineserver -k; wineserver -w"], { env: wineEnvironment });
      rmSync(home, { recursive: true, force: true });
    },
  };
}

function installOnce(): void {
  mkdirSync(cache, { recursive: true });
  if (!existsSync(node))
    execFileSync(
      "micromamba",
      ["create", "-qy", "-p", join(cache, "node"), "--platform", "win-64", "-c", "conda-forge", "nodejs=26"],
      { stdio: "inherit" },
    );
  const marker = join(prefix, "ready");
  if (existsSync(marker)) return;
  execFileSync("wine", ["wineboot", "-i"], { env: wineEnvironment, stdio: "ignore" });
  // Node refuses to start on the Windows 7 that Wine 8 presents by default.
  execFileSync("wine", ["winecfg", "-v", "win10"], { env: wineEnvironment, stdio: "ignore" });
  writeFileSync(marker, "");
}
