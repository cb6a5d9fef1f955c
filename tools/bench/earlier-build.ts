// Builds an earlier commit, so that a benchmark can run it beside this checkout.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { builtCli } from "./built-cli";

export interface Build {
  readonly name: string;
  readonly cliPath: string;
}

export const currentBuild: Build = { name: "this build", cliPath: builtCli };

/** The earlier commit uses this checkout's packages, so that only Evenkeel's own code differs. */
export function ensureEarlierBuild(revision: string): Build {
  const commit = resolveCommit(revision);
  const directory = resolve(".cache", `build-${commit}`);
  const build = { name: commit, cliPath: join(directory, builtCli) };
  if (existsSync(build.cliPath)) return build;
  console.log(`Building ${commit}; this is done once.`);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const archive = execFileSync("git", ["archive", commit], { maxBuffer: Infinity });
  execFileSync("tar", ["--extract", "--directory", directory], { input: archive });
  symlinkSync(resolve("node_modules"), join(directory, "node_modules"));
  execFileSync("npm", ["run", "build"], { cwd: directory, stdio: ["ignore", "ignore", "inherit"] });
  return build;
}

function resolveCommit(revision: string): string {
  try {
    const args = ["rev-parse", "--verify", "--quiet", "--short=8", "--end-of-options", `${revision}^{commit}`];
    return execFileSync("git", args, { encoding: "utf8" }).trim();
  } catch (error) {
    throw new Error(`--against takes a commit of this repository, and "${revision}" is none`, { cause: error });
  }
}
