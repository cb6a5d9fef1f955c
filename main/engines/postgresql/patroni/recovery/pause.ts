import { createMessage } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import type { RecoveryAction } from "../../../api/recovery";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import {
  listRespondingMembers,
  findSoleLeader,
  listWritableMembers,
  type RespondingMember,
  type PatroniSnapshot,
} from "../snapshot";
import {
  listRestApiBlockers,
  conditions,
  listUnchangedTopologyPreconditions,
  listDcsOutageBlockers,
} from "./conditions";
import { buildPauseStep } from "./steps";

/** Puts Patroni in maintenance mode. No member is promoted or demoted until Patroni is resumed. */
export const pausePatroniAction: RecoveryAction<PatroniSnapshot> = {
  ...createPauseAction("patroni/pause", true),
  answers: [],
};

/** Takes Patroni out of maintenance mode. Patroni resumes managing the cluster immediately. */
export const resumePatroniAction: RecoveryAction<PatroniSnapshot> = {
  ...createPauseAction("patroni/resume", false),
  answers: ["patroni/Paused"],
};

function createPauseAction(action: string, paused: boolean): Omit<RecoveryAction<PatroniSnapshot>, "answers"> {
  return {
    action,
    baseEffect: "change",
    verifyWithinMs: 60_000,
    blockers: (snapshot) => {
      const apiMember = chooseApiMember(snapshot);
      if (apiMember === null) return [createMessage("patroni/nobody-answers")];
      const isPaused = snapshot.view?.isPaused === true;
      const already =
        isPaused === paused ? [createMessage(paused ? "patroni/is-paused" : "patroni/is-not-paused")] : [];
      return [...already, ...listRestApiBlockers(apiMember), ...listDcsOutageBlockers(snapshot)];
    },
    targets: (snapshot) => {
      const apiMember = chooseApiMember(snapshot);
      return apiMember === null ? [] : [{ target: apiMember.memberConfig.settings.scope, blockers: [] }];
    },
    plan: (snapshot) => {
      const apiMember = chooseApiMember(snapshot);
      if (apiMember === null) return emptyRecoveryPlan;
      const after = paused ? conditions.paused() : conditions.notPaused();
      return {
        steps: [buildPauseStep(apiMember, paused)],
        warnings: paused
          ? [createWarning("patroni/warning.no-failover", ["clients-refused on-failure"])]
          : listResumeWarnings(snapshot),
        assumptions: listUnchangedTopologyPreconditions(snapshot),
        goal: [after],
      };
    },
  };
}

function chooseApiMember(snapshot: PatroniSnapshot): RespondingMember | null {
  return findSoleLeader(snapshot) ?? listRespondingMembers(snapshot)[0] ?? null;
}

/** Warns about the promotion or demotion that Patroni will perform as soon as it is resumed. */
function listResumeWarnings(snapshot: PatroniSnapshot): readonly Warning[] {
  if (listWritableMembers(snapshot).length > 1)
    return [createWarning("patroni/warning.resume-demotes", ["data-lost now"])];
  return findSoleLeader(snapshot) === null ? [createWarning("patroni/warning.resume-promotes", [])] : [];
}
