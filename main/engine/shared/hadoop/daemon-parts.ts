import type { Drawing } from "../../../../contract/model/topology";

/** Builds one diagram group for each kind of daemon, in the order of `names`. */
export function daemonParts(
  names: Readonly<Record<string, string>>,
  daemons: readonly { readonly kind: string; readonly member: string }[],
): Drawing["parts"] {
  return Object.entries(names).map(([kind, title]) => ({
    title,
    members: daemons.filter((one) => one.kind === kind).map(({ member }) => member),
    links: [],
  }));
}
