import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { clusterRecipes } from "../lab/clusters/recipes";

const template = join(import.meta.dirname, "template");

/**
 * Generates the engine `name` in the checkout at `root`, adds it to every registry, and returns the paths of the files
 * written.
 */
export function writeEngine(root: string, name: string): readonly string[] {
  if (!/^[a-z][a-z0-9]*(-[a-z0-9]+)*$/.test(name) || name === "example")
    throw new Error(`npm run new-engine NAME: use lower-case letters, digits and dashes, as in "nats", not "${name}"`);
  if (existsSync(join(root, "main/engines", name))) throw new Error(`the engine "${name}" already exists`);
  const [first = "", ...rest] = name.split("-");
  const variable = first + rest.map(capitalize).join("");
  const addresses = findFreeAddressBlock();
  // The host name becomes part of a network interface name, which the kernel limits to 15 characters.
  const host = variable.toLowerCase().slice(0, 6);
  const fillTemplate = (text: string): string =>
    text
      .replaceAll(/example-(?=\d|\$\{number\})/g, host)
      .replaceAll(/example(?=[A-Z])|(?<=import \{ |export const |createCaseRecorder\()example\b/g, variable)
      .replaceAll("Example", capitalize(variable))
      .replaceAll("example", name)
      .replaceAll("900 + number", `${addresses} + number`);

  const written = new Map<string, string>();
  for (const file of readdirSync(join(template, "engine"), { recursive: true, encoding: "utf8" }))
    if (file.endsWith(".txt"))
      written.set(`main/engines/${name}/${file.slice(0, -4)}`, fillTemplate(read(template, "engine", file)));
  written.set(`tools/lab/clusters/${name}.ts`, fillTemplate(read(template, "test/recipe.ts.txt")));
  written.set(`test/live/${name}.test.ts`, fillTemplate(read(template, "test/live.test.ts.txt")));
  written.set(`test/unit/engines/safety/cells/${name}.ts`, fillTemplate(read(template, "test/cells.ts.txt")));
  written.set(`test/recordings/${name}/not-recorded.json`, fillTemplate(read(template, "test/not-recorded.json.txt")));

  const insertIntoFile = (file: string, ...additions: readonly (readonly [before: RegExp, text: string])[]): void => {
    let text = read(root, file);
    for (const [before, added] of additions) {
      if (!before.test(text))
        throw new Error(`${file} no longer has the line at which engines are registered: ${before.source}`);
      text = text.replace(before, (found) => `${found}${added}`);
    }
    written.set(file, text);
  };
  insertIntoFile("main/engines/registry.ts", [
    /const loaders: .* = \{\n/,
    `  "${name}": async () => (await import("./${name}")).${variable},\n`,
  ]);
  insertIntoFile(
    "tools/lab/clusters/recipes.ts",
    [/import type \{ ClusterRecipe \} from "\.\/cluster-recipe";\n/, `import { ${variable} } from "./${name}";\n`],
    [/export const clusterRecipes: readonly ClusterRecipe\[\] = \[/, `${variable}, `],
  );
  for (const [file, text] of written) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), text);
  }
  return [...written.keys()];
}

function read(...path: readonly string[]): string {
  return readFileSync(join(...path), "utf8");
}

function capitalize(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

/** The blank hosts and the monitoring host use the addresses from here on. */
const firstReservedNumber = 200;

/** The template's recipe has three hosts, at these offsets. */
const hostOffsets = [1, 2, 3];

/** Returns the first number at which the template's hosts get a last octet that no other lab cluster uses. */
function findFreeAddressBlock(): number {
  const taken = new Set(clusterRecipes.flatMap(({ hosts }) => hosts.map(({ lastNumber }) => lastNumber)));
  for (let start = 10; start + hostOffsets.length < firstReservedNumber; start += 1)
    if (hostOffsets.every((offset) => !taken.has(start + offset))) return start;
  throw new Error("No three consecutive host addresses are free. Renumber the hosts in tools/lab/clusters first.");
}
