import type { CanaryLane, CanaryServer, EngineCanary } from "../../../../api/clients";
import { suspendedForReadOnly, suspendedForTwoLeaders } from "../../../../shared/canary/steps";
import { findClientTarget } from "../../../../shared/client-routing/settings";
import { getTlsOptions } from "../../../../shared/network/tls";
import { isCache } from "../../model/data-positions";
import { getReplicaState, getServerInfo, type RedisEngine, type RedisServer } from "../../model/server";
import { findRemoteAccessObstacle } from "../../recovery/takeover/access";
import { planInstallation, planRemoval } from "./plans";
import { createCanaryServer, type Destination } from "./requests";
import { getCanaryLogin, type CanaryLayout, type CanaryMember, type CanaryShard } from "./shards";

export function createRedisCanary<S>(engine: RedisEngine, describe: (snapshot: S) => CanaryLayout): EngineCanary<S> {
  return {
    planInstallation: (snapshot, lookUp) => planInstallation(engine, describe(snapshot), lookUp),
    planRemoval: (snapshot, lookUp) => planRemoval(engine, describe(snapshot), lookUp),
    createRouter: () => (snapshot) => {
      const layout = describe(snapshot);
      if (layout === "two-masters") return suspendedForTwoLeaders;
      if (layout === "follower") return suspendedForReadOnly;
      return { kind: "open", lanes: layout.flatMap((shard) => buildLane(engine, shard) ?? []) };
    },
  };
}

/**
 * A promotion does not restart a server. So a replica may succeed the master only as the process that was seen to
 * replicate, which rules out a replaced master, and a replica that has started without its configuration.
 */
function findReplicaRunId(server: RedisServer): string | null {
  const infos = [getServerInfo(server), server.before?.info];
  return infos.find((info) => info?.replication?.role === "replica")?.runId ?? null;
}

function describeDestination({ key, master, members }: CanaryShard, { server, address }: CanaryMember): Destination {
  const { member, node, memberConfig } = server;
  const isLocal = members.every((one) => one.server.node === node) && findRemoteAccessObstacle(server) !== null;
  const { host, port } = isLocal ? memberConfig.settings : address;
  return {
    member,
    node,
    key,
    login: { ...getCanaryLogin(server), target: { kind: "tcp", host, port } },
    mayLead: (run) => server === master || findReplicaRunId(server)?.startsWith(run) === true,
  };
}

function buildLane(engine: RedisEngine, shard: CanaryShard): CanaryLane | null {
  const { key, master, members } = shard;
  const connect = (one: CanaryMember): CanaryServer => createCanaryServer(engine, describeDestination(shard, one));
  const writers = [
    ...members.filter(({ server }) => server === master),
    ...members.filter(({ server }) => server !== master && findReplicaRunId(server) !== null),
  ];
  if (writers.length === 0) return null;
  const clientAddress = describeClientAddress(shard, writers);
  return {
    id: key,
    hasOneLeader: true,
    isCache: members.some(({ server }) => isCache(server)),
    writers: writers.map(connect),
    ...(clientAddress && { clientAddress: createCanaryServer(engine, clientAddress) }),
    replicas: members.filter(({ server }) => getReplicaState(server) !== null).map(connect),
  };
}

/** Only the run ID shows which server the address leads to. */
function describeClientAddress(shard: CanaryShard, writers: readonly CanaryMember[]): Destination | null {
  const [found] = shard.members.flatMap(({ server, address }) => {
    const target = findClientTarget(server.memberConfig.settings, address.port);
    return target === null ? [] : [{ server, ...target }];
  });
  if (found === undefined || writers[0] === undefined) return null;
  const { server, host, port, usesTls } = found;
  const tls = getTlsOptions({ ...server.memberConfig.settings, tls: usesTls, serverName: "" });
  const runIds = writers.map((one) =>
    one.server === shard.master
      ? (getServerInfo(one.server) ?? one.server.before?.info)?.runId
      : findReplicaRunId(one.server),
  );
  return {
    ...describeDestination(shard, writers[0]),
    login: { user: getCanaryLogin(server).user, target: { kind: "tcp", host, port }, tls },
    mayLead: (run) => runIds.some((runId) => runId?.startsWith(run) === true),
  };
}
