// Decides which recommended recoveries need a trial plan, and marks those that a trial has ruled out.
import { getNamedMember } from "../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { leadsTo } from "../../../contract/logic/consequences";
import { getShownLevel, listRootCauseFindings, strandedWritesCode } from "../../../contract/logic/findings";
import { isWayBack, selectTopSuggestedActions, trialDueCode } from "../../../contract/logic/suggested-actions";
import { hasRecoveryTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { PlanResponse } from "../../../contract/model/recovery";

export interface Trial {
  readonly action: string;
  readonly target: string;
}

/** The reasons for which each trial plan was refused, by `getTrialKey`. A plan that passed has none. */
export type TrialResults = ReadonlyMap<string, readonly Message[]>;

const maxTriedFindings = 5;

export function getTrialKey({ action, target }: Trial): string {
  return `${action} ${target}`;
}

/**
 * Returns why a trial plan is not recommended. A plan only warns of a start that is expected to fail, as on a full disk,
 * so that the operator may still try it.
 */
export function listReasonsAgainst(trial: PlanResponse, target: string): readonly Message[] {
  // A lost connection or an unanswered prompt says nothing about the next attempt.
  if (trial.state === "refused") return trial.objections.filter(({ code }) => !code.startsWith("ssh/"));
  return trial.plan.warnings
    .filter((warning) => leadsTo(warning, "start-fails now") && getNamedMember(warning.facts) === target)
    .map(({ code, facts }) => ({ code, facts }));
}

/** A trial starts processes on the hosts, which a mere warning does not justify. */
export function listUrgentFindings({ findings }: Assessment): readonly Finding[] {
  return listRootCauseFindings(findings)
    .filter((one) => ["critical", "degraded"].includes(getShownLevel(one)))
    .slice(0, maxTriedFindings);
}

/** Summarizes what the results of trials depend on. They are discarded when it changes. */
export function describeSituation(assessment: Assessment, runCount: number): string {
  return JSON.stringify([
    runCount,
    assessment.members.map(({ role }) => (role.state === "known" ? role.value : null)),
    [...new Set(listUrgentFindings(assessment).map(({ code }) => code))].toSorted(),
  ]);
}

/** Returns the first recommendation without a result. A refusal brings up the next best, so call it again afterwards. */
export function findDueTrial(assessment: Assessment, results: TrialResults): Trial | undefined {
  const { findings, recoveries } = markRefusals(assessment, results);
  // A trial lacks the text that the operator enters on the plan's page, so its refusal would say nothing.
  const takesText = (action: string): boolean =>
    recoveries.some((offer) => offer.action === action && offer.textOptions !== undefined);
  return listUrgentFindings(assessment)
    .flatMap((finding) => selectTopSuggestedActions(finding, findings, recoveries))
    .flatMap(({ action, target, objections }) => (target === null || objections.length > 0 ? [] : [{ action, target }]))
    .find((trial) => !takesText(trial.action) && !results.has(getTrialKey(trial)));
}

/** Withdraws the refused recommendations. A way back also waits for its trial, because only the host shows which one works. */
export function applyTrials(assessment: Assessment, results: TrialResults): Assessment {
  if (findDueTrial(assessment, results) === undefined) return markRefusals(assessment, results);
  const untried = assessment.recoveries
    .filter(isWayBack)
    .flatMap(({ action, targets }) => targets.map(({ target }) => getTrialKey({ action, target })));
  return markRefusals(
    assessment,
    new Map([...untried.map((key) => [key, [createMessage(trialDueCode)]] as const), ...results]),
  );
}

function markRefusals(assessment: Assessment, results: TrialResults): Assessment {
  const recoveries = assessment.recoveries.map((offer) => ({
    ...offer,
    targets: offer.targets.map(({ notSuggested: _earlier, ...one }) => {
      const stranded = hasRecoveryTrait(offer, "rejoin") ? listStrandedWrites(assessment, one.target) : [];
      const reasons =
        stranded.length > 0 ? stranded : (results.get(getTrialKey({ action: offer.action, target: one.target })) ?? []);
      return reasons.length === 0 ? one : { ...one, notSuggested: [...reasons] };
    }),
  }));
  return { ...assessment, recoveries };
}

/** They rule out a rejoin without a trial. */
function listStrandedWrites({ findings }: Assessment, member: string): readonly Message[] {
  return findings
    .filter(({ code, facts }) => code === strandedWritesCode && getNamedMember(facts) === member)
    .map(({ code, facts }) => ({ code, facts }));
}
