import type { ObservedMetric } from "../../../../contract/model/metric";
import type { ConnectedReplica } from "../../../remote/probe/parse/redis-info";
import { isTimeoutMessage, type Reading } from "../../../remote/probe/probe";
import type { MemberProbeResults, ReplicationConnection } from "../../api/member";
import { memoizeByObject } from "../../shared/memoize";
import { isLoopback } from "../../shared/network/loopback";
import { formatAddress, parseAddress, type Address } from "../server/model/address";
import type { RedisConfigFile } from "../server/reading/config-file";
import { getLagBytesMetric } from "../server/views/metrics";
import {
  hasMasterContactSince,
  getPreviousPollTime,
  getReplicationInfo,
  buildRedisServerSnapshot,
  type RedisServer,
  type ReplicaState,
  getReplicaState,
} from "../server/model/server";
import { findContainer } from "../../shared/control/container";
import { getRedisServiceControl, getRedisListenPort } from "../server/settings";
import type { ReplicationProbes } from "./reading/probes";
import type { replicationSettings, ReplicationMemberConfig } from "./settings";
import { type LastLeader, recallIfLedLast } from "../../shared/safety/last-leader";

export interface ReplicationServer extends RedisServer {
  readonly memberConfig: ReplicationMemberConfig;
  readonly sentinelCount: Reading<number>;
  readonly announcedPing: Reading<string>;

  /**
   * The server's parsed configuration file, or null if it has none. Evenkeel reads the file only for recovery actions.
   */
  readonly config: Reading<RedisConfigFile> | null;
  /** The OS user that edits the configuration file. */
  readonly configAccount: string;
  /** Set if this server was the only master when Evenkeel last saw one. */
  readonly ledLast: LastLeader | null;
}

export interface ReplicationSnapshot {
  readonly servers: readonly ReplicationServer[];
}

type ServerReadings = MemberProbeResults<typeof replicationSettings, ReplicationProbes>;

/**
 * The master address used to fence a server. Nothing can listen on port 0, so a replica of this address rejects writes,
 * never syncs and keeps its data.
 */
export const unreachableMasterAddressForFencing: Address = { host: "127.0.0.1", port: 0 };

export function buildRedisReplicationSnapshot(members: readonly ServerReadings[]): ReplicationSnapshot {
  return {
    servers: members.map((member) => {
      const { slowCalls, replicasNeeded, saving, sentinelCount, announcedPing, config, rootConfig } = member.readings;
      return {
        ...buildRedisServerSnapshot("redis-replication", member, listReceivers(member, members)),
        memberConfig: member.memberConfig,
        slowCalls,
        replicasNeeded,
        saving,
        sentinelCount,
        announcedPing,
        ledLast: recallIfLedLast(member.memory, member.memberConfig.member),
        config: (rootConfig?.kind === "value" ? rootConfig : config) ?? null,
        configAccount: chooseConfigAccount(member),
      };
    }),
  };
}

/**
 * The server's account edits the file if it can, and otherwise root. A timeout says nothing about the account's rights,
 * so the file's owner decides then. Otherwise one slow reading would change the plan, and its approval would be refused.
 */
function chooseConfigAccount({ memberConfig, readings: { config, rootConfig } }: ServerReadings): string {
  const { account, configFile } = memberConfig.settings;
  if (rootConfig === undefined) return "root";
  if (rootConfig.kind !== "value") return account;
  const hasTimedOut = config?.kind === "failed" && isTimeoutMessage(config.reason);
  const { owners, roleFiles } = rootConfig.value;
  const isOwner = [configFile, ...roleFiles].every((file) => owners.get(file) === account);
  return hasTimedOut && isOwner ? account : "root";
}

/**
 * Lists the replicas that have received data from `member` since the previous poll. A server that still sends data is
 * not hung.
 */
function listReceivers(member: ServerReadings, members: readonly ServerReadings[]): readonly string[] {
  return members
    .filter(({ memberConfig, readings: { info } }) => {
      const replication = info.kind === "value" ? info.value.replication : null;
      if (replication?.role !== "replica" || !hasMasterContactSince(info, getPreviousPollTime(member))) return false;
      return findMemberByAddress(members, memberConfig, getMasterAddress(replication)) === member;
    })
    .map(({ memberConfig }) => memberConfig.member);
}

/**
 * Finds the member that a `host:port` address refers to. Loopback and container addresses are interpreted on the host
 * of `from`, the server that reported the address.
 */
