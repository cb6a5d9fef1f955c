import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Plugin } from "vite";

/** Each bundle lists the libraries that it contains, with their licences. */
export const license = { fileName: "THIRD-PARTY-NOTICES.md" };

/**
 * Vite lists a library without any text if its package has no licence file. This adds the text from packaging/licences,
 * and fails the build if there is none.
 */
export const completeLicences: Plugin = {
  name: "complete-licences",
  writeBundle({ dir = "." }) {
    const path = join(dir, license.fileName);
    const sections = readFileSync(path, "utf8").split(/^(?=## \S+ - \d)/m);
    writeFileSync(path, sections.map(completeSection).join(""));
  },
};

// A section without a text is only its heading: `## pgpass - 1.0.5 (MIT)`.
function completeSection(section: string): string {
  const name = /^## (\S+) - .*$/.exec(section.trim())?.[1];
  if (name === undefined) return section;
  const path = `packaging/licences/${name}.txt`;
  if (!existsSync(path))
    throw new Error(`The package ${name} has no licence file. Copy the text from its README or repository to ${path}.`);
  return `${section.trim()}\n\n${readFileSync(path, "utf8").trim()}\n\n`;
}
