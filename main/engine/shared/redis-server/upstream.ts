import { parseInfo, type RedisInfo } from "../../../probe/parse/redis-info";
import type { DiscoveryAsk } from "../../engine";
import { askOptionally, callOf, type RedisPlace } from "./discovery";
import { countSentinelsCommand, parseSentinelCount } from "./sentinel-presence";

export interface ChainLink {
  readonly place: RedisPlace;
  readonly info: RedisInfo;
}

const maxHops = 4;

/**
 * Finds the nearest server with a connected sentinel, starting at `server` and following its masters. Sentinel takes up
 * to ten seconds to learn of a new replica and never learns of a chained one, yet both belong to its deployment.
 */
export async function findSentinelManaged(ask: DiscoveryAsk, server: ChainLink): Promise<ChainLink | null> {
  let link: ChainLink | null = server;
  for (let hops = 0; link !== null && hops < maxHops; hops += 1) {
    const { place } = link;
    const count = await askOptionally(async () =>
      parseSentinelCount(await ask.call(callOf(place, countSentinelsCommand))),
    );
    if (count !== null && count > 0) return link;
    link = await readMaster(ask, link);
  }
  return null;
}

async function readMaster(ask: DiscoveryAsk, { place, info: { replication } }: ChainLink): Promise<ChainLink | null> {
  if (replication?.role !== "replica" || !replication.isLinkUp) return null;
  const master = { ...place, host: replication.masterHost, port: replication.masterPort };
  return askOptionally(async () => ({ place: master, info: parseInfo(await ask.call(callOf(master, ["INFO"]))) }));
}
