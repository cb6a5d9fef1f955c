import type { Reading } from "../../../remote/probe/probe";
import type { RedisInfo } from "../../../remote/probe/parse/redis-info";
import type { MemberProbeResults } from "../../api/member";
import {
  hasMasterContactSince,
  getServerInfo,
  isServerStateUnknown,
  getPreviousPollTime,
  getReplicationInfo,
  buildRedisServerSnapshot,
  type RedisServer,
} from "../server/model/server";
import type { RedisSentinelProbes } from "./reading/probes";
import type { SentinelMemberConfig, redisSentinelSettings } from "./settings";
import type { CkquorumResult, SentinelMasterEntry, SentinelReplicaEntry, SentinelPeerEntry } from "./reading/parsers";
import type { SentinelConfig } from "./reading/sentinel-config";

interface Member extends RedisServer {
  readonly memberConfig: SentinelMemberConfig;
}

export interface RedisDataServer extends Member {
  readonly kind: "data";
}

export interface Sentinel extends Member {
  readonly kind: "sentinel";
  readonly master: Reading<SentinelMasterEntry>;
  readonly replicas: Reading<readonly SentinelReplicaEntry[]>;
  readonly sentinels: Reading<readonly SentinelPeerEntry[]>;
  readonly quorum: Reading<CkquorumResult>;
  readonly sentinelConfig: Reading<SentinelConfig> | undefined;
}

export interface SentinelSnapshot {
  /** All members, in inventory order. */
  readonly members: readonly (RedisDataServer | Sentinel)[];
  readonly data: readonly RedisDataServer[];
  readonly sentinels: readonly Sentinel[];
  /**
   * Maps each `host:port` address that sentinels and replicas report to the name of the data server at that address.
   */
  readonly membersByAddress: ReadonlyMap<string, string>;
  /** The master that the sentinels advertise to clients; see `chooseAdvertisedMaster`. Null if no sentinel reports one. */
  readonly advertisedMaster: { readonly address: string; readonly configEpoch: number; readonly by: Sentinel } | null;
}

type Readings = MemberProbeResults<typeof redisSentinelSettings, RedisSentinelProbes>;

export function buildSentinelSnapshot(readings: readonly Readings[]): SentinelSnapshot {
  const members = readings.map((one) => buildMember(one, readings));
  const sentinels = members.filter((one): one is Sentinel => one.kind === "sentinel");
  const data = members.filter((one): one is RedisDataServer => one.kind === "data");
  const membersByAddress = mapAddressesToMembers(data, sentinels);
  return {
    members,
    sentinels,
    data,
    membersByAddress,
    advertisedMaster: chooseAdvertisedMaster(data, sentinels, membersByAddress),
  };
}

function buildMember(read: Readings, all: readonly Readings[]): RedisDataServer | Sentinel {
  const shared = {
    ...buildRedisServerSnapshot("redis-sentinel", read, listPeersInContact(read, all)),
    memberConfig: read.memberConfig,
  };
  const { master, replicas, sentinels, quorum, slowCalls = null, replicasNeeded = null, saving = null } = read.readings;
  if (master === undefined || replicas === undefined || sentinels === undefined || quorum === undefined)
    return { ...shared, kind: "data", slowCalls, replicasNeeded, saving };
  return {
    ...shared,
    kind: "sentinel",
    slowCalls,
    replicasNeeded,
    saving,
    master,
    replicas,
    sentinels,
    quorum,
    sentinelConfig: read.readings.sentinelConfig,
  };
}

/**
 * Lists the members that have been in contact with this one since the previous poll: sentinels that received a ping
 * reply, and replicas that received its data.
 */
