// Describes a master and its replicas for a cold start.
import { createMessage } from "../../../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../../../api/plan-parts";
import type { PlanLookup } from "../../../../api/recovery";
import type { MemberData } from "../../../../api/safety";
import type { StartStage } from "../../../../shared/start/cold-start/stage";
import { getReplicationInfo, joinMemberNames, type RedisEngine, type RedisServer } from "../../model/server";
import type { RedisDataFile } from "./data-files";
import { findSavedRole } from "./saved-role";
import { readServerFiles } from "./server-files";
import { describeData, describeRedisStart, findLoadedFile } from "./start-facts";

/** Servers that save at the same moment finish at different times. */
const sameMomentSeconds = 5;

interface ReplicationSet<M> extends Pick<StartStage<M>, "members" | "planStart"> {
  /** The members that would start as the master. */
  readonly masters: readonly M[];
}

/** A snapshot records its replication offset. An append-only file does not, so the time of its last write stands in. */
export function describeRedisStage<M extends RedisServer>(
  engine: RedisEngine,
  { members, masters, planStart }: ReplicationSet<M>,
  lookUp: PlanLookup,
): StartStage<M> {
  const isFormed = members.some((one) => getReplicationInfo(one)?.role === "master");
  const findFile = (server: M): (RedisDataFile & { readonly offsetBytes?: number | null }) | null =>
    findLoadedFile(server, readServerFiles(server, lookUp)) ?? null;
  const holders = members.filter((one) => describeData(one, lookUp).kind === "present");
  const hasOffsets = holders.every((one) => findFile(one)?.offsetBytes != null);
  const [master] = masters;
  const replicas = members.filter((one) => one !== master);
  const measureLeadSeconds = (server: M): number =>
    ((master && findFile(master)?.ageSeconds) ?? Infinity) - (findFile(server)?.ageSeconds ?? 0);
  const readData = (server: M): MemberData => {
    const data = describeData(server, lookUp);
    const position = hasOffsets ? findFile(server)?.offsetBytes : findFile(server)?.writtenAtMs;
    if (data.kind !== "present" || position == null) return data;
    // Offsets can begin anew when a master restarts, so a higher one in an older file proves nothing.
    return {
      ...data,
      end: [position],
      ...(hasOffsets && measureLeadSeconds(server) >= -sameMomentSeconds && { committed: [position] }),
    };
  };
  const assessUncompared = (member: string): PartialRecoveryPlan => {
    const doubted = replicas.filter((one) =>
      holders.includes(one)
        ? !hasOffsets && measureLeadSeconds(one) > sameMomentSeconds
        : describeData(one, lookUp).kind === "unread",
    );
    return mergePartialRecoveryPlans(
      stateEffect("unreplicated-writes", createMessage("outage/unsaved-writes")),
      stateEffect(
        "possible-loss",
        doubted.length === 0
          ? null
          : createMessage("outage/replica-may-be-later", { member, members: joinMemberNames(doubted) }),
      ),
    );
  };
  const isEmptyByDesign =
    masters.length === 1 &&
    master?.memberState.kind === "stopped" &&
    describeRedisStart(engine, master, { kind: "master", replicas }, lookUp) === null;
  if (!isFormed && isEmptyByDesign)
    return {
      members: [master, ...replicas],
      rule: { kind: "any" },
      planStart: (server) => planStart(server, { first: master, isJoining: server !== master }),
    };
  return {
    members,
    rule: { kind: "leader", recorded: masters, succession: "failover-to-best" },
    isFormed,
    readData,
    formatPosition: ([position = 0]) => (hasOffsets ? `offset ${position}` : new Date(position).toISOString()),
    planStart: (server, turn) =>
      mergePartialRecoveryPlans(planStart(server, turn), server === turn.first ? assessUncompared(server.member) : {}),
  };
}

/** Refuses a server that is to follow, unless its configuration makes it a replica. */
export function requireReplicaRole(server: RedisServer, lookUp: PlanLookup): PartialRecoveryPlan {
  const role = findSavedRole(server, lookUp);
  return role === "replica"
    ? {}
    : {
        blockers: [
          createMessage(role === null ? "outage/role-unknown" : "outage/needs-rejoin", { member: server.member }),
        ],
      };
}

/** Lists the stopped servers whose configuration names no master, as far as it can be read. */
export function listSavedMasters<M extends RedisServer>(servers: readonly M[], lookUp: PlanLookup): readonly M[] {
  return servers.filter(
    (one) =>
      one.memberState.kind === "stopped" &&
      readServerFiles(one, lookUp) !== null &&
      findSavedRole(one, lookUp) !== "replica",
  );
}
