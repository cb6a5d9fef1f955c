import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterEach, expect, it } from "vitest";
import { clusterRecipes } from "../../../tools/lab/clusters/recipes";
import { writeEngine } from "../../../tools/new-engine/write-engine";

const here = resolve(import.meta.dirname, "../../..");
const root = mkdtempSync(join(tmpdir(), "evenkeel-new-engine-"));
afterEach(() => rmSync(root, { recursive: true, force: true }));

function run(program: string, ...words: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(join(here, "node_modules/.bin", program), words, {
    cwd: root,
    encoding: "utf8",
  });
  return status === 0 ? "" : `${stdout}${stderr}`;
}

it("generates an engine that passes the type, lint, import and message checks", { timeout: 600_000 }, () => {
  for (const part of ["contract", "main", "packaging", "preload", "renderer", "test", "tools"])
    cpSync(join(here, part), join(root, part), { recursive: true, filter: (path) => !path.endsWith("/recordings") });
  for (const file of ["package.json", "tsconfig.json", "vitest.config.ts", ".oxlintrc.json", ".oxfmtrc.json"])
    cpSync(join(here, file), join(root, file));
  symlinkSync(join(here, "node_modules"), join(root, "node_modules"));
  const written = writeEngine(root, "sample-store");
  const recipe = readFileSync(join(root, "tools/lab/clusters/sample-store.ts"), "utf8");
  const firstNumber = Number(/lastNumber: (\d+)/.exec(recipe)?.[1]);
  const taken = clusterRecipes.flatMap(({ hosts }) => hosts.map(({ lastNumber }) => lastNumber));
  expect(firstNumber + 3).toBeLessThan(255);
  expect(taken.filter((number) => number > firstNumber && number <= firstNumber + 3)).toEqual([]);
  const sources = written.filter((file) => file.endsWith(".ts"));
  const include = [...sources, "main/**/*.d.ts", "test/**/*.d.ts"];
  writeFileSync(join(root, "own.json"), JSON.stringify({ extends: "./tsconfig.json", include }));
  expect(run("tsc", "-p", "own.json")).toBe("");
  expect(run("oxfmt", ...written)).toBe("");
  expect(run("oxlint", ...sources)).toBe("");
  expect(
    run("vitest", "run", "--project", "pure", "test/unit/architecture.test.ts", "test/unit/catalogue.test.ts"),
  ).toBe("");
  expect(() => writeEngine(root, "sample-store")).toThrow("already");
});
