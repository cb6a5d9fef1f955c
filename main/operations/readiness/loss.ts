// The one predictor: what the loss of some hosts does to a cluster, directly and through the clusters that it relies on.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { findMemberImpact, listHostImpacts, classifyImpact } from "../../../contract/logic/host-stop";
import { compareLossEffects } from "../../../contract/logic/readiness";
import { hasRecoveryTrait, hasRoleTrait } from "../../../contract/logic/traits";
import { groupBy, removeDuplicates } from "../../../contract/logic/lists";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { ClusterLoss, LossEffect } from "../../../contract/model/readiness";
import type { FailureImpact, FaultTolerance } from "../../../contract/model/tolerance";
import type { ConnectionSurvey } from "../../engines/shared/connections/survey";
import { predictSuccessions } from "./connections";
import type { HostDuty } from "./duties/duties";
import type { ObservedCluster } from "./facts";
import { isSameHost } from "../../../contract/logic/platform";
import type { Assessment } from "../../../contract/model/assessment";
import { groupPreflightBlockers, type Preflight } from "../../../contract/model/preflight";
import { listAllFindings } from "../../../contract/logic/acceptance";
import { leadsTo } from "../../../contract/logic/consequences";

export interface LossCause {
  readonly effect: LossEffect;
  /** What the cause is, without the member that it concerns. */
  readonly outcome: Message;
  readonly reasons: readonly Message[];
  /** The ID of the cluster in which it has to be removed. */
  readonly clusterId: string;
  /** That cluster's servers whose loss it is. Empty for a cause that no handover would remove. */
  readonly members: readonly string[];
  /** True if the reasons only repeat the impacts of the predicted cluster's own servers. */
  readonly isOwnImpact?: true;
  readonly fixedAs?: string | undefined;
}

export interface PredictedLoss {
  readonly effect: LossEffect;
  /** Worst first. */
  readonly causes: readonly LossCause[];
  /** One for each of the cluster's own servers on the hosts. */
  readonly impacts: readonly FailureImpact[];
}

export interface LossScene {
  readonly observed: ReadonlyMap<string, ObservedCluster>;
  /** By cluster ID, the result of `listFailoverBlockers` for a dry run that was made for this prediction. */
  readonly failoverBlockers: ReadonlyMap<string, readonly Message[]>;
  /** By cluster ID, the connections that were tried for this prediction. A patch tries them in its trial plans instead. */
  readonly connections?: ReadonlyMap<string, ConnectionSurvey>;
  /** What the hosts carry besides their saved servers. Absent if the hosts stay up, and only their servers stop. */
  readonly duties?: readonly HostDuty[];
}

export function predictLoss(
  scene: LossScene,
  seen: ObservedCluster,
  nodes: ReadonlySet<string>,
  dependents: readonly string[] = [],
): PredictedLoss {
  const lost = seen.assessment.members.filter(({ node }) => nodes.has(node));
  const ended = new Set(lost.map(({ member }) => member));
  const path = [...dependents, seen.cluster.clusterId];
  const isStopped = seen.assessment.members.every((one) => hasRoleTrait(one, "stopped"));
  const throughOthers = (isStopped ? [] : seen.dependencies).flatMap(({ on, isConfigured }) => {
    const required = scene.observed.get(on);
    if (required === undefined || path.includes(on)) return [];
    const loss = predictLoss(scene, required, nodes, path);
    return describeDependencyLoss({ seen, ended, required, isConfigured }, loss) ?? [];
  });
  const impacts = predictImpacts(scene, seen, lost);
  const { clusterId } = seen.cluster;
  const causes = [
    ...listOwnCauses(seen, lost, impacts),
    ...predictSuccessions(scene.connections?.get(clusterId), impacts).map((one) => ({ ...one, clusterId })),
    ...(isStopped ? [] : listUnmonitoredCauses(seen, nodes, ended)),
    ...(isStopped ? [] : listDutyCauses(scene, clusterId, nodes)),
    ...throughOthers,
  ].sort((one, other) => compareLossEffects(one.effect, other.effect));
  return { effect: causes[0]?.effect ?? "none", causes, impacts };
}

