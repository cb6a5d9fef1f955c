import type { AffectedResource } from "../../../../../contract/model/health";
import { createMessage } from "../../../../../contract/i18n/message";
import type { DetectedProblem, FindingRule } from "../../../api/rules";
import { isLoopback } from "../../../shared/network/loopback";
import { toAffectedMember } from "../../server/health";
import {
  listServerProbeResultIds,
  getServerInfo,
  isServerDown,
  isServerStateUnknown,
  joinMemberNames,
  getReplicationInfo,
} from "../../server/server";
import {
  findDataServerByAddress,
  listMasters,
  getServerNameByAddress,
  hasNoDownFlag,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "../snapshot";

export const wholeClusterResource: AffectedResource = { kind: "cluster" };

export type SentinelRule = FindingRule<SentinelSnapshot>;

export type FindingSeverity = NonNullable<DetectedProblem["level"]>;

export const splitBrainRule: SentinelRule = {
  code: "redis-sentinel/SplitView",
  find: (snapshot) => {
    const masters = listMasters(snapshot);
    if (masters.length < 2) return [];
    const advertisedName =
      snapshot.advertisedMaster === null ? "?" : getServerNameByAddress(snapshot, snapshot.advertisedMaster.address);
    const isRejoining = masters.every((one) => one.member === advertisedName || awaitsDemotion(one, snapshot));
    return [
      {
        subject: wholeClusterResource,
        facts: { members: joinMemberNames(masters), told: advertisedName, ...(isRejoining && { isRejoining: "yes" }) },
        traits: isRejoining ? ["rejoining"] : [],
        evidence: masters.map(({ info }) => info.evidence.id),
      },
    ];
  },
};

/** Returns true if the sentinels send clients to another server, which is a master too. */
export function isDeposed(snapshot: SentinelSnapshot, member: string): boolean {
  const { advertisedMaster } = snapshot;
  const advertised = advertisedMaster && getServerNameByAddress(snapshot, advertisedMaster.address);
  return advertised !== member && listMasters(snapshot).some((one) => one.member === advertised);
}

/** A sentinel demotes a returning master at its first INFO after 8 seconds, and sends INFO every 10. */
const demotionSeconds = 30;
/** A sentinel reconnects and pings once a second, so it still flags a server that has only just started. */
const reconnectSeconds = 3;

/** A replaced master starts as a master again. No sentinel sends clients to it if all of them list it as a replica. */
function awaitsDemotion(server: RedisDataServer, snapshot: SentinelSnapshot): boolean {
  const uptimeSeconds = getServerInfo(server)?.uptimeSeconds ?? Infinity;
  if (uptimeSeconds > demotionSeconds || hasTakenWrites(server)) return false;
  // Sentinels demote nothing while they miss their own master.
  if (snapshot.sentinels.some(({ master }) => master.kind === "value" && !hasNoDownFlag(master.value.flags)))
    return false;
  const entries = snapshot.sentinels.flatMap(({ replicas }) =>
    replicas.kind === "value"
      ? [replicas.value.find(({ address }) => getServerNameByAddress(snapshot, address) === server.member)]
      : [],
  );
  if (!entries.every((entry) => entry !== undefined)) return false;
  return entries.some(({ flags }) => hasNoDownFlag(flags) || uptimeSeconds <= reconnectSeconds);
}

/**
 * A client with a fixed address writes to it anyway, and the demotion discards that. Loading an append-only file counts as
 * changes too, so with one only their growth is a sign.
 */
function hasTakenWrites(server: RedisDataServer): boolean {
  const now = getServerInfo(server);
  if (now?.persistence == null) return false;
  const { usesAppendOnlyFile, changesSinceSave } = now.persistence;
  if (!usesAppendOnlyFile) return changesSinceSave > 0;
  const before = server.before?.info;
  if (before?.runId !== now.runId || before.persistence?.isLoading !== false) return false;
  return changesSinceSave > before.persistence.changesSinceSave;
}

export const noMasterRule: SentinelRule = {
  code: "redis-sentinel/NoMaster",
  find: (snapshot) => {
    if (listMasters(snapshot).length > 0) return [];
    const { advertisedMaster } = snapshot;
    // True if the sentinels advertise a master that is not in Evenkeel's inventory. Such a master is never polled, so
    // it is listed as unreachable.
    const isElsewhere =
      advertisedMaster !== null &&
      !snapshot.data.some(({ member }) => member === getServerNameByAddress(snapshot, advertisedMaster.address));
    const unreachable = [
      ...snapshot.data.filter(isServerStateUnknown).map(({ member }) => member),
      ...(isElsewhere ? [advertisedMaster.address] : []),
    ];
    return [
      {
        subject: wholeClusterResource,
        facts: { gone: joinMemberNames(snapshot.data.filter(isServerDown)) },
        evidence: snapshot.data.flatMap(listServerProbeResultIds),
        ...(unreachable.length > 0 && {
          unconfirmedReason: createMessage("redis-sentinel/not-all-seen", { members: unreachable.join(", ") }),
        }),
      },
    ];
  },
};

export function isFailoverInProgress({ master }: Sentinel): boolean {
  return master.kind === "value" && master.value.flags.includes("failover_in_progress");
}

/**
 * Reports that the sentinels know the master by a loopback address. They give that address to clients, so a client on
 * any other host would connect to its own machine.
 */
export const masterOnLoopbackRule: SentinelRule = {
  code: "redis-sentinel/MasterOnLoopback",
  find: ({ advertisedMaster, data, sentinels }) => {
    const isShared = new Set([...data, ...sentinels].map(({ node }) => node)).size > 1;
    if (advertisedMaster === null || !isShared || !isLoopbackAddress(advertisedMaster.address)) return [];
    return [
      {
        subject: wholeClusterResource,
        facts: { address: advertisedMaster.address },
        evidence: [advertisedMaster.by.master.evidence.id],
      },
    ];
  },
};

/** Reports replicas that the sentinels know by a loopback address, which clients would be told after a failover. */
export const replicaOnLoopbackRule: SentinelRule = {
  code: "redis-sentinel/ReplicaOnLoopback",
  find: ({ members, sentinels, advertisedMaster }) => {
    if (new Set(members.map(({ node }) => node)).size < 2) return [];
    // MasterOnLoopback reports the worse problem.
    if (advertisedMaster !== null && isLoopbackAddress(advertisedMaster.address)) return [];
    const found = sentinels.flatMap(({ replicas }) =>
      (replicas.kind === "value" ? replicas.value : [])
        .filter(({ address }) => isLoopbackAddress(address))
        .map(({ address }) => ({ address, evidence: replicas.evidence.id })),
    );
    if (found.length === 0) return [];
    const facts = { addresses: [...new Set(found.map(({ address }) => address))].join(", ") };
    return [{ subject: wholeClusterResource, facts, evidence: [...new Set(found.map(({ evidence }) => evidence))] }];
  },
};

/** Reports that the sentinels send clients to a server that is actually a replica. */
export const advertisedMasterIsReplicaRule: SentinelRule = {
  code: "redis-sentinel/MasterNotAsTold",
  find: (snapshot) => {
    const { advertisedMaster } = snapshot;
    const server = advertisedMaster === null ? null : findDataServerByAddress(snapshot, advertisedMaster.address);
    if (advertisedMaster === null || server === null || getReplicationInfo(server)?.role !== "replica") return [];
    const params = { member: server.member, masters: joinMemberNames(listMasters(snapshot)) };
    return [
      {
        subject: toAffectedMember(server),
        facts: params,
        evidence: [server.info.evidence.id, advertisedMaster.by.master.evidence.id],
      },
    ];
  },
};

/**
 * Reports a server that acts as a master while the sentinels advertise a different master that is down, unreachable or
 * not in the inventory. Writes to the unadvertised server are lost when the sentinels make it a replica. This state is
 * normal for a moment during a failover, because a new master is advertised only after its promotion.
 */
export const sentinelsAdvertiseOtherMasterRule: SentinelRule = {
  code: "redis-sentinel/MasterUntold",
  find: (snapshot) => {
    const { advertisedMaster } = snapshot;
    const server = advertisedMaster === null ? null : findDataServerByAddress(snapshot, advertisedMaster.address);
    if (advertisedMaster === null || (server !== null && getServerInfo(server) !== null)) return [];
    const state = server === null ? "no-member" : isServerDown(server) ? "gone" : "unseen";
    return listMasters(snapshot).map((one) => ({
      subject: toAffectedMember(one),
      facts: {
        member: one.member,
        told: getServerNameByAddress(snapshot, advertisedMaster.address),
        standing: `redis-sentinel/told.${state}`,
      },
      evidence: [one.info.evidence.id, advertisedMaster.by.master.evidence.id],
      ...(snapshot.sentinels.some(isFailoverInProgress) && { level: "watch", isBriefOutage: true }),
    }));
  },
};

function isLoopbackAddress(hostAndPort: string): boolean {
  return isLoopback(hostAndPort.replace(/:\d+$/, ""));
}
