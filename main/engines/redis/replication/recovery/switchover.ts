import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { Condition, Step } from "../../../api/recovery";
import { canPauseWrites } from "../../server/reading/versions";
import { type PartialRecoveryPlan, mergePartialRecoveryPlans, stateEffect } from "../../../api/plan-parts";
import { assessDemotion } from "../../server/recovery/takeover/demotion";
import { getRunningSetting, checkCommandsAvailable } from "../../server/recovery/takeover/access";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { markIndependent } from "../../server/recovery/steps";
import {
  findReplicaInSourceInfo,
  findSoleMaster,
  listDirectReplicas,
  listReplicas,
  type ReplicationSnapshot,
  type ReplicationServer,
} from "../snapshot";
import { listUnmonitoredReplicas } from "../model/unmonitored";
import { checkNoUnreadMaster, checks, omitNullBlockers, conditions } from "./conditions";
import {
  buildRedisCall,
  buildPromoteStep,
  buildReplicaOfCall,
  canRewriteConfig,
  checkCanReplicateFrom,
  commandTimeoutMs,
  getAnnouncedAddress,
  planReplicateFromMaster,
  planRepointAndSaveConfig,
  resyncTimeoutMs,
  planSaveRoleToConfig,
} from "./steps";

const allowedBytes = 1 << 20;
/** The master resumes writes if the replica has not caught up within this time. */
const catchUpTimeoutMs = 5_000;
/**
 * A value for `min-replicas-to-write` that is higher than any real replica count, so that setting it blocks all writes.
 */
const blockingReplicaCount = 9_999;

/** Exchanges the roles of the master and one replica without losing an acknowledged write. */
export const switchoverAction = defineMemberAction<ReplicationSnapshot, ReplicationServer>({
  action: "redis-replication/switchover",
  traits: ["switchover", "needs-redirect", "pauses-writes"],
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: resyncTimeoutMs,
  blockers: (snapshot) => [
    checks.noSentinel(snapshot),
    findSoleMaster(snapshot) === null
      ? createMessage("redis-replication/needs-one-master")
      : checkNoUnreadMaster(snapshot),
    listReplicas(snapshot).length === 0 ? createMessage("redis-replication/no-replica") : null,
  ],
  listMembers: listReplicas,
  describeTarget: (snapshot, { member }) => ({ promotes: member, replacedLeader: findSoleMaster(snapshot)?.member }),
  listMemberBlockers: (snapshot, { member }) => [
    checks.copies(snapshot, { member, master: findSoleMaster(snapshot)?.member ?? "" }) ??
      checks.near(snapshot, { member, allowedBytes }),
  ],
  assessWayBack: (snapshot, member) => {
    const master = findSoleMaster(snapshot);
    const isExcluded = master !== null && getRunningSetting(master, "replica-priority") === "0";
    return { blockers: isExcluded ? [createMessage("redis-replication/priority-zero", { member })] : [] };
  },
  plan: (snapshot, candidate) => {
    const master = findSoleMaster(snapshot);
    if (master === null) return {};
    const target = candidate.member;
    const others = listDirectReplicas(snapshot, master).filter((replica) => replica !== candidate);
    const assumptions = [
      conditions.noSentinel(),
      conditions.soleMaster(master.member),
      conditions.copies({ member: target, master: master.member }),
    ];
    const ready = [...assumptions, conditions.near({ member: target, allowedBytes })];
    const unmonitored = listUnmonitoredReplicas(snapshot, master).join(", ");
    return mergePartialRecoveryPlans(
      assessDemotion("redis-replication", master, candidate),
      {
        assumptions,
        steps: [master, candidate].filter(canRewriteConfig).map((server) => buildRewriteCheck(server, assumptions)),
        blockers: omitNullBlockers(
          checkCanReplicateFrom(master, candidate),
          ...[master, candidate].map((server) => checkCommandsAvailable("redis-replication", server, "REPLICAOF")),
        ),
      },
      planFailoverCommand(snapshot, master, candidate, ready) ?? planWriteBlock(master, candidate, ready),
      markIndependent(candidate, planSaveRoleToConfig(candidate, null, [conditions.soleMaster(target)])),
      markIndependent(
        master,
        planSaveRoleToConfig(master, getAnnouncedAddress(candidate), [conditions.replica(master.member)]),
      ),
      ...others.map((replica) => markIndependent(replica, planRepointAndSaveConfig(replica, candidate))),
      {
        goal: [conditions.acceptsWrites(target), conditions.copies({ member: master.member, master: target })],
        warnings:
          unmonitored === ""
            ? []
            : [
                createWarning("redis-replication/warning.unmonitored", [], {
                  addresses: unmonitored,
                  master: master.member,
                }),
              ],
      },
    );
  },
});

/**
 * Builds a step that runs CONFIG REWRITE before the switchover, to verify that the server will be able to save its new
 * role.
 */
function buildRewriteCheck(server: ReplicationServer, preconditions: readonly Condition[]): Step {
  const { member, node } = server;
  return {
    title: createMessage("redis-replication/step.checkRewrite", { member }),
    node,
    effect: buildRedisCall(server, "CONFIG", "REWRITE"),
    changes: false,
    deadlineMs: commandTimeoutMs,
    preconditions,
    postconditions: [],
    undo: { kind: "needless", reason: createMessage("redis-replication/no-undo.saved", { member }) },
  };
}

/**
 * Plans a switchover with the FAILOVER command, which pauses writes, waits for the replica to catch up and swaps the
 * roles. Returns null before Redis 6.2, or if NAT hides the replica's address in INFO, which the command needs.
 */
