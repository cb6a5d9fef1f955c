// Finds a server's command-line tool, so that a repair command can be copied as it is.
import { bindArguments, loadScript } from "../../../remote/ssh/script";
import type { Inquiry } from "../../api/investigation";

const script = loadScript(new URL("./locate-tool.sh", import.meta.url));

/**
 * Looks in the `bin` directory of the installation that holds the configuration file, in `usualHomes`, and then in PATH.
 * If the tool is not found, its first name is returned.
 */
export async function locateTool(
  { read }: Inquiry<unknown>,
  node: string,
  names: readonly [string, ...string[]],
  { configFile, usualHomes }: { readonly configFile: string; readonly usualHomes: readonly string[] },
): Promise<string> {
  const ownHome = /^(\/.*)\/(?:conf|config|etc)\//.exec(configFile)?.[1];
  const homes = ownHome === undefined ? usualHomes : [ownHome, ...usualHomes];
  const paths = homes.flatMap((home) => names.map((name) => `${home}/bin/${name}`));
  const ask = { kind: "read", script: bindArguments(script, [...paths, ...names]) } as const;
  const found = await read(node, { ask, parse: (text) => text.trim() });
  return found.kind === "value" && found.value !== "" ? found.value : names[0];
}
