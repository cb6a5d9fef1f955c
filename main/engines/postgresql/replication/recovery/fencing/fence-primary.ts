import { createMessage } from "../../../../../../contract/i18n/message";
import { createWarning } from "../../../../../../contract/model/warning";
import { listPrimaries, type PostgresClusterSnapshot, type PostgresServerSnapshot } from "../../snapshot";
import { checkSameSystemId } from "../../model/history/system-identifiers";
import { listFileAccessBlockers } from "../rejoining/join-context";
import { conditions, listUnchangedTopologyPreconditions } from "../conditions";
import { buildFinalStopStep, planFencingOfReturnedPrimary } from "./deferred-fence";
import { buildPreventPrimaryRestartStep } from "./start-lock";
import { planSyncCommitPostcondition } from "../synchronous";
import { findSurvivingPrimary, rankByStaleness } from "../safety/rivals";
import { defineMemberAction } from "../../../../shared/plans/member-action";

/**
 * Ends a split brain by stopping one of the primaries and preventing it from starting again. Its data is not changed.
 */
export const fencePrimary = defineMemberAction<PostgresClusterSnapshot, PostgresServerSnapshot>({
  action: "postgresql/fence-primary",
  baseEffect: "interruption",
  answers: ["postgresql/TwoPrimaries"],
  verifyWithinMs: 30_000,
  automatic: { kind: "fence", answers: ["postgresql/TwoPrimaries"] },

  blockers: (snapshot) => (listPrimaries(snapshot).length > 1 ? [] : [createMessage("postgresql/no-second-primary")]),
  listMembers: (snapshot) => (listPrimaries(snapshot).length > 1 ? rankByStaleness(snapshot) : []),
  listMemberBlockers: (snapshot, server) => [
    ...listFileAccessBlockers(server),
    ...checkSameSystemId(findSurvivingPrimary(snapshot, server.member) ?? server, server),
  ],
  describeTarget: (_snapshot, { member }) => ({ fences: member }),

  planDeferredFence: planFencingOfReturnedPrimary,
  plan: (snapshot, target) => {
    const { member } = target;
    const survivor = findSurvivingPrimary(snapshot, member);
    if (survivor === undefined) return {};
    const params = { member, primary: survivor.member };
    const survives = [conditions.primary(survivor.member)];
    const commits = planSyncCommitPostcondition(snapshot, survivor);
    return {
      steps: [buildPreventPrimaryRestartStep(target, survives), buildFinalStopStep(target, survives)],
      warnings: [
        createWarning("postgresql/warning.fences", ["some-clients-refused during-run", "data-lost eventually"], params),
        ...commits.warnings,
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [conditions.stopped(member), conditions.locked(member), ...survives, ...commits.goal],
    };
  },
});
