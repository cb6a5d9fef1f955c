import { relative } from "node:path";
import { createVitest } from "vitest/node";
import type { LabScenario } from "./scenario";

/** Loads lab test files without running them. Includes the tests that this machine would skip. */
export async function listScenarios(files: readonly string[]): Promise<readonly LabScenario[]> {
  if (files.length === 0) return [];
  process.env.EVENKEEL_LIST_ONLY = "true";
  const vitest = await createVitest({ project: ["live on the lab"], watch: false, reporters: [{}] });
  try {
    // Many files declare their scenarios through a shared function, which parsing alone does not see.
    const { testModules, unhandledErrors } = await vitest.collect([...files], { staticParse: false });
    const errors = [
      ...unhandledErrors.map(String),
      ...testModules.flatMap((module) => module.errors().map(({ message }) => `${module.moduleId}: ${message}`)),
    ];
    if (errors.length > 0) throw new Error(`The lab's test files could not be loaded:\n${errors.join("\n")}`);
    return testModules
      .toSorted((one, other) => (one.moduleId < other.moduleId ? -1 : 1))
      .flatMap((module) =>
        [...module.children.allTests()].map((test) => ({
          file: relative(".", module.moduleId).replaceAll("\\", "/"),
          title: test.name,
          fullName: test.fullName,
          tags: test.tags,
        })),
      );
  } finally {
    delete process.env.EVENKEEL_LIST_ONLY;
    await vitest.close();
  }
}
