import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";

const notices = "THIRD-PARTY-NOTICES.md";
/** The libraries that are packaged as they are, with their licence files. The build lists all others. */
const unbundled = { "@photostructure/sqlite": "LICENSE", "node-gyp-build": "LICENSE" };

/** Removes Electron's default app, which the real app replaces, and writes the notices of all libraries. */
export default async function afterPack({ appOutDir, packager }) {
  const resources = packager.getResourcesDir(appOutDir);
  await rm(join(resources, "default_app.asar"), { force: true });
  const sections = await Promise.all([
    ...["main", "preload", "renderer"].map(readBundleNotices),
    ...Object.entries(unbundled).map(readLibraryNotice),
  ]);
  const sorted = [...new Set(sections.flat())].sort((one, other) => one.localeCompare(other, "en"));
  await writeFile(join(resources, notices), ["# Libraries and fonts in Evenkeel", ...sorted].join("\n\n") + "\n");
}

// Splits Vite's list before each library, whose heading looks like this:
// ## @mantine/core - 9.7.3 (MIT)
async function readBundleNotices(bundle) {
  const text = await readFile(join("out", bundle, notices), "utf8");
  return text
    .split(/^(?=## \S+ - \d)/m)
    .slice(1)
    .map((section) => section.trim());
}

async function readLibraryNotice([name, file]) {
  const { version, license } = JSON.parse(await readFile(join("node_modules", name, "package.json"), "utf8"));
  return `## ${name} - ${version} (${license})\n\n${(await readFile(join("node_modules", name, file), "utf8")).trim()}`;
}
