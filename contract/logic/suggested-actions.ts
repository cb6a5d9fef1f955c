import { getNamedMember, readFacts } from "../i18n/facts";
import type { Assessment } from "../model/assessment";
import type {
  FencedFacts,
  SlownessFacts,
  SenderFacts,
  DataDifferenceFacts,
  ReplicaFacts,
} from "../model/finding-facts";
import { isAwaitingCause, isFreedByRecovery, isProved, listCures } from "./diagnoses";
import {
  isFindingSeenOnlyOnce,
  isProbablyDown,
  isSideEffect,
  mayBeOutage,
  listFindingsCausedBy,
  listDownMembers,
  strandedWritesCode,
} from "./findings";
import type { Finding } from "../model/health";
import type { Plan, RecoveryActionAvailability } from "../model/recovery";
import { createMessage, type Message } from "../i18n/message";
import { listBlockersForChosenOptions } from "./recovery-options";
import { hasFindingTrait, hasRecoveryTrait, isLeaderChange } from "./traits";
import { dataDiffersCode } from "./verification";

/** A recovery suggested for a finding, with its target and anything that blocks it. */
export interface SuggestedAction {
  readonly action: string;
  readonly risk: RecoveryActionAvailability["risk"];
  readonly target: string | null;
  /** The reasons why the recovery cannot run now; empty if it can. */
  readonly objections: readonly Message[];
}

/**
 * Lists the recoveries that resolve a finding, starting with those that can run now. Targets are tried in their listed
 * order, which is best first. An unconfirmed finding gets only those of its confirmed symptoms, because the cluster must not be changed on a
 * suspicion. The exception is the failover from a lost host, whose plan asks for the missing proof.
 */
export function listSuggestedActions(
  finding: Finding,
  findings: readonly Finding[],
  recoveries: readonly RecoveryActionAvailability[],
): readonly SuggestedAction[] {
  if (isProbablyDown(finding)) return suggestFailover(finding, findings, recoveries);
  if (isSideEffect(finding) && !mayBeOutage(finding)) return [];
  if (isFindingSeenOnlyOnce(finding) || isAwaitingCause(finding, findings)) return [];
  // A proved cause with a cure or a repair rules out what a symptom on the same server would suggest.
  const isCurable =
    listCures(finding) !== null || finding.diagnosis?.causes.some((one) => isProved(one) && one.repair !== null);
  const curedMember = isCurable === true && finding.subject.kind === "member" ? finding.subject.member : null;
  const symptoms = listFindingsCausedBy(finding, findings).filter((one) => !isWorkOn(one, curedMember));
  const relatedFindings = [finding, ...symptoms].filter(({ level }) => level !== "unknown");
  // Suggest each recovery only once. Recoveries that fix this finding come before recoveries that fix its consequences.
  const offered = new Map<string, SuggestedAction>();
  for (const one of relatedFindings)
    for (const offer of listAnsweringOffers(one, recoveries)) {
      if (offered.has(offer.action)) continue;
      const suggestion = toSuggestion(offer, one, findings);
      if (suggestion !== null && !symptoms.some((symptom) => rulesOut(symptom, offer, suggestion)))
        offered.set(offer.action, suggestion);
    }
  const suggestions = keepOneWayBack([...offered.values()], findings, recoveries);
  return suggestions.toSorted((one, other) => Number(one.objections.length > 0) - Number(other.objections.length > 0));
}

/** Such a symptom is about the server's objects or its clients' requests, and not about the server itself. */
function isWorkOn(symptom: Finding, member: string | null): boolean {
  const { subject } = symptom;
  if (subject.kind === "object") return subject.member === member && !isFreedByRecovery(symptom);
  return subject.kind === "member" && subject.member === member && hasFindingTrait(symptom, "measured");
}

/** A summary such as "no server runs" offers the same start as the stopped server, whose cause may say that none helps yet. */
function rulesOut(stopped: Finding, offer: RecoveryActionAvailability, { target }: SuggestedAction): boolean {
  if (stopped.kind !== "stopped" || stopped.subject.kind !== "member" || stopped.subject.member !== target)
    return false;
  return listCures(stopped)?.length === 0 && offer.answers.includes(stopped.code) && !isLeaderChange(offer);
}

