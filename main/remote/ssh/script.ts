import { readFileSync } from "node:fs";
import { quoteShellArgs } from "./quote";

/**
 * Reads a host script, without its comment lines and blank lines. Call it as
 * `loadScript(new URL("./NAME.sh", import.meta.url))`, which the build replaces with the result.
 */
export function loadScript(file: URL): string {
  const lines = readFileSync(file, "utf8").split("\n");
  return lines.filter((line) => !/^\s*(#|$)/.test(line)).join("\n");
}

/** Returns a script that runs with `args` as its positional parameters. */
export function bindArguments(script: string, args: readonly string[]): string {
  return `set -- ${quoteShellArgs(args)}\n${script}`;
}
