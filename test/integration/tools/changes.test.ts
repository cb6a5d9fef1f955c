import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { findChanges } from "../../../tools/setup/tiers/changes";

function commit(cwd: string, file: string, hour: number): void {
  writeFileSync(join(cwd, file), file);
  const env = { ...process.env, GIT_COMMITTER_DATE: new Date(Date.UTC(2026, 0, 1, hour)).toISOString() };
  const settings = ["user.name=Test", "user.email=test@example.com", "commit.gpgsign=false"];
  execFileSync("git", ["add", "."], { cwd });
  execFileSync("git", [...settings.flatMap((one) => ["-c", one]), "commit", "-m", file], { cwd, env });
}

/** Clones a repository whose commits b, c and d follow a pause. */
function cloneRepository(...flags: string[]): string {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-changes-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  execFileSync("git", ["init", "-b", "main", directory]);
  for (const [file, hour] of Object.entries({ a: 0, b: 20, c: 28, d: 36 })) commit(directory, file, hour);
  execFileSync("git", ["clone", "-q", ...flags, `file://${directory}`, join(directory, "clone")]);
  return join(directory, "clone");
}

it("a fresh clone counts all commits since the last long pause", () => {
  expect(findChanges(undefined, cloneRepository()).paths).toEqual(["b", "c", "d"]);
});

it("a branch counts its own commits, uncommitted files and both names of a moved file", () => {
  const cwd = cloneRepository();
  execFileSync("git", ["mv", "a", "moved"], { cwd });
  commit(cwd, "e", 37);
  writeFileSync(join(cwd, "新 file"), "");
  expect(findChanges(undefined, cwd).paths).toEqual(["a", "e", "moved", "新 file"]);
});

it("a requested base is used, and an unknown one is an error", () => {
  const clone = cloneRepository();
  expect(findChanges("HEAD~1", clone).paths).toEqual(["d"]);
  expect(() => findChanges("no-such-commit", clone)).toThrow("no-such-commit");
});

it("everything counts as changed in a shallow clone and without Git", () => {
  const clone = cloneRepository("--depth", "1");
  expect(findChanges(undefined, clone).paths).toBeNull();
  rmSync(join(clone, ".git"), { recursive: true });
  expect(findChanges(undefined, clone).paths).toBeNull();
});