function planFailoverCommand(
  snapshot: ReplicationSnapshot,
  master: ReplicationServer,
  candidate: ReplicationServer,
  preconditions: readonly Condition[],
): PartialRecoveryPlan | null {
  const listed = findReplicaInSourceInfo(snapshot, master, candidate);
  if (listed === null || !canPauseWrites(master) || !canPauseWrites(candidate)) return null;
  if (checkCommandsAvailable("redis-replication", master, "FAILOVER") !== null) return null;
  const params = { member: candidate.member, master: master.member };
  const step: Step = {
    title: createMessage("redis-replication/step.handOver", params),
    node: master.node,
    effect: buildRedisCall(
      master,
      "FAILOVER",
      "TO",
      listed.host,
      String(listed.port),
      "TIMEOUT",
      String(catchUpTimeoutMs),
    ),
    changes: true,
    promotes: candidate.member,
    pausesWrites: true,
    deadlineMs: catchUpTimeoutMs * 2,
    preconditions,
    postconditions: [conditions.soleMaster(candidate.member), conditions.handedOver(master.member)],
    rollsBackOnFailure: true,
    // Roll back with FAILOVER ABORT. The TIMEOUT option of FAILOVER limits only the wait for the replica to catch up,
    // so a master that cannot connect to the replica would otherwise keep writes paused.
    undo: {
      kind: "by",
      title: createMessage("redis-replication/step.abort", params),
      node: master.node,
      effect: buildRedisCall(master, "FAILOVER", "ABORT"),
      deadlineMs: commandTimeoutMs,
      preconditions: [conditions.noMaster(), conditions.replica(candidate.member)],
      postconditions: [conditions.acceptsWrites(master.member)],
    },
  };
  return mergePartialRecoveryPlans(
    {
      steps: [step],
      warnings: [
        createWarning("redis-replication/warning.writes-paused", ["clients-refused during-run"], {
          master: master.member,
          pauseMs: catchUpTimeoutMs,
        }),
      ],
    },
    // Point the old master at the new master's configured (`announced`) address, which may differ from the address in
    // INFO that FAILOVER used. After this step, the switchover cannot be rolled back.
    markIndependent(master, planReplicateFromMaster(master, candidate)),
  );
}

/**
 * Plans a switchover without the FAILOVER command. It blocks writes by setting `min-replicas-to-write` to an
 * unreachable value, waits for the replica to catch up and then swaps the roles.
 */
function planWriteBlock(
  master: ReplicationServer,
  candidate: ReplicationServer,
  preconditions: readonly Condition[],
): PartialRecoveryPlan {
  const { member, node, replicasNeeded } = master;
  if (replicasNeeded?.kind !== "value")
    return { blockers: [createMessage("redis-replication/needs-config-command", { member })] };
  const setMinReplicas = (count: number) =>
    buildRedisCall(master, "CONFIG", "SET", "min-replicas-to-write", String(count));
  const restore = {
    title: createMessage("redis-replication/step.unblock", { member }),
    node,
    effect: setMinReplicas(replicasNeeded.value),
    deadlineMs: commandTimeoutMs,
    postconditions: [conditions.minReplicas({ member, count: replicasNeeded.value })],
  };
  const caughtUp = [conditions.rejectsWrites(member), conditions.near({ member: candidate.member, allowedBytes: 0 })];
  const follows = conditions.follows({ member, master: candidate.member });
  const steps: readonly Step[] = [
    {
      title: createMessage("redis-replication/step.block", { member }),
      node,
      effect: setMinReplicas(blockingReplicaCount),
      pausesWrites: true,
      changes: true,
      deadlineMs: catchUpTimeoutMs,
      preconditions,
      postconditions: caughtUp,
      rollsBackOnFailure: true,
      undo: { kind: "by", ...restore, preconditions: [conditions.replica(candidate.member)] },
    },
    {
      title: createMessage("redis-replication/step.repoint", { member, master: candidate.member }),
      node,
      effect: buildReplicaOfCall(master, getAnnouncedAddress(candidate)),
      changes: true,
      deadlineMs: commandTimeoutMs,
      preconditions: [conditions.rejectsWrites(member), conditions.replica(candidate.member)],
      awaited: caughtUp,
      postconditions: [follows],
      undo: {
        kind: "by",
        ...buildPromoteOperation(master, [conditions.replica(candidate.member)]),
      },
    },
    buildPromoteStep(candidate, [follows]),
    {
      ...restore,
      changes: true,
      independentPart: member,
      preconditions: [conditions.replica(member)],
      undo: {
        kind: "needless",
        reason: createMessage("redis-replication/no-undo.promoted", { member: candidate.member }),
      },
    },
  ];
  // Lua scripts ignore
  // `min-replicas-to-write` in Redis 5 and early releases of 6.0.
  return canPauseWrites(master)
    ? {
        steps,
        warnings: [
          createWarning("redis-replication/warning.writes-rejected", ["clients-refused during-run"], {
            master: member,
          }),
        ],
      }
    : {
        steps,
        ...stateEffect("possible-loss", createMessage("redis-replication/warning.scripts-write", { master: member })),
      };
}

function buildPromoteOperation(server: ReplicationServer, extra: readonly Condition[]) {
  const { title, node, effect, deadlineMs, preconditions, postconditions } = buildPromoteStep(server, extra);
  return { title, node, effect, deadlineMs, preconditions, postconditions };
}
