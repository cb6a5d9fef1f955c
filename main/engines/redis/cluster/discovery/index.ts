import type { HostSshClient } from "../../../../remote/ssh/access";
import type { EngineDiscovery, DiscoveryContext, HostDiscoveryResult } from "../../../api/discovery";
import { mergeDiscoveryResults } from "../../../shared/merge-discovery-results";
import {
  buildRedisDiscoveryCommand,
  findRedisServers,
  listLocalAddresses,
  inspectRedisServer,
  redisProcessNames,
  detectConnectionOptions,
  type RedisServerProcess,
} from "../../server/discovery";
import { parseClusterNodes, type ClusterNodesEntry } from "../model/topology";
import { redisPrograms } from "../../server/discovery/programs";

const emptyDiscovery: HostDiscoveryResult = { members: [], peers: [], problems: [] };

/** Discovers the Redis Cluster nodes on a host, and the other hosts that belong to their cluster. */
export const redisClusterDiscovery: EngineDiscovery = {
  processNames: redisProcessNames,
  programs: redisPrograms,
  detect: async (access, context) => {
    const servers = findRedisServers(await context.processes(), redisProcessNames);
    const discovered = await Promise.all(servers.map((found) => inspectClusterServer(access, context, found)));
    return mergeDiscoveryResults(discovered);
  },
};

async function inspectClusterServer(
  access: HostSshClient,
  context: DiscoveryContext,
  server: RedisServerProcess,
): Promise<HostDiscoveryResult> {
  const isMarked = server.process.argv.join(" ").includes("[cluster]");
  try {
    const found = await detectConnectionOptions(access, context, server, false);
    const { info, settings, notes } = await inspectRedisServer(access, context, found, false);
    if (info.mode !== "cluster") return emptyDiscovery;
    const known = parseClusterNodes(await context.call(buildRedisDiscoveryCommand(found, ["CLUSTER", "NODES"])));
    const own = known.find(({ isMyself }) => isMyself);
    if (own === undefined) return emptyDiscovery;
    const local = [own.host, ...(await listLocalAddresses(context))];
    return {
      members: [
        {
          clusterKeys: [getClusterKey(known)],
          clusterName: "redis-cluster",
          member: { node: access.node, settings: { ...settings, nodeId: own.id } },
        },
      ],
      peers: known
        .filter((node) => !node.isMyself && node.host !== "" && !local.includes(node.host))
        .map(({ host, hostName }) => ({ names: [hostName, host].filter((name) => name !== "") })),
      problems: [],
      notes,
    };
  } catch (error) {
    // Report the error only if the process is known to run in cluster mode (`isMarked`). Errors from any other Redis
    // server are reported by the discovery for Redis Sentinel.
    return isMarked ? { ...emptyDiscovery, problems: [context.describeReason(error)] } : emptyDiscovery;
  }
}

/** Returns the lowest node ID as the cluster's identifier, because Redis Cluster has no cluster name. */
function getClusterKey(known: readonly ClusterNodesEntry[]): string {
  return known.map(({ id }) => id).sort()[0] ?? "";
}
