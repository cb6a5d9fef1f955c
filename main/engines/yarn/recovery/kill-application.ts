import { createMessage, type Message } from "../../../../contract/i18n/message";
import { mergePartialRecoveryPlans, stateEffect } from "../../api/plan-parts";
import type { PlannedSteps, RecoveryAction, RecoveryStepCommand } from "../../api/recovery";
import { buildHadoopCliOperation } from "../../shared/hadoop/command-line";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { applicationsPath, parseHasApplicationEnded } from "../../shared/yarn-applications/applications";
import type { ListedApplication } from "../reading/resource-manager";
import { buildYarnHttpLogin, type YarnMemberConfig } from "../settings";
import { findActiveResourceManager, listApplications, type YarnSnapshot } from "../snapshot";
import { conditions, explainUnlistedApplications } from "./conditions";

export const killApplication: RecoveryAction<YarnSnapshot> = {
  action: "yarn/kill-application",
  traits: ["acts-on-row"],
  baseEffect: "known-loss",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: listBlockers,
  targets: (snapshot) => (listApplications(snapshot) ?? []).map(({ id }) => ({ target: id, blockers: [] })),
  plan: planKill,
};

function listBlockers(snapshot: YarnSnapshot): readonly Message[] {
  const applications = listApplications(snapshot);
  if (applications === null) return [explainUnlistedApplications(snapshot)];
  return applications.length === 0 ? [createMessage("yarn/no-application")] : [];
}

function planKill(snapshot: YarnSnapshot, target: string): PlannedSteps {
  const active = findActiveResourceManager(snapshot);
  const application = listApplications(snapshot)?.find(({ id }) => id === target);
  if (active === null || application === undefined) return emptyRecoveryPlan;
  const { id, name, user, queue } = application;
  const goal = [conditions.applicationEnded({ id })];
  return mergePartialRecoveryPlans(
    stateEffect("known-loss", createMessage("yarn/warning.work-lost", { name, user, queue })),
    {
      assumptions: [conditions.active(active.member)],
      goal,
      steps: [
        {
          title: createMessage("yarn/kill-application.on", { target }),
          node: active.node,
          effect: buildKillCommand(active.memberConfig, application),
          changes: true,
          deadlineMs: 120_000,
          preconditions: [conditions.active(active.member)],
          postconditions: goal,
          undo: { kind: "none", reason: createMessage("yarn/no-undo.application") },
        },
      ],
    },
  );
}

/**
 * Both commands return only when the application has ended. The lists of a poll are cut at a limit, so that they alone
 * would not prove it. Without Kerberos the request is made as the owner, whom every ACL allows to kill.
 */
function buildKillCommand(memberConfig: YarnMemberConfig, { id, user }: ListedApplication): RecoveryStepCommand {
  if (memberConfig.settings.kerberos) return buildHadoopCliOperation(memberConfig, ["application", "-kill", id]);
  const path = `${applicationsPath}/${encodeURIComponent(id)}/state?user.name=${encodeURIComponent(user)}`;
  return {
    kind: "http",
    login: buildYarnHttpLogin(memberConfig),
    method: "PUT",
    path,
    body: '{"state":"KILLED"}',
    operation: { shownPath: path, findStatusPath: () => path, isFinished: parseHasApplicationEnded },
  };
}
