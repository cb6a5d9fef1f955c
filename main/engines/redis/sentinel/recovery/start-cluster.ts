import { createStartClusterAction, planSingleStart } from "../../../shared/start/cold-start/start-cluster";
import { describeRedisStage, listSavedMasters, requireReplicaRole } from "../../server/recovery/next-start/start-stage";
import { sentinelSafety } from "./safety/facts";
import { findDataServerByAddress, listMasters, type SentinelSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { fullResyncTimeoutMs } from "./replica";
import { sentinelStopStartStepBuilders, startMemberAction } from "./restart";

type Member = SentinelSnapshot["members"][number];

/** The sentinels come last, because they would fail over from a master that has not started yet. */
export const startCluster = createStartClusterAction<SentinelSnapshot, Member>({
  ...sentinelSafety,
  engine: "redis-sentinel",
  answers: ["redis-sentinel/NoMaster", "redis-sentinel/NobodyWatches", "redis-sentinel/NodeStopped"],
  verifyWithinMs: fullResyncTimeoutMs,
  listMembers: ({ members }) => members,
  listStages: (snapshot, lookUp) => {
    const advertised = findDataServerByAddress(snapshot, snapshot.advertisedMaster?.address ?? "");
    const data = describeRedisStage<Member>(
      "redis-sentinel",
      {
        members: snapshot.data,
        masters: listSavedMasters(advertised === null ? snapshot.data : [advertised], lookUp),
        planStart: (server, { first }) => {
          const { member } = server;
          if (listMasters(snapshot).length > 0) return planSingleStart(startMemberAction, snapshot, member, lookUp);
          const start = sentinelStopStartStepBuilders.start(server, [conditions.serving(member)]);
          return server === first
            ? { steps: [{ ...start, preconditions: [conditions.noMaster()] }], goal: [conditions.soleMaster(member)] }
            : {
                ...requireReplicaRole(server, lookUp),
                steps: [start],
                goal: first === null ? [] : [conditions.demoted(member)],
              };
        },
      },
      lookUp,
    );
    return [
      // If two servers would start as masters, the sentinels know which one is right.
      { ...data, isOptional: true },
      {
        members: snapshot.sentinels,
        rule: { kind: "any", minimum: 0 },
        planStart: ({ member }) => planSingleStart(startMemberAction, snapshot, member, lookUp),
      },
    ];
  },
});
