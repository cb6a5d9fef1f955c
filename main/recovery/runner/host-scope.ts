// A run that concerns a host and none of its servers has a cluster of its own, which holds only that host. It thus takes
// only that host's lease, and runs on several hosts of one saved cluster can overlap.
import { createHash } from "node:crypto";
import type { Cluster, Node } from "../../../contract/model/inventory";

const prefix = "host-";

/** The actions of the runs in a host's scope. Leases on the hosts carry them, so they never change. */
export const hostActions = { command: "patch/run-command", reboot: "patch/reboot" } as const;

export function isHostAction(action: string): boolean {
  return Object.values<string>(hostActions).includes(action);
}

export function getHostScopeId(node: string): string {
  return prefix + createHash("sha256").update(node).digest("hex").slice(0, 32);
}

export function isHostScope(clusterId: string): boolean {
  return clusterId.startsWith(prefix);
}

export function buildHostScope(host: Node): Cluster {
  return {
    clusterId: getHostScopeId(host.node),
    name: host.node,
    engine: "linux",
    nodes: [host],
    members: [],
    addedAt: 0,
  };
}

const jobPrefix = `${prefix}job-`;

/**
 * A job, such as the start of a backup's isolated copy, works for a cluster on a host that need not be saved. It changes no
 * server, so it takes no lease and never holds up a failover.
 */
export function buildJobScope(host: Node, ownerId: string): Cluster {
  return { ...buildHostScope(host), clusterId: jobPrefix + ownerId };
}

export function isJobScope(clusterId: string): boolean {
  return clusterId.startsWith(jobPrefix);
}

/** Lists the saved clusters that have the scope's host, or the one that its job works for. */
export function listClustersInScope(inventory: readonly Cluster[], scopeId: string): readonly Cluster[] {
  if (isJobScope(scopeId)) return inventory.filter(({ clusterId }) => jobPrefix + clusterId === scopeId);
  return inventory.filter(({ nodes }) => nodes.some(({ node }) => getHostScopeId(node) === scopeId));
}

export function findHostScope(inventory: readonly Cluster[], scopeId: string): Cluster | null {
  const host = inventory.flatMap(({ nodes }) => nodes).find(({ node }) => getHostScopeId(node) === scopeId);
  return host === undefined ? null : buildHostScope(host);
}