function listPeersInContact(read: Readings, all: readonly Readings[]): readonly string[] {
  const sinceMs = getPreviousPollTime(read);
  if (sinceMs === null) return [];
  const { announced } = read.memberConfig.settings;
  const runId = getRunId(read.readings.info) ?? getRunId(read.previous?.info);
  const isThisMember = (one: { readonly address: string; readonly runId?: string }): boolean =>
    one.address === announced || (runId !== null && one.runId === runId);
  const hadRecentContact = (seen: Reading<unknown> | undefined, one: PeerContact): boolean =>
    isThisMember(one) && (seen?.evidence.takenAt ?? 0) - one.lastPingAgeMs > sinceMs;
  return all
    .filter(({ readings: { info, master, replicas, sentinels } }) => {
      const replication = info.kind === "value" ? info.value.replication : null;
      const isCopying =
        replication?.role === "replica" &&
        isThisMember({ address: `${replication.masterHost}:${replication.masterPort}` });
      return (
        (isCopying && hasMasterContactSince(info, sinceMs)) ||
        (master?.kind === "value" && hadRecentContact(master, master.value)) ||
        (replicas?.kind === "value" && replicas.value.some((one) => hadRecentContact(replicas, one))) ||
        (sentinels?.kind === "value" && sentinels.value.some((one) => hadRecentContact(sentinels, one)))
      );
    })
    .map(({ memberConfig }) => memberConfig.member);
}

interface PeerContact {
  readonly address: string;
  readonly runId?: string;
  readonly lastPingAgeMs: number;
}

function getRunId(info: Reading<RedisInfo> | undefined): string | null {
  return info?.kind === "value" ? info.value.runId : null;
}

/**
 * Builds the map from `host:port` addresses to data server names. It starts with the addresses saved by discovery. It
 * then adds the addresses that sentinels report, matched by run ID, because they may use other host names. Finally it
 * adds the master addresses that replicas use, matched by replication ID.
 */
function mapAddressesToMembers(
  data: readonly RedisDataServer[],
  sentinels: readonly Sentinel[],
): ReadonlyMap<string, string> {
  const membersByAddress = new Map(data.map(({ memberConfig, member }) => [memberConfig.settings.announced, member]));
  const byRunId = new Map(
    data.flatMap((one) => {
      const runId = getServerInfo(one)?.runId ?? one.before?.info.runId;
      return runId === undefined ? [] : [[runId, one.member] as const];
    }),
  );
  for (const { master, replicas } of sentinels) {
    const reportedServers = [
      ...(replicas.kind === "value" ? replicas.value : []),
      ...(master.kind === "value" ? [master.value] : []),
    ];
    for (const { address, runId } of reportedServers) {
      const member = byRunId.get(runId);
      if (member !== undefined) membersByAddress.set(address, member);
    }
  }
  for (const one of data) {
    const replication = getReplicationInfo(one);
    const source = getReplicationSource(one);
    if (replication?.role !== "replica" || !replication.isLinkUp || source === null || membersByAddress.has(source))
      continue;
    const matchingMasters = data.filter((other) => {
      const own = getReplicationInfo(other);
      return own?.role === "master" && own.replicationId === replication.replicationId;
    });
    if (matchingMasters.length === 1 && matchingMasters[0] !== undefined)
      membersByAddress.set(source, matchingMasters[0].member);
  }
  return membersByAddress;
}

/**
 * Chooses the master to use when sentinels advertise different ones. It first prefers a server that does not report
 * itself as a replica, then the highest configuration epoch, and then the address that most sentinels report.
 */
function chooseAdvertisedMaster(
  data: readonly RedisDataServer[],
  sentinels: readonly Sentinel[],
  membersByAddress: ReadonlyMap<string, string>,
): SentinelSnapshot["advertisedMaster"] {
  const reported = sentinels.flatMap((by) =>
    by.master.kind === "value"
      ? [{ address: by.master.value.address, configEpoch: by.master.value.configEpoch, by }]
      : [],
  );
  const replicas = new Set(
    data.filter((one) => getReplicationInfo(one)?.role === "replica").map(({ member }) => member),
  );
  const pointsAtReplica = ({ address }: { readonly address: string }): boolean =>
    replicas.has(membersByAddress.get(address) ?? "");
  const countSupporters = (address: string): number => reported.filter((one) => one.address === address).length;
  const [leading] = [...reported].sort(
    (one, other) =>
      Number(pointsAtReplica(one)) - Number(pointsAtReplica(other)) ||
      other.configEpoch - one.configEpoch ||
      countSupporters(other.address) - countSupporters(one.address),
  );
  return leading ?? null;
}

export function findSentinelMember({ members }: SentinelSnapshot, member: string): RedisDataServer | Sentinel | null {
  return members.find((one) => one.member === member) ?? null;
}

