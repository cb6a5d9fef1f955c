import { createStartClusterAction, planSingleStart } from "../../../shared/start/cold-start/start-cluster";
import { formatWalPosition, readStoredData } from "../../server/model/stored-position";
import { patroniSafety } from "./safety";
import { findSoleLeader, listWritableMembers, type PatroniMember, type PatroniSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { restartPatroni } from "./restart-patroni";
import { patroniStartStopStepBuilders } from "./steps";
import { describeDataFiles } from "../../server/reading/data-files";

const crashRecoveryMs = 600_000;

export const startCluster = createStartClusterAction<PatroniSnapshot, PatroniMember>({
  ...patroniSafety,
  engine: "patroni",
  answers: ["patroni/NoLeader", "patroni/PatroniStopped"],
  listMembers: ({ members }) => members,
  describeData: ({ dataFiles }) => describeDataFiles(dataFiles),
  listStages: (snapshot, lookUp) => {
    const writers = listWritableMembers(snapshot);
    // PostgreSQL may have outlived its Patroni.
    const recorded =
      writers.length > 0
        ? writers
        : snapshot.members.filter(
            ({ dataFiles }) =>
              dataFiles.kind === "value" && dataFiles.value.kind === "present" && !dataFiles.value.isStandby,
          );
    const isFormed = findSoleLeader(snapshot) !== null || writers.length > 1;
    return [
      {
        members: snapshot.members,
        rule: { kind: "leader", recorded, succession: "election" },
        isFormed,
        readData: (member) => (writers.length > 0 ? { kind: "present" } : readStoredData(member, lookUp)),
        formatPosition: formatWalPosition,
        planStart: (target, { isJoining }) => {
          const { member, dataFiles } = target;
          if (isFormed) return planSingleStart(restartPatroni, snapshot, member, lookUp);
          // In the leader race, Patroni ignores a member whose server is still in crash recovery.
          const start = patroniStartStopStepBuilders.start(target, [
            conditions[isJoining ? "answers" : "serverRuns"](member),
          ]);
          const hasData = dataFiles.kind === "value" && dataFiles.value.kind === "present";
          return {
            steps: [isJoining ? start : { ...start, deadlineMs: crashRecoveryMs }],
            goal: hasData ? [conditions.serverRuns(member)] : [],
          };
        },
        gate: ({ holders }) => [conditions.ledByOneOf({ members: holders })],
      },
    ];
  },
});
