import { readFacts } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { groupBy, removeDuplicates } from "../../../../contract/logic/lists";
import { isServerFailure, listRootCauseFindings } from "../../../../contract/logic/findings";
import { findPlannedStop } from "../../../../contract/logic/platform";
import { compareLossEffects } from "../../../../contract/logic/readiness";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { getFindingKind } from "../../../../contract/logic/traits";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { maxEvidencePerFinding, type Finding } from "../../../../contract/model/health";
import type { PlaceFacts } from "../../../../contract/model/message-facts";
import type { FailureDomain, LossEffect, ReadinessFix } from "../../../../contract/model/readiness";
import { findServiceFault } from "../../../monitor/problems/service-fault";
import type { ObservedCluster, ReadinessFacts } from "../facts";
import { explainLoss, type LossCause, type PredictedLoss, listFailoverBlockers, predictLoss } from "../loss";
import {
  createFix,
  createPlanFix,
  createUnreadRisk,
  describeFinding,
  findConnections,
  formatCommand,
  type FoundRisk,
  type Verdict,
} from "./parts";

export interface DomainPrediction {
  readonly domain: FailureDomain;
  readonly loss: PredictedLoss;
}

interface Weakness {
  readonly domain: FailureDomain;
  readonly cause: LossCause;
}

const maxReasons = 6;

export function predictDomainLosses(facts: ReadinessFacts): readonly DomainPrediction[] {
  const { cluster, assessment, observed, plans, domains, duties = [] } = facts;
  const failoverBlockers = new Map(facts.requiredFailoverBlockers);
  if (plans.problem === undefined)
    failoverBlockers.set(cluster.clusterId, listFailoverBlockers(assessment, plans.value.preflight));
  const connections = new Map(facts.requiredConnections);
  const own = findConnections(facts);
  if (own !== undefined) connections.set(cluster.clusterId, own);
  return domains.map((domain) => ({
    domain,
    loss: predictLoss({ observed, failoverBlockers, connections, duties }, facts, new Set(domain.nodes)),
  }));
}

/** Does the cluster survive the loss of any one host? A rack or zone that would stop it is a risk, but no "no". */
export function answerHostLoss(
  facts: ReadinessFacts,
  predictions: readonly DomainPrediction[],
  failoverFix: ReadinessFix | null,
): Verdict {
  const stop = findPlannedStop(facts.assessment.findings);
  if (stop !== undefined)
    return { answer: "unknown", summary: createMessage("platform/stopped"), details: [describeFinding(facts, stop)] };
  const fault = findServiceFault(facts.assessment);
  if (fault?.level === "critical") return describeOutage(facts, fault);
  const ofHosts = predictions.filter(({ domain }) => isSingleMachine(domain));
  const [worst = "none"] = ofHosts.map(({ loss }) => loss.effect).sort(compareLossEffects);
  const ofPlaces = listPlaceRisks(facts, predictions);
  const unmonitored = listUnmonitoredRisks(facts);
  const risks = [...listHostRisks(facts, ofHosts, failoverFix), ...ofPlaces, ...unmonitored];
  const evidence = [...new Set(facts.assessment.tolerances.flatMap((one) => one.evidence))];
  const found = { risks, evidence: evidence.slice(0, maxEvidencePerFinding) };
  if (worst === "stops") return { ...found, answer: "no", summary: summarizeStops(ofHosts) };
  if (ofHosts.some(({ loss }) => loss.effect === "needs-operator"))
    return { ...found, answer: "no", summary: createMessage("readiness/short.needs-operator") };
  if (worst === "unknown" || unmonitored.length > 0)
    return { ...found, answer: "unknown", summary: createMessage("readiness/short.unknown") };
  const unplaced = listUnplacedRisks(facts);
  if (unplaced.length > 0)
    return {
      ...found,
      risks: [...unplaced, ...risks],
      answer: "no",
      summary: createMessage("readiness/short.no-spare"),
    };
  const manual = ofHosts.filter(({ loss }) => loss.effect === "failover");
  const tools =
    manual.length > 0 && facts.plans.problem === undefined ? facts.plans.value.failoverTools.join(", ") : "";
  const details = [
    ...removeDuplicates(manual.flatMap(({ loss }) => explainLoss(loss))),
    ...(tools === "" ? [] : [createMessage("readiness/host-loss.tools", { tools })]),
    ...(facts.duties ?? []).map(({ message }) => message),
    createMessage("readiness/host-loss.method", {
      count: ofHosts.filter(({ domain }) => domain.kind === "host").length,
    }),
  ];
  return { ...found, answer: "yes", summary: summarizeSurvival(manual.length > 0, tools, ofPlaces), details };
}

/** A count can be used up although every monitored host may fail, as when the only synchronous standby is not monitored. */
function listUnplacedRisks({ cluster, assessment }: ReadinessFacts): readonly FoundRisk[] {
  const title = createMessage("readiness/fix.in", { name: cluster.name, what: "readiness/fix.redundancy" });
  return assessment.tolerances
    .filter(({ isAside, tolerates }) => isAside !== true && tolerates === 0)
    .map(({ object }) => ({
      identity: object,
      level: "critical",
      problem: createMessage("readiness/risk.no-spare", { ...object.facts, what: object.code }),
      fix: createFix(cluster, title),
    }));
}

