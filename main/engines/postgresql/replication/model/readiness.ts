import { createMessage } from "../../../../../contract/i18n/message";
import type { FailureImpact } from "../../../../../contract/model/tolerance";
import { predictManualFailover } from "../../../shared/safety/failover-impact";
import { failoverAction } from "../recovery/failover";
import { assessUnmonitoredSlotRisk } from "../recovery/unknown-slots";
import {
  getReceivedWalPosition,
  findSolePrimary,
  findUpstreamServer,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { mayLoseData } from "../../../../../contract/logic/plan-risk";
import { findApparentDeficitBytes } from "../recovery/candidates";
import { listSuccessorNames } from "../recovery/safety";

/** Predicts the result of a manual failover if the primary and the servers in `failedMembers` failed now. */
export function predictFailoverImpact(
  snapshot: PostgresClusterSnapshot,
  primary: PostgresServerSnapshot,
  failedMembers: ReadonlySet<string>,
): Omit<FailureImpact, "member"> {
  const simulated = simulateStoppedServers(snapshot, new Set([primary.member, ...failedMembers]));
  const successors = listSuccessorNames(snapshot).filter((member) => !failedMembers.has(member));
  return predictManualFailover("postgresql", {
    failover: failoverAction,
    simulated,
    successors,
    // Received WAL is safe even if it has not been replayed. Of equally ranked standbys, a failover takes the one with most.
    measureLossBytes: (heir) => {
      const written = findSolePrimary(snapshot)?.memberState.state.writeBytes ?? null;
      const received = snapshot.servers
        .filter(({ member }) => member === heir || successors.includes(member))
        .flatMap((server) => getReceivedWalPosition(server) ?? []);
      return written === null || received.length === 0 ? null : Math.max(0, written - Math.max(...received));
    },
    listNotes: (member, plan) => [
      ...(mayLoseData(plan) ? assessUnmonitoredSlotRisk(simulated, primary).warnings : []),
      ...(plan.warnings.some(({ code }) => code === "postgresql/warning.disables-synchronous")
        ? [createMessage("postgresql/gone.disables-synchronous", { member })]
        : []),
    ],
  });
}

/** Simulates a snapshot in which the given servers are stopped, and their standbys have caught up and no longer stream. */
function simulateStoppedServers(
  snapshot: PostgresClusterSnapshot,
  stoppedMembers: ReadonlySet<string>,
): PostgresClusterSnapshot {
  const servers = snapshot.servers.map((server): PostgresServerSnapshot => {
    const { memberState, member } = server;
    if (stoppedMembers.has(member)) return { ...server, memberState: { kind: "stopped" } };
    if (memberState.kind !== "standby") return server;
    const source = findUpstreamServer(memberState.state, snapshot.servers);
    const isCutOff = source === null || stoppedMembers.has(source.member);
    const { receiver, receiveBytes, replayBytes } = memberState.state;
    const deficitBytes = findApparentDeficitBytes(snapshot, server) ?? 0;
    const state = {
      ...memberState.state,
      receiver: isCutOff ? null : receiver,
      receiveBytes: receiveBytes && receiveBytes + deficitBytes,
      replayBytes: replayBytes && replayBytes + deficitBytes,
    };
    return { ...server, memberState: { ...memberState, state } };
  });
  return { ...snapshot, servers };
}
