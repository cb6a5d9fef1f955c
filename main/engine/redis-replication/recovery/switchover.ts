import { sentence } from "../../../../contract/i18n/message";
import type { Condition, RecoveryAction, Step } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { canPauseWrites } from "../../shared/redis-server/version";
import { checkPromotable, listSuccessors } from "../candidates";
import { listUnmonitoredReplicas } from "../health";
import {
  findListing,
  findServer,
  findSoleMaster,
  listFollowers,
  listReplicas,
  type ReplicationSnapshot,
  type Server,
} from "../snapshot";
import { checks, collectObjections, holds } from "./conditions";
import {
  buildCall,
  buildPromoteStep,
  buildReplicaOfCall,
  canRewriteConfig,
  checkCanFollow,
  checkEnoughFollowers,
  checkReadOnlyAsReplica,
  commandMs,
  getAddress,
  joinFragments,
  repoint,
  repointAndSave,
  resyncMs,
  saveRole,
  type Fragment,
} from "./steps";

const allowedBytes = 1 << 20;
/** The master resumes writes if the replica has not caught up within this time. */
const catchUpMs = 5_000;
/** A `min-replicas-to-write` value that no master can satisfy, used to block writes. */
const blockingReplicaCount = 9_999;

/** Exchanges the roles of the master and one replica without losing an acknowledged write. */
export const switchover: RecoveryAction<ReplicationSnapshot> = {
  action: "redis-replication/switchover",
  risk: "R2",
  answers: [],
  verifyWithinMs: resyncMs,
  objections: (snapshot) =>
    collectObjections(
      checks.noSentinel(snapshot),
      findSoleMaster(snapshot) === null ? sentence("redis-replication/needs-one-master") : null,
      listReplicas(snapshot).length === 0 ? sentence("redis-replication/no-replica") : null,
    ),
  targets: (snapshot) => {
    const master = findSoleMaster(snapshot)?.member;
    return [...new Set([...listSuccessors(snapshot), ...listReplicas(snapshot)])].map((replica) => ({
      target: replica.member,
      relieves: master,
      objections: collectObjections(
        checkPromotable(replica),
        checks.copies(snapshot, { member: replica.member, master: master ?? "" }) ??
          checks.near(snapshot, { member: replica.member, allowedBytes }),
      ),
    }));
  },
  plan: (snapshot, target) => {
    const master = findSoleMaster(snapshot);
    const candidate = findServer(snapshot, target);
    if (master === null || candidate === null) return nothingToDo;
    const others = listFollowers(snapshot, master).filter((replica) => replica !== candidate);
    const assumptions = [
      holds.noSentinel(),
      holds.soleMaster(master.member),
      holds.copies({ member: target, master: master.member }),
    ];
    const ready = [...assumptions, holds.near({ member: target, allowedBytes })];
    const unmonitored = listUnmonitoredReplicas(snapshot, master).join(", ");
    return {
      assumptions,
      ...joinFragments(
        {
          steps: [master, candidate].filter(canRewriteConfig).map((server) => buildRewriteCheck(server, assumptions)),
          objections: collectObjections(
            checkCanFollow(master, candidate),
            checkReadOnlyAsReplica(master),
            checkEnoughFollowers(candidate, others.length + 1),
          ),
        },
        planFailoverCommand(snapshot, master, candidate, ready) ?? planWriteBlock(master, candidate, ready),
        saveRole(candidate, null, [holds.soleMaster(target)]),
        saveRole(master, getAddress(candidate), [holds.replica(master.member)]),
        ...others.map((replica) => repointAndSave(replica, candidate)),
        {
          goal: [holds.acceptsWrites(target), holds.copies({ member: master.member, master: target })],
          warnings:
            unmonitored === ""
              ? []
              : [sentence("redis-replication/warning.unmonitored", { addresses: unmonitored, master: master.member })],
        },
      ),
    };
  },
};

/** Proves that CONFIG REWRITE works before any role changes. */
function buildRewriteCheck(server: Server, preconditions: readonly Condition[]): Step {
  const { member, node } = server;
  return {
    title: sentence("redis-replication/step.checkRewrite", { member }),
    node,
    effect: buildCall(server, "CONFIG", "REWRITE"),
    changes: false,
    deadlineMs: commandMs,
    preconditions,
    postconditions: [],
    undo: { kind: "needless", reason: sentence("redis-replication/no-undo.saved", { member }) },
  };
}

