// What the tried connections add to the loss of some members, and to their return.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { groupBy } from "../../../contract/logic/lists";
import type { LossEffect } from "../../../contract/model/readiness";
import type { FailureImpact } from "../../../contract/model/tolerance";
import { hasEnoughPeers, judgeConnections, omitMembers } from "../../engines/shared/connections/rule";
import type { ConnectionSurvey, Succession } from "../../engines/shared/connections/survey";

export interface ConnectionLoss {
  readonly effect: LossEffect;
  readonly outcome: Message;
  readonly reasons: readonly Message[];
  readonly members: readonly string[];
}

/** `impacts` has one entry for each lost member. */
export function predictSuccessions(
  survey: ConnectionSurvey | undefined,
  impacts: readonly FailureImpact[],
): readonly ConnectionLoss[] {
  const lost = new Set(impacts.map(({ member }) => member));
  const remaining = (survey?.successions ?? [])
    .filter(({ leader, successor }) => lost.has(leader) && !lost.has(successor))
    .map((one) => ({ ...one, needs: one.needs.map((need) => omitMembers(need, lost)) }));
  return groupBy(remaining, ({ leader }) => leader).flatMap((options) => {
    const [{ leader }] = options;
    const isChosen = impacts.some(({ member, isManualFailover }) => member === leader && isManualFailover);
    return predictSuccession(leader, options, isChosen) ?? [];
  });
}

/** An operator can choose the one successor that all reach. An election may choose any. */
function predictSuccession(leader: string, options: readonly Succession[], isChosen: boolean): ConnectionLoss | null {
  const verdicts = options.map(({ needs }) => judgeConnections(needs));
  if (isChosen && verdicts.some(({ faults, untried }) => faults.length + untried.length === 0)) return null;
  const { faults, untried } = judgeConnections(options.flatMap(({ needs }) => needs));
  const isStranding = isChosen ? verdicts.every((one) => one.faults.length > 0) : faults.length > 0;
  if (!isStranding) return describeUntried(untried, [leader]);
  const lacksMajority = options.every(({ needs }) => needs.some((need) => hasEnoughPeers(need) === false));
  const outcome = createMessage("readiness/loss.unconnected");
  return { effect: lacksMajority ? "stops" : "needs-operator", outcome, reasons: faults, members: [leader] };
}

/** A stopped host is meant to come back. No handover would help it to. */
export function predictReturn(survey: ConnectionSurvey | undefined, members: readonly string[]): ConnectionLoss | null {
  const needs = (survey?.restarts ?? []).filter(({ occasion }) => members.includes(occasion.member));
  const { faults, untried } = judgeConnections(needs);
  if (faults.length === 0) return describeUntried(untried, []);
  return {
    effect: "needs-operator",
    outcome: createMessage("readiness/loss.unconnected"),
    reasons: faults,
    members: [],
  };
}

/** A recovery's target is the successor, or the leader itself if the cluster elects. */
export function wouldRefuseHandover(survey: ConnectionSurvey | undefined, leader: string, target: string): boolean {
  const options = (survey?.successions ?? []).filter(
    (one) => one.leader === leader && (target === leader || target === one.successor),
  );
  return judgeConnections(options.flatMap(({ needs }) => needs)).faults.length > 0;
}

export function listUntriedConnections(survey: ConnectionSurvey | undefined): readonly Message[] {
  return survey === undefined
    ? []
    : judgeConnections([...survey.restarts, ...survey.successions.flatMap(({ needs }) => needs)]).untried;
}

function describeUntried(reasons: readonly Message[], members: readonly string[]): ConnectionLoss | null {
  const [outcome] = reasons;
  return outcome === undefined ? null : { effect: "unknown", outcome, reasons, members };
}
