import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { emptyPlannedSteps } from "../../shared/member-process";
import { wasStandby, type ServersSnapshot } from "../snapshot";
import { listStartBlockers } from "./joining";
import { holds, listTopologyConditions, findServer } from "./judges";
import { buildStartStep } from "./steps";

/**
 * Starts a stopped standby without changing its settings. It cannot become a second primary, whichever server is the
 * primary now.
 */
export const startStandby: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/start-standby",
  risk: "R2",
  answers: ["postgresql/ServerStopped"],
  verifyWithinMs: 60_000,
  byItself: { kind: "start", answers: ["postgresql/ServerStopped"] },

  objections: () => [],
  targets: (snapshot) =>
    snapshot.servers
      .filter((server) => server.standing.kind === "stopped" && wasStandby(server))
      .map((server) => ({ target: server.member, objections: listStartBlockers(server) })),

  plan: (snapshot, targetName) => {
    const target = findServer(snapshot, targetName);
    if (target?.standing.kind !== "stopped" || !wasStandby(target)) return emptyPlannedSteps;
    const isStandby = [holds.standby(target.member)];
    return {
      steps: [buildStartStep(target, [holds.unlocked(target.member)], isStandby)],
      warnings: [createMessage("postgresql/warning.may-lag", { member: target.member })],
      assumptions: listTopologyConditions(snapshot),
      goal: isStandby,
    };
  },
};
