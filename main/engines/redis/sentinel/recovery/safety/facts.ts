import type { PlanLookup } from "../../../../api/recovery";
import type { DiscardedWrites, EngineSafetyFacts, Shortfall, TakeoverGroup } from "../../../../api/safety";
import { type StartRole, describeRedisStart } from "../../../server/recovery/next-start/start-facts";
import { describeResyncedWrites } from "../../../server/recovery/resync";
import { describeOwnWrites } from "../../../server/recovery/next-start/own-writes";
import { rankTakeoverGroups } from "../../../../shared/safety/candidate-ranking";
import { findSavedRole, createReplicaRoleCheck } from "../../../server/recovery/next-start/saved-role";
import { getReplicationInfo } from "../../../server/model/server";
import { isDisqualifying, listSuccessors, toShortfalls } from "../../../../shared/safety/takeover";
import { listRedisStartChecks } from "../../../server/recovery/next-start/checks";
import {
  listSetupEvidence,
  listSetupShortfalls,
  listSilenceShortfalls,
} from "../../../server/recovery/takeover/shortfalls";
import { readServerFiles } from "../../../server/recovery/next-start/server-files";
import {
  type RedisDataServer,
  type SentinelSnapshot,
  findDataServerByAddress,
  findSentinelMember,
  findSoleMaster,
  getReplicationSource,
  isChainedReplica,
  listReplicas,
} from "../../snapshot";
import { listCommandShortfalls } from "./commands";
import { listConnections } from "./connections";
import { listPreferredReplicas, listSelectionShortfalls } from "./selection";
import { describeNamedMasters, describePossibleLeader } from "../../../server/recovery/takeover/demotion";
import { describeRivalry } from "./rivals";
import { readRedisWork } from "../../../server/recovery/work-in-flight";

export const sentinelSafety: EngineSafetyFacts<SentinelSnapshot> = {
  listTakeoverGroups: rankTakeoverGroups((snapshot) => [describeTakeoverGroup(snapshot)]),
  readWorkInFlight: (snapshot, interruption, lookUp) => {
    const server = findSentinelMember(snapshot, interruption.member);
    return server?.kind === "data" ? readRedisWork(server, interruption, lookUp) : [];
  },
  describeOutage: (snapshot) => {
    const master = findDataServerByAddress(snapshot, snapshot.advertisedMaster?.address ?? "");
    return describeNamedMasters("redis-sentinel", master === null ? [] : [describePossibleLeader(master, [])]);
  },
  describeRivalry,
  listConnections,
  // Only a plan can read the data files.
  describeStart: (snapshot, member, lookUp) => {
    const server = findSentinelMember(snapshot, member);
    if (server?.kind !== "data" || lookUp === undefined) return null;
    return describeRedisStart("redis-sentinel", server, predictStartRole(snapshot, server, lookUp), lookUp);
  },
  describeDiscardedWrites,
  describeOverwrittenWrites: (snapshot, member) => {
    const [server, master] = [findSentinelMember(snapshot, member), findSoleMaster(snapshot)];
    return server?.kind === "data" && master !== null ? describeResyncedWrites("redis-sentinel", server, master) : null;
  },
  listStartChecks: (snapshot, member) => {
    const server = findSentinelMember(snapshot, member);
    const master = findSoleMaster(snapshot);
    if (server?.kind !== "data" || master === null) return listRedisStartChecks(server);
    // The sentinels correct any role and source. Only a rolling restart, which restarts the master, relies on the saved role.
    return [...listRedisStartChecks(server), createReplicaRoleCheck(server, [master.node], server !== master)];
  },
};

/** The sentinels make every other server a replica of the master that they name. */
export function describeDiscardedWrites(
  snapshot: SentinelSnapshot,
  member: string,
  lookUp: PlanLookup,
): DiscardedWrites | null {
  const server = findSentinelMember(snapshot, member);
  const master =
    findDataServerByAddress(snapshot, snapshot.advertisedMaster?.address ?? "") ?? findSoleMaster(snapshot);
  if (server?.kind !== "data" || master === null || master === server) return null;
  return findSavedRole(server, lookUp) === "replica"
    ? null
    : describeOwnWrites("redis-sentinel", server, master, lookUp);
}

export function listSentinelSuccessors(snapshot: SentinelSnapshot): readonly RedisDataServer[] {
  const names = sentinelSafety.listTakeoverGroups(snapshot).flatMap(listSuccessors);
  return names.flatMap((name) => snapshot.data.filter(({ member }) => member === name));
}

function describeTakeoverGroup(snapshot: SentinelSnapshot): TakeoverGroup {
  const master = findSoleMaster(snapshot);
  const followers = listReplicas(snapshot).filter((one) => !isChainedReplica(snapshot, one));
  const assessed = snapshot.data
    .filter((server) => server !== master)
    .map((server) => ({
      server,
      faults: [
        ...listCommandShortfalls(snapshot, server),
        ...listSetupShortfalls(
          "redis-sentinel",
          server,
          master,
          followers.filter((one) => one !== server),
        ),
      ],
    }));
  // The sentinels know nothing of these faults, and keep choosing the same replica although another one is sound.
  const preferred = listPreferredReplicas(snapshot);
  const chosenFaults = assessed
    .filter(({ server }) => preferred.includes(server))
    .flatMap(({ faults }) => faults.filter(isDisqualifying))
    .map((fault): Shortfall => ({
      ...fault,
      kind: fault.kind === "cannot-lead" ? "refuses-writes" : fault.kind,
      reportedAs: "safety/FailoverBlocked",
    }));
  // A master that the sentinels cannot demote returns from a failure as a second master.
  const masterFaults = master === null || chosenFaults.length > 0 ? [] : listCommandShortfalls(snapshot, master);
  return {
    leader: master?.member ?? null,
    shortfalls: toShortfalls("differs", ...masterFaults.map(({ message }) => message)),
    candidates: assessed.map(({ server, faults }) => ({
      member: server.member,
      shortfalls: [
        ...listSelectionShortfalls(snapshot, server),
        ...listSilenceShortfalls("redis-sentinel", server, master),
        ...faults,
        ...(faults.some(isDisqualifying) ? [] : chosenFaults),
      ],
    })),
    evidence: [
      ...snapshot.data.flatMap(listSetupEvidence),
      ...snapshot.sentinels.flatMap(({ sentinelConfig }) =>
        sentinelConfig?.kind === "value" ? sentinelConfig.evidence.id : [],
      ),
    ],
  };
}

/** A former master counts as a replica once another one is advertised, because it is demoted before anything copies from it. */
export function predictStartRole(snapshot: SentinelSnapshot, server: RedisDataServer, lookUp?: PlanLookup): StartRole {
  const { advertisedMaster, data } = snapshot;
  const saved = findSavedRole(server, lookUp);
  const asReplica = { kind: "replica", master: findSoleMaster(snapshot) } as const;
  const replicas = data.filter((other) => other !== server);
  const isAt = (address: string | null | undefined): boolean =>
    findDataServerByAddress(snapshot, address ?? "") === server;
  if (saved === "replica" && readServerFiles(server, lookUp) !== null) return asReplica;
  if (isAt(advertisedMaster?.address)) return { kind: "master", replicas };
  if (asReplica.master !== null && advertisedMaster !== null) return asReplica;
  if (listReplicas(snapshot).some((one) => isAt(getReplicationSource(one)))) return { kind: "master", replicas };
  const isTopologyKnown = advertisedMaster !== null || data.some((one) => getReplicationInfo(one) !== null);
  return isTopologyKnown ? asReplica : { kind: saved === "master" ? "master" : "unknown", replicas };
}
