import type { Assessment } from "./assessment";
import { explainedBy } from "./findings";
import type { Finding } from "./health";
import type { Plan, RecoveryOffer } from "./recovery";
import { sentence, type Sentence } from "./sentence";

/** A recovery that answers a finding: on whom, or why not now. */
export interface Act {
  readonly action: string;
  readonly risk: RecoveryOffer["risk"];
  readonly target: string | null;
  /** Why it cannot be done now; empty where it can. */
  readonly objections: readonly Sentence[];
}

/**
 * What helps against a finding, what can be done now first; an engine lists its best target first. A doubt is answered by nothing
 * that changes a cluster.
 */
export function actsFor(
  finding: Finding,
  findings: readonly Finding[],
  recoveries: readonly RecoveryOffer[],
): readonly Act[] {
  if (finding.level === "unknown") return [];
  const told = [finding, ...explainedBy(finding, findings)].filter(({ level }) => level !== "unknown");
  // What answers the finding itself stands before what answers one that follows from it.
  const acts = told.flatMap((one) =>
    recoveries
      .filter(hasSomebody)
      .filter(({ answers }) => told.find(({ code }) => answers.includes(code)) === one)
      .map((offer) => actOf(offer, one)),
  );
  return acts.toSorted((one, other) => Number(one.objections.length > 0) - Number(other.objections.length > 0));
}

const mostPossible = 3;
const mostImpossible = 2;

/**
 * The few of `actsFor` that a person chooses from; the page of recoveries has them all. What may lose data does not stand beside a safer way for
 * the same server, and while something can be done, only those barred ways are named that answer the finding itself.
 */
export function choiceFor(
  finding: Finding,
  findings: readonly Finding[],
  recoveries: readonly RecoveryOffer[],
): readonly Act[] {
  const acts = actsFor(finding, findings, recoveries);
  const open = acts.filter(({ objections }) => objections.length === 0);
  const isNeedless = (act: Act): boolean =>
    act.risk === "R3" &&
    acts
      .slice(0, acts.indexOf(act))
      .some((one) => open.includes(one) && one.target === act.target && one.risk !== "R3");
  const answersIt = (act: Act): boolean =>
    recoveries.some(({ action, answers }) => action === act.action && answers.includes(finding.code));
  const needed = acts.filter((act) => !isNeedless(act));
  return [
    ...needed.filter((act) => open.includes(act)).slice(0, mostPossible),
    ...needed.filter((act) => !open.includes(act) && (open.length === 0 || answersIt(act))).slice(0, mostImpossible),
  ];
}

/** A way that nobody here could take, such as one for standbys where none has stopped, is no way that is barred now. */
function hasSomebody({ targets, objections }: RecoveryOffer): boolean {
  return targets.length > 0 || objections.some(({ code }) => code !== "recovery/nobody-to-act-on");
}

/** On the member or thing that the finding is of, where the recovery can act on it, else on the first it may act on. */
function actOf({ action, risk, targets, objections }: RecoveryOffer, { subject }: Finding): Act {
  const own = subject.kind === "member" ? subject.member : subject.kind === "object" ? subject.object : null;
  const possible = targets.filter((one) => one.objections.length === 0);
  // A table is acted on with its keyspace: `shop.orders`.
  const whole = targets.find(({ target }) => subject.kind === "object" && subject.object.startsWith(`${target}.`));
  const chosen = targets.find(({ target }) => target === own) ?? whole ?? possible[0] ?? targets[0];
  return { action, risk, target: chosen?.target ?? null, objections: [...objections, ...(chosen?.objections ?? [])] };
}

/** Pure. What the readings since a plan was made have against it; its approval reads anew, whatever they say. */
export function objectionsSince(
  { action, target, madeAt, undoes }: Pick<Plan, "action" | "target" | "madeAt" | "undoes">,
  { takenAt, recoveries }: Pick<Assessment, "takenAt" | "recoveries">,
): readonly Sentence[] {
  const offer = recoveries.find((one) => one.action === action);
  if (offer === undefined || undoes !== null || takenAt <= madeAt) return [];
  if (offer.objections.length > 0) return offer.objections;
  return (
    offer.targets.find((one) => one.target === target)?.objections ?? [sentence("recovery/target-unknown", { target })]
  );
}
