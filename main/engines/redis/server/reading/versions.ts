import { compareVersionToBound, type EngineVersionPolicy } from "../../../shared/versions";
import { getServerInfo, isServerDown, type RedisServer } from "../model/server";

/**
 * Returns true if the server supports CLIENT PAUSE WRITE, CLIENT UNPAUSE and FAILOVER, which need Redis 6.2 or later.
 * Every Valkey version qualifies, because its numbering starts at 7.2.
 */
export function canPauseWrites(server: RedisServer): boolean {
  return (compareVersionToBound(getServerInfo(server)?.version ?? "", "6.2") ?? -1) >= 0;
}

const products = {
  Redis: { reads: ["5", "8"], recovers: ["5", "8"] },
  Valkey: { reads: ["7.2", "9"], recovers: ["7.2", "9"] },
} as const;

/**
 * Declares which Redis and Valkey versions Evenkeel can monitor and recover. Starting a stopped server (`startAction`)
 * and restarting a server that is down (`restartAction`) are allowed on any version.
 */
export function createRedisVersionPolicy<S>(
  listServers: (snapshot: S) => readonly RedisServer[],
  startAction: string,
  restartAction: string,
): EngineVersionPolicy<S> {
  return {
    products,
    reported: (snapshot) =>
      listServers(snapshot).flatMap(({ member, info }) =>
        info.kind === "value"
          ? [{ member, product: info.value.product, version: info.value.version, evidence: info.evidence.id }]
          : [],
      ),
    isVersionIndependent: (action, target, snapshot) =>
      action === startAction ||
      (action === restartAction && listServers(snapshot).some((one) => one.member === target && isServerDown(one))),
  };
}
