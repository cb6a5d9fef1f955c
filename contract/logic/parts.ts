// Builds the largest parts of a total, and selects those that are shown below a finding.
import { formatValueWithUnit } from "../i18n/format";
import { identifyMessage, type Language, type Message } from "../i18n/message";
import type { Finding } from "../model/health";
import type { MetricUnit } from "../model/metric";
import type { Breakdown, Part } from "../model/parts";
import { rankBy, sumBy } from "./activity";
import { formatMean } from "./activity-text";
import { listFindingsCausedBy } from "./findings";
import { groupBy } from "./lists";

export type KnownBreakdown = Extract<Breakdown, { parts: unknown }>;

const maxParts = 3;
const maxNameLength = 120;
const maxShownBreakdowns = 4;
/** Beside a part that is a hundred times larger, a small one is only noise. */
const minShareOfLargest = 0.01;

/** Adds up the parts with the same name, and keeps the largest. Give `total` if `all` is incomplete or does not add up. */
export function divideTotal(
  title: Message,
  unit: MetricUnit,
  all: readonly Part[],
  total: number | null = sumBy(all, ({ amount }) => amount),
): KnownBreakdown {
  const merged = groupBy(all, ({ name }) => name).map((same) => ({
    ...same[0],
    amount: sumBy(same, ({ amount }) => amount),
  }));
  const ranked = rankBy(merged, ({ amount }) => amount);
  const parts = ranked
    .filter(({ amount }) => amount > 0 && amount >= minShareOfLargest * (ranked[0]?.amount ?? 0))
    .slice(0, maxParts)
    .map((part) => ({ ...part, name: shorten(part.name) }));
  return { title, unit, total, parts };
}

export function shorten(name: string): string {
  return name.length <= maxNameLength ? name : `${name.slice(0, maxNameLength)}…`;
}

export function hasParts(breakdown: Breakdown): breakdown is KnownBreakdown {
  return "parts" in breakdown && breakdown.parts.length > 0;
}

/** Joins the parts of a finding and of its symptoms. That there is nothing to divide is said only if nothing else is. */
export function listBreakdowns(finding: Finding, findings: readonly Finding[]): readonly Breakdown[] {
  if (finding.level === "unknown" || finding.expected !== undefined) return [];
  const all = [finding, ...listFindingsCausedBy(finding, findings)].flatMap(({ parts = [], diagnosis }) => [
    ...(diagnosis?.parts ?? []),
    ...parts,
  ]);
  const distinct = groupBy(all, ({ title }) => identifyMessage(title)).map((same) => same.find(hasParts) ?? same[0]);
  const unread = distinct.filter((one) => "reason" in one && one.reason.code !== "parts/unrecorded");
  const shown = [...distinct.filter(hasParts).slice(0, maxShownBreakdowns), ...unread.slice(0, 1)];
  return shown.length > 0 ? shown : distinct.filter((one) => "reason" in one).slice(0, 1);
}

/** Returns the amount and the share of a part. The share is empty if there is no total. */
export function formatPartFigures(
  { unit, total }: KnownBreakdown,
  { amount }: Part,
  language: Language,
): readonly [amount: string, share: string] {
  const share = total
    ? formatValueWithUnit(Math.min(1, Math.round((100 * amount) / total) / 100), "ratio", language)
    : "";
  return [formatMean(amount, unit, language), share];
}
