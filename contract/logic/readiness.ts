// Sums up the results of a readiness check for the window, the CLI and reports.
import { createMessage, type Message } from "../i18n/message";
import { readinessQuestions } from "../model/choices";
import type { HealthLevel } from "../model/health";
import {
  lossEffectSchema,
  type ClusterLoss,
  type ClusterReadiness,
  type FailureDomain,
  type LossEffect,
  type ReadinessAnswer,
  type ReadinessFix,
  type ReadinessQuestion,
  type ReadinessRisk,
} from "../model/readiness";
import { compareSeverity, getMostSevereLevel } from "./level";
import { groupBy, removeDuplicates } from "./lists";
import { formatNameList } from "./verdicts";

export const levelByLossEffect: Readonly<Record<LossEffect, HealthLevel>> = {
  stops: "critical",
  unknown: "unknown",
  "needs-operator": "watch",
  failover: "ok",
  none: "ok",
};

export function compareLossEffects(one: LossEffect, other: LossEffect): number {
  return lossEffectSchema.options.indexOf(one) - lossEffectSchema.options.indexOf(other);
}

export function listOpenRisks({ risks }: Pick<ClusterReadiness, "risks">): readonly ReadinessRisk[] {
  return risks.filter(({ acceptance }) => acceptance === null);
}

/** The worst risk that nobody has accepted decides. */
export function getReadinessLevel(clusters: readonly ClusterReadiness[]): HealthLevel {
  return getMostSevereLevel(clusters.flatMap(listOpenRisks));
}

export function findAnswer({ answers }: ClusterReadiness, question: ReadinessQuestion): ReadinessAnswer | undefined {
  return answers.find((one) => one.question === question);
}

/** Returns how an answer is marked. It is `accepted` if it has risks and all of them are. */
export function getAnswerMark(
  { risks }: ClusterReadiness,
  { question, answer }: ReadinessAnswer,
): HealthLevel | "accepted" | "not-applicable" {
  const own = risks.filter((risk) => risk.question === question);
  const open = listOpenRisks({ risks: own });
  if (own.length > 0 && open.length === 0) return "accepted";
  if (answer === "unknown" || answer === "not-applicable") return answer;
  return getMostSevereLevel(open);
}

const [minuteMs, hourMs, dayMs] = [60_000, 3_600_000, 86_400_000];

export function describeAge(ageMs: number): Message {
  if (ageMs < minuteMs) return createMessage("readiness/age.now");
  if (ageMs < hourMs) return createMessage("readiness/age.minutes", { count: Math.floor(ageMs / minuteMs) });
  if (ageMs < 2 * dayMs) return createMessage("readiness/age.hours", { count: Math.floor(ageMs / hourMs) });
  return createMessage("readiness/age.days", { count: Math.floor(ageMs / dayMs) });
}

export function summarizeAnswer({ summary, atMs }: ReadinessAnswer, nowMs: number): Message {
  return summary ?? describeAge(nowMs - (atMs ?? nowMs));
}

export interface ReadinessHeadline {
  readonly level: HealthLevel;
  readonly headline: Message;
  /** The counts that the headline leaves out. */
  readonly others: readonly Message[];
}

/** Says how many clusters would survive the loss of a host. An accepted risk does not change that. */
export function describeReadiness(clusters: readonly ClusterReadiness[]): ReadinessHeadline {
  const count = (wanted: ReadinessAnswer["answer"]): number =>
    clusters.filter((one) => findAnswer(one, "host-loss")?.answer === wanted).length;
  const [yes, no, unknown, risks] = [
    count("yes"),
    count("no"),
    count("unknown"),
    clusters.flatMap(listOpenRisks).length,
  ];
  const ofYes = yes > 0 ? [createMessage("readiness/count.would", { count: yes })] : [];
  const ofUnknown = unknown > 0 ? [createMessage("readiness/count.unknown", { count: unknown })] : [];
  const ofRisks = createMessage("readiness/count.risks", { count: risks });
  if (no > 0)
    return {
      level: "critical",
      headline: createMessage("readiness/headline.no", { count: no }),
      others: [...ofYes, ...ofUnknown, ofRisks],
    };
  if (unknown > 0)
    return {
      level: "unknown",
      headline: createMessage("readiness/headline.unknown", { count: unknown }),
      others: [...ofYes, ofRisks],
    };
  return { level: "ok", headline: createMessage("readiness/headline.yes", { count: yes }), others: [ofRisks] };
}

export interface RankedFix {
  readonly fix: ReadinessFix;
  readonly level: HealthLevel;
  /** The risks that it removes, worst first. */
  readonly risks: readonly { readonly cluster: ClusterReadiness; readonly risk: ReadinessRisk }[];
}

