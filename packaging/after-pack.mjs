import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";

const notices = "THIRD-PARTY-NOTICES.md";
/**
 * The npm packages that are shipped unbundled, each with the name of its licence file. Vite collects the licences of
 * all bundled packages.
 */
const unbundled = { "@photostructure/sqlite": "LICENSE", "node-gyp-build": "LICENSE" };

/**
 * The electron-builder hook that removes Electron's placeholder app and writes THIRD-PARTY-NOTICES.md with the licences
 * of all libraries.
 */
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

// Reads the licence file that Vite generated for a bundle, and splits it into one section per library. A section starts
// with a heading such as `## @mantine/core - 9.7.3 (MIT)`.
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
