import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { isDelayed, isStreamingFrom, solePrimary, type Server, type ServersSnapshot } from "../snapshot";
import { holds, layoutOf, otherPrimaryInReach, serverIn } from "./judges";
import { objectionsToStart } from "./joining";
import { backToPrimary, checkpointBeforeStop, startServer, stopServer } from "./steps";
import { managersBeside, managersNotSeen } from "./beside-managers";
import { nothingToDo } from "../../shared/member-process";

/** Restarts a responding server in the same role. */
export const restart: RecoveryAction<ServersSnapshot> = {
  action: "postgresql/restart-server",
  risk: "R2",
  answers: ["postgresql/ConnectionsNearLimit"],
  verifyWithinMs: 60_000,

  objections: () => [],
  targets: (snapshot) =>
    snapshot.servers
      .filter(({ standing }) => standing.kind === "primary" || standing.kind === "standby")
      .map((server) => ({
        target: server.member,
        objections: [...objectionsToStart(server), ...objectionsToRole(snapshot, server)],
      })),

  plan: (snapshot, targetName) => {
    const server = serverIn(snapshot, targetName);
    const primary = solePrimary(snapshot);
    if (server === null || primary === null) return nothingToDo;
    const { member, standing } = server;
    const isPrimary = standing.kind === "primary";
    const streamed =
      standing.kind === "standby" && !isDelayed(server) && isStreamingFrom(standing.state, primary.standing.state);
    const inRole = isPrimary
      ? [holds.solePrimary(member)]
      : [holds.standby(member), ...(streamed ? [holds.streams({ member, primary: primary.member })] : [])];
    // Start the primary again only if no other server was promoted while it was stopped.
    const nobodyElse = isPrimary ? backToPrimary(server).atOnce : [holds.solePrimary(primary.member)];
    const beside = isPrimary ? managersBeside(snapshot) : { warnings: [] };
    return {
      steps: [
        ...(isPrimary ? [checkpointBeforeStop(server)] : []),
        // If the shutdown outlasts this step's deadline, the server is still started again once it has stopped.
        stopServer(server, isPrimary ? inRole : [...inRole, ...nobodyElse], nobodyElse),
        startServer(server, nobodyElse, inRole),
      ],
      warnings: [
        ...beside.warnings,
        ...(isPrimary
          ? [sentence("postgresql/warning.writes-stop-meanwhile", { primary: member }), ...managersNotSeen(snapshot)]
          : []),
      ],
      assumptions: layoutOf(snapshot),
      goal: inRole,
      ...("risk" in beside && { risk: beside.risk }),
    };
  },
};

/** Blocks stopping a primary that could not be started again because another server's role is unknown. */
function objectionsToRole(snapshot: ServersSnapshot, { standing, member }: Server): readonly Sentence[] {
  if (solePrimary(snapshot) === null) return [sentence("postgresql/no-sole-primary")];
  const other = standing.kind === "primary" ? otherPrimaryInReach(snapshot, member) : null;
  return other === null ? [] : [other];
}
