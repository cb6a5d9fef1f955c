import { readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { scriptCall } from "../../../packaging/inline-scripts";
import { listHostScripts } from "../../../tools/setup/host-scripts";

function listLoadedScripts(source: string): string[] {
  const code = readFileSync(source, "utf8").replaceAll(/\/\*\*[^]*?\*\//g, "");
  return [...code.matchAll(scriptCall)].map(([, path]) => join(dirname(source), path));
}

it("every host script is loaded by a call that the build replaces", () => {
  const sources = readdirSync("main", { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".ts"));
  const loaded = new Set(sources.flatMap((name) => listLoadedScripts(join("main", name))));
  expect(new Set(listHostScripts())).toEqual(new Set([...loaded].filter((path) => path.endsWith(".sh"))));
});