function listDutyCauses(
  { duties = [] }: LossScene,
  clusterId: string,
  nodes: ReadonlySet<string>,
): readonly LossCause[] {
  return duties
    .filter((duty) => duty.clusterId === clusterId && nodes.has(duty.node) && duty.effect !== "none")
    .map(({ effect, message }) => ({
      effect,
      outcome: message,
      reasons: [message],
      clusterId,
      members: [],
      fixedAs: message.code,
    }));
}

/** Lists the duties of a host that no cluster's predicted loss includes. */
export function listOtherDuties({ duties = [] }: LossScene, node: string): readonly HostDuty[] {
  return duties.filter((duty) => duty.node === node && (duty.clusterId === undefined || duty.effect === "none"));
}

/** Returns the reasons for the worst effect. The lesser ones would not be noticed beside it. */
export function explainLoss({ effect, causes }: PredictedLoss): Message[] {
  return removeDuplicates(causes.filter((one) => one.effect === effect).flatMap((one) => one.reasons));
}

export function summarizeLoss({ cluster, assessment }: ObservedCluster, loss: PredictedLoss): ClusterLoss {
  const isImpaired =
    findExceededTolerance(assessment) !== undefined ||
    assessment.findings.some((one) => one.level !== "unknown" && leadsTo(one, "clients-refused now"));
  const { clusterId, name } = cluster;
  return { clusterId, name, effect: loss.effect, reasons: explainLoss(loss), ...(isImpaired && { isImpaired }) };
}

/** Lists why no failover would work with this login. The list is empty if one would, or if none was tried. */
export function listFailoverBlockers({ recoveries }: Assessment, preflight: Preflight): readonly Message[] {
  const actions = recoveries.filter((offer) => hasRecoveryTrait(offer, "failover")).map(({ action }) => action);
  const tried = preflight.recoveries.filter(
    ({ action, status }) => status !== "not-checked" && actions.includes(action),
  );
  if (tried.some(({ status }) => status !== "blocked")) return [];
  return removeDuplicates(tried.flatMap((one) => groupPreflightBlockers(one).map(({ blocker }) => blocker)));
}

/** For one host these are the assessment's own predictions, which the Health page shows and redundancy rests on. */
function predictImpacts(
  scene: LossScene,
  seen: ObservedCluster,
  lost: Assessment["members"],
): readonly FailureImpact[] {
  const [first] = lost;
  if (first === undefined) return [];
  if (seen.isStale)
    return lost.map(({ member }) => ({ member, level: "unknown", outcome: createMessage("assess/stop.stale") }));
  const predicted = lost.every(({ node }) => node === first.node)
    ? listHostImpacts(seen.assessment, first.node)
    : seen.predictImpacts(new Set(lost.map(({ member }) => member)));
  const blockers = scene.failoverBlockers.get(seen.cluster.clusterId) ?? [];
  return lost.map((one) => {
    const impact = findMemberImpact(one, predicted);
    if (blockers.length === 0 || classifyImpact(impact) !== "failover") return impact;
    return {
      ...impact,
      level: "critical",
      outcome: createMessage("readiness/failover-blocked"),
      notes: blockers.slice(0, 1),
    };
  });
}

