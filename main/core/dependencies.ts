import type { ClusterSummary } from "../../contract/model/assessment";
import type { Cluster, Member } from "../../contract/model/inventory";
import { isLoopback } from "../engine/shared/loopback";

/** Each service that a member relies on, with its configured address list or an empty string. */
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

/** Parses `z1:2181,[::1]:2181/kafka` or a bare host. A loopback address means the member's own host. */
function parseHosts(addresses: string, node: string): readonly string[] {
  return (addresses.split("/")[0] ?? "")
    .split(",")
    .map((address) => address.trim().replace(/^(?:\[(.*)\]|([^:]*))(?::\d+)?$/, "$1$2"))
    .filter((host) => host !== "")
    .map((host) => (isLoopback(host) ? node : host));
}

/** Lists the services that a cluster relies on, according to the settings of its members. */
export function listDependencies({ engine, members }: Cluster): NonNullable<ClusterSummary["dependencies"]> {
  const hostsByEngine = new Map<string, Set<string>>();
  for (const member of members)
    for (const [service, addresses] of Object.entries(listMemberDependencies(engine, member)))
      hostsByEngine.set(
        service,
        new Set([...(hostsByEngine.get(service) ?? []), ...parseHosts(addresses, member.node)]),
      );
  return [...hostsByEngine].map(([service, hosts]) => ({ engine: service, hosts: [...hosts] }));
}

/** Lists the other names under which a configuration may know a cluster's hosts. A tunnel's loopback address is not one. */
export function listHostAliases({ nodes }: Cluster): string[] {
  return nodes.flatMap(({ node, login, addresses = [] }) =>
    [login.host, ...addresses].filter((name) => name !== node && !isLoopback(name)),
  );
}
