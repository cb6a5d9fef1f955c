import { getNamedNode } from "../../../contract/i18n/facts";
import type { RequestInput } from "../../../contract/ipc/channels";
import type {
  Cluster,
  DiscoveredCluster,
  Rediscovery,
  ServiceLoginCredentials,
} from "../../../contract/model/inventory";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { mergeDiscovery, type DiscoveryMergeResult } from "./merge";
import type { AnyEngine } from "../../engines/api/engine";
import type { IpcRequestHandlers } from "../../base/ipc/dispatch";
import { RequestError } from "../../base/ipc/request-error";
import type { SharedHandlerFunctions } from "../inventory/request-helpers";
import { runDiscovery, type DiscoveryServices } from "./find-cluster";
import { listSignsOfLife } from "../inventory/signs-of-life";
import { getSavedLogins } from "../inventory/logins";

/** The fences that a failover has left for hosts that it could not reach. */
export interface PendingFences {
  listMembers(cluster: Cluster): Promise<readonly string[]>;
  /** Tells every installation that these members need no fence any more. */
  drop(cluster: Cluster, members: readonly string[]): Promise<void>;
}

/**
 * Creates the handlers for "Discover again" and "Add a server". One request previews the changes and a second one saves
 * them.
 */
export function createRediscoveryHandlers(
  deps: DiscoveryServices,
  editing: SharedHandlerFunctions,
  fences: PendingFences,
): Pick<IpcRequestHandlers, "discovery:again" | "discovery:apply"> {
  /** The result of each cluster's latest rediscovery, keyed by cluster ID. It is kept until the user applies it. */
  const previews = new Map<string, { readonly discoveryId: string; readonly clusters: readonly DiscoveredCluster[] }>();

  async function preview({
    clusterId,
    logins = [],
    ...connectionInput
  }: RequestInput<"discovery:again">): Promise<Rediscovery> {
    const saved = editing.getCluster(clusterId);
    // Refuse to rediscover a cluster during a recovery, because a server may be restarting and a new login could
    // replace a connection that is in use.
    editing.refuseWhileOpen(saved, "request/settings-recovering");
    const engine = deps.getEngineForCluster(saved);
    const template = saved.nodes[0]?.login ?? { host: saved.name };
    const assigned = saved.nodes.flatMap(({ node, addresses = [] }) => addresses.map((one) => [one, node] as const));
    const { clusters, added, ...found } = await runDiscovery(deps, {
      discoveryId: connectionInput.discoveryId,
      name: saved.name,
      engines: [engine],
      login: template,
      saved: saved.nodes,
      added: logins,
      service: connectionInput.service ?? inferServiceAccess(engine, saved),
      addressHosts: { ...Object.fromEntries(assigned), ...connectionInput.addressHosts },
    });
    previews.set(clusterId, { discoveryId: connectionInput.discoveryId, clusters });
    const merged = mergeDiscovery(saved, clusters, engine.discovery?.scoreMatch);
    // Returns true for a discovery message saying that no server was found on one of the cluster's saved hosts. Such
    // messages are dropped as redundant, because the result already lists that host's servers as not found.
    const isStoppedMember = ({ code, facts }: Message): boolean =>
      code === "discover/none-there" && saved.nodes.some(({ node }) => node === getNamedNode(facts));
    const reached = added.filter((node) => found.tried.some((one) => one.node === node && one.isReached));
    const problems = [
      ...found.problems.filter((problem) => !isStoppedMember(problem)),
      ...merged.problems,
      ...reached.flatMap((node) => explainNotAdded(node, merged, clusters)),
    ];
    return { ...found, problems, changes: [...merged.changes], unfenced: [...(await fences.listMembers(saved))] };
  }

  async function apply({ discoveryId, remove, isGone }: RequestInput<"discovery:apply">): Promise<void> {
    const [clusterId, found] = [...previews].find(([, one]) => one.discoveryId === discoveryId) ?? [];
    if (clusterId === undefined || found === undefined)
      throw new RequestError("not-found", createMessage("discover/result-expired"));
    const saved = editing.getCluster(clusterId);
    const unfenced = (await fences.listMembers(saved)).filter((member) => remove.includes(member));
    if (unfenced.length > 0 && isGone !== true)
      throw new RequestError("refused", createMessage("discover/remove-unfenced", { members: unfenced.join(", ") }));
    await refuseWhileAnswering(deps, saved, unfenced);
    await saveRediscovery(deps, editing, { clusterId, clusters: found.clusters, remove });
    await fences.drop(saved, unfenced);
    previews.delete(clusterId);
  }

  return { "discovery:again": preview, "discovery:apply": apply };
}

