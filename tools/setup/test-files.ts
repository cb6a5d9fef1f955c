// Decides from a test file's source which suite it belongs to, so that a new file needs no registration.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** Returns the matching test files as paths relative to the repository root, with forward slashes. */
function findTestFiles(pattern: RegExp): readonly string[] {
  return readdirSync("test", { withFileTypes: true })
    .filter(({ name }) => name !== "recordings")
    .flatMap((entry) =>
      entry.isDirectory()
        ? readdirSync(join("test", entry.name), { recursive: true, encoding: "utf8" }).map((path) =>
            join("test", entry.name, path),
          )
        : [join("test", entry.name)],
    )
    .map((path) => path.replaceAll("\\", "/"))
    .filter((path) => pattern.test(path))
    .sort();
}

/** Helpers are shared by many test files. */
const importsByFile = new Map<string, readonly string[]>();

/** Lists the project's modules that a file loads. */
export function listImports(file: string): readonly string[] {
  const imports =
    importsByFile.get(file) ??
    [...readFileSync(file, "utf8").matchAll(/(?:^(?:(?:im|ex)port (?!type ).*|\}) from |await import\()"(\.[^"]+)"/gm)]
      .map(([, path]) => join(dirname(file), path ?? "").replaceAll("\\", "/"))
      .flatMap((path) => [`${path}.ts`, `${path}.tsx`, `${path}/index.ts`])
      .filter((path) => existsSync(path));
  importsByFile.set(file, imports);
  return imports;
}

/** Lists a test file and the test helpers that it imports. The lab's own code is excluded, because it mentions every cluster. */
export function listWithHelpers(file: string, seen = new Set<string>()): readonly string[] {
  if (seen.has(file)) return [];
  seen.add(file);
  const helpers = listImports(file).filter((path) => /^(test|tools\/(demo|drill))\//.test(path));
  return [file, ...helpers.flatMap((helper) => listWithHelpers(helper, seen))];
}

export function readWithHelpers(file: string): string {
  return listWithHelpers(file)
    .map((path) => readFileSync(path, "utf8"))
    .join("\n");
}

function startsLab(file: string): boolean {
  return /\bstartLab\(/.test(readWithHelpers(file));
}

/** Vitest files that start lab hosts: the scenarios, and the tests of the lab and of practice mode. */
export function findLabFiles(): readonly string[] {
  return findTestFiles(/^test\/(live|app|integration)\/.*\.test\.ts$/).filter(
    (file) => file.startsWith("test/live/") || startsLab(file),
  );
}

/** Playwright files that start lab hosts. */
export function findLabSpecs(): readonly string[] {
  return findTestFiles(/^test\/app\/.*\.spec\.ts$/).filter(startsLab);
}

/** The server and app tests that need no lab, except the one that `npm test` runs. */
export function findMachineFiles(): readonly string[] {
  return findTestFiles(/^test\/(app|integration)\/.*\.(test|spec)\.ts$/).filter(
    (file) => file !== "test/app/main-job.spec.ts" && !startsLab(file),
  );
}

/** Lists the test files that mock modules, and therefore can use neither a shared module cache nor the bundle. */
export function findMockingFiles(): readonly string[] {
  return findTestFiles(/\.test\.tsx?$/).filter((file) =>
    /\bvi\.(mock|doMock|resetModules)\(/.test(readFileSync(file, "utf8")),
  );
}

/**
 * Lists the unit test files that run a host's scripts or other Unix programs, which only Linux is sure to have. The tests
 * of the store and of the desktop are not among them, because they choose by system themselves.
 */
export function findLinuxUnitFiles(): readonly string[] {
  return findTestFiles(/^test\/unit\/(?!store\/|electron\/).*\.test\.tsx?$/).filter((file) =>
    readWithHelpers(file).includes('"node:child_process"'),
  );
}
