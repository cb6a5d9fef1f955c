import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { nothingToDo } from "../../shared/member-process";
import { wasStandby, type ServersSnapshot } from "../snapshot";
import { objectionsToStart } from "./joining";
import { holds, layoutOf, serverIn } from "./judges";
import { startServer } from "./steps";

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
      .map((server) => ({ target: server.member, objections: objectionsToStart(server) })),

  plan: (snapshot, targetName) => {
    const target = serverIn(snapshot, targetName);
    if (target?.standing.kind !== "stopped" || !wasStandby(target)) return nothingToDo;
    const isStandby = [holds.standby(target.member)];
    return {
      steps: [startServer(target, [holds.unlocked(target.member)], isStandby)],
      warnings: [sentence("postgresql/warning.may-lag", { member: target.member })],
      assumptions: layoutOf(snapshot),
      goal: isStandby,
    };
  },
};
