// Compares a cluster with what the channel's previous report said of it.
import { readSubject } from "../../../../contract/i18n/facts";
import { listRootCauseFindings } from "../../../../contract/logic/findings";
import { compareSeverity, getMostSevereLevel } from "../../../../contract/logic/level";
import { listOpenRisks } from "../../../../contract/logic/readiness";
import type { ReportedRisks } from "../../../../contract/model/alerts";
import type { Assessment } from "../../../../contract/model/assessment";
import type { Finding } from "../../../../contract/model/health";
import type { ClusterReadiness, ReadinessRisk } from "../../../../contract/model/readiness";

export interface ClusterNow {
  readonly clusterId: string;
  /** Null if there is no fresh poll. */
  readonly current: Assessment | null;
  readonly readiness: ClusterReadiness | null;
}

type Entries = NonNullable<ReportedRisks["risks"]>;

/** A risk's own code changes whenever its subject does, also for the better, so risks are compared by kind and size. */
function getRiskKey({ question, problem }: ReadinessRisk): string {
  return `${question} ${problem.code}`;
}

function getFindingKey({ code, subject }: Finding): string {
  return `${code} ${JSON.stringify(subject)}`;
}

function summarizeRisks(readiness: ClusterReadiness): Entries {
  const open = listOpenRisks(readiness);
  return [...new Set(open.map(getRiskKey))].map((key) => {
    const own = open.filter((risk) => getRiskKey(risk) === key);
    const count = own.reduce((sum, { problem }) => sum + Number(readSubject(problem.facts).count ?? 1), 0);
    return { key, level: getMostSevereLevel(own), count };
  });
}

function summarizeFindings({ findings }: Assessment): Entries {
  return findings.map((one) => ({ key: getFindingKey(one), level: one.level, count: 1 }));
}

/** What could not be read this time is carried over, so that it is not new in the report after. */
export function recordRisks(
  { clusterId, current, readiness }: ClusterNow,
  before: ReportedRisks | undefined,
): ReportedRisks {
  const unread = (readiness?.answers ?? [])
    .filter(({ answer }) => answer === "unknown")
    .map(({ question }) => `${question} `);
  const risks = readiness === null ? null : summarizeRisks(readiness);
  const carried = (before?.risks ?? []).filter(
    ({ key, level }) =>
      level !== "unknown" && unread.some((prefix) => key.startsWith(prefix)) && !risks?.some((one) => one.key === key),
  );
  return {
    clusterId,
    findings: current === null ? (before?.findings ?? null) : summarizeFindings(current),
    risks: risks === null ? (before?.risks ?? null) : [...risks, ...carried],
  };
}

function listWorseKeys(before: Entries, now: Entries): ReadonlySet<string> {
  const worse = now.filter(({ key, level, count }) => {
    const earlier = before.find((one) => one.key === key);
    return earlier === undefined || compareSeverity(level, earlier.level) < 0 || count > earlier.count;
  });
  return new Set(worse.map(({ key }) => key));
}

/** Lists the findings and open risks that are new, more severe or larger. Without an earlier record, none is. */
export function listWorsened(
  { current, readiness }: ClusterNow,
  before: ReportedRisks | undefined,
): { readonly findings: readonly Finding[]; readonly risks: readonly ReadinessRisk[] } {
  const findingKeys = current && before?.findings ? listWorseKeys(before.findings, summarizeFindings(current)) : null;
  const riskKeys = readiness && before?.risks ? listWorseKeys(before.risks, summarizeRisks(readiness)) : null;
  return {
    findings: listRootCauseFindings(current?.findings ?? []).filter(
      (one) => findingKeys?.has(getFindingKey(one)) === true,
    ),
    risks: listOpenRisks({ risks: readiness?.risks ?? [] }).filter((one) => riskKeys?.has(getRiskKey(one)) === true),
  };
}
