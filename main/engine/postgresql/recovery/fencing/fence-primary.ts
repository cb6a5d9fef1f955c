import { createMessage } from "../../../../../contract/i18n/message";
import type { RecoveryAction } from "../../../api/recovery";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { listPrimaries, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../../snapshot";
import { checkSameSystemId } from "../../history/system-identifiers";
import { compareTimelines } from "../../history/timelines";
import { listFileAccessBlockers } from "../rejoining/join-context";
import { conditions, listUnchangedTopologyPreconditions } from "../conditions";
import { findServer } from "../../server-lookup";
import { planFencingOfReturnedPrimary } from "./deferred-fence";
import { buildPreventPrimaryRestartStep } from "./start-lock";
import { buildIrreversibleStepNotice, buildStopStep } from "../steps";
import { planSyncCommitPostcondition } from "../synchronous";
import { assessFence } from "../../../shared/safety/split-brain";
import { describeRivals } from "../../safety/rivals";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";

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
          blockers: [
            ...listFileAccessBlockers(server),
            ...checkSameSystemId(findSurvivingPrimary(snapshot, server) ?? server, server),
          ],
        }));
  },

  planDeferredFence: planFencingOfReturnedPrimary,
  plan: (snapshot, targetName) => {
    const target = findServer(snapshot, targetName);
    const survivor = target === null ? undefined : findSurvivingPrimary(snapshot, target);
    if (target?.memberState.kind !== "primary" || survivor === undefined) return emptyRecoveryPlan;
    const { member } = target;
    const params = { member, primary: survivor.member };
    const survives = [conditions.primary(survivor.member)];
    const rivals = describeRivals(snapshot, target, survivor);
    const doubts = assessFence(rivals, (doubt) =>
      doubt === "followed"
        ? createMessage("postgresql/warning.fences-followed", {
            ...params,
            members: rivals.target.followers.join(", "),
          })
        : createMessage("postgresql/warning.fences-newer", params),
    );
    const { title, node, effect, deadlineMs, postconditions } = buildStopStep(target, []);
    const undo = buildIrreversibleStepNotice("postgresql/no-undo.fenced", member);
    const commits = planSyncCommitPostcondition(snapshot, survivor);
    return mergePartialRecoveryPlans(doubts, {
      steps: [
        buildPreventPrimaryRestartStep(target, survives),
        { title, node, effect, deadlineMs, postconditions, preconditions: survives, changes: true, undo },
      ],
      warnings: [createMessage("postgresql/warning.fences", params), ...commits.warnings],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [conditions.stopped(member), conditions.locked(member), ...survives, ...commits.goal],
    });
  },
};

/** Returns the primary with the latest timeline, excluding the one to be fenced. */
function findSurvivingPrimary(
  snapshot: PostgresClusterSnapshot,
  fenced: PostgresServerSnapshot,
): PostgresServerSnapshot | undefined {
  return listPrimaries(snapshot)
    .filter(({ member }) => member !== fenced.member)
    .sort(compareTimelines)
    .at(-1);
}
