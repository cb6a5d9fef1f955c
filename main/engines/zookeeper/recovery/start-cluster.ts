import type { LogPosition } from "../../api/safety";
import { createStartClusterAction, type StartStage } from "../../shared/start/cold-start/start-cluster";
import { zookeeperSafety } from "./safety";
import { readServerHistory } from "./safety/history";
import { findVotingServers } from "./safety/start";
import { findLeader, type EnsembleSnapshot, type ZookeeperServer } from "../snapshot";
import { conditions, listConfigChangeWarnings, listEnsembleMembershipConflicts } from "./conditions";
import { buildRejoinStep, zookeeperServerStepBuilders } from "./steps";

export const startCluster = createStartClusterAction<EnsembleSnapshot, ZookeeperServer>({
  ...zookeeperSafety,
  engine: "zookeeper",
  answers: ["zookeeper/QuorumLost", "zookeeper/ServerStopped"],
  listMembers: ({ servers }) => servers,
  listStages: (snapshot, lookUp) => {
    const { voters, quorumSize } = findVotingServers(snapshot);
    const planStart: StartStage<ZookeeperServer>["planStart"] = (server) => ({
      steps: [
        (quorumSize > 1 ? buildRejoinStep : zookeeperServerStepBuilders.start)(server, [
          conditions.runs(server.member),
        ]),
      ],
      goal: [conditions.serves(server.member)],
      blockers: listEnsembleMembershipConflicts(snapshot, [server]),
      warnings: listConfigChangeWarnings(snapshot, [server.member]),
    });
    return [
      {
        members: voters,
        rule: { kind: "quorum", quorumSize },
        isFormed: findLeader(snapshot) !== null,
        readData: (server) => readServerHistory(server, lookUp).data,
        formatPosition: formatZxid,
        planStart,
        // An election begins a new epoch, so the leader's zxid would prove nothing.
        gate: ({ holders }) => (quorumSize > 1 ? [conditions.ledByOneOf({ members: holders })] : []),
      },
      {
        members: snapshot.servers.filter((one) => !voters.includes(one)),
        rule: { kind: "any", minimum: 0 },
        planStart,
      },
    ];
  },
});

export function formatZxid([epoch = 0, counter = 0]: LogPosition): string {
  return `zxid 0x${((BigInt(epoch) << 32n) + BigInt(counter)).toString(16)}`;
}
