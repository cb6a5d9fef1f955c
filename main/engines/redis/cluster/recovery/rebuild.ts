import { createMessage } from "../../../../../contract/i18n/message";
import type { RedisCall } from "../../../../remote/probe/probe";
import type { Step } from "../../../api/recovery";
import { createRebuildAction, rebuildTimeoutMs, type RebuiltReplica } from "../../server/recovery/rebuild";
import { getReplicaState } from "../../server/model/server";
import { getRedisLogin } from "../../server/settings";
import { findNodeById, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { checkMajorityOfMastersServing, conditions } from "./conditions";

const meetTimeoutMs = 60_000;
const defaultBusPortOffset = 10_000;

export const rebuildReplicaAction = createRebuildAction<ClusterSnapshot, ClusterNode>("redis-cluster", {
  listServers: ({ nodes }) => nodes,
  findMaster: (snapshot, { own }) => findNodeById(snapshot, own?.masterId ?? ""),
  listBlockers: (snapshot) => [checkMajorityOfMastersServing(snapshot)],
  buildSteps,
});

/**
 * A cluster refuses REPLICAOF, and CLUSTER REPLICATE resumes the stream of the same master. A soft reset empties the
 * replica and makes it forget the others, and it keeps its node ID.
 */
function buildSteps({ replica, master, unchanged, reloaded }: RebuiltReplica<ClusterNode>): readonly Step[] {
  const { member, node, memberConfig } = replica;
  const call = (...command: RedisCall["command"]): RedisCall => ({
    kind: "redis",
    login: getRedisLogin(memberConfig),
    command,
  });
  const pair = { member, master: master.member };
  const isEmpty = [conditions.master(member), conditions.ownsCount({ member, count: 0 })];
  const knowsMaster = conditions.knows({ member, id: master.id, name: master.member });
  const common = {
    node,
    changes: true,
    undo: { kind: "none", reason: createMessage("redis-cluster/no-undo.rebuilt", { member }) },
  } as const;
  return [
    {
      ...common,
      title: createMessage("redis-cluster/step.empty-replica", pair),
      effect: {
        kind: "calls",
        calls: [call("CLUSTER", "RESET", "SOFT"), call("CLUSTER", "MEET", ...findBusAddress(replica, master))],
      },
      deadlineMs: meetTimeoutMs,
      preconditions: unchanged,
      postconditions: [...isEmpty, knowsMaster],
    },
    {
      ...common,
      title: createMessage("redis-cluster/step.replicate", pair),
      effect: call("CLUSTER", "REPLICATE", master.id),
      deadlineMs: rebuildTimeoutMs,
      preconditions: [...isEmpty, conditions.master(master.member)],
      postconditions: [reloaded],
    },
  ];
}

/** Returns the master's address as the replica has it. Only Redis 7 and later can have another bus port. */
function findBusAddress(replica: ClusterNode, master: ClusterNode): readonly string[] {
  const { masterHost = "", masterPort = 0 } = getReplicaState(replica) ?? {};
  const usualPort = masterPort + defaultBusPortOffset;
  const busPort = master.own?.busPort ?? usualPort;
  return [masterHost, String(masterPort), ...(busPort === usualPort ? [] : [String(busPort)])];
}
