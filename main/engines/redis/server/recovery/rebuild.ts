// Redis has no command for a full resync. A replica resumes its master's stream unless it has lost its replication ID.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { dataDiffersCode } from "../../../../../contract/logic/verification";
import { createWarning } from "../../../../../contract/model/warning";
import type { Condition, RecoveryAction, Step } from "../../../api/recovery";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { hasDifferentData } from "../../../shared/verify/known-differences";
import {
  getReplicaState,
  getReplicationInfo,
  getServerInfo,
  type RedisEngine,
  type RedisServer,
} from "../model/server";
import { getRedisLogin } from "../settings";
import { checkCommandsAvailable } from "./takeover/access";

export const rebuildTimeoutMs = 30 * 60_000;

export interface RebuiltReplica<M> {
  readonly replica: M;
  readonly master: M;
  /** What holds before the first step. */
  readonly unchanged: readonly Condition[];
  readonly reloaded: Condition;
}

interface RebuildMethod<S, M> {
  readonly listServers: (snapshot: S) => readonly M[];
  /** Returns the master that the server replicates from directly. */
  readonly findMaster: (snapshot: S, server: M) => M | null;
  readonly listBlockers: (snapshot: S, replica: M, master: M) => readonly (Message | null)[];
  readonly conditions?: readonly Condition[];
  readonly buildSteps: (rebuilt: RebuiltReplica<M>) => readonly Step[];
}

/** Makes a replica whose data is known to differ discard it and load its master's. */
export function createRebuildAction<S, M extends RedisServer>(
  engine: RedisEngine,
  { listServers, findMaster, listBlockers, conditions = [], buildSteps }: RebuildMethod<S, M>,
): RecoveryAction<S> {
  const findLinkedMaster = (snapshot: S, replica: M): M | null => {
    const master = getReplicaState(replica)?.isLinkUp === true ? findMaster(snapshot, replica) : null;
    return master !== null && getReplicationInfo(master)?.role === "master" ? master : null;
  };
  const noMaster = ({ member }: M): Message => createMessage(`${engine}/rebuild.no-master`, { member });
  return defineMemberAction<S, M>({
    action: `${engine}/rebuild-from-master`,
    baseEffect: "possible-loss",
    answers: [dataDiffersCode],
    verifyWithinMs: 60_000,
    listMembers: (snapshot) =>
      listServers(snapshot).filter(
        (one) =>
          getReplicaState(one) !== null && hasDifferentData(snapshot, one.member, findMaster(snapshot, one)?.member),
      ),
    listMemberBlockers: (snapshot, replica) => {
      const master = findLinkedMaster(snapshot, replica);
      if (master === null) return [noMaster(replica)];
      return [checkWritesGoOn(engine, replica, master), ...listBlockers(snapshot, replica, master)];
    },
    plan: (snapshot, replica) => {
      const master = findLinkedMaster(snapshot, replica);
      const info = master && getServerInfo(master);
      if (master === null || info === null) return { blockers: [noMaster(replica)] };
      const pair = { member: replica.member, master: master.member };
      const copies = createMessage(`${engine}/holds.copies`, pair);
      const unchanged = [createMessage(`${engine}/holds.serving`, { member: master.member }), copies, ...conditions];
      const { runId, statistics } = info;
      const reloaded = createMessage(`${engine}/holds.reloaded`, { ...pair, runId, fullSyncs: statistics.fullSyncs });
      return {
        steps: buildSteps({ replica, master, unchanged, reloaded }),
        warnings: [
          createWarning(`${engine}/warning.rebuild-discards`, ["data-lost unchecked"], pair),
          createWarning(`${engine}/warning.rebuild-loads`, ["some-clients-refused during-run"], pair),
          ...(master.replicasNeeded?.kind === "value"
            ? []
            : [createWarning(`${engine}/warning.rebuild-unchecked`, ["some-clients-refused during-run"], pair)]),
        ],
        assumptions: unchanged,
        goal: [reloaded, copies],
      };
    },
  });
}

/** A replica that is loading does not count towards `min-replicas-to-write`. Where CONFIG is disabled, the plan warns instead. */
function checkWritesGoOn(engine: RedisEngine, { member }: RedisServer, master: RedisServer): Message | null {
  const { replicasNeeded } = master;
  if (replicasNeeded?.kind !== "value") return null;
  const onlineCount = getReplicationInfo(master)?.replicas.filter(({ state }) => state === "online").length ?? 0;
  return replicasNeeded.value < Math.max(1, onlineCount)
    ? null
    : createMessage(`${engine}/rebuild.stops-writes`, { member, master: master.member, count: replicasNeeded.value });
}

/** The method outside a cluster: a replica that has been a master, if only within a transaction, has a new ID. */
export function rebuildByTransaction(
  engine: RedisEngine,
): Pick<RebuildMethod<unknown, RedisServer>, "listBlockers" | "buildSteps"> {
  return {
    listBlockers: (_snapshot, replica) => [checkCommandsAvailable(engine, replica, "MULTI", "REPLICAOF", "EXEC")],
    buildSteps: ({ replica, master, unchanged, reloaded }) => {
      const { member, node, memberConfig } = replica;
      const { masterHost = "", masterPort = 0 } = getReplicaState(replica) ?? {};
      return [
        {
          title: createMessage(`${engine}/step.reload`, { member, master: master.member }),
          node,
          effect: {
            kind: "redis",
            login: getRedisLogin(memberConfig),
            prelude: [["MULTI"], ["REPLICAOF", "NO", "ONE"], ["REPLICAOF", masterHost, String(masterPort)]],
            command: ["EXEC"],
          },
          changes: true,
          deadlineMs: rebuildTimeoutMs,
          preconditions: unchanged,
          postconditions: [reloaded],
          undo: { kind: "none", reason: createMessage(`${engine}/no-undo.rebuilt`, { member }) },
        },
      ];
    },
  };
}
