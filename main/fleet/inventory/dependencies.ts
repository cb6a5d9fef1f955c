import type { ClusterSummary } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import { isLoopback } from "../../engines/shared/network/loopback";
import { buildMemberConfig } from "./gather";
import { findEngine } from "../../engines/find-engine";

/**
 * Extracts the host names from an address list such as `z1:2181,[::1]:2181/kafka`. A loopback address is replaced by
 * the name of the member's own host.
 */
function parseHosts(addresses: string, node: string): readonly string[] {
  return (addresses.split("/")[0] ?? "")
    .split(",")
    .map((address) => address.trim().replace(/^(?:\[(.*)\]|([^:]*))(?::\d+)?$/, "$1$2"))
    .filter((host) => host !== "")
    .map((host) => (isLoopback(host) ? node : host));
}

/** Lists the services that a cluster relies on, according to the settings of its members. */
export function listClusterDependencies(cluster: Cluster): NonNullable<ClusterSummary["dependencies"]> {
  const hostsByEngine = new Map<string, Set<string>>();
  for (const member of cluster.members) {
    const declared = findEngine(cluster).open((engine) =>
      engine.platform?.dependencies?.(buildMemberConfig(engine, member)),
    );
    for (const [service, addresses] of Object.entries(declared ?? {}))
      hostsByEngine.set(
        service,
        new Set([...(hostsByEngine.get(service) ?? []), ...parseHosts(addresses, member.node)]),
      );
  }
  return [...hostsByEngine].map(([service, hosts]) => ({ engine: service, hosts: [...hosts] }));
}

/**
 * Lists the alternative host names and IP addresses of a cluster's hosts, and the aliases that its engine declares.
 * Loopback addresses, such as those of SSH tunnels, are excluded.
 */
export function listHostAliases(cluster: Cluster): string[] {
  const declared = findEngine(cluster).open((engine) =>
    cluster.members.flatMap((member) =>
      (engine.platform?.aliases?.(buildMemberConfig(engine, member)) ?? [])
        .flatMap((alias) => parseHosts(alias, member.node))
        .filter((host) => host !== member.node),
    ),
  );
  const aliases = cluster.nodes.flatMap(({ node, login, addresses = [] }) =>
    [login.host, ...addresses].filter((name) => name !== node && !isLoopback(name)),
  );
  return [...aliases, ...new Set(declared)];
}

export function describeProvidedService(cluster: Cluster): Pick<ClusterSummary, "provides"> {
  return findEngine(cluster).open(({ platform }) =>
    platform?.provides === undefined ? {} : { provides: platform.provides },
  );
}
