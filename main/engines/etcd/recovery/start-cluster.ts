import type { LogPosition } from "../../api/safety";
import { createStartClusterAction, type StartStage } from "../../shared/start/cold-start/start-cluster";
import { countMajority } from "../../shared/quorum/voter-start";
import { etcdSafety } from "./safety";
import { listIdentityBlockers } from "./safety/start";
import { readWal } from "./safety/wal";
import { findEtcdLeader, getQuorumSize, listVotingMembers, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { conditions, listEtcdStartStopBlockers } from "./conditions";
import { skipReadinessWait } from "./restart";
import { buildOtherClusterGuard, etcdStartStopStepBuilders } from "./steps";

export const startCluster = createStartClusterAction<EtcdSnapshot, EtcdMember>({
  ...etcdSafety,
  engine: "etcd",
  answers: ["etcd/QuorumLost", "etcd/NoLeader", "etcd/MemberStopped"],
  listMembers: ({ members }) => members,
  listControlBlockers: listEtcdStartStopBlockers,
  listStages: (snapshot, lookUp) => {
    const voters = listVotingMembers(snapshot);
    const planStart: StartStage<EtcdMember>["planStart"] = (target, { isJoining }) => {
      const inSync = conditions.inSync(target.member);
      const start = etcdStartStopStepBuilders.start(target, [
        isJoining ? inSync : conditions.processRuns(target.member),
      ]);
      return {
        steps: [
          isJoining
            ? { ...start, wrongRole: buildOtherClusterGuard(target) }
            : skipReadinessWait(start, target, lookUp),
        ],
        goal: [inSync],
        blockers: listIdentityBlockers(snapshot, target, lookUp),
      };
    };
    return [
      {
        members: voters,
        rule: { kind: "quorum", quorumSize: getQuorumSize(snapshot) ?? countMajority(voters.length) },
        isFormed: findEtcdLeader(snapshot) !== null,
        readData: (member) => readWal(member, lookUp).data,
        formatPosition: formatRaftIndex,
        planStart,
        gate: ({ committed: [index] = [], holders }) => [
          index === undefined ? conditions.ledByOneOf({ members: holders }) : conditions.reachedIndex({ index }),
        ],
      },
      {
        members: snapshot.members.filter((one) => !voters.includes(one)),
        rule: { kind: "any" },
        isFormed: true,
        planStart,
      },
    ];
  },
});

export function formatRaftIndex(position: LogPosition): string {
  return `Raft index ${position.at(-1)}`;
}
