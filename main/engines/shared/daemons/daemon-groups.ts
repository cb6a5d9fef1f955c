import type { TopologyLayout } from "../../../../contract/model/topology";

/** Builds one diagram group for each kind of daemon, in the order of `names`. */
export function groupDaemonsByKind(
  names: Readonly<Record<string, string>>,
  daemons: readonly { readonly kind: string; readonly member: string }[],
): TopologyLayout["parts"] {
  return Object.entries(names).map(([kind, title]) => ({
    title,
    members: daemons.filter((one) => one.kind === kind).map(({ member }) => member),
    links: [],
  }));
}