function isSingleMachine({ kind }: FailureDomain): boolean {
  return kind === "host" || kind === "machine";
}

function summarizeStops(predictions: readonly DomainPrediction[]): Message {
  const stopping = predictions.filter(({ loss }) => loss.effect === "stops").map(({ domain }) => domain);
  const hosts = stopping.filter(({ kind }) => kind === "host");
  const [first, second] = hosts;
  if (first === undefined) return createMessage("readiness/short.one-machine");
  return second === undefined
    ? createMessage("readiness/short.needs-host", { node: first.name })
    : createMessage("readiness/short.needs-hosts", { count: hosts.length });
}

function summarizeSurvival(needsFailover: boolean, tools: string, ofPlaces: readonly FoundRisk[]): Message {
  const [place] = ofPlaces;
  if (place !== undefined)
    return createMessage("readiness/short.not-place", { kind: readFacts<PlaceFacts>(place.problem.facts).kind ?? "" });
  if (tools !== "") return createMessage("readiness/short.by-tool", { tools });
  return createMessage(needsFailover ? "readiness/short.by-failover" : "readiness/short.yes");
}

function describeOutage(facts: ReadinessFacts, fault: Finding): Verdict {
  const { cluster } = facts;
  const title = createMessage("readiness/fix.restore", { name: cluster.name });
  const risk: FoundRisk = {
    identity: "down",
    level: "critical",
    problem: createMessage("readiness/risk.down"),
    reasons: [describeFinding(facts, fault)],
    fix: createFix(cluster, title, {
      command: formatCommand("status", cluster.name),
      opens: { kind: "tab", tab: "overview" },
    }),
  };
  return { answer: "no", summary: createMessage("readiness/short.down"), evidence: fault.evidence, risks: [risk] };
}

/** Leaves out a domain if the loss of a smaller one inside it has the same effect. */
function listWeaknesses(predictions: readonly DomainPrediction[], effects: readonly LossEffect[]): readonly Weakness[] {
  const weak = predictions.filter(({ loss }) => effects.includes(loss.effect));
  const isImplied = ({ domain, loss }: DomainPrediction, index: number): boolean =>
    domain.kind !== "host" &&
    weak.some(
      (other, at) =>
        other.loss.effect === loss.effect &&
        other.domain.nodes.every((node) => domain.nodes.includes(node)) &&
        (other.domain.nodes.length < domain.nodes.length || at < index),
    );
  return weak
    .filter((one, index) => !isImplied(one, index))
    .flatMap(({ domain, loss }) =>
      loss.causes.filter(({ effect }) => effect === loss.effect).map((cause) => ({ domain, cause })),
    );
}

function listHostRisks(
  facts: ReadinessFacts,
  predictions: readonly DomainPrediction[],
  failoverFix: ReadinessFix | null,
): readonly FoundRisk[] {
  const weaknesses = listWeaknesses(predictions, ["stops", "needs-operator"]);
  const ofHosts = groupBy(
    weaknesses.filter(({ domain }) => domain.kind === "host"),
    ({ cause }) => `${cause.effect} ${cause.clusterId} ${cause.outcome.code}`,
  ).map((group) => buildHostRisk(facts, group, failoverFix));
  const ofMachines = groupByDomain(weaknesses.filter(({ domain }) => domain.kind !== "host")).map((group) =>
    buildPlaceRisk(facts, group),
  );
  // An unmonitored service is a risk of its own.
  const unknown = listWeaknesses(predictions, ["unknown"]).filter(({ cause }) => cause.members.length > 0);
  if (unknown.length === 0) return [...ofHosts, ...ofMachines];
  const problem = createMessage("readiness/risk.loss-unknown", { nodes: listNames(unknown) });
  return [...ofHosts, ...ofMachines, createUnreadRisk(facts.cluster, problem, explainUnknown(facts, unknown))];
}

function explainUnknown(facts: ReadinessFacts, unknown: readonly Weakness[]): readonly Message[] {
  const { nodes, findings } = facts.assessment;
  const ofHosts = nodes.flatMap(({ reachability }) =>
    reachability.state === "unreachable" ? reachability.reason : [],
  );
  const ofFindings = listRootCauseFindings(findings)
    .filter(({ level }) => level !== "watch")
    .map((one) => one.reason ?? describeFinding(facts, one));
  const reasons = [ofHosts, ofFindings].find(({ length }) => length > 0) ?? listReasons(unknown);
  return removeDuplicates(reasons).slice(0, maxReasons);
}

function listNames(weaknesses: readonly Weakness[]): string {
  return formatNameList([...new Set(weaknesses.map(({ domain }) => domain.name))]);
}

function listReasons(weaknesses: readonly Weakness[]): readonly Message[] {
  return removeDuplicates(weaknesses.flatMap(({ cause }) => cause.reasons)).slice(0, maxReasons);
}

