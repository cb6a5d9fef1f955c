// Finds the line of an option file that a server has rejected. Its error names only the option.
import type { Probe } from "../../../../remote/probe/probe";
import { createCause } from "../../../shared/investigate/causes";
import { listHostPaths } from "../../../shared/investigate/path-state";
import type { Refiner } from "../../../shared/investigate/refine";

/** `[ERROR] [MY-000067] [Server] unknown variable 'query_cache_size=16M'.` or `unknown option '--skip-lock'` */
const unknownOptionPattern = /unknown (?:variable|option) '-{0,2}(\w[\w-]{0,99})/;

export const explainUnknownOption: Refiner<unknown> = async ({ read }, server, { quotes }) => {
  const { member, node } = server;
  const option = unknownOptionPattern.exec(quotes.map(({ text }) => text).join("\n"))?.[1];
  const paths = listHostPaths(server, server.files.configuration);
  if (option === undefined || paths.length === 0) return {};
  const places = await read(node, createOptionSearchProbe(option, paths));
  if (places.kind !== "value" || places.value === "") return {};
  return { causes: [createCause("mysql/cause.unknown-option", { member, node, option, places: places.value })] };
};

/** Parses lines such as `/etc/my.cnf:31`. The option's value stays on the host. */
function createOptionSearchProbe(option: string, paths: readonly string[]): Probe<string> {
  const script = 'name=$1; shift; grep -HnsE "^[[:space:]]*$name([[:space:]=]|$)" -- "$@" | cut -d: -f1,2';
  return {
    ask: { kind: "run", command: { argv: ["/bin/sh", "-c", script, "sh", option, ...paths] } },
    parse: (text) => (text.match(/^\/.*:\d+$/gm) ?? []).join(", "),
  };
}
