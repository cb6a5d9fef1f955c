// What a master's own settings add to the loss of a server, under replication, Sentinel and Cluster alike.
import { createMessage } from "../../../../../contract/i18n/message";
import type { FailureImpact } from "../../../../../contract/model/tolerance";
import { applyWriteQuorum, type WriteQuorum } from "../../../shared/prediction/write-quorum";
import { getReplicaState, getReplicationInfo, type RedisServer } from "./server";
import { isSavedAtShutdown } from "../recovery/steps";
import { countNeededReplicas } from "../recovery/takeover/shortfalls";

interface ReplicatedMaster {
  readonly master: RedisServer;
  readonly replicas: readonly RedisServer[];
  /** The replicas that follow the master itself, if there may be others. */
  readonly direct?: readonly RedisServer[];
}

export function applyMasterSettings(
  impacts: readonly FailureImpact[],
  group: ReplicatedMaster,
  ended: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { master, replicas, direct = replicas } = group;
  const judged = impacts.map((one) => (one.member === master.member ? assessMasterLoss(one, group, ended) : one));
  const replication = getReplicationInfo(master);
  // INFO counts the good replicas only while min-replicas-to-write is in force.
  if (replication?.role !== "master" || replication.goodReplicaCount === null) return judged;
  const needs = Math.max(1, countNeededReplicas(master));
  const confirmers = direct.filter((one) => getReplicaState(one)?.isLinkUp === true).map(({ member }) => member);
  const quorum = { leader: master.member, needs, has: replication.goodReplicaCount, confirmers };
  return applyWriteQuorum(judged, { ...quorum, shortage: describeShortage(needs) }, ended);
}

/** Returns true if the server is known to have neither save points nor an append-only file. */
export function savesNothing(server: RedisServer): boolean {
  return server.saving?.kind === "value" && !isSavedAtShutdown(server);
}

function describeShortage(needs: number): WriteQuorum["shortage"] {
  return { level: "critical", outcome: createMessage("prediction/too-few-replicas", { needs }) };
}

function assessMasterLoss(
  impact: FailureImpact,
  { master, replicas }: ReplicatedMaster,
  ended: ReadonlySet<string>,
): FailureImpact {
  const { member, level, isManualFailover, notes = [] } = impact;
  const left = replicas.filter((one) => !ended.has(one.member));
  if (level === "critical" || left.length === 0) return impact;
  const needs = Math.min(...left.map(countNeededReplicas));
  if (needs >= left.length) return { member, ...describeShortage(needs) };
  if (!savesNothing(master)) return impact;
  const outcome = createMessage("prediction/returns-empty");
  if (isManualFailover) return { ...impact, level: "critical", outcome, notes: [] };
  // An automatic failover usually comes before the return. That is enough for a cache, in which no server saves anything.
  return replicas.every(savesNothing)
    ? { ...impact, notes: [...notes, createMessage("prediction/cache-returns-empty", { member })] }
    : { ...impact, level: "watch", outcome };
}
