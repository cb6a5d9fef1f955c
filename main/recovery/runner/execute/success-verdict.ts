import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { QuotedFindingFacts } from "../../../../contract/model/message-facts";
import type { HealthRule } from "../../../engines/api/findings";
import type { ConfirmedOrSuspectedProblem } from "../../../engines/api/rules";

/**
 * Returns the verdict of a run that has reached its goal. Users read "Verified" as "clients can write", so that word is
 * withheld while the engine's health rules report or suspect a critical problem. The run still counts as done, because
 * it may be one of several that the cluster needs.
 */
export function describeSuccessfulRun<S>(rules: readonly HealthRule<S>[], snapshot: S): Message {
  const critical = listCriticalProblems(rules, snapshot);
  const confirmed = critical.find(({ unconfirmedReason }) => unconfirmedReason === undefined);
  if (confirmed !== undefined)
    return createMessage("recovery/done-still-critical", {
      ...confirmed.facts,
      finding: confirmed.code,
    } satisfies QuotedFindingFacts);
  const [suspected] = critical;
  return suspected === undefined
    ? createMessage("recovery/verified")
    : createMessage("recovery/done-maybe-critical", { ...suspected.facts, finding: `${suspected.code}.doubt` });
}

export function listCriticalProblems<S>(
  rules: readonly HealthRule<S>[],
  snapshot: S,
): readonly (ConfirmedOrSuspectedProblem & Pick<HealthRule<S>, "code">)[] {
  return rules.flatMap((rule) =>
    rule
      .find(snapshot)
      .flatMap((problem: ConfirmedOrSuspectedProblem) =>
        (problem.level ?? rule.level) === "critical" || problem.isBriefOutage ? [{ ...problem, code: rule.code }] : [],
      ),
  );
}
