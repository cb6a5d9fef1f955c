// Installs the two clients that `evenkeel mcp` is tested with. They stay out of package.json, because only one test needs them.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { buildNpmCommand } from "./package-command.mjs";

const inspectorVersion = "1.0.5";
const pythonSdkVersion = "2.4.1";

/** Returns the path of the Inspector's command line. */
export function ensureInspector(): string {
  const name = "@modelcontextprotocol/inspector-cli";
  const directory = installOnce(`mcp-inspector-${inspectorVersion}`, (prefix) =>
    buildNpmCommand(["install", "--prefix", prefix, "--ignore-scripts", `${name}@${inspectorVersion}`]),
  );
  return join(directory, "node_modules", name, "build/cli.js");
}

/** Returns the directory for `PYTHONPATH`. */
export function ensurePythonSdk(): string {
  return installOnce(`mcp-python-${pythonSdkVersion}`, (target) => [
    "python3",
    [
      "-m",
      "pip",
      "install",
      "--no-compile",
      "--no-warn-conflicts",
      "--only-binary=:all:",
      "--target",
      target,
      `mcp==${pythonSdkVersion}`,
    ],
  ]);
}

function installOnce(name: string, buildCommand: (directory: string) => [file: string, args: string[]]): string {
  const directory = resolve(".cache", name);
  const marker = join(directory, "installed");
  if (existsSync(marker)) return directory;
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  execFileSync(...buildCommand(directory), { stdio: ["ignore", "ignore", "inherit"] });
  writeFileSync(marker, "");
  return directory;
}
