import { createMessage } from "../../../../../contract/i18n/message";
import { listUnloggedTableWarnings } from "../../server/recovery/not-replicated";
import type { RecoveryAction } from "../../../api/recovery";
import { listUnreachableWriters } from "./safety/leader-key";
import { isSynchronousStandby, mayLoseQuorumAcknowledgedCommits } from "../model/candidates";
import type { PatroniMember, PatroniSnapshot } from "../snapshot";
import {
  listRestApiBlockers,
  conditions,
  listUnchangedTopologyPreconditions,
  listPatroniPausedWarnings,
  listDcsOutageBlockers,
} from "./conditions";
import { buildFailoverStep } from "./steps";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { listSuccessorWarnings } from "./safety/takeover";
import { mergePartialRecoveryPlans, stateEffect, stateEffectUnlessOff } from "../../../api/plan-parts";

/**
 * Promotes the chosen replica when the cluster has no leader. Without a leader, Patroni 3.0 does not check the
 * replica's lag, timeline or synchronous state.
 */
export const failoverAction = createFailoverAction("patroni/failover", false);

/** The same while a possible leader's host does not respond, which the operator must confirm to be off. */
export const attestedFailoverAction = createFailoverAction("patroni/failover-on-attestation", true);

function createFailoverAction(action: string, isAttested: boolean): RecoveryAction<PatroniSnapshot> {
  return defineMemberAction<PatroniSnapshot, PatroniMember>({
    action,
    traits: ["failover", "needs-redirect"],
    baseEffect: "possible-loss",
    answers: ["patroni/NoLeader"],
    verifyWithinMs: 120_000,

    replaces: { isAttested },
    isSuggested: (snapshot) => !isAttested || listUnreachableWriters(snapshot).length > 0,
    blockers: (snapshot) => [
      ...listDcsOutageBlockers(snapshot),
      isAttested && listUnreachableWriters(snapshot).length === 0 ? createMessage("patroni/no-host-lost") : null,
    ],
    listMembers: ({ members }) => members.filter(({ memberState }) => memberState.kind === "replica"),
    listMemberBlockers: (_snapshot, target) => listRestApiBlockers(target),
    describeTarget: (_snapshot, { member }) => ({ promotes: member }),

    plan: (snapshot, target) => {
      const lacksCommits =
        snapshot.settings?.isSynchronous === true &&
        (!isSynchronousStandby(target) || mayLoseQuorumAcknowledgedCommits(snapshot));
      const loss = stateEffect(
        "possible-loss",
        createMessage("patroni/warning.unchecked", { member: target.member }),
        lacksCommits ? createMessage("patroni/warning.commits-lost", { member: target.member }) : null,
      );
      const attested = isAttested ? listUnreachableWriters(snapshot) : [];
      const split = stateEffectUnlessOff("second-leader", "patroni/warning.attested", attested);
      return mergePartialRecoveryPlans(split, loss, {
        steps: [buildFailoverStep(target)],
        warnings: [
          ...listPatroniPausedWarnings(snapshot, target.member),
          ...listUnloggedTableWarnings("patroni", target),
          ...listSuccessorWarnings(snapshot, target),
        ],
        assumptions: listUnchangedTopologyPreconditions(snapshot),
        goal: [
          conditions.leads(target.member),
          ...snapshot.members
            .filter((one) => one !== target && !attested.includes(one))
            .map(({ member }) => conditions.takesNoWrites(member)),
        ],
      });
    },
  });
}
