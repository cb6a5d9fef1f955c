import type { NodeAccess } from "../../ssh/access";
import type { Discovery, DiscoveryAsk, Discovered } from "../engine";
import { foundTogether } from "../shared/found-together";
import {
  callOf,
  foundServers,
  listLocalAddresses,
  lookAtServer,
  redisProcessNames,
  spokenTo,
  type FoundServer,
} from "../shared/redis-server/discovery";
import { parseNodes, type KnownNode } from "./topology";

const nothing: Discovered = { members: [], peers: [], problems: [] };

/** Discovers the Redis Cluster nodes on a host, and the other hosts that belong to their cluster. */
export const redisClusterDiscovery: Discovery = {
  processNames: redisProcessNames,
  look: async (access, ask) => {
    const servers = foundServers(await ask.processes(), redisProcessNames);
    const sighted = await Promise.all(servers.map((found) => lookAt(access, ask, found)));
    return foundTogether(sighted);
  },
};

async function lookAt(access: NodeAccess, ask: DiscoveryAsk, server: FoundServer): Promise<Discovered> {
  const isMarked = server.process.argv.join(" ").includes("[cluster]");
  try {
    const found = await spokenTo(access, ask, server, false);
    const { info, settings, problems } = await lookAtServer(access, ask, found, false);
    if (info.mode !== "cluster") return nothing;
    const known = parseNodes(await ask.call(callOf(found, ["CLUSTER", "NODES"])));
    const own = known.find(({ isMyself }) => isMyself);
    if (own === undefined) return nothing;
    const local = [own.host, ...(await listLocalAddresses(ask))];
    return {
      members: [
        {
          clusterKeys: [keyOf(known)],
          clusterName: "redis-cluster",
          member: { node: access.node, settings: { ...settings, nodeId: own.id } },
        },
      ],
      peers: known
        .filter((node) => !node.isMyself && node.host !== "" && !local.includes(node.host))
        .map(({ host, hostName }) => ({ names: [hostName, host].filter((name) => name !== "") })),
      problems,
    };
  } catch (error) {
    // Errors from Redis servers that are not in cluster mode are reported by the Sentinel engine's discovery.
    return isMarked ? { ...nothing, problems: [ask.reasonOf(error)] } : nothing;
  }
}

/** Redis Cluster has no cluster name, so the lowest node ID, on which all nodes agree, identifies the cluster. */
function keyOf(known: readonly KnownNode[]): string {
  return known.map(({ id }) => id).sort()[0] ?? "";
}
