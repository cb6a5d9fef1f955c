import { readdirSync } from "node:fs";
import { join } from "node:path";

/** Lists the shell scripts that Evenkeel sends to hosts. */
export function listHostScripts(): readonly string[] {
  const names = readdirSync("main", { recursive: true, encoding: "utf8" });
  return names.filter((name) => name.endsWith(".sh")).map((name) => join("main", name));
}
