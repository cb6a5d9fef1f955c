// Discovers and saves the clusters and hosts that are new in the file.
import { randomUUID } from "node:crypto";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { DiscoveredCluster, Discovery } from "../../../contract/model/inventory";
import { runDiscovery } from "../../fleet/discover/find-cluster";
import { findSavedCluster, mergeDiscovery } from "../../fleet/discover/merge";
import { inferServiceAccess, saveRediscovery } from "../../fleet/discover/rediscover";
import { findEngine } from "../../engines/find-engine";
import type { HostTrust } from "./host-keys";
import { getDeclaredLogin, selectOne, type ClusterEntry } from "./match-clusters";
import { MistakeError } from "./mistakes";
import type { Config } from "./schema";
import type { ConfigServices } from "./state";

export function discoverEntry(
  deps: ConfigServices,
  config: Config,
  { name, given, saved, newHosts, cluster }: ClusterEntry,
  trust: HostTrust,
): Promise<Discovery> {
  const engine = findEngine(cluster);
  const getLogin = (node: string) => getDeclaredLogin(config, given, node);
  const nodes = [...newHosts.map((node) => ({ node, login: getLogin(node) })), ...(saved?.nodes ?? [])];
  const inUse = inferServiceAccess(engine, saved ?? cluster);
  const hosts = Object.entries(config.hosts ?? {});
  const assigned = [
    ...(saved?.nodes ?? []),
    ...hosts.map(([node, host]) => ({ node, addresses: host["reported-as"] })),
  ];
  return runDiscovery(deps, {
    discoveryId: randomUUID(),
    name,
    engines: [engine],
    login: getLogin(newHosts[0] ?? ""),
    saved: nodes,
    added: [],
    declared: { nodes: hosts.map(([node]) => node), getLogin, beforeLogin: trust.trustRoute },
    service: {
      user: given["service-user"] ?? inUse.user,
      certFile: given["client-cert"] ?? inUse.certFile,
      keyFile: given["client-key"] ?? inUse.keyFile,
    },
    addressHosts: Object.fromEntries(
      assigned.flatMap(({ node, addresses = [] }) => addresses.map((one) => [one, node])),
    ),
  });
}

/** A cluster that was found only in part is refused, because the next run would report no change and leave it so. */
export function completeEntry(config: Config, entry: ClusterEntry, discovery: Discovery): ClusterEntry {
  const { name, path, given, saved, newHosts } = entry;
  const fail = (messages: readonly Message[]): never => {
    throw new MistakeError(messages.map((message) => ({ path: [...path, "hosts"], message })));
  };
  const describeAbsence = (node = ""): Message =>
    createMessage("config/not-found", { node, engine: `${given.engine}/title` });
  const found = selectOne(path, given, discovery.clusters);
  if (found === undefined)
    return fail(discovery.problems.length > 0 ? discovery.problems : [describeAbsence(given.hosts[0])]);
  if (found.problems.length > 0) return fail([...found.problems, createMessage("config/found-in-part")]);

  const nodes = found.nodes.map((one) => ({ ...one, login: getDeclaredLogin(config, given, one.node) }));
  const discovered: DiscoveredCluster = { ...found, nodes };
  const cluster =
    saved === null
      ? { ...entry.cluster, nodes, members: found.members }
      : { ...mergeDiscovery(saved, [discovered], findEngine(saved).discovery?.scoreMatch).cluster, name };
  const absent = newHosts.filter((host) => !cluster.nodes.some(({ node }) => node === host));
  return absent.length > 0 ? fail(absent.map((node) => describeAbsence(node))) : { ...entry, cluster, discovered };
}

/** Two entries for one cluster would alert twice, and could each start a recovery. */
export function rejectDuplicate(
  { path, saved, cluster, discovered }: ClusterEntry,
  all: readonly ClusterEntry["cluster"][],
): void {
  if (saved !== null || discovered === undefined) return;
  const twin = findSavedCluster(
    all.slice(0, all.indexOf(cluster)),
    discovered,
    findEngine(cluster).discovery?.scoreMatch,
  );
  if (twin !== undefined)
    throw new MistakeError([{ path, message: createMessage("config/same-cluster", { name: twin.name }) }]);
}

export async function saveEntry(deps: ConfigServices, { name, saved, discovered }: ClusterEntry): Promise<void> {
  if (saved !== null) await deps.send("cluster:rename", { clusterId: saved.clusterId, name });
  if (discovered === undefined) return;
  if (saved === null) await deps.send("discovery:keep", { name, cluster: discovered });
  else await saveRediscovery(deps, deps.editing, { clusterId: saved.clusterId, clusters: [discovered], remove: [] });
}
