import { createStartClusterAction, planSingleStart } from "../../../shared/start/cold-start/start-cluster";
import { describeRedisStage, listSavedMasters, requireReplicaRole } from "../../server/recovery/next-start/start-stage";
import { replicationSafety } from "./safety";
import { listMasters, type ReplicationServer, type ReplicationSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { expectReplica, findConfiguredMaster, redisStopStartStepBuilders, startServerAction } from "./start";
import { resyncTimeoutMs } from "./steps";

export const startCluster = createStartClusterAction<ReplicationSnapshot, ReplicationServer>({
  ...replicationSafety,
  engine: "redis-replication",
  answers: ["redis-replication/NoMaster", "redis-replication/NodeStopped"],
  verifyWithinMs: resyncTimeoutMs,
  listMembers: ({ servers }) => servers,
  listBlockers: (snapshot) => startServerAction.blockers(snapshot),
  listStages: (snapshot, lookUp) => [
    describeRedisStage(
      "redis-replication",
      {
        members: snapshot.servers,
        masters: listSavedMasters(snapshot.servers, lookUp),
        planStart: (server, { first }) => {
          const { member } = server;
          if (listMasters(snapshot).length > 0) return planSingleStart(startServerAction, snapshot, member, lookUp);
          if (server === first)
            return {
              steps: [
                {
                  ...redisStopStartStepBuilders.start(server, [
                    conditions.serving(member),
                    conditions.soleMaster(member),
                  ]),
                  preconditions: [conditions.noMaster()],
                },
              ],
            };
          const { recovered, wrongRole } = expectReplica(server);
          return {
            ...requireReplicaRole(server, lookUp),
            steps: [{ ...redisStopStartStepBuilders.start(server, recovered), wrongRole }],
            goal:
              first !== null && findConfiguredMaster(snapshot, server) === first
                ? [conditions.copies({ member, master: first.member })]
                : [],
          };
        },
      },
      lookUp,
    ),
  ],
});
