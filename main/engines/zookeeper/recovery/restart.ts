import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { listVoters, listServersServingClients, type EnsembleSnapshot, type ZookeeperServer } from "../snapshot";
import { listConfigChangeWarnings, checks, conditions, listEnsembleMembershipConflicts } from "./conditions";
import { buildStandaloneGuard, zookeeperServerStepBuilders } from "./steps";
import { createRestartAction } from "../../shared/plans/restart-action";

/** Restarts a running server, starts a stopped one, or kills and restarts a hung one. */
export const restartServer = createRestartAction<EnsembleSnapshot, ZookeeperServer>({
  action: "zookeeper/restart-server",
  engine: "zookeeper",
  steps: zookeeperServerStepBuilders,
  answers: [
    "zookeeper/ServerStopped",
    "zookeeper/ServerHung",
    "zookeeper/QuorumLost",
    "zookeeper/OnlyServerDown",
    "zookeeper/ServerCutOff",
  ],
  verifyWithinMs: 60_000,
  automatic: { kind: "start", answers: ["zookeeper/ServerStopped"] },

  listMembers: ({ servers }) => servers,
  listMemberBlockers: listRestartBlockers,

  listServiceConditions: (member) => [conditions.majorityWithout(member)],
  describeRestart: (snapshot, server) => {
    const { member: target, memberState } = server;
    // The condition that marks the restart as successful: the server serves clients again. If the whole ensemble is
    // down, a running process is enough, because the server may have to wait for a quorum.
    const recovered =
      listServersServingClients(snapshot).length > 0 ? conditions.serves(target) : conditions.runs(target);
    const isRunning = memberState.kind !== "stopped" && memberState.kind !== "hung";
    const isStandalone = memberState.kind === "standalone";
    return {
      safeToStop: memberState.kind === "waiting" || isStandalone ? [] : [conditions.majorityWithout(target)],
      recovered: [recovered],
      wrongRole: listVoters(snapshot).length > 1 ? buildStandaloneGuard(server) : undefined,
      warnings: [
        ...(isStandalone
          ? [createWarning("zookeeper/warning.nobody-serves", ["clients-refused during-run"], { member: target })]
          : []),
        ...(isRunning && !isStandalone
          ? [createWarning("zookeeper/warning.clients-move", ["some-clients-refused during-run"], { member: target })]
          : []),
        ...listConfigChangeWarnings(snapshot, [target]),
      ],
      assumptions: buildRolesUnchangedConditions("zookeeper", snapshot.servers),
    };
  },
});

function listRestartBlockers(snapshot: EnsembleSnapshot, server: ZookeeperServer): readonly (Message | null)[] {
  const { member, memberState } = server;
  if (memberState.kind === "leader") return [createMessage("zookeeper/is-the-leader", { member })];
  if (memberState.kind === "standalone") return [];
  return [
    ...listEnsembleMembershipConflicts(snapshot, [server]),
    "served" in memberState ? checks.majorityWithout(snapshot, { member }) : null,
  ];
}
