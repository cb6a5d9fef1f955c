import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans } from "../../../api/plan-parts";
import type { PlanLookup } from "../../../api/recovery";
import type { MemberConditionParams } from "../../../shared/plans/conditions";
import { createProcessStateConditionChecks } from "../../../shared/process/member-process";
import type { MemberRollingRestartPlan } from "../../../shared/plans/rolling-restart";
import type { RestartDetails } from "../../../shared/plans/restart-action";
import {
  findBusyReply,
  getReplicaState,
  getServerInfo,
  getReplicationInfo,
  type RedisEngine,
  type RedisServer,
} from "../model/server";

/** How long to wait for a Redis server to stop and to start. Saving or loading a large dataset can take minutes. */
export const redisServerTimeouts = { stopMs: 120_000, startMs: 120_000 };

/**
 * Returns true if the server might restart without its data. Only a server whose last INFO output shows AOF enabled
 * counts as safe, because INFO does not show whether RDB snapshots are configured.
 */
export function couldLoseDataOnRestart(server: RedisServer): boolean {
  const lastInfo = getServerInfo(server) ?? server.before?.info ?? null;
  return lastInfo?.persistence?.usesAppendOnlyFile !== true;
}

interface LastSave extends MemberConditionParams {
  readonly runId: string;
  readonly sinceMs: number;
}

interface FullSync extends MemberConditionParams {
  readonly master: string;
  readonly runId: string;
  /** How many full resyncs the master had sent before. */
  readonly fullSyncs: number;
}

/** Creates the condition checks that apply to any data server or sentinel. */
export function createRedisServerChecks<S>(
  engine: RedisEngine,
  findServer: (now: S, member: string) => RedisServer | null,
) {
  return {
    ...createProcessStateConditionChecks(engine, findServer),
    serving: (now: S, { member }: MemberConditionParams): Message | null => {
      const memberState = findServer(now, member)?.memberState;
      if (memberState?.kind !== "serving")
        return createMessage(`${engine}/other-standing`, {
          member,
          standing: `${engine}/role.${memberState?.kind ?? "unseen"}`,
        });
      return memberState.info.persistence?.isLoading === true
        ? createMessage(`${engine}/still-loads`, { member })
        : null;
    },
    scriptRuns: (now: S, { member }: MemberConditionParams): Message | null => {
      const server = findServer(now, member);
      return server !== null && findBusyReply(server) !== null ? null : createMessage(`${engine}/no-script-runs`);
    },
    /** A start also sets the time of the last save, so the process must be the same. */
    savedSince: (now: S, { member, runId, sinceMs }: LastSave): Message | null => {
      const server = findServer(now, member);
      const info = server && getServerInfo(server);
      const isSaved = info?.runId === runId && (info.persistence?.lastSavedAt ?? 0) > sinceMs;
      return isSaved ? null : createMessage(`${engine}/no-new-snapshot`, { member });
    },
    /** A link that is up proves nothing alone, because it was up before. */
    reloaded: (now: S, { member, master, runId, fullSyncs }: FullSync): Message | null => {
      const [replica, source] = [member, master].map((name) => findServer(now, name));
      const info = source && getServerInfo(source);
      const link = replica && getReplicaState(replica);
      const hasSent = info?.runId === runId && info.statistics.fullSyncs > fullSyncs;
      const isReloaded = hasSent && link?.isLinkUp === true && link.replicationId === info.replication?.replicationId;
      return isReloaded ? null : createMessage(`${engine}/not-reloaded`, { member, master });
    },
    /** Passes if the old master is stopped or has become a replica. */
    replaced: (now: S, { member }: MemberConditionParams): Message | null => {
      const server = findServer(now, member);
      const isReplaced =
        server !== null && (server.memberState.kind === "stopped" || getReplicationInfo(server)?.role === "replica");
      return isReplaced ? null : createMessage(`${engine}/not-replaced`, { member });
    },
  };
}

/** Lets the run continue if these steps, which concern only one server, fail. */
export function markIndependent({ member }: RedisServer, part: PartialRecoveryPlan): PartialRecoveryPlan {
  return { ...part, steps: (part.steps ?? []).map((step) => ({ ...step, independentPart: member })) };
}

/** Plans the part of a rolling restart in which a master hands over, with the checks of its own restart. */
export function addTurnChecks(
  turn: MemberRollingRestartPlan,
  assess: (lookUp?: PlanLookup) => PartialRecoveryPlan,
): MemberRollingRestartPlan {
  return { ...turn, plan: (lookUp) => mergePartialRecoveryPlans(turn.plan(lookUp), assess(lookUp)) };
}

/** At a clean shutdown, Redis flushes its append-only file, and saves a snapshot if it has any save point. */
export function isSavedAtShutdown(server: RedisServer): boolean {
  return !couldLoseDataOnRestart(server) || (server.saving?.kind === "value" && !server.saving.value.isOff);
}

/** Adds everything but the steps of `parts` to a restart. `details` says where those steps belong. */
export function extendRestart<D extends Partial<RestartDetails>>(
  details: D,
  ...parts: readonly PartialRecoveryPlan[]
): D {
  return { ...details, ...mergePartialRecoveryPlans(details, ...parts), steps: [] };
}
