import { createMessage } from "../../../contract/i18n/message";
import type { FailureImpact } from "../../../contract/model/tolerance";
import { describePotentialDataLoss } from "../shared/safety/failover-impact";
import { failoverAction } from "./recovery/failover";
import { findServer } from "./server-lookup";
import { assessUnmonitoredSlotRisk } from "./recovery/unknown-slots";
import {
  getReceivedWalPosition,
  findSolePrimary,
  findUpstreamServer,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "./snapshot";
import { mayLoseData } from "../../../contract/logic/plan-risk";

/** Predicts the result of a manual failover if the primary and the servers in `failedMembers` failed now. */
export function predictFailoverImpact(
  snapshot: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
  failedMembers: ReadonlySet<string>,
): Omit<FailureImpact, "member"> {
  const simulated = simulateStoppedServers(snapshot, new Set([primary.member, ...failedMembers]));
  const [blockers, targets] = [failoverAction.blockers(simulated), failoverAction.targets(simulated)];
  const candidate = findServer(snapshot, targets.find((one) => one.blockers.length === 0)?.target ?? "");
  if (candidate === null || blockers.length > 0) {
    const notes = blockers.length > 0 ? [...blockers] : targets.flatMap((one) => one.blockers.slice(0, 1));
    return { level: "watch", outcome: createMessage("postgresql/gone.refused"), notes };
  }
  // Estimate the data loss from the WAL that the candidate has received. Received WAL is safe even if it has not been
  // replayed yet.
  const [written, received] = [
    findSolePrimary(snapshot)?.memberState.state.writeBytes ?? null,
    getReceivedWalPosition(candidate),
  ];
  const lossBytes = written === null || received === null ? null : Math.max(0, written - received);
  const { effects, warnings } = failoverAction.plan(simulated, candidate.member);
  const isRisky = mayLoseData({ effects });
  return {
    level: "watch",
    outcome: createMessage("postgresql/gone.by-hand", { heir: candidate.member }),
    action: failoverAction.action,
    ...(!isRisky && lossBytes !== null && { lossBytes }),
    notes: [
      describePotentialDataLoss("postgresql", [lossBytes]),
      ...(isRisky
        ? [createMessage("postgresql/gone.risky"), ...assessUnmonitoredSlotRisk(simulated, primary).warnings]
        : []),
      ...(warnings.some(({ code }) => code === "postgresql/warning.disables-synchronous")
        ? [createMessage("postgresql/gone.disables-synchronous", { member: candidate.member })]
        : []),
    ],
  };
}

/** Simulates a snapshot in which the given servers are stopped and their standbys no longer stream. */
function simulateStoppedServers(
  snapshot: PostgresClusterSnapshot,
  stoppedMembers: ReadonlySet<string>,
): PostgresClusterSnapshot {
  const servers = snapshot.servers.map((server): PostgresServerSnapshot => {
    const { memberState, member } = server;
    if (stoppedMembers.has(member)) return { ...server, memberState: { kind: "stopped" } };
    if (memberState.kind !== "standby") return server;
    const source = findUpstreamServer(memberState.state, snapshot.servers);
    if (source !== null && !stoppedMembers.has(source.member)) return server;
    return { ...server, memberState: { ...memberState, state: { ...memberState.state, receiver: null } } };
  });
  return { ...snapshot, servers };
}