export function findMemberByAddress<M extends { readonly memberConfig: ReplicationMemberConfig }>(
  members: readonly M[],
  from: ReplicationMemberConfig,
  reported: Address,
): M | null {
  const prefix = `${formatAddress(reported)}=`;
  const resolved = members
    .map(({ memberConfig }) => memberConfig.settings.resolvedMaster)
    .find((text) => text.startsWith(prefix));
  const { host, port } = resolved === undefined ? reported : parseAddress(resolved.slice(prefix.length));
  const matches = members.filter(({ memberConfig }) => {
    const { node, settings } = memberConfig;
    if (host === findContainer(getRedisServiceControl(memberConfig))?.address)
      return node === from.node && port === getRedisListenPort(memberConfig);
    const announced = parseAddress(settings.announced);
    if (port !== announced.port && port !== settings.port) return false;
    if (isLoopback(host)) return node === from.node;
    return [announced.host, node, settings.host, ...settings.addresses.split(" ")].includes(host);
  });
  // If several members match, prefer the one on the reporting server's host, because Docker bridge addresses repeat on
  // every host.
  const nearest = matches.length > 1 ? matches.filter(({ memberConfig }) => memberConfig.node === from.node) : matches;
  return nearest.length === 1 ? (nearest[0] ?? null) : null;
}

export function getMasterAddress({ masterHost, masterPort }: ReplicaState): Address {
  return { host: masterHost, port: masterPort };
}

export function listReplicationLinks({ servers }: ReplicationSnapshot): readonly ReplicationConnection[] {
  return servers.flatMap((server): readonly ReplicationConnection[] => {
    const replica = getReplicaState(server);
    if (replica === null) return [];
    const address = getMasterAddress(replica);
    const master = findMemberByAddress(servers, server.memberConfig, address);
    return master === null ? [] : [{ from: server.node, to: master.node, target: { kind: "tcp", ...address } }];
  });
}

export function findServer({ servers }: ReplicationSnapshot, member: string): ReplicationServer | null {
  return servers.find((server) => server.member === member) ?? null;
}

export function listMasters({ servers }: ReplicationSnapshot): readonly ReplicationServer[] {
  return servers.filter((server) => getReplicationInfo(server)?.role === "master");
}

export function findSoleMaster(snapshot: ReplicationSnapshot): ReplicationServer | null {
  const [master, ...others] = listMasters(snapshot);
  return master === undefined || others.length > 0 ? null : master;
}

export function listReplicas({ servers }: ReplicationSnapshot): readonly ReplicationServer[] {
  return servers.filter((server) => getReplicaState(server) !== null);
}

export function isFenced(server: ReplicationServer): boolean {
  return getReplicaState(server)?.masterPort === unreachableMasterAddressForFencing.port;
}

/** Returns the monitored server that a replica is configured to follow. */
export function findReplicationSource(
  snapshot: ReplicationSnapshot,
  replica: ReplicationServer,
): ReplicationServer | null {
  return memoizeSources(snapshot)(replica);
}

const memoizeSources = memoizeByObject((snapshot: ReplicationSnapshot) =>
  memoizeByObject((replica: ReplicationServer) => matchReplicationSource(snapshot, replica)),
);

function matchReplicationSource(snapshot: ReplicationSnapshot, replica: ReplicationServer): ReplicationServer | null {
  const state = getReplicaState(replica);
  if (state === null || isFenced(replica)) return null;
  const matched = findMemberByAddress(snapshot.servers, replica.memberConfig, getMasterAddress(state));
  if (matched !== null || !state.isLinkUp) return matched;
  // The replica's master address matches no monitored server, for example because it is a proxy or a new host name.
  // Identify the master by its replication ID instead.
  return (
    listMasters(snapshot).find((master) => getReplicationInfo(master)?.replicationId === state.replicationId) ?? null
  );
}

/** The member name of a replica's master, or its address if it is not monitored. */
export function getReplicationSourceName(snapshot: ReplicationSnapshot, replica: ReplicationServer): string {
  const state = getReplicaState(replica);
  return (
    findReplicationSource(snapshot, replica)?.member ?? (state === null ? "" : formatAddress(getMasterAddress(state)))
  );
}

export function listDirectReplicas(
  snapshot: ReplicationSnapshot,
  source: ReplicationServer,
): readonly ReplicationServer[] {
  return snapshot.servers.filter((server) => findReplicationSource(snapshot, server) === source);
}

/** Returns true if `replica` replicates from `master`, directly or through other replicas. */
export function isReplicatingFrom(
  snapshot: ReplicationSnapshot,
  replica: ReplicationServer,
  master: ReplicationServer,
): boolean {
  let server: ReplicationServer | null = replica;
  for (let hops = 0; server !== null && hops < snapshot.servers.length; hops += 1) {
    server = findReplicationSource(snapshot, server);
    if (server === master) return true;
  }
  return false;
}

/**
 * Returns the entry for `replica` in the INFO output of its master, `source`. Returns null if there is no entry, or if
 * several match, as happens when NAT gives replicas the same address.
 */
export function findReplicaInSourceInfo(
  snapshot: ReplicationSnapshot,
  source: ReplicationServer,
  replica: ReplicationServer,
): ConnectedReplica | null {
  const listed = getReplicationInfo(source)?.replicas ?? [];
  const matches = listed.filter((one) => findMemberByAddress(snapshot.servers, source.memberConfig, one) === replica);
  return matches.length === 1 ? (matches[0] ?? null) : null;
}

export function measureReplicaLagBytes(snapshot: ReplicationSnapshot, replica: ReplicationServer): ObservedMetric {
  return getLagBytesMetric("redis-replication", replica, findReplicationSource(snapshot, replica));
}
