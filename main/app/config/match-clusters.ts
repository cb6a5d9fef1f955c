// Decides which saved or discovered cluster an entry of the file means.
import { createMessage } from "../../../contract/i18n/message";
import type { ConfigChange, ConfigRemark } from "../../../contract/ipc/requests/config";
import type { Cluster, DiscoveredCluster, Login } from "../../../contract/model/inventory";
import { buildLogin } from "./hosts";
import { MistakeError, stopAtMistakes, type ConfigPath } from "./mistakes";
import type { ClusterConfig, Config } from "./schema";
import { getFoundSettings } from "./settings";

export interface ClusterEntry {
  readonly name: string;
  readonly path: ConfigPath;
  readonly given: ClusterConfig;
  readonly saved: Cluster | null;
  /** The listed hosts that are not saved in this cluster, and so must be discovered. */
  readonly newHosts: readonly string[];
  /** The cluster as it will be saved. Before its discovery, it has whichever hosts and members the file names. */
  readonly cluster: Cluster;
  readonly discovered?: DiscoveredCluster;
}

function isMeant(given: ClusterConfig, { engine, members }: Pick<Cluster, "engine" | "members">): boolean {
  const port = given["server-port"];
  const onFirstHost = members.filter(({ node }) => node === given.hosts[0]);
  return (
    engine === given.engine && onFirstHost.some((one) => port === undefined || getFoundSettings(one)["port"] === port)
  );
}

export function getDeclaredLogin({ hosts }: Config, { login }: ClusterConfig, node: string): Login {
  return buildLogin(node, { ...login, ...hosts?.[node] });
}

/**
 * A cluster is known by its servers, so one that the file lists under another name is renamed. Adding it again and pruning
 * would lose its history. The name alone counts only for an entry whose first host has no saved cluster of its engine.
 */
function findSavedClusters(
  listed: ReadonlyMap<string, ClusterConfig>,
  clusters: readonly Cluster[],
): Map<string, Cluster> {
  const found = new Map<string, Cluster>();
  const free = new Set(clusters);
  const assign = (choose: (name: string, given: ClusterConfig, left: Cluster[]) => Cluster | undefined): void => {
    for (const [name, given] of listed) {
      const saved = found.has(name) ? undefined : choose(name, given, [...free]);
      if (saved === undefined) continue;
      found.set(name, saved);
      free.delete(saved);
    }
  };
  assign((name, given, left) => left.find((one) => one.name === name && sharesServer(given, one)));
  assign((name, given, left) => selectOne(["clusters", name], given, left));
  assign((name, _given, left) => left.find((one) => one.name === name));
  return found;
}

function sharesServer(given: ClusterConfig, cluster: Cluster): boolean {
  return given.hosts.some((host) => isMeant({ ...given, hosts: [host] }, cluster));
}

/** A name must be free before another cluster takes it. Throws if an unlisted cluster holds it, or two swap theirs. */
function orderRenames(entries: readonly ClusterEntry[], clusters: readonly Cluster[]): ClusterEntry[] {
  const ordered = new Set<ClusterEntry>();
  const isNameFree = ({ name, saved }: ClusterEntry): boolean =>
    clusters.every(
      (one) => one.name !== name || one === saved || [...ordered].some((earlier) => earlier.saved === one),
    );
  for (;;) {
    const waiting = entries.filter((entry) => !ordered.has(entry));
    const next = waiting.find(isNameFree);
    if (next !== undefined) {
      ordered.add(next);
      continue;
    }
    stopAtMistakes(waiting.map(({ name, path }) => ({ path, message: createMessage("config/name-taken", { name }) })));
    return [...ordered];
  }
}

/** Returns the entries in the order in which they can be saved. */
export function matchClusters(config: Config, clusters: readonly Cluster[]): ClusterEntry[] {
  const listed = new Map(Object.entries(config.clusters ?? {}));
  const savedByName = findSavedClusters(listed, clusters);
  const entries = [...listed].map(([name, given]): ClusterEntry => {
    const path = ["clusters", name];
    const saved = savedByName.get(name) ?? null;
    const newHosts = [...new Set(given.hosts)].filter(
      (host) => saved?.nodes.some(({ node }) => node === host) !== true,
    );
    const cluster = saved !== null && newHosts.length === 0 ? saved : assumeCluster(config, given, saved);
    return { name, path, given, saved, newHosts, cluster: { ...cluster, name } };
  });
  stopAtMistakes(
    entries.flatMap(({ path, given, saved }) =>
      saved === null || saved.engine === given.engine
        ? []
        : { path: [...path, "engine"], message: createMessage("config/other-engine", { engine: saved.engine }) },
    ),
  );
  return orderRenames(entries, clusters);
}

export function selectOne<C extends Pick<Cluster, "engine" | "members">>(
  path: ConfigPath,
  given: ClusterConfig,
  clusters: readonly C[],
): C | undefined {
  const meant = clusters.filter((one) => isMeant(given, one));
  if (meant.length <= 1) return meant[0];
  const [node = ""] = given.hosts;
  const ports = meant.map(({ members }) => members.find((one) => one.node === node)?.settings["port"]).join(", ");
  throw new MistakeError([{ path, message: createMessage("config/several-clusters", { node, ports }) }]);
}

function assumeCluster(config: Config, given: ClusterConfig, saved: Cluster | null): Cluster {
  const base = saved ?? {
    clusterId: "",
    name: "",
    engine: given.engine,
    addedAt: 0,
    readsShapes: true,
    nodes: [],
    members: [],
  };
  const hosts = new Set([...given.hosts, ...(given.windows ?? []).flatMap(({ host }) => host ?? [])]);
  for (const { node } of base.nodes) hosts.delete(node);
  const members = new Set([...hosts, ...Object.keys(given["member-settings"] ?? {})]);
  for (const { member } of base.members) members.delete(member);
  return {
    ...base,
    nodes: [...base.nodes, ...[...hosts].map((node) => ({ node, login: getDeclaredLogin(config, given, node) }))],
    members: [...base.members, ...[...members].map((member) => ({ member, node: member, settings: {} }))],
  };
}

export function summarizeCluster({ engine, nodes }: Cluster): string {
  return `${engine} (${nodes.map(({ node }) => node).join(", ")})`;
}

export function describeClusterChange({ name, saved, newHosts, cluster }: ClusterEntry): ConfigChange | null {
  const item = `clusters.${name}`;
  if (saved === null) return { item, before: null, after: summarizeCluster(cluster) };
  if (saved.name === name && newHosts.length === 0) return null;
  const show = (one: Cluster): string =>
    [saved.name === name ? [] : one.name, newHosts.length === 0 ? [] : summarizeCluster(one)].flat().join(", ");
  return { item, before: show(saved), after: show(cluster) };
}

/** Only discovery uses these keys, so changing one of them for a saved cluster must not pass in silence. */
export function listUnusedCredentials({ path, name, given, cluster, newHosts }: ClusterEntry): ConfigRemark[] {
  if (newHosts.length > 0) return [];
  const inUse = new Set(
    cluster.members.flatMap(({ settings, found = {} }) => [...Object.values(settings), ...Object.values(found)]),
  );
  return (["service-user", "client-cert", "client-key"] as const)
    .filter((key) => given[key] !== undefined && !inUse.has(given[key]))
    .map((key) => ({ path: [...path, key], message: createMessage("config/only-for-discovery", { name, key }) }));
}