function groupByDomain(weaknesses: readonly Weakness[]): ReturnType<typeof groupBy<Weakness>> {
  return groupBy(weaknesses, ({ domain }) => `${domain.kind} ${domain.name}`);
}

function buildHostRisk(
  facts: ReadinessFacts,
  group: readonly [Weakness, ...Weakness[]],
  failoverFix: ReadinessFix | null,
): FoundRisk {
  const [{ cause }] = group;
  const { effect, outcome, clusterId } = cause;
  const names = group.flatMap((one) =>
    Object.values(one.cause.outcome.facts).filter((fact) => typeof fact === "string"),
  );
  const count = new Set(group.map(({ domain }) => domain.name)).size;
  const isBlocked = outcome.code === "readiness/failover-blocked" && clusterId === facts.cluster.clusterId;
  // Stored acceptances know a blocked failover by this code.
  const code = isBlocked ? "readiness/loss.failover-blocked" : outcome.code;
  return {
    identity: [effect, clusterId, code, [...new Set(names)].sort()],
    level: effect === "stops" ? "critical" : "watch",
    problem: createMessage(`readiness/risk.host-${effect === "stops" ? "stops" : "impairs"}`, {
      nodes: listNames(group),
      count,
    }),
    reasons: listReasons(group),
    fix: (isBlocked ? failoverFix : null) ?? chooseFix(facts, facts.observed.get(clusterId) ?? facts, cause),
  };
}

/** Redundancy that a failure or a bad placement has taken away has a recovery. Anything else needs a change of the set-up. */
function chooseFix(facts: ReadinessFacts, weak: ObservedCluster, cause: LossCause): ReadinessFix {
  const { outcome, fixedAs = outcome.code } = cause;
  const { cluster } = weak;
  const repair = cluster.clusterId === facts.cluster.clusterId ? findRepair(weak) : undefined;
  if (repair !== undefined) {
    const action = { name: cluster.name, what: `${repair.action}.on`, target: repair.target };
    return createPlanFix(cluster, createMessage("readiness/fix.in", action), repair);
  }
  const what = facts.hasMessage(`${fixedAs}.fix`) ? `${fixedAs}.fix` : "readiness/fix.redundancy";
  // Advice that several outcomes share cannot use the parameters of one.
  const how = { code: `${fixedAs}.how`, facts: cause.fixedAs === undefined ? outcome.facts : {} };
  const advice = facts.hasMessage(how.code) ? [how] : [];
  return createFix(cluster, createMessage("readiness/fix.in", { name: cluster.name, what }), { advice });
}

function findRepair({ assessment }: ObservedCluster): { action: string; target: string } | undefined {
  const { findings, recoveries } = assessment;
  return listRootCauseFindings(findings)
    .filter((one) => isServerFailure(one) || (getFindingKind(one) === "placement" && one.level !== "watch"))
    .flatMap((one) => listSuggestedActions(one, findings, recoveries))
    .flatMap(({ action, target, objections }) =>
      target === null || objections.length > 0 ? [] : { action, target },
    )[0];
}

function listPlaceRisks(facts: ReadinessFacts, predictions: readonly DomainPrediction[]): readonly FoundRisk[] {
  const weaknesses = listWeaknesses(predictions, ["stops"]).filter(({ domain }) => !isSingleMachine(domain));
  return groupByDomain(weaknesses).map((group) => buildPlaceRisk(facts, group));
}

function buildPlaceRisk(facts: ReadinessFacts, group: readonly [Weakness, ...Weakness[]]): FoundRisk {
  const [{ domain, cause }] = group;
  const { cluster } = facts.observed.get(cause.clusterId) ?? facts;
  const place = { kind: domain.kind, place: domain.name } satisfies PlaceFacts;
  const nodes = formatNameList(domain.nodes.filter((name) => cluster.nodes.some(({ node }) => node === name)));
  return {
    identity: [domain.kind, domain.name, cause.clusterId],
    level: isSingleMachine(domain) && cause.effect === "stops" ? "critical" : "watch",
    problem: createMessage(`readiness/risk.place-${cause.effect === "stops" ? "stops" : "impairs"}`, place),
    reasons: [createMessage("readiness/loss.together", { ...place, nodes }), ...listReasons(group)],
    fix: createFix(cluster, createMessage("readiness/fix.spread", { ...place, name: cluster.name })),
  };
}

function listUnmonitoredRisks({ cluster, unmonitored }: ReadinessFacts): readonly FoundRisk[] {
  return unmonitored.map(({ engine, hosts }): FoundRisk => {
    const service = { service: `${engine}/title`, nodes: formatNameList(hosts) };
    return {
      identity: ["unmonitored", engine],
      level: "watch",
      problem: createMessage("readiness/risk.unmonitored", service),
      fix: createFix(cluster, createMessage("readiness/fix.add", service), {
        key: JSON.stringify(["add", engine, hosts.toSorted()]),
        command: formatCommand("add", hosts[0] ?? ""),
      }),
    };
  });
}
