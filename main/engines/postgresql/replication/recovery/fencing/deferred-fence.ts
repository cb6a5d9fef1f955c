import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { createWarning } from "../../../../../../contract/model/warning";
import type { Condition, PlannedSteps, Step } from "../../../../api/recovery";
import { forbidRollback, emptyRecoveryPlan } from "../../../../shared/process/member-process";
import { listPrimaries, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../../snapshot";
import { checkSameSystemId } from "../../model/history/system-identifiers";
import { findTimeline } from "../../model/history/timelines";
import { checks, conditions } from "../conditions";
import { findServer } from "../../model/server-lookup";
import { listFileAccessBlockers } from "../rejoining/join-context";
import { wouldStartAsPrimary } from "../lost-primary";
import { buildDisableReturnedPrimaryStep } from "./start-lock";
import { buildStopStep } from "../steps";
import { describeRivalry } from "../safety/rivals";
import { findProvenSuccessor } from "../../../../shared/safety/split-brain";

/**
 * Plans fencing an old primary that was unreachable during a failover and has now come back. The plan prevents the
 * server from starting again and then stops it. The plan requires another server to be on a later timeline, because an
 * operator may have changed the roles manually since the failover.
 */
export function planFencingOfReturnedPrimary(snapshot: PostgresClusterSnapshot, member: string): PlannedSteps {
  const server = findServer(snapshot, member);
  if (server === null || server.memberState.kind === "standby") return emptyRecoveryPlan;
  const unreadable = listFileAccessBlockers(server);
  if (unreadable.length > 0) return buildBlockedPlan(unreadable);
  const isFenced = checks.locked(snapshot, { member }) === null && server.memberState.kind === "stopped";
  if (isFenced || !(server.memberState.kind === "primary" || wouldStartAsPrimary(server))) return emptyRecoveryPlan;
  const successor = findServer(snapshot, findProvenSuccessor(describeRivalry(snapshot, member)) ?? "");
  if (successor === null)
    return isSolePrimaryAgain(snapshot, server)
      ? emptyRecoveryPlan
      : buildBlockedPlan([createMessage("postgresql/not-proven-replaced", { member })]);
  return {
    steps: [buildDisableReturnedPrimaryStep(server, []), buildFinalStopStep(server, [conditions.locked(member)])],
    warnings: [
      createWarning("postgresql/warning.fences", ["some-clients-refused during-run", "data-lost eventually"], {
        member,
        primary: successor.member,
      }),
    ],
    assumptions: [],
    goal: [conditions.stopped(member), conditions.locked(member)],
    blockers: checkSameSystemId(successor, server),
  };
}

export function buildFinalStopStep(server: PostgresServerSnapshot, preconditions: readonly Condition[]): Step {
  return { ...forbidRollback(buildStopStep(server, []), "postgresql/no-undo.fenced", server.member), preconditions };
}

function isSolePrimaryAgain(snapshot: PostgresClusterSnapshot, server: PostgresServerSnapshot): boolean {
  const [primary, ...others] = listPrimaries(snapshot);
  return primary === server && others.length === 0 && snapshot.servers.every((one) => findTimeline(one) !== null);
}

function buildBlockedPlan(blockers: readonly Message[]): PlannedSteps {
  return { ...emptyRecoveryPlan, blockers };
}
