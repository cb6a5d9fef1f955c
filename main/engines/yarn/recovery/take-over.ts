import { createMessage } from "../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, stateEffect, stateEffectUnlessOff } from "../../api/plan-parts";
import type { Step } from "../../api/recovery";
import { defineMemberAction } from "../../shared/plans/member-action";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { buildYarnRpcLogin } from "../settings";
import { isActivatedManually, type ResourceManager, type YarnSnapshot } from "../snapshot";
import { conditions } from "./conditions";
import { isApplicationRecoveryEnabled } from "./restart";

/** Makes a standby active where automatic failover is off. The approval attests that an unreachable host is off. */
export const takeOver = defineMemberAction<YarnSnapshot, ResourceManager>({
  action: "yarn/take-over",
  traits: ["failover"],
  baseEffect: "interruption",
  answers: ["yarn/NoActiveResourceManager"],
  verifyWithinMs: 90_000,

  replaces: { isAttested: true },
  isSuggested: ({ resourceManagers }) => resourceManagers.some(isActivatedManually),
  listMembers: ({ resourceManagers }) => resourceManagers.filter(({ memberState }) => memberState.kind === "standby"),
  listMemberBlockers: (_snapshot, standby) => [
    isActivatedManually(standby) ? null : createMessage("yarn/elected-automatically", { member: standby.member }),
    standby.memberConfig.settings.kerberos ? createMessage("yarn/activate-by-hand", { member: standby.member }) : null,
  ],
  describeTarget: (_snapshot, { member }) => ({ promotes: member }),

  plan: (snapshot, standby) => {
    const { member } = standby;
    const lost = snapshot.resourceManagers.filter(({ reachability }) => reachability.state !== "reachable");
    const step = buildActivateStep(standby);
    return mergePartialRecoveryPlans(
      stateEffectUnlessOff("second-leader", "yarn/warning.unfenced", lost),
      stateEffect(
        "possible-loss",
        isApplicationRecoveryEnabled(standby) ? null : createMessage("yarn/warning.applications-lost", { member }),
      ),
      {
        steps: [step],
        assumptions: buildRolesUnchangedConditions("yarn", snapshot.resourceManagers),
        goal: step.postconditions,
      },
    );
  },
});

function buildActivateStep({ member, node, memberConfig }: ResourceManager): Step {
  return {
    title: createMessage("yarn/step.makeActive", { member }),
    node,
    effect: {
      kind: "hadoop",
      login: buildYarnRpcLogin(memberConfig),
      protocol: "org.apache.hadoop.ha.HAServiceProtocol",
      method: "transitionToActive",
      // The request source USER, which a ResourceManager with automatic failover refuses.
      request: { 1: { 1: 0 } },
    },
    promotes: member,
    changes: true,
    deadlineMs: 120_000,
    preconditions: [conditions.noneActive()],
    postconditions: [conditions.tookOver(member)],
    undo: { kind: "none", reason: createMessage("yarn/no-undo.taken-over") },
  };
}
