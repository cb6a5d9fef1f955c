import { createMessage } from "../../../../../contract/i18n/message";
import type { RecoveryAction } from "../../../api/recovery";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { listPrimaries, type PostgresClusterSnapshot } from "../../snapshot";
import { checkSameSystemId } from "../../history/system-identifiers";
import { compareTimelines } from "../../history/timelines";
import { listFileAccessBlockers } from "../rejoining/join-context";
import { conditions, listUnchangedTopologyPreconditions } from "../conditions";
import { findServer } from "../../server-lookup";
import { planFencingOfReturnedPrimary } from "./deferred-fence";
import { buildPreventPrimaryRestartStep } from "./start-lock";
import { buildIrreversibleStepNotice, buildStopStep } from "../steps";
import { planSyncCommitPostcondition } from "../synchronous";
import { findSurvivingPrimary } from "../../safety/rivals";

/**
 * Ends a split brain by stopping one of the primaries and preventing it from starting again. Its data is not changed.
 */
export const fencePrimary: RecoveryAction<PostgresClusterSnapshot> = {
  action: "postgresql/fence-primary",
  baseEffect: "interruption",
  answers: ["postgresql/TwoPrimaries"],
  verifyWithinMs: 30_000,
  automatic: { kind: "fence", answers: ["postgresql/TwoPrimaries"] },

  blockers: (snapshot) => (listPrimaries(snapshot).length > 1 ? [] : [createMessage("postgresql/no-second-primary")]),
  targets: (snapshot) => {
    const primaries = [...listPrimaries(snapshot)].sort(compareTimelines);
    return primaries.length < 2
      ? []
      : primaries.map((server) => ({
          target: server.member,
          fences: server.member,
          blockers: [
            ...listFileAccessBlockers(server),
            ...checkSameSystemId(findSurvivingPrimary(snapshot, server.member) ?? server, server),
          ],
        }));
  },

  planDeferredFence: planFencingOfReturnedPrimary,
  plan: (snapshot, targetName) => {
    const target = findServer(snapshot, targetName);
    const survivor = findSurvivingPrimary(snapshot, targetName);
    if (target?.memberState.kind !== "primary" || survivor === undefined) return emptyRecoveryPlan;
    const { member } = target;
    const params = { member, primary: survivor.member };
    const survives = [conditions.primary(survivor.member)];
    const { title, node, effect, deadlineMs, postconditions } = buildStopStep(target, []);
    const undo = buildIrreversibleStepNotice("postgresql/no-undo.fenced", member);
    const commits = planSyncCommitPostcondition(snapshot, survivor);
    return {
      steps: [
        buildPreventPrimaryRestartStep(target, survives),
        { title, node, effect, deadlineMs, postconditions, preconditions: survives, changes: true, undo },
      ],
      warnings: [createMessage("postgresql/warning.fences", params), ...commits.warnings],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [conditions.stopped(member), conditions.locked(member), ...survives, ...commits.goal],
    };
  },
};
