import type { ClusterSummary } from "../../contract/model/assessment";
import type { Cluster, Member } from "../../contract/model/inventory";
import { isLoopback } from "../engine/shared/loopback";

/**
 * Maps each service that a member depends on, such as ZooKeeper or etcd, to its configured addresses. The value is an
 * empty string if the addresses are unknown.
 */
function listMemberDependencies(engine: string, { settings }: Member): Readonly<Record<string, string>> {
  const read = (name: string): string => String(settings[name] ?? "");
  switch (engine) {
    case "hdfs":
      return read("zooKeepers") === "" ? {} : { zookeeper: read("zooKeepers") };
    case "yarn":
      return { zookeeper: "", hdfs: "" };
    case "kafka":
      return settings["usesZooKeeper"] === true ? { zookeeper: read("zooKeepers") } : {};
    case "patroni":
      if (read("storeKind") === "zookeeper") return { zookeeper: "" };
      return read("storeKind").startsWith("etcd") ? { etcd: read("storeHost") } : {};
    default:
      return {};
  }
}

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
export function listClusterDependencies({ engine, members }: Cluster): NonNullable<ClusterSummary["dependencies"]> {
  const hostsByEngine = new Map<string, Set<string>>();
  for (const member of members)
    for (const [service, addresses] of Object.entries(listMemberDependencies(engine, member)))
      hostsByEngine.set(
        service,
        new Set([...(hostsByEngine.get(service) ?? []), ...parseHosts(addresses, member.node)]),
      );
  return [...hostsByEngine].map(([service, hosts]) => ({ engine: service, hosts: [...hosts] }));
}

/**
 * Lists the alternative host names and IP addresses of a cluster's hosts. Loopback addresses, such as those of SSH
 * tunnels, are excluded.
 */
export function listHostAliases({ nodes }: Cluster): string[] {
  return nodes.flatMap(({ node, login, addresses = [] }) =>
    [login.host, ...addresses].filter((name) => name !== node && !isLoopback(name)),
  );
}
