import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { build } from "vite";
import { expect, it, onTestFinished } from "vitest";
import { completeLicences, license } from "../../../packaging/complete-licences";

/** Bundles a library that has no licence file, and returns the notices. */
async function bundleLibrary(name: string): Promise<string> {
  const root = mkdtempSync(join(tmpdir(), "evenkeel-licences-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const library = join(root, "node_modules", name);
  mkdirSync(library, { recursive: true });
  writeFileSync(join(library, "package.json"), JSON.stringify({ name, version: "1.0.0", license: "MIT" }));
  writeFileSync(join(library, "index.js"), "console.log(1);");
  const rolldownOptions = { input: join(library, "index.js") };
  await build({ root, logLevel: "silent", plugins: [completeLicences], build: { license, rolldownOptions } });
  return readFileSync(join(root, "dist", license.fileName), "utf8");
}

it("the build adds a licence text that a package lacks, and fails if it has none", async () => {
  expect(await bundleLibrary("pgpass")).toMatch(/## pgpass .*\n\nCopyright .*\n\nPermission is hereby granted/);
  await expect(bundleLibrary("other")).rejects.toThrow("packaging/licences/other.txt");
});
