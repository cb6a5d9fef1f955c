import { parseRedisInfo, type RedisInfo } from "../../../../remote/probe/parse/redis-info";
import type { DiscoveryContext } from "../../../api/discovery";
import { tryOptionalQuery, buildRedisDiscoveryCommand, type RedisEndpoint } from "./index";
import { countSentinelsCommand, parseSentinelCount } from "../reading/sentinel-presence";

export interface RedisEndpointWithInfo {
  readonly endpoint: RedisEndpoint;
  readonly info: RedisInfo;
}

const maxHops = 4;

/**
 * Returns the first server that a sentinel is connected to, checking `server`, then its master, then that server's
 * master, and so on. Checking `server` alone is not enough: Sentinel takes up to ten seconds to find a new replica, and
 * never finds a replica of a replica.
 */
export async function findSentinelManagedServer(
  ask: DiscoveryContext,
  server: RedisEndpointWithInfo,
): Promise<RedisEndpointWithInfo | null> {
  let link: RedisEndpointWithInfo | null = server;
  for (let hops = 0; link !== null && hops < maxHops; hops += 1) {
    const { endpoint } = link;
    const count = await tryOptionalQuery(async () =>
      parseSentinelCount(await ask.call(buildRedisDiscoveryCommand(endpoint, countSentinelsCommand))),
    );
    if (count !== null && count > 0) return link;
    link = await readMaster(ask, link);
  }
  return null;
}

async function readMaster(
  ask: DiscoveryContext,
  { endpoint, info: { replication } }: RedisEndpointWithInfo,
): Promise<RedisEndpointWithInfo | null> {
  if (replication?.role !== "replica" || !replication.isLinkUp) return null;
  const master = { ...endpoint, host: replication.masterHost, port: replication.masterPort };
  return tryOptionalQuery(async () => ({
    endpoint: master,
    info: parseRedisInfo(await ask.call(buildRedisDiscoveryCommand(master, ["INFO"]))),
  }));
}
