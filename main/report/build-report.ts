import type { Assessment } from "../../contract/model/assessment";
import type { EvidenceDetail } from "../../contract/model/figure";
import type { Cluster } from "../../contract/model/inventory";
import { isStale, levelNow } from "../../contract/logic/level";
import type { Mute } from "../../contract/model/mutes";
import type { Past } from "../../contract/model/past";
import { periodOf } from "../../contract/model/period";
import type { RunRecord } from "../../contract/model/recovery";
import type { Report } from "../../contract/model/report";
import { sentence, type Language, type Sentence } from "../../contract/i18n/message";
import { redactAll } from "../../contract/logic/redact";
import { assessStatusNow } from "../../contract/logic/verdicts";

export interface ReportParts {
  readonly cluster: Cluster;
  readonly assessment: Assessment;
  /** The event history of the report period. */
  readonly past: Past;
  readonly changes: Report["changes"];
  /** The notification mutes that were active in the report period. */
  readonly mutes: readonly Mute[];
  readonly runs: readonly RunRecord[];
  readonly journalHead: string;
  readonly journalProblem: Sentence | null;
  readonly evidence: readonly EvidenceDetail[];
  readonly generatedAt: number;
  readonly operator: string;
  readonly appVersion: string;
  readonly language: Language;
}

/** Builds the report's data. Secrets are redacted from all host output that the report includes. */
export function buildReport(parts: ReportParts): Report {
  const { nodes } = parts.assessment;
  const silent = nodes.filter(({ reachability }) => reachability.state !== "reachable").map(({ node }) => node);
  return {
    schema: "evenkeel-report/2",
    generatedAt: parts.generatedAt,
    operator: parts.operator,
    appVersion: parts.appVersion,
    language: parts.language,
    cluster: parts.cluster,
    assessment: redactAll(parts.assessment),
    levelNow: levelNow(parts.assessment, parts.generatedAt),
    status: assessStatusNow(parts.assessment, parts.generatedAt),
    isStale: isStale(parts.assessment, parts.generatedAt),
    period: redactAll(periodOf(withoutEvidence(parts.past), parts.runs)),
    pastProblem: parts.past.problem ?? missing(parts.past),
    changes: parts.changes === null ? null : redactAll(parts.changes),
    mutes: redactAll([...parts.mutes]),
    runs: redactAll([...parts.runs]),
    journalHead: parts.journalHead,
    journalProblem: parts.journalProblem,
    evidence: redactAll([...parts.evidence]),
    coverage: { expected: nodes.length, observed: nodes.length - silent.length, notObserved: silent },
  };
}

/**
 * Removes evidence references from past findings. The report contains only current evidence, which has the same IDs and
 * would be mistaken for theirs.
 */
function withoutEvidence(past: Past): Past {
  const episodes = past.episodes.map((one) =>
    one.told.kind === "finding"
      ? { ...one, told: { ...one.told, finding: { ...one.told.finding, evidence: [] } } }
      : one,
  );
  return { ...past, episodes };
}

function missing({ missingBeforeMs }: Past): Sentence | null {
  return missingBeforeMs === null ? null : sentence("report/missing-before", { when: missingBeforeMs });
}
