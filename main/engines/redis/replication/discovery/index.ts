import type { RedisReplicationInfo } from "../../../../remote/probe/parse/redis-info";
import { parseClientList } from "../../../../remote/probe/parse/redis-lists";
import type { HostSshClient } from "../../../../remote/ssh/access";
import type { HostDiscoveryResult, EngineDiscovery, DiscoveryContext } from "../../../api/discovery";
import { mergeDiscoveryResults } from "../../../shared/merge-discovery-results";
import { findNearestAddress } from "../../../shared/network/host-addresses";
import { isLoopback } from "../../../shared/network/loopback";
import { formatAddress, parseAddress, type Address } from "../../server/model/address";
import {
  tryOptionalQuery,
  buildRedisDiscoveryCommand,
  findRedisServers,
  listLocalAddresses,
  inspectRedisServer,
  readRedisConfigValue,
  redisProcessNames,
  detectConnectionOptions,
  type RedisServerProcess,
} from "../../server/discovery";
import { findSentinelManagedServer } from "../../server/discovery/upstream";
import { unreachableMasterAddressForFencing, getMasterAddress } from "../snapshot";
import { redisPrograms } from "../../server/discovery/programs";

const emptyDiscovery: HostDiscoveryResult = { members: [], peers: [], problems: [] };

/** Finds the servers that belong to neither a Redis Cluster nor a Sentinel deployment. */
export const replicationDiscovery: EngineDiscovery = {
  processNames: redisProcessNames,
  programs: redisPrograms,
  detect: async (access, context) => {
    const servers = findRedisServers(await context.processes(), redisProcessNames).filter(
      ({ process }) => !/\[(?:cluster|sentinel)\]/.test(process.argv.join(" ")),
    );
    return mergeDiscoveryResults(await Promise.all(servers.map((server) => inspectServer(access, context, server))));
  },
};

async function inspectServer(
  access: HostSshClient,
  context: DiscoveryContext,
  server: RedisServerProcess,
): Promise<HostDiscoveryResult> {
  // Skip a server that cannot be queried. Sentinel discovery reports that error, so reporting it here would duplicate
  // it.
  const found = await tryOptionalQuery(() => detectConnectionOptions(access, context, server, false));
  if (found === null) return emptyDiscovery;
  try {
    const { info, settings, notes } = await inspectRedisServer(access, context, found, false);
    const { replication } = info;
    if (info.mode !== "standalone" || replication === null) return emptyDiscovery;
    if ((await findSentinelManagedServer(context, { endpoint: found, info })) !== null) return emptyDiscovery;
    const resolved = await resolveMaster(context, found, replication);
    const configured = replication.role === "replica" ? [getMasterAddress(replication)] : [];
    const masters = (resolved === null ? configured : [resolved]).filter(
      ({ port }) => port !== unreachableMasterAddressForFencing.port,
    );
    const related = [...masters, ...replication.replicas];
    const announced = await findAnnouncedAddress(context, found, related);
    const own = [announced, ...[context.address, access.node, "127.0.0.1"].map((host) => ({ host, port: found.port }))];
    const local = await listLocalAddresses(context);
    const isBridgeAddress = (host: string): boolean => local.includes(host) && !context.addresses.includes(host);
    const toKey = ({ host, port }: Address): string =>
      isLoopback(host)
        ? `${access.node} loopback:${port}`
        : `${isBridgeAddress(host) ? access.node : ""} ${host}:${port}`;
    const [name] = configured.map(formatAddress);
    return {
      members: [
        {
          // Discovered servers that have any of these keys in common are grouped into one cluster. The replica
          // addresses that a master lists are not used as keys, because behind NAT they may belong to another server.
          clusterKeys: [replication.replicationId, ...[...own, ...masters].map(toKey)],
          clusterName: info.product.toLowerCase(),
          member: {
            node: access.node,
            settings: {
              ...settings,
              announced: formatAddress(announced),
              addresses: context.addresses.join(" "),
              resolvedMaster: resolved === null ? "" : `${name ?? ""}=${formatAddress(resolved)}`,
            },
          },
        },
      ],
      peers: [...new Set(related.map(({ host }) => host))]
        .filter((host) => !isLoopback(host) && !local.includes(host))
        .map((host) => ({ names: [host] })),
      problems: [],
      notes,
    };
  } catch (error) {
    return { ...emptyDiscovery, problems: [context.describeReason(error)] };
  }
}

/**
 * Resolves the master's host name to an address by inspecting the replica's connection. Returns null if the master is
 * configured by IP address.
 */
async function resolveMaster(
  context: DiscoveryContext,
  found: RedisServerProcess,
  replication: RedisReplicationInfo,
): Promise<Address | null> {
  if (replication.role !== "replica" || /^[\d.]+$|:/.test(replication.masterHost)) return null;
  const clients = await tryOptionalQuery(async () =>
    parseClientList(await context.call(buildRedisDiscoveryCommand(found, ["CLIENT", "LIST", "TYPE", "master"]))),
  );
  const [link] = clients ?? [];
  return link === undefined ? null : parseAddress(link.address);
}

/**
 * Determines the address at which other servers reach this one. Uses `replica-announce-ip` if set, then the bind
 * address, and then the host address that shares the longest prefix with a peer's address.
 */
async function findAnnouncedAddress(
  context: DiscoveryContext,
  found: RedisServerProcess,
  related: readonly Address[],
): Promise<Address> {
  const host = await readRedisConfigValue(context, found, "replica-announce-ip");
  const port = Number(await readRedisConfigValue(context, found, "replica-announce-port")) || found.port;
  if (host !== null && host !== "") return { host, port };
  if (!isLoopback(found.host)) return { host: found.host, port };
  const remote = related.find((peer) => !isLoopback(peer.host));
  if (remote === undefined) return { host: related.length > 0 ? found.host : context.address, port };
  return { host: findNearestAddress([context.address, ...context.addresses], remote.host) ?? context.address, port };
}
