// Tests on real servers and `npm test` load `main` and `contract` as a bundle. Module by module, each process would spend over ten
// seconds on them.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { build, type Plugin } from "vite";
import { inlineScripts } from "../../packaging/inline-scripts";
import { listImports } from "./test-files";

const sourceDirectories = ["main", "contract"];
export const labImporters = ["test/live", "test/integration", "test/app", "test/support", "tools"];
export const unitImporters = [...labImporters, "test/unit", "renderer", "packaging"];
/** Stays outside the bundle, so that a test can spy on the parts that it assembles. */
const coreFile = "main/app/core/core.ts";
/** Vitest leaves files under node_modules to Node, which finds the bundle's packages from there. */
const cacheDirectory = resolve("node_modules/.cache/bundled-sources");
/** Longer than any test file runs. */
const keptForMs = 24 * 3_600_000;

/** Replaces each source module that a file in these directories imports with its counterpart in the bundle. */
export function bundleSources(importerDirectories: readonly string[]): Plugin {
  let bundle: Promise<string> | undefined;
  return {
    name: "bundle-sources",
    enforce: "pre",
    configureVitest({ defineCacheKeyGenerator: defineCacheKey }) {
      // A cached replacement could name an outdated bundle.
      defineCacheKey(({ id }) => (isBundled(relative(".", id)) ? false : undefined));
    },
    async load(id) {
      const path = relative(".", id);
      if (!isBundled(path)) return null;
      bundle ??= ensureBundle(importerDirectories);
      return `export * from ${JSON.stringify(join(await bundle, `${path}.mjs`))};`;
    },
  };
}

function isBundled(path: string): boolean {
  if (path === coreFile || !/\.tsx?$/.test(path)) return false;
  return sourceDirectories.some((directory) => path.startsWith(`${directory}/`));
}

function listFiles(directories: readonly string[]): readonly string[] {
  return directories.flatMap((directory) =>
    readdirSync(directory, { recursive: true, encoding: "utf8" }).map((name) => join(directory, name)),
  );
}

/** Returns the directory of a bundle of the current sources. */
async function ensureBundle(importerDirectories: readonly string[]): Promise<string> {
  const importers = [coreFile, ...listFiles(importerDirectories).filter((path) => /\.tsx?$/.test(path))];
  const entries = [...new Set(importers.flatMap((file) => listImports(file)))].filter(isBundled);
  const changeTimes = listFiles(sourceDirectories).map((path) => [path, statSync(path).ctimeMs]);
  const digest = createHash("sha256").update(JSON.stringify([entries, changeTimes]));
  const directory = join(cacheDirectory, digest.digest("hex"));
  if (existsSync(directory)) return directory;
  mkdirSync(cacheDirectory, { recursive: true });
  removeOldBundles();
  const temporary = mkdtempSync(`${directory}-`);
  await buildBundle(entries, temporary);
  try {
    renameSync(temporary, directory);
  } catch (error) {
    // Another test file may have built the same bundle meanwhile.
    if (!existsSync(directory)) throw error;
    rmSync(temporary, { recursive: true });
  }
  return directory;
}

function removeOldBundles(): void {
  for (const path of readdirSync(cacheDirectory).map((name) => join(cacheDirectory, name))) {
    const builtAtMs = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? Infinity;
    if (Date.now() - builtAtMs > keptForMs) rmSync(path, { recursive: true, force: true });
  }
}

async function buildBundle(entries: readonly string[], outDir: string): Promise<void> {
  await build({
    configFile: false,
    logLevel: "error",
    plugins: [inlineScripts],
    build: {
      ssr: true,
      outDir,
      rolldownOptions: {
        input: Object.fromEntries(entries.map((path) => [path, path])),
        output: { entryFileNames: "[name].mjs", chunkFileNames: "[name]-[hash].mjs" },
      },
    },
  });
}
