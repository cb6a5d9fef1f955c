import type { Assessment } from "../model/assessment";
import { explainedBy } from "./findings";
import type { Finding } from "../model/health";
import type { Plan, RecoveryOffer } from "../model/recovery";
import { sentence, type Sentence } from "../i18n/message";
import { handsOver } from "./topology-of";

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
  // Recoveries for the finding itself come before those for its consequences. Each recovery is offered once.
  const offered = new Map<string, Act>();
  for (const one of told)
    for (const offer of recoveries) {
      if (offered.has(offer.action) || !offer.answers.includes(one.code) || !hasSomebody(offer)) continue;
      const target = chooseTarget(offer, one, findings);
      if (target === undefined && offer.targets.length > 0) continue;
      const objections = [...offer.objections, ...(target?.objections ?? [])];
      offered.set(offer.action, { action: offer.action, risk: offer.risk, target: target?.target ?? null, objections });
    }
  const acts = [...offered.values()];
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

type Target = RecoveryOffer["targets"][number];

/** The target that concerns the finding's subject; undefined if the recovery has none. */
function chooseTarget(offer: RecoveryOffer, finding: Finding, findings: readonly Finding[]): Target | undefined {
  const { action, risk, targets } = offer;
  const pick = (some: readonly Target[]): Target | undefined =>
    some.find(({ objections }) => objections.length === 0) ?? some[0];
  if (finding.subject.kind === "cluster" || finding.subject.kind === "node") return pick(targets);
  const own = pick(findOwnTargets(offer, finding));
  // Any other target is a guess. That is never made if data may be lost, or if it could fail over another shard.
  if (own !== undefined || risk === "R3" || (handsOver(action) && finding.subject.kind === "object")) return own;
  const ofOthers = new Set(
    findings.flatMap(({ code, subject }) =>
      code === finding.code && "member" in subject ? ["object" in subject ? subject.object : subject.member] : [],
    ),
  );
  return pick(targets.filter(({ target }) => !ofOthers.has(target)));
}

function findOwnTargets({ action, targets }: RecoveryOffer, { subject, facts }: Finding): readonly Target[] {
  if (!("member" in subject)) return [];
  const { member } = subject;
  const object = "object" in subject ? subject.object : null;
  const replicas = String(facts["replicas"] ?? "").split(", ");
  const tests: readonly ((one: Target) => boolean)[] = [
    // Two servers may each have a replication slot of the same name.
    ({ target }) => target === `${object} (${member})`,
    ({ target }) => target === object,
    // A table is acted on with its keyspace: `shop.orders`.
    ({ target }) => object?.startsWith(`${target}.`) === true,
    // A leader with a problem is helped by handing its role to another member.
    ({ relieves }) => handsOver(action) && relieves === member,
    ({ target }) => handsOver(action) && replicas.includes(target),
    ({ target }) => target.split(", ").includes(member),
  ];
  return tests.map((test) => targets.filter(test)).find(({ length }) => length > 0) ?? [];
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
