import type { Assessment } from "../../../contract/model/assessment";
import type { EvidenceDetail } from "../../../contract/model/metric";
import type { Cluster } from "../../../contract/model/inventory";
import { isStale, downgradeStaleHealthLevel } from "../../../contract/logic/level";
import type { Mute } from "../../../contract/model/mutes";
import type { EventHistory } from "../../../contract/model/history/event-history";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Report } from "../../../contract/model/history/report";
import { createMessage, type Language, type Message } from "../../../contract/i18n/message";
import { redactAll } from "../../../contract/logic/redact";
import { listSavedCommands } from "../../../contract/logic/custom-commands";
import { restrictRun } from "../../../contract/logic/restrict-runs";
import { getCurrentClusterStatus } from "../../../contract/logic/verdicts";
import { addDiagnoses } from "../../../contract/logic/diagnoses";
import { applyOrigins } from "../../monitor/problems/origins";
import { summarizePeriod } from "../../../contract/logic/history/period";

export interface ReportInput extends Pick<Report, "trends" | "lastBackup" | "readiness" | "jobs"> {
  readonly cluster: Cluster;
  readonly assessment: Assessment;
  /** The event history of the report period. */
  readonly past: EventHistory;
  readonly changes: Report["changes"];
  /** The intervals in the report period during which notifications were muted. */
  readonly mutes: readonly Mute[];
  readonly runs: readonly RunRecord[];
  readonly journalHead: string;
  readonly journalProblem: Message | null;
  readonly evidence: readonly EvidenceDetail[];
  readonly generatedAt: number;
  readonly operator: string;
  readonly appVersion: string;
  readonly language: Language;
}

/** Builds the report's data. Secrets are redacted from all host output that the report includes. */
export function buildReport(input: ReportInput): Report {
  const { nodes } = input.assessment;
  const unreachableHosts = nodes
    .filter(({ reachability }) => reachability.state !== "reachable")
    .map(({ node }) => node);
  return {
    schema: "evenkeel-report/2",
    generatedAt: input.generatedAt,
    operator: input.operator,
    appVersion: input.appVersion,
    language: input.language,
    cluster: input.cluster,
    assessment: redactAll(addStoredDiagnoses(input.assessment, input.past)),
    levelNow: downgradeStaleHealthLevel(input.assessment, input.generatedAt),
    status: getCurrentClusterStatus(input.assessment, input.generatedAt),
    isStale: isStale(input.assessment, input.generatedAt),
    period: redactAll(
      summarizePeriod(
        removePastEvidence(input.past),
        input.runs.map((run) => restrictRun(run, { savedCommands: listSavedCommands(input.cluster) })),
      ),
    ),
    ...(input.trends && { trends: input.trends }),
    ...(input.lastBackup && { lastBackup: input.lastBackup }),
    ...(input.jobs && { jobs: redactAll(input.jobs) }),
    readiness: redactAll(input.readiness ?? null),
    pastProblem: input.past.problem ?? describeMissingHistory(input.past),
    changes: input.changes === null ? null : redactAll(input.changes),
    mutes: redactAll([...input.mutes]),
    runs: redactAll([...input.runs]),
    journalHead: input.journalHead,
    journalProblem: input.journalProblem,
    evidence: redactAll([...input.evidence]),
    coverage: {
      expected: nodes.length,
      observed: nodes.length - unreachableHosts.length,
      notObserved: unreachableHosts,
    },
  };
}

/** A command that polls once investigates nothing, but the running app or `watch` has stored what it found. */
function addStoredDiagnoses(assessment: Assessment, { episodes }: EventHistory): Assessment {
  const lasting = episodes.flatMap(({ told, end }) => (end === "lasts" && told.kind === "finding" ? told.finding : []));
  const investigated = [...lasting, ...assessment.findings].filter(({ diagnosis }) => diagnosis !== undefined);
  return applyOrigins({ ...assessment, findings: addDiagnoses(assessment.findings, investigated) });
}

/**
 * Removes from past problems their links to raw server responses (evidence IDs). The report includes only the responses
 * of the latest poll, so old IDs would point to the wrong data.
 */
function removePastEvidence(history: EventHistory): EventHistory {
  const episodes = history.episodes.map((one) =>
    one.told.kind === "finding"
      ? { ...one, told: { ...one.told, finding: { ...one.told.finding, evidence: [] } } }
      : one,
  );
  return { ...history, episodes };
}

function describeMissingHistory({ missingBeforeMs }: EventHistory): Message | null {
  return missingBeforeMs === null ? null : createMessage("report/missing-before", { when: missingBeforeMs });
}