/**
 * A proved cause may name the recoveries that cure it, and their targets. So a finding that is still being investigated adds only
 * a leader change, which helps whatever the cause.
 */
function listAnsweringOffers(
  finding: Finding,
  recoveries: readonly RecoveryActionAvailability[],
): readonly RecoveryActionAvailability[] {
  const usual = recoveries.filter(({ answers }) => answers.includes(finding.code));
  const cures = finding.isInvestigating ? [] : listCures(finding);
  if (cures === null) return usual;
  const curing = cures.flatMap(({ action, target }) => {
    const offer = recoveries.find((one) => one.action === action);
    if (offer === undefined || target === undefined) return offer ?? [];
    const targets = offer.targets.filter((one) => one.target === target);
    return targets.length === 0 ? [] : [{ ...offer, targets }];
  });
  return [...curing, ...usual.filter(isLeaderChange)];
}

/** The recoveries that bring a replaced leader back, least drastic first. */
export const waysBack = ["rejoin", "rewind", "rebuild"] as const;

export function isWayBack(recovery: Parameters<typeof hasRecoveryTrait>[0]): boolean {
  return hasRecoveryTrait(recovery, ...waysBack);
}

/** Of the ways to bring a server back, keeps the least drastic that can run. If none can, all stay, to show why. */
function keepOneWayBack(
  suggestions: readonly SuggestedAction[],
  findings: readonly Finding[],
  recoveries: readonly RecoveryActionAvailability[],
): readonly SuggestedAction[] {
  const listWays = (target: string | null): readonly SuggestedAction[] =>
    waysBack.flatMap((way) =>
      suggestions.filter(
        (one) =>
          one.target === target &&
          recoveries.some((offer) => offer.action === one.action && hasRecoveryTrait(offer, way)),
      ),
    );
  const isRejoin = ({ action }: SuggestedAction): boolean =>
    recoveries.some((offer) => offer.action === action && hasRecoveryTrait(offer, "rejoin"));
  return suggestions.filter((one) => {
    const ways = listWays(one.target);
    if (!ways.includes(one) || ways.length === 1) return true;
    // A rejoin cannot work after a loss, even where its own checks cannot read the log.
    const isStranded = findings.some(
      ({ code, facts }) => code === strandedWritesCode && getNamedMember(facts) === one.target,
    );
    const possible = ways.filter((way) => !(isStranded && isRejoin(way)));
    const best = possible.find(({ objections }) => objections.every(({ code }) => code === trialDueCode));
    return best === undefined ? possible.includes(one) : one === best;
  });
}

/** The objection to a way back whose trial plan has not been made yet. */
export const trialDueCode = "recovery/trial-due";

/**
 * Suggests one failover: the first that can run, or else the riskiest, whose objections no attestation removes. Going on
 * without a lost majority counts as one, since its plan asks for the same proof.
 */
function suggestFailover(
  finding: Finding,
  findings: readonly Finding[],
  recoveries: readonly RecoveryActionAvailability[],
): readonly SuggestedAction[] {
  const failovers = recoveries
    .filter((offer) => hasRecoveryTrait(offer, "failover", "forces-quorum") && offer.answers.includes(finding.code))
    .flatMap((offer) => toSuggestion(offer, finding, findings) ?? []);
  const open = failovers.find(({ objections }) => objections.length === 0);
  const chosen = open ?? failovers.toSorted((one, other) => one.risk.localeCompare(other.risk)).at(-1);
  return chosen === undefined ? [] : [chosen];
}

/** Returns null if the recovery has no target that concerns the finding. */
function toSuggestion(
  offer: RecoveryActionAvailability,
  finding: Finding,
  findings: readonly Finding[],
): SuggestedAction | null {
  if (!hasApplicableTarget(offer)) return null;
  // Most servers may be down because they were fenced, and a start of the cluster leaves those stopped.
  if (readFacts<FencedFacts>(finding.facts).fencedAt !== undefined && hasRecoveryTrait(offer, "cluster-start"))
    return null;
  const target = chooseTarget(offer, finding, findings);
  if (target === undefined && offer.targets.length > 0) return null;
  const objections = [...offer.objections, ...(target === undefined ? [] : listObjections(target))];
  return { action: offer.action, risk: offer.risk, target: target?.target ?? null, objections };
}

