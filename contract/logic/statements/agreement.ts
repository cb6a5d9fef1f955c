import type { Assessment } from "../../model/assessment";
import type { CrossServerAgreementCheck } from "../../model/consistency";
import type { Finding } from "../../model/health";
import type { ObservedMetric } from "../../model/metric";
import { getFindingKind, hasRoleTrait, hasFindingTrait } from "../traits";
import { compareSeverity } from "../level";

type KnownMetric = ObservedMetric & { readonly state: "known" };

/** Returns the value that more than half of the responding members report. A tie or a mere plurality has none. */
export function findMajorityReport(reports: readonly { readonly says: ObservedMetric }[]): KnownMetric | null {
  const known = reports.flatMap(({ says }) => (says.state === "known" ? [says] : []));
  const counts = new Map<KnownMetric["value"], number>();
  for (const { value } of known) counts.set(value, (counts.get(value) ?? 0) + 1);
  return known.find(({ value }) => (counts.get(value) ?? 0) * 2 > known.length) ?? null;
}

export function findSplitBrain(findings: readonly Finding[]): Finding | undefined {
  return findings.find((one) => hasFindingTrait(one, "split-brain"));
}

/**
 * Returns the checks as they are shown. In a split brain no value is marked as the right one, because the servers that
 * still follow the replaced leader are often the majority.
 */
export function listShownAgreementChecks({
  consistency,
  findings,
}: Pick<Assessment, "consistency" | "findings">): readonly CrossServerAgreementCheck[] {
  const isSplit = findSplitBrain(findings) !== undefined;
  return consistency.witnesses.map((check) =>
    check.verdict === "broken" && (isSplit || findMajorityReport(check.witnesses) === null)
      ? { ...check, witnesses: check.witnesses.map((one) => ({ ...one, agrees: one.agrees === null ? null : false })) }
      : check,
  );
}

/** Lists the servers that act as the leader at the same time. */
export function listRivalLeaders({
  findings,
  members,
}: Pick<Assessment, "findings" | "members">): Assessment["members"] {
  // A sharded cluster has many leaders, so only those that the finding names are rivals.
  // A name may be followed by its term or timeline, as in `db-1 (5), db-2 (6)`.
  const facts = Object.values(findSplitBrain(findings)?.facts ?? {});
  const named = facts.flatMap((fact) => String(fact).split(/ \([^)]*\)|, /));
  const rivals = members.filter((one) => named.includes(one.member) && hasRoleTrait(one, "leads"));
  return rivals.length > 1 ? rivals : [];
}

/** Maps each server to its worst finding about data, which its replication counters alone may not show. */
export function mapDataFindingsByMember(findings: readonly Finding[]): ReadonlyMap<string, Finding> {
  return new Map(
    findings
      .filter((one) => getFindingKind(one) === "data")
      .toSorted((one, other) => compareSeverity(other.level, one.level))
      .flatMap((one) => (one.subject.kind === "member" ? [[one.subject.member, one] as const] : [])),
  );
}