/**
 * Lists the fixes of the open risks by the harm that they prevent. A missing backup comes first, because nothing brings its
 * data back, and a failure that merely goes unnoticed comes last. Otherwise the worst risk decides, then the number of
 * production clusters, then of all clusters. After that a "no" comes before an open question, and then the order of the questions.
 */
export function rankFixes(clusters: readonly ClusterReadiness[]): readonly RankedFix[] {
  const open = clusters.flatMap((cluster) => listOpenRisks(cluster).map((risk) => ({ cluster, risk })));
  return groupBy(open, ({ risk }) => risk.fix.key)
    .flatMap((risks) => buildRankedFix(risks) ?? [])
    .sort(
      (one, other) =>
        Number(lacksBackup(other)) - Number(lacksBackup(one)) ||
        compareSeverity(one.level, other.level) ||
        Number(isHarmless(one)) - Number(isHarmless(other)) ||
        countProduction(other) - countProduction(one) ||
        listProtectedClusters(other).length - listProtectedClusters(one).length ||
        Number(isCertain(other)) - Number(isCertain(one)) ||
        getQuestionRank(one) - getQuestionRank(other),
    );
}

function buildRankedFix(unsorted: RankedFix["risks"]): RankedFix | null {
  const risks = unsorted.toSorted((one, other) => compareSeverity(one.risk.level, other.risk.level));
  const [worst] = risks;
  if (worst === undefined) return null;
  const advice = removeDuplicates(risks.flatMap(({ risk }) => risk.fix.advice));
  const steps = removeDuplicates(risks.flatMap(({ risk }) => risk.fix.steps));
  return { fix: { ...worst.risk.fix, advice, steps }, level: worst.risk.level, risks };
}

export function listProtectedClusters({ risks }: RankedFix): readonly ClusterReadiness[] {
  return [...new Set(risks.map(({ cluster }) => cluster))];
}

function countProduction(fix: RankedFix): number {
  return listProtectedClusters(fix).filter(({ environment }) => environment === "production").length;
}

function lacksBackup({ risks }: RankedFix): boolean {
  return risks.some(
    ({ cluster, risk }) => risk.question === "backup" && findAnswer(cluster, "backup")?.answer === "no",
  );
}

function isHarmless({ risks }: RankedFix): boolean {
  return risks.every(({ risk }) => risk.problem.code === "readiness/risk.blind-spot");
}

function isCertain({ risks }: RankedFix): boolean {
  return risks.some(({ cluster, risk }) => findAnswer(cluster, risk.question)?.answer !== "unknown");
}

function getQuestionRank({ risks }: RankedFix): number {
  return Math.min(...risks.map(({ risk }) => readinessQuestions.indexOf(risk.question)));
}

export interface DomainLoss {
  readonly domain: FailureDomain;
  readonly effect: LossEffect;
  /** The clusters that would notice, worst first. */
  readonly clusters: readonly ClusterLoss[];
}

/** Lists every host, machine, rack and zone with what its loss would do, worst first. */
export function listDomainLosses(clusters: readonly ClusterReadiness[]): readonly DomainLoss[] {
  const byDomain = new Map<string, { domain: FailureDomain; losses: ClusterLoss[] }>();
  for (const { clusterId, name, losses } of clusters)
    for (const { domain, effect, reasons } of losses) {
      // Unrelated clusters may use one name for different racks, so the hosts are part of the key.
      const key = JSON.stringify(domain);
      const entry = byDomain.get(key) ?? { domain, losses: [] };
      if (effect !== "none") entry.losses.push({ clusterId, name, effect, reasons });
      byDomain.set(key, entry);
    }
  return [...byDomain.values()]
    .map(({ domain, losses }): DomainLoss => {
      const sorted = losses.sort((one, other) => compareLossEffects(one.effect, other.effect));
      return { domain, effect: sorted[0]?.effect ?? "none", clusters: sorted };
    })
    .sort(
      (one, other) =>
        compareLossEffects(one.effect, other.effect) ||
        other.clusters.length - one.clusters.length ||
        one.domain.name.localeCompare(other.domain.name, "en", { numeric: true }),
    );
}

export function describeDomain({ kind, name }: FailureDomain): Message {
  return createMessage(`readiness/domain.${kind}`, { place: name });
}

/** Says in a few words what a loss does, with one statement for each effect. */
export function summarizeLosses(losses: readonly ClusterLoss[]): readonly Message[] {
  const getState = (one: ClusterLoss): string => (one.effect === "none" && one.isImpaired ? "impaired" : one.effect);
  return [...lossEffectSchema.options, "impaired" as const].flatMap((effect) => {
    const names = losses.filter((one) => getState(one) === effect).map(({ name }) => name);
    if (names.length === 0) return [];
    return createMessage(`readiness/effect.${effect}`, { names: formatNameList(names), count: names.length });
  });
}
