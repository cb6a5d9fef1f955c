import type { FindingGroup } from "../../api/findings";
import { checkLogs } from "../../shared/investigate/check-logs";
import { acknowledgementChecks } from "./diagnostics";
import { checkSlowAppliers } from "./diagnostics/sessions";
import type { Sessions } from "../reading/activity";
import { getGaleraStatus, getMembership, isClusterWriter } from "../model/groups";
import { measureIncrease } from "../views/metrics";
import { acceptsWrites, isSemiSyncStrict } from "../reading/server-state";
import { findSolePrimary, listReplicas, listRunningServers, type MysqlSnapshot, type RunningServer } from "../snapshot";
import { createRunningServerRule } from "./rules";

function takesWrites(server: RunningServer): boolean {
  const { kind, state } = server.memberState;
  return (
    kind === "primary" || (kind === "clustered" && acceptsWrites(state) && getMembership(server)?.kind !== "outside")
  );
}

/** Returns true for a primary, and for a cluster's writer unless another member serves writes too. */
function isNeededForWrites(snapshot: MysqlSnapshot, server: RunningServer): boolean {
  const servesWrites = (one: RunningServer): boolean => {
    const { isOffline, innodbRestriction } = one.memberState.state;
    return isClusterWriter(one) && !isOffline && innodbRestriction?.refusesWrites !== true;
  };
  return (
    server.memberState.kind === "primary" ||
    (isClusterWriter(server) && !listRunningServers(snapshot).some(servesWrites))
  );
}

/**
 * Counts the statements that waited in two consecutive polls while the server committed nothing. On a server that is
 * only slow, the GTIDs still advance.
 */
function countBlockedWrites(server: RunningServer, pick: (sessions: Sessions) => number): number {
  const { sessions, previous, previousState, memberState } = server;
  if (!takesWrites(server) || sessions.kind !== "value" || previous?.sessions.kind !== "value") return 0;
  const galeraBefore = previous.status.kind === "value" ? previous.status.value.galera : null;
  const hasProgressed =
    previousState?.gtids.executed !== memberState.state.gtids.executed ||
    galeraBefore?.lastCommitted !== getGaleraStatus(server)?.lastCommitted;
  return hasProgressed ? 0 : Math.min(pick(sessions.value), pick(previous.sessions.value));
}

/** Returns the semi-synchronous settings and status of a primary that is meant to wait for its replicas. */
export function getSemiSync({ memberState: { kind, state }, status }: RunningServer) {
  const settings = state.semiSyncSource;
  if (kind !== "primary" || settings?.isEnabled !== true || status.kind !== "value") return null;
  return status.value.semiSyncSource === null ? null : { ...settings, ...status.value.semiSyncSource };
}

function countUnacknowledgedWaits({ sessions }: RunningServer): number {
  return sessions.kind === "value" ? sessions.value.acknowledgementWaitCount : 0;
}

/** The rules for a server that responds but completes no writes, or completes them with less protection than configured. */
export const writeFindings = {
  "mysql/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: [checkSlowAppliers, checkLogs({ failure: /Disk is full|Disk full/ })],
    find: createRunningServerRule((server) => {
      const count = countBlockedWrites(server, ({ commitWaitCount }) => commitWaitCount);
      return count > 0 && countUnacknowledgedWaits(server) === 0 ? { facts: { count }, of: "sessions" } : null;
    }),
  },
  "mysql/WritesLocked": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
    find: createRunningServerRule((server) => {
      const isMysql = server.memberState.state.flavor === "mysql";
      const count = countBlockedWrites(
        server,
        ({ globalLockWaitCount, backupLockWaitCount }) => globalLockWaitCount - (isMysql ? backupLockWaitCount : 0),
      );
      return count > 0 ? { facts: { count }, of: "sessions" } : null;
    }),
  },
  "mysql/OfflineMode": {
    level: "degraded",
    consequences: { usually: [], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
    find: createRunningServerRule((server, snapshot) => {
      const { isOffline, galera } = server.memberState.state;
      if (!isOffline) return null;
      const statement = galera === null ? "offline_mode = OFF" : "wsrep_reject_queries = NONE";
      return { facts: { statement }, level: isNeededForWrites(snapshot, server) ? "critical" : "watch" };
    }),
  },
  "mysql/InnodbRestricted": {
    level: "degraded",
    consequences: { usually: ["replication-stops eventually"], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
    find: createRunningServerRule((server, snapshot) => {
      const { innodbRestriction } = server.memberState.state;
      if (innodbRestriction === null) return null;
      const { setting, refusesWrites } = innodbRestriction;
      return {
        facts: { setting, refusesWrites: refusesWrites ? "yes" : "no" },
        level: refusesWrites && isNeededForWrites(snapshot, server) ? "critical" : "degraded",
      };
    }),
  },
  "mysql/CommitsHang": {
    level: "critical",
    traits: ["interruption", "whole-cluster"],
    consequences: ["clients-refused now"],
    explains: ["mysql/SemiSyncReplicasMissing"],
    checks: acknowledgementChecks,
    find: createRunningServerRule((server) => {
      const count = countUnacknowledgedWaits(server);
      const timeoutMs = server.memberState.state.semiSyncSource?.timeoutMs ?? 0;
      return count > 0 && takesWrites(server) ? { facts: { count, timeoutMs }, of: "sessions" } : null;
    }),
  },
  "mysql/SemiSyncFellBack": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["data-lost on-failure"],
    checks: acknowledgementChecks,
    find: createRunningServerRule((server) => {
      const semiSync = getSemiSync(server);
      if (semiSync === null) return null;
      const facts = { needs: semiSync.requiredReplicaCount, has: semiSync.replicaCount };
      if (!semiSync.isActive) return { facts: { ...facts, summary: "mysql/fell-back.now" }, of: "status" };
      const missed = measureIncrease(server, ({ semiSyncSource }) => semiSyncSource?.unacknowledgedCount)?.amount ?? 0;
      return missed > 0
        ? { facts: { ...facts, summary: "mysql/fell-back.earlier" }, level: "watch", of: "status" }
        : null;
    }),
  },
  "mysql/SemiSyncReplicasMissing": {
    level: "degraded",
    kind: "data",
    traits: ["delays-writes", "absence-effect", "interruption"],
    consequences: { usually: ["data-lost on-failure"], ifCritical: ["clients-refused now"] },
    checks: acknowledgementChecks,
    find: createRunningServerRule((server) => {
      const semiSync = getSemiSync(server);
      if (semiSync?.isActive !== true || semiSync.replicaCount >= semiSync.requiredReplicaCount) return null;
      const { requiredReplicaCount: needs, replicaCount: has, timeoutMs } = semiSync;
      // The outage has begun even if no commit happens to be waiting.
      return {
        facts: { needs, has, timeoutMs },
        of: "status",
        ...(isSemiSyncStrict(semiSync) && { level: "critical" }),
      };
    }),
  },
  "mysql/SemiSyncOff": {
    level: "watch",
    consequences: ["data-lost on-failure"],
    find: createRunningServerRule((server, snapshot) => {
      if (server !== findSolePrimary(snapshot) || server.memberState.state.semiSyncSource?.isEnabled === true)
        return null;
      const other = listReplicas(snapshot).find(
        ({ memberState }) => memberState.state.semiSyncSource?.isEnabled === true,
      );
      return other === undefined ? null : { facts: { other: other.member } };
    }),
  },
} satisfies FindingGroup<"mysql", MysqlSnapshot>;