/** Returns the data server at an address that a sentinel or replica reports, or null if it is not in the inventory. */
export function findDataServerByAddress(
  { data, membersByAddress }: SentinelSnapshot,
  address: string,
): RedisDataServer | null {
  const member = membersByAddress.get(address);
  return data.find((one) => one.member === member) ?? null;
}

export function getServerNameByAddress(snapshot: SentinelSnapshot, address: string): string {
  return findDataServerByAddress(snapshot, address)?.member ?? address;
}

/** Lists the data servers that report the master role. */
export function hasNoDownFlag(flags: readonly string[]): boolean {
  return !["s_down", "o_down", "disconnected"].some((flag) => flags.includes(flag));
}

export function listMasters({ data }: SentinelSnapshot): readonly RedisDataServer[] {
  return data.filter((one) => getReplicationInfo(one)?.role === "master");
}

export function findSoleMaster(snapshot: SentinelSnapshot): RedisDataServer | null {
  const masters = listMasters(snapshot);
  return masters.length === 1 ? (masters[0] ?? null) : null;
}

export function listReplicas({ data }: SentinelSnapshot): readonly RedisDataServer[] {
  return data.filter((one) => getReplicationInfo(one)?.role === "replica");
}

/** Returns the `address:port` that a replica replicates from. */
export function getReplicationSource(server: RedisDataServer): string | null {
  const replication = getReplicationInfo(server);
  return replication?.role === "replica" ? `${replication.masterHost}:${replication.masterPort}` : null;
}

/**
 * Returns whether any sentinel lists this server as a replica, or null if no sentinel could be queried. Sentinels learn
 * of replicas only from the master's INFO, so they never list a chained replica.
 */
export function isKnownToSentinels(
  { sentinels, membersByAddress }: SentinelSnapshot,
  { member }: RedisDataServer,
): boolean | null {
  const reported = sentinels.flatMap(({ replicas }) => (replicas.kind === "value" ? [replicas.value] : []));
  return reported.length === 0 ? null : reported.flat().some(({ address }) => membersByAddress.get(address) === member);
}

/**
 * Returns true if the server receives the master's writes through another replica. Sentinels do not reconfigure such a
 * replica, and the chain is assumed to be intentional.
 */
export function isChainedReplica(snapshot: SentinelSnapshot, server: RedisDataServer): boolean {
  const { advertisedMaster } = snapshot;
  if (advertisedMaster === null || isKnownToSentinels(snapshot, server) !== false) return false;
  const master = getServerNameByAddress(snapshot, advertisedMaster.address);
  const passed = new Set<RedisDataServer>();
  let at: RedisDataServer | null = server;
  while (at !== null && !passed.has(at)) {
    passed.add(at);
    const source: string = getReplicationSource(at) ?? "";
    if (getServerNameByAddress(snapshot, source) === master) return at !== server;
    at = findDataServerByAddress(snapshot, source);
  }
  return false;
}

/**
 * Returns the number of sentinels that the deployment knows. Dead sentinels count until they are removed with SENTINEL
 * RESET.
 */
export function countKnownSentinels({ sentinels }: SentinelSnapshot): number | null {
  const known = sentinels.flatMap(({ master }) =>
    master.kind === "value" ? [master.value.otherSentinelCount + 1] : [],
  );
  return known.length === 0 ? null : Math.max(...known);
}

export function listSentinelsMonitoringMaster({ sentinels }: SentinelSnapshot): readonly Sentinel[] {
  return sentinels.filter((one) => one.memberState.kind === "serving" && one.master.kind === "value");
}

/** Returns true if the sentinel reports that it can reach both the quorum and a majority. */
export function hasFailoverQuorum({ quorum }: Sentinel): boolean {
  return quorum.kind === "value" && !quorum.value.lacksQuorum && !quorum.value.lacksMajority;
}

/**
 * Returns true if Evenkeel cannot tell whether the sentinels have a quorum: no reachable sentinel has enough votes, but
 * some sentinels could not be read. The unread sentinels may have a quorum on the other side of a network partition.
 */
export function isQuorumUnknown(snapshot: SentinelSnapshot): boolean {
  return (
    !listSentinelsMonitoringMaster(snapshot).some(hasFailoverQuorum) && snapshot.sentinels.some(isServerStateUnknown)
  );
}
