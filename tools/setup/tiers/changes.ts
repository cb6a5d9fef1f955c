// Asks Git what changed.
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";

export interface Changes {
  /** Includes uncommitted and deleted files. Null if there is no base, in which case everything counts as changed. */
  readonly paths: readonly string[] | null;
  readonly description: string;
}

interface Base {
  readonly commit: string;
  readonly reason: string;
}

/** A clone does not record which commits were pushed together, so a pause this long is taken to separate two pushes. */
const pauseHours = 12;

export function findChanges(requestedBase: string | undefined, checkout = "."): Changes {
  const base = requestedBase === undefined ? findDefaultBase(checkout) : findRequestedBase(checkout, requestedBase);
  if (base === null) return { paths: null, description: "The history has no base, so everything counts as changed." };
  const paths = [
    ...runGit(checkout, "diff", "--name-only", "--no-renames", "-z", base.commit, "--").split("\0"),
    ...runGit(checkout, "ls-files", "--others", "--exclude-standard", "-z").split("\0"),
  ].filter((path) => path !== "");
  return { paths, description: `Base: ${base.commit.slice(0, 8)}, ${base.reason}. Changed files: ${paths.length}.` };
}

/** Lists the files that Git tracks or would track. Returns null outside a Git checkout. */
export function listProjectFiles(): readonly string[] | null {
  if (!existsSync(".git")) return null;
  return runGit(".", "ls-files", "--cached", "--others", "--exclude-standard", "-z").split("\0").toSorted();
}

function findRequestedBase(checkout: string, name: string): Base {
  return { commit: runGit(checkout, "merge-base", "--end-of-options", name, "HEAD"), reason: "as requested" };
}

function findDefaultBase(checkout: string): Base | null {
  if (!existsSync(join(checkout, ".git"))) return null;
  const history = runGit(checkout, "log", "--first-parent", "--format=%H %ct")
    .split("\n")
    .map((line) => line.split(" "))
    .map(([commit = "", seconds]) => ({ commit, hours: Number(seconds) / 3600 }));
  if (runGit(checkout, "for-each-ref", "refs/remotes/origin/main") !== "") {
    const commit = runGit(checkout, "merge-base", "origin/main", "HEAD");
    // A shallow clone may lack the common ancestor.
    if (commit === "") return null;
    if (commit !== history[0]?.commit) return { commit, reason: "where HEAD leaves origin/main" };
  }
  const last = history.find(({ hours }, index) => (history[index - 1]?.hours ?? hours) - hours >= pauseHours);
  if (last === undefined) return null;
  return { commit: last.commit, reason: `the last commit before a pause of ${pauseHours} hours or more` };
}

function runGit(checkout: string, ...args: readonly string[]): string {
  // CI often runs as root in a checkout that another account owns, which Git refuses by default.
  const { error, status, stdout, stderr } = spawnSync("git", ["-c", `safe.directory=${resolve(checkout)}`, ...args], {
    cwd: checkout,
    encoding: "utf8",
    maxBuffer: 64 << 20,
  });
  if (error !== undefined) throw error;
  // Exit code 1 means that Git found nothing.
  if (status !== 0 && status !== 1) throw new Error(`git ${args.join(" ")}: ${stderr.trim()}`);
  return stdout.trim();
}