function listOwnCauses(
  { assessment, isStale }: ObservedCluster,
  lost: Assessment["members"],
  impacts: readonly FailureImpact[],
): readonly LossCause[] {
  const { members, clusterId } = assessment;
  const causes = groupBy(impacts, ({ level, outcome }) => JSON.stringify([level, outcome])).map((group) =>
    describeImpacts(clusterId, group),
  );
  if (isStale || lost.every((one) => hasRoleTrait(one, "stopped"))) return causes;
  const stop = (outcome: Message): LossCause => ({
    effect: "stops",
    outcome,
    reasons: [outcome],
    clusterId,
    members: [],
  });
  // The members of an application on YARN only observe it, so it can outlast all of them.
  const isAllLost = lost.length === members.length && causes.some(({ effect }) => effect !== "none");
  const isExplained = causes.some(({ effect }) => effect === "stops");
  const isOneHost = new Set(lost.map(({ node }) => node)).size === 1;
  if (isAllLost && !(isOneHost && isExplained)) return [stop(createMessage("readiness/loss.all"))];
  // An engine predicts only what a loss adds, which says too little about a cluster that is short of servers already.
  const exceeded = findExceededTolerance(assessment)?.object;
  if (exceeded === undefined || isExplained) return causes;
  return [stop(createMessage("readiness/loss.exceeded", { ...exceeded.facts, what: exceeded.code })), ...causes];
}

/** A shortage counts only if clients notice it. Sentinels without a quorum, for example, stop nothing. */
function findExceededTolerance(assessment: Assessment): FaultTolerance | undefined {
  const { tolerances, setAside } = assessment;
  const isNoticed = [...listAllFindings(assessment), ...setAside].some((one) =>
    leadsTo(one, "clients-refused now", "some-clients-refused now", "data-lost now"),
  );
  if (!isNoticed) return undefined;
  return tolerances.find(({ isAside, tolerates }) => isAside !== true && tolerates !== null && tolerates < 0);
}

/** Names the members with one outcome together, so that it is said once. */
function describeImpacts(clusterId: string, group: readonly [FailureImpact, ...FailureImpact[]]): LossCause {
  const [{ outcome, fixedAs, notes = [] }] = group;
  const effect = classifyImpact(group[0]);
  const members = group.map(({ member }) => member);
  const said = createMessage("readiness/loss.member", {
    ...outcome.facts,
    lostMember: formatNameList(members),
    outcome: outcome.code,
  });
  const reasons = [said, ...(effect === "none" ? [] : notes)];
  return { effect, outcome, fixedAs, reasons, clusterId, members, isOwnImpact: true };
}

/** Nothing is known of an unmonitored service but its hosts. Without half of them, it may have lost its majority. */
function listUnmonitoredCauses(
  seen: ObservedCluster,
  nodes: ReadonlySet<string>,
  ended: ReadonlySet<string>,
): readonly LossCause[] {
  const { cluster, unmonitored } = seen;
  const names = cluster.nodes.filter(({ node }) => nodes.has(node)).flatMap(({ node, login }) => [node, login.host]);
  return unmonitored.flatMap(({ engine, hosts }): readonly LossCause[] => {
    const lost = hosts.filter((host) => names.some((name) => isSameHost(host, name)));
    if (lost.length * 2 < hosts.length || seen.survivesWithout(engine, ended)) return [];
    const outcome = createMessage("readiness/loss.unmonitored", {
      service: `${engine}/title`,
      nodes: formatNameList(lost),
    });
    return [{ effect: "unknown", outcome, reasons: [outcome], clusterId: cluster.clusterId, members: [] }];
  });
}

interface Dependency {
  readonly seen: ObservedCluster;
  readonly ended: ReadonlySet<string>;
  readonly required: ObservedCluster;
  readonly isConfigured: boolean;
}

function describeDependencyLoss(
  { seen, ended, required, isConfigured }: Dependency,
  { effect, causes: [cause] }: PredictedLoss,
): LossCause | null {
  // A required cluster that only lacks room or automatic failover may well go on serving.
  if (cause === undefined || effect === "none" || effect === "needs-operator") return null;
  const { name, engine } = required.cluster;
  const survives = seen.survivesWithout(engine, ended);
  if (survives && effect !== "stops") return null;
  const facts = { name, state: effect, link: isConfigured ? "configured" : "assumed" };
  const reason = createMessage(survives ? "readiness/loss.outlives" : "readiness/loss.dependency", facts);
  const { outcome, clusterId, members, fixedAs } = cause;
  return { outcome, clusterId, members, fixedAs, effect: survives ? "needs-operator" : effect, reasons: [reason] };
}
