import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { expect, test } from "@playwright/test";
import { expectCompleteOutput, runMainJob } from "./installed-command";

test.describe.configure({ timeout: 900_000 });

let directory: string;
let repository: string;

// npm and Git set variables for their own children, and a user's shell has none of them.
const env = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(npm_(?!config_(registry|cache|userconfig)$)|GIT_)/.test(name)),
);

function run(cwd: string, program: string, ...args: string[]): string {
  return execFileSync(program, args, { cwd, env, encoding: "utf8", stdio: "pipe" });
}

// The repository is a snapshot of the working tree, so that the tests cover changes that are not committed yet.
test.beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-npm-"));
  repository = join(directory, "evenkeel.git");
  run(directory, "git", "init", "--bare", repository);
  const git = [`--git-dir=${repository}`, "--work-tree=.", "-c", "user.name=Test", "-c", "user.email=test@example.org"];
  run(".", "git", ...git, "add", "--all");
  run(".", "git", ...git, "commit", "--quiet", "--no-gpg-sign", "--no-verify", "--message=Snapshot");
});

test.afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Installs globally into a new prefix, checks what arrived, and returns the path of the command. */
function installGlobally(source: string, ...options: string[]): string {
  const prefix = mkdtempSync(join(directory, "prefix-"));
  run(directory, "npm", "install", "--global", "--prefix", prefix, ...options, source);
  const installed = join(prefix, "lib/node_modules/evenkeel");
  expect(readdirSync(installed).filter((name) => !/^README/.test(name))).toEqual(["LICENSE", "out", "package.json"]);
  expect(readdirSync(join(installed, "out"))).toEqual(["main"]);
  expect(readFileSync(join(installed, "out/main/THIRD-PARTY-NOTICES.md"), "utf8")).toContain("\n## ssh2 - ");
  return join(prefix, "bin/evenkeel");
}

test("the main job runs from the tarball of a fresh clone, installed without a network", async () => {
  const clone = join(directory, "clone");
  run(directory, "git", "clone", repository, clone);
  const tarball = run(clone, "npm", "pack", "--silent", "--prefer-offline", "--pack-destination", directory).trim();
  expect(run(clone, "git", "status", "--porcelain")).toBe("");
  rmSync(clone, { recursive: true });
  const program = installGlobally(join(directory, tarball), "--offline", "--cache", join(directory, "empty-cache"));
  await runMainJob(program, directory, ["html"]);
  await expectCompleteOutput([program], directory);
});

test("the main job runs from a Git URL", async () => {
  await runMainJob(installGlobally(`git+${pathToFileURL(repository).href}`, "--prefer-offline"), directory, ["html"]);
});
