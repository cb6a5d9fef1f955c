import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";

/** Returns the commit of the sources, if they are a checkout or come from `git archive`, which fills in commit.txt. */
export function readCommit(): { readonly commit?: string; readonly committedAtMs?: number } {
  // Without a `.git` of their own, Git would answer for a repository that the sources were unpacked in.
  const logged = existsSync(".git") ? spawnSync("git", ["log", "-1", "--format=%H %ct"], { encoding: "utf8" }) : null;
  const text = logged?.status === 0 ? logged.stdout : readFileSync("packaging/commit.txt", "utf8");
  const [, commit, seconds] = /^([0-9a-f]{8})[0-9a-f]+ (\d+)$/m.exec(text) ?? [];
  return commit ? { commit, committedAtMs: Number(seconds) * 1_000 } : {};
}