const maxAvailableActions = 3;
const maxBlockedActions = 2;

/**
 * Selects the few recoveries to suggest next to a finding. A recovery that may lose data is omitted if a safer one
 * exists for the same server. A blocked recovery is shown only if it fixes the finding directly or if no recovery can
 * run.
 */
export function selectTopSuggestedActions(
  finding: Finding,
  findings: readonly Finding[],
  recoveries: readonly RecoveryActionAvailability[],
): readonly SuggestedAction[] {
  const suggestions = listSuggestedActions(finding, findings, recoveries);
  const open = suggestions.filter(({ objections }) => objections.length === 0);
  const hasSaferAlternative = (action: SuggestedAction): boolean =>
    action.risk === "R3" &&
    suggestions
      .slice(0, suggestions.indexOf(action))
      .some((one) => open.includes(one) && one.target === action.target && one.risk !== "R3");
  // A recovery without a target is for another server than this one, as the start of the primary is for a standby.
  const isForOtherServer = (offer: RecoveryActionAvailability): boolean =>
    finding.subject.kind === "member" && offer.targets.length === 0 && !isLeaderChange(offer);
  const resolvesFinding = (suggestion: SuggestedAction): boolean =>
    listAnsweringOffers(finding, recoveries).some(
      (offer) => offer.action === suggestion.action && !isForOtherServer(offer),
    );
  const needed = suggestions.filter((action) => !hasSaferAlternative(action));
  return [
    ...needed
      .filter((action) => open.includes(action))
      .slice(0, maxAvailableActions)
      .flatMap((one) => repeatForDownMembers(one, finding, findings, recoveries)),
    ...needed
      .filter((action) => !open.includes(action) && (open.length === 0 || resolvesFinding(action)))
      .slice(0, maxBlockedActions),
  ];
}

/** Offers the start of one stopped server for the other stopped servers of the same outage too. */
function repeatForDownMembers(
  suggestion: SuggestedAction,
  finding: Finding,
  findings: readonly Finding[],
  recoveries: readonly RecoveryActionAvailability[],
): readonly SuggestedAction[] {
  const down = listDownMembers(listFindingsCausedBy(finding, findings));
  const offer = recoveries.find(({ action }) => action === suggestion.action);
  if (offer === undefined || !hasRecoveryTrait(offer, "start")) return [suggestion];
  if (suggestion.risk === "R3" || !down.includes(suggestion.target ?? "")) return [suggestion];
  const others = offer.targets.filter(
    (one) => one.target !== suggestion.target && down.includes(one.target) && listObjections(one).length === 0,
  );
  return [suggestion, ...others.map(({ target }) => ({ ...suggestion, target }))].slice(0, maxAvailableActions);
}

/**
 * Returns false if the recovery has no server to act on, such as "start a standby" when no standby is stopped. Such a
 * recovery is treated as irrelevant instead of being shown as blocked.
 */
function hasApplicableTarget({ targets, objections }: RecoveryActionAvailability): boolean {
  return targets.length > 0 || objections.some(({ code }) => code !== "recovery/nobody-to-act-on");
}

type OfferTarget = RecoveryActionAvailability["targets"][number];

function listObjections({ objections, notSuggested = [] }: OfferTarget): readonly Message[] {
  return objections.length > 0 ? objections : notSuggested;
}

function pick(targets: readonly OfferTarget[]): OfferTarget | undefined {
  return targets.find((one) => listObjections(one).length === 0) ?? targets[0];
}

/**
 * While servers are down, a cluster's problem is not answered with the restart of one that runs, which may be the last.
 * A server that is down for maintenance has no finding, and comes after those that have failed.
 */
function chooseForCluster(
  targets: readonly OfferTarget[],
  finding: Finding,
  findings: readonly Finding[],
): OfferTarget | undefined {
  const first = pick(targets);
  const runningCount = targets.filter(({ isRunning }) => isRunning).length;
  if (runningCount === 0 || runningCount === targets.length) return first;
  const failed = listDownMembers(listFindingsCausedBy(finding, findings));
  return pick(targets.filter(({ target }) => failed.includes(target))) ?? (first?.isRunning ? undefined : first);
}

