import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, toWarnings, type Warning } from "../../../../../contract/model/warning";
import type { RedisCall } from "../../../../remote/probe/probe";
import type { Condition, Step, PlanLookup } from "../../../api/recovery";
import { createRebuildAction, rebuildByTransaction } from "../../server/recovery/rebuild";
import { getRedisLogin } from "../../server/settings";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { findRewriteObstacle } from "../../server/recovery/next-start/saved-role";
import {
  findDataServerByAddress,
  isChainedReplica,
  getServerNameByAddress,
  listReplicas,
  findSoleMaster,
  getReplicationSource,
  type RedisDataServer,
  type SentinelSnapshot,
} from "../snapshot";
import {
  checkRunningSentinelsRead,
  checkSentinelsAgree,
  conditions,
  checkSentinelsReadyForFailover,
} from "./conditions";

export const fullResyncTimeoutMs = 300_000;
const replicaOfTimeoutMs = 60_000;

/**
 * Runs REPLICAOF on a replica that follows the wrong server, pointing it at the master that the sentinels advertise.
 */
export const repointReplicaAction = defineMemberAction<SentinelSnapshot, RedisDataServer>({
  action: "redis-sentinel/repoint-replica",
  baseEffect: "interruption",
  answers: ["redis-sentinel/ReplicaAstray"],
  verifyWithinMs: fullResyncTimeoutMs,
  automatic: { kind: "rejoin", answers: ["redis-sentinel/ReplicaAstray"] },
  blockers: (snapshot) => {
    const master = findSoleMaster(snapshot);
    if (master === null) return [createMessage("redis-sentinel/no-sole-master")];
    return [
      checkSentinelsAgree(snapshot, master.member),
      checkSentinelsReadyForFailover(snapshot) ?? checkRunningSentinelsRead(snapshot),
    ].filter((reason) => reason !== null);
  },
  listMembers: listReplicas,
  listMemberBlockers: listRepointBlockers,
  describeTarget: (snapshot, { member }) => ({ joins: { member, source: findSoleMaster(snapshot)?.member ?? "" } }),
  plan: (snapshot, replica) => {
    const target = replica.member;
    const master = findSoleMaster(snapshot);
    const before = getReplicationSource(replica);
    const { advertisedMaster } = snapshot;
    if (master === null || before === null || advertisedMaster === null) return {};
    const repoint = buildReplicaOfStep(replica, master, advertisedMaster.address, [
      conditions.soleMaster(master.member),
      conditions.agree(master.member),
      conditions.calm(),
      conditions.serving(target),
    ]);
    return {
      steps: [{ ...repoint, overwrites: { member: target } }],
      warnings: [
        createWarning("redis-sentinel/warning.whole-copy", ["data-lost unchecked"], {
          member: target,
          source: getServerNameByAddress(snapshot, before),
        }),
      ],
      assumptions: [conditions.soleMaster(master.member), conditions.serving(target)],
      goal: [conditions.copies({ member: target, master: master.member })],
    };
  },
});

export const rebuildReplicaAction = createRebuildAction<SentinelSnapshot, RedisDataServer>("redis-sentinel", {
  ...rebuildByTransaction("redis-sentinel"),
  listServers: listReplicas,
  findMaster: (snapshot, replica) => {
    const source = findDataServerByAddress(snapshot, getReplicationSource(replica) ?? "");
    return source === findSoleMaster(snapshot) ? source : null;
  },
  conditions: [conditions.calm()],
});

/**
 * Builds the REPLICAOF step that makes a server replicate from `master`. `address` is the master's address as the
 * sentinels advertise it. The plan's goal must wait for the resync.
 */
export function buildReplicaOfStep(
  server: RedisDataServer,
  master: RedisDataServer,
  address: string,
  preconditions: readonly Condition[],
): Step {
  const { member, node } = server;
  return {
    title: createMessage("redis-sentinel/step.repoint", { member, master: master.member }),
    node,
    effect: { kind: "calls", calls: [buildReplicaOfCall(server, address), ...buildSaveRoleCalls(server)] },
    changes: true,
    deadlineMs: replicaOfTimeoutMs,
    preconditions,
    postconditions: [conditions.pointsAt({ member, master: master.member })],
    // There is no rollback, because the previous source was not this deployment's master.
    undo: { kind: "none", reason: createMessage("redis-sentinel/no-undo.repointed", { member }) },
  };
}

export function buildReplicaOfCall({ memberConfig }: RedisDataServer, address: string): RedisCall {
  return { kind: "redis", login: getRedisLogin(memberConfig), command: ["REPLICAOF", ...splitHostAndPort(address)] };
}

/**
 * Builds the CONFIG REWRITE that must follow every REPLICAOF. The sentinels save only the roles that they assign
 * themselves, so a server that Evenkeel demoted would restart as a second master. Send this call last, in a step whose
 * postconditions hold at once: if the file is read-only, the step then shows the error and the run continues.
 */
export function buildSaveRoleCalls(server: RedisDataServer): readonly RedisCall[] {
  return findRewriteObstacle("redis-sentinel", server) !== null
    ? []
    : [{ kind: "redis", login: getRedisLogin(server.memberConfig), command: ["CONFIG", "REWRITE"] }];
}

export function warnOfUnsavedRole(server: RedisDataServer, lookUp?: PlanLookup): readonly Warning[] {
  const obstacle = findRewriteObstacle("redis-sentinel", server, lookUp);
  return obstacle === null
    ? []
    : [
        ...toWarnings(["replication-stops on-restart"], obstacle),
        createWarning("redis-sentinel/warning.role-not-saved", ["data-lost on-restart"], { member: server.member }),
      ];
}

function listRepointBlockers(snapshot: SentinelSnapshot, one: RedisDataServer): readonly Message[] {
  const master = findSoleMaster(snapshot);
  const { member } = one;
  const source = getReplicationSource(one) ?? "";
  if (master !== null && findDataServerByAddress(snapshot, source) === master)
    return [createMessage("redis-sentinel/copies-it-already", { member, master: master.member })];
  return isChainedReplica(snapshot, one)
    ? [createMessage("redis-sentinel/copies-a-replica", { member, source: getServerNameByAddress(snapshot, source) })]
    : [];
}

function splitHostAndPort(address: string): readonly [string, string] {
  const at = address.lastIndexOf(":");
  return [address.slice(0, at), address.slice(at + 1)];
}