/** Discovery has looked at the hosts that Evenkeel reaches, so only the others rest on the operator's word. */
async function refuseWhileAnswering(deps: DiscoveryServices, cluster: Cluster, gone: readonly string[]): Promise<void> {
  const nodes = cluster.members
    .filter(({ member, node }) => gone.includes(member) && deps.access.node(node).state().state !== "ready")
    .map(({ node }) => node);
  const [sign] = await listSignsOfLife(deps.access, deps.getEngineForCluster(cluster), cluster, { nodes });
  if (sign !== undefined) throw new RequestError("refused", sign);
}

export async function saveRediscovery(
  deps: DiscoveryServices,
  editing: SharedHandlerFunctions,
  {
    clusterId,
    clusters,
    remove,
  }: { clusterId: string; clusters: readonly DiscoveredCluster[]; remove: readonly string[] },
): Promise<void> {
  await deps.inventory.update((all) => {
    // Reload the saved cluster now that the inventory lock is held, and merge the discovery result into that copy.
    // This preserves settings that were edited after the discovery ran.
    const saved = editing.getCluster(clusterId);
    editing.refuseWhileOpen(saved, "request/settings-recovering");
    const merged = mergeDiscovery(saved, clusters, deps.getEngineForCluster(saved).discovery?.scoreMatch);
    const { nodes, ...cluster } = removeMembers(merged, remove);
    for (const { member, kind, settings } of merged.changes) {
      if (kind === "added") editing.note(saved.name, member, [{ name: "member", before: null, after: member }]);
      if (remove.includes(member)) editing.note(saved.name, member, [{ name: "member", before: member, after: null }]);
      editing.note(saved.name, member, settings);
    }
    const logins = getSavedLogins(all);
    const next = { ...cluster, nodes: nodes.map((one) => ({ ...one, login: logins.get(one.node) ?? one.login })) };
    return all.map((one) => (one.clusterId === clusterId ? next : one));
  });
  editing.changed(editing.getCluster(clusterId));
}

function explainNotAdded(
  node: string,
  merged: DiscoveryMergeResult,
  clusters: readonly DiscoveredCluster[],
): readonly Message[] {
  if (merged.problems.length > 0 || merged.cluster.members.some((member) => member.node === node)) return [];
  const members = clusters.flatMap((cluster) => cluster.members.filter((member) => member.node === node));
  const names = members.map(({ member }) => member).join(", ");
  return members.length === 0
    ? [createMessage("discover/no-server-on-host", { node })]
    : [createMessage("discover/other-cluster", { members: names, name: merged.cluster.name })];
}

/**
 * Returns the cluster without the named servers. Only servers that the rediscovery did not find may be removed. Throws
 * RequestError for any other name, or if no server would remain.
 */
function removeMembers({ cluster, changes }: DiscoveryMergeResult, names: readonly string[]): Cluster {
  const members = cluster.members.filter(({ member }) => !names.includes(member));
  const refused = names.find(
    (name) => members.length === 0 || !changes.some(({ member, kind }) => member === name && kind === "not-found"),
  );
  if (refused !== undefined)
    throw new RequestError("refused", createMessage("discover/cannot-remove", { member: refused }));
  return { ...cluster, members, nodes: cluster.nodes.filter(({ node }) => members.some((one) => one.node === node)) };
}

/** Returns the service account and client certificate that are used to poll the saved members. */
export function inferServiceAccess(engine: AnyEngine, { members }: Cluster): ServiceLoginCredentials {
  const pick = (name: string, among = members): string =>
    String(
      among
        .map(({ settings }) => settings[name])
        .find((value) => value !== undefined && value !== "" && value !== engine.settings[name]?.default) ?? "",
    );
  // Take the database user only from servers that are polled over TCP. Giving discovery a user name makes it connect
  // over TCP, which would be wrong for a server polled over a Unix socket.
  const overTcp = members.filter(({ settings }) => !settings.socketDirectory);
  // Reuse the client certificate only if all members share it. Discovery finds per-server certificates on its own.
  const isShared = new Set(members.map(({ settings }) => settings.certFile)).size === 1;
  return {
    user: pick("user", overTcp),
    certFile: isShared ? pick("certFile") : "",
    keyFile: isShared ? pick("keyFile") : "",
  };
}