/** Chooses the target of a recovery that would fix the finding. Returns undefined if there is no suitable target. */
function chooseTarget(
  offer: RecoveryActionAvailability,
  finding: Finding,
  findings: readonly Finding[],
): OfferTarget | undefined {
  const { risk, targets } = offer;
  // An action against a client is suggested only for the one that the finding blames, never for its victims.
  const { culprit } = readFacts<SlownessFacts>(finding.facts);
  const { sendsMore } = readFacts<SenderFacts>(finding.facts);
  const member = getNamedMember(finding.facts);
  if (sendsMore === true) return undefined;
  if (culprit !== undefined) return targets.find(({ target }) => target === `${culprit} (${member})`);
  const isNamed = listCures(finding)?.some(({ action, target }) => action === offer.action && target !== undefined);
  if (isNamed === true || finding.subject.kind === "node") return pick(targets);
  if (finding.subject.kind === "cluster") return chooseForCluster(targets, finding, findings);
  const own = pick(findOwnTargets(offer, finding));
  // Use the target that the finding itself names (`own`), if there is one. Without such a target, do not guess if the
  // recovery may lose data (risk R3) or could fail over the wrong shard.
  if (own !== undefined || risk === "R3" || (isLeaderChange(offer) && finding.subject.kind === "object")) return own;
  // The rebuild of another copy would replace sound data, possibly with that of an odd leader.
  if (finding.code === dataDiffersCode) return undefined;
  // The start of another server does not help one that is down, and that server may be down for maintenance.
  if (hasRecoveryTrait(offer, "start") && listDownMembers([finding]).length > 0) return undefined;
  const affectedTargets = new Set(
    findings.flatMap(({ code, subject }) =>
      code === finding.code && "member" in subject ? ["object" in subject ? subject.object : subject.member] : [],
    ),
  );
  return pick(targets.filter(({ target }) => !affectedTargets.has(target)));
}

function findOwnTargets(offer: RecoveryActionAvailability, { subject, facts }: Finding): readonly OfferTarget[] {
  if (!("member" in subject)) return [];
  const { member } = subject;
  const object = "object" in subject ? subject.object : null;
  const replicas = (readFacts<ReplicaFacts>(facts).replicas ?? "").split(", ");
  const tests: readonly ((one: OfferTarget) => boolean)[] = [
    // First look for a target named `<object> (<server>)`, because two servers may each have an object, such as a
    // replication slot, with the same name.
    ({ target }) => target === `${object} (${member})`,
    ({ target, objectId }) => target === object || objectId === object,
    // Recoveries target a whole keyspace, so the table `shop.orders` matches the target `shop`.
    ({ target }) => object?.startsWith(`${target}.`) === true,
    // If the finding is about the current leader, match a target that would take over from that leader. `relieves` is
    // the name of the leader that the target would replace.
    ({ relieves }) => isLeaderChange(offer) && relieves === member,
    ({ target }) => isLeaderChange(offer) && replicas.includes(target),
    ({ target }) => target.split(", ").includes(member),
    // Cassandra repairs the keyspace in which the copy differs.
    ({ target }) => readFacts<DataDifferenceFacts>(facts).units?.split(", ").includes(target) === true,
  ];
  return tests.map((test) => offer.targets.filter(test)).find(({ length }) => length > 0) ?? [];
}

/**
 * Checks a recovery plan against a newer poll, and returns the reasons why the plan can no longer run. Whatever the
 * result, the cluster is checked again when the plan is approved.
 */
export function findNewPlanBlockers(
  { action, target, madeAt, undoes, options }: Pick<Plan, "action" | "target" | "madeAt" | "undoes" | "options">,
  { takenAt, recoveries }: Pick<Assessment, "takenAt" | "recoveries">,
): readonly Message[] {
  const offer = recoveries.find((one) => one.action === action);
  if (offer === undefined || undoes !== null || takenAt <= madeAt) return [];
  const blockers = listBlockersForChosenOptions(offer, options);
  if (blockers.length > 0) return blockers;
  return (
    offer.targets.find((one) => one.target === target)?.objections ?? [
      createMessage("recovery/target-unknown", { target }),
    ]
  );
}