/**
 * FAILOVER pauses writes, waits for the replica, and demotes the master before it promotes the replica. It needs the
 * replica's address exactly as INFO lists it. Returns null before Redis 6.2, or if NAT hides that address.
 */
function planFailoverCommand(
  snapshot: ReplicationSnapshot,
  master: Server,
  candidate: Server,
  preconditions: readonly Condition[],
): Fragment | null {
  const listed = findListing(snapshot, master, candidate);
  if (listed === null || !canPauseWrites(master) || !canPauseWrites(candidate)) return null;
  const facts = { member: candidate.member, master: master.member };
  const step: Step = {
    title: sentence("redis-replication/step.handOver", facts),
    node: master.node,
    effect: buildCall(master, "FAILOVER", "TO", listed.host, String(listed.port), "TIMEOUT", String(catchUpMs)),
    changes: true,
    deadlineMs: catchUpMs * 2,
    preconditions,
    postconditions: [holds.soleMaster(candidate.member), holds.handedOver(master.member)],
    takesBack: true,
    // TIMEOUT covers only the catch-up. A master that cannot connect to the replica stays paused until FAILOVER ABORT.
    undo: {
      kind: "by",
      title: sentence("redis-replication/step.abort", facts),
      node: master.node,
      effect: buildCall(master, "FAILOVER", "ABORT"),
      deadlineMs: commandMs,
      preconditions: [holds.noMaster(), holds.replica(candidate.member)],
      postconditions: [holds.acceptsWrites(master.member)],
    },
  };
  return joinFragments(
    {
      steps: [step],
      warnings: [sentence("redis-replication/warning.writes-paused", { master: master.member, pauseMs: catchUpMs })],
    },
    // Repoint the old master, because the address in INFO may differ from the announced one. The run cannot be rolled
    // back after this step.
    repoint(master, candidate),
  );
}

/** If FAILOVER is unavailable, an unsatisfiable `min-replicas-to-write` blocks writes while replication continues. */
function planWriteBlock(master: Server, candidate: Server, preconditions: readonly Condition[]): Fragment {
  const { member, node, replicasNeeded } = master;
  if (replicasNeeded?.kind !== "value")
    return { objections: [sentence("redis-replication/needs-config-command", { member })] };
  const setMinReplicas = (count: number) => buildCall(master, "CONFIG", "SET", "min-replicas-to-write", String(count));
  const restore = {
    title: sentence("redis-replication/step.unblock", { member }),
    node,
    effect: setMinReplicas(replicasNeeded.value),
    deadlineMs: commandMs,
    postconditions: [holds.minReplicas({ member, count: replicasNeeded.value })],
  };
  const caughtUp = [holds.rejectsWrites(member), holds.near({ member: candidate.member, allowedBytes: 0 })];
  const follows = holds.follows({ member, master: candidate.member });
  const steps: readonly Step[] = [
    {
      title: sentence("redis-replication/step.block", { member }),
      node,
      effect: setMinReplicas(blockingReplicaCount),
      changes: true,
      deadlineMs: catchUpMs,
      preconditions,
      postconditions: caughtUp,
      takesBack: true,
      undo: { kind: "by", ...restore, preconditions: [holds.replica(candidate.member)] },
    },
    {
      title: sentence("redis-replication/step.repoint", { member, master: candidate.member }),
      node,
      effect: buildReplicaOfCall(master, getAddress(candidate)),
      changes: true,
      deadlineMs: commandMs,
      preconditions: [holds.rejectsWrites(member), holds.replica(candidate.member)],
      awaited: caughtUp,
      postconditions: [follows],
      undo: {
        kind: "by",
        ...buildPromoteOperation(master, [holds.replica(candidate.member)]),
      },
    },
    buildPromoteStep(candidate, [follows]),
    {
      ...restore,
      changes: true,
      preconditions: [holds.replica(member)],
      undo: { kind: "needless", reason: sentence("redis-replication/no-undo.promoted", { member: candidate.member }) },
    },
  ];
  // Lua scripts ignore min-replicas-to-write in Redis 5 and in early releases of 6.0.
  return canPauseWrites(master)
    ? { steps, warnings: [sentence("redis-replication/warning.writes-rejected", { master: member })] }
    : { steps, warnings: [sentence("redis-replication/warning.scripts-write", { master: member })], risk: "R3" };
}

function buildPromoteOperation(server: Server, extra: readonly Condition[]) {
  const { title, node, effect, deadlineMs, preconditions, postconditions } = buildPromoteStep(server, extra);
  return { title, node, effect, deadlineMs, preconditions, postconditions };
}
