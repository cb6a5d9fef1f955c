// Words the problems that are due as alerts.
import { createMessage, type Message } from "../../../contract/i18n/message";
import {
  getFindingMessage,
  getShortFindingMessage,
  getStandingSinceMs,
  isCrash,
  listCompanions,
  listReplacedSymptoms,
} from "../../../contract/logic/findings";
import { compareSeverity } from "../../../contract/logic/level";
import type { Assessment } from "../../../contract/model/assessment";
import type { AffectedResource, Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import { listDueProblems, type DueProblem } from "../../monitor/problems/due";
import { nameExit } from "../../monitor/problems/events/findings";
import { type FindingEpisodes, findRecurringForm, flappingWindowMs, identifyEpisode, rateEpisode } from "./flapping";
import { describeRecovery } from "./next-step";
import { formatPage } from "./page";
import type { Alert, AlertIdentity } from "./state";
import { formatCauseAndRepair, type AlertTranslator } from "./text";

export interface AlertBasis {
  readonly cluster: Cluster;
  readonly assessment: Assessment;
  /** The findings that keep coming and going. */
  readonly flapping: readonly FindingEpisodes[];
  readonly translator: AlertTranslator;
}

/** An episode of a flapping finding gets an alert of its own once it has lasted this long. */
const lastingEpisodeMs = 60_000;
const maxToldSymptoms = 3;

export function listConfirmedAlerts(poll: AlertBasis): readonly Alert[] {
  const due = listDueProblems(poll.assessment).filter((one) => !isBriefEpisode(one, poll));
  const alerts = [
    ...due.map((one) => describeProblem(one, poll)),
    ...poll.flapping.map((one) => describeFlapping(one, poll)),
  ];
  return [...new Map(alerts.map((alert) => [alert.key, alert])).values()];
}

/** The alert about flapping stands only for episodes that are no graver, because a graver one reaches other channels. */
function isBriefEpisode(
  { headline, startedAt, alertLevel }: DueProblem,
  { flapping, assessment }: AlertBasis,
): boolean {
  const episodes = flapping.find(({ last }) => identifyEpisode(last) === identifyEpisode(headline));
  if (episodes === undefined || assessment.takenAt - startedAt >= lastingEpisodeMs) return false;
  return compareSeverity(rateEpisode(findRecurringForm(episodes)), alertLevel) <= 0;
}

function describeProblem(problem: DueProblem, poll: AlertBasis): Alert {
  const { assessment, translator } = poll;
  const isPage = problem.alertLevel === "critical";
  const remedy = isPage ? formatPage(problem, assessment, translator) : formatWarning(problem, poll);
  return { ...describeFinding(problem.headline, problem.alertLevel, poll), remedy };
}

/** An alert keeps the identity of its symptom, so that a cause changes no route and sends no second alert. */
export function identifyAlert(
  finding: Finding,
  level: Alert["level"],
  { clusterId, findings }: Pick<Assessment, "clusterId" | "findings">,
): AlertIdentity {
  const [{ code, subject: resource } = finding] = listReplacedSymptoms(finding, findings);
  const subject = formatAlertSubject(resource);
  return {
    key: JSON.stringify([clusterId, code, subject, level]),
    code,
    subject,
    level,
    startedAt: getStandingSinceMs(finding),
  };
}

function describeFinding(
  finding: Finding,
  level: Alert["level"],
  { cluster, assessment, translator }: AlertBasis,
): Omit<Alert, "remedy"> {
  const { clusterId } = cluster;
  return {
    ...identifyAlert(finding, level, { clusterId, findings: assessment.findings }),
    clusterId,
    cluster: cluster.name,
    engine: cluster.engine,
    environment: cluster.environment ?? null,
    title: translator.format(getFindingMessage(finding, translator.has)),
    incident: String(assessment.takenAt),
  };
}

/** The symptoms come first, because a repair can end in a command, which must be easy to copy. */
function formatWarning({ root, level }: DueProblem, { assessment, translator }: AlertBasis): string {
  const symptoms = listCompanions(root, assessment.findings);
  const titles = symptoms
    .slice(0, maxToldSymptoms)
    .map((one) => translator.format(getShortFindingMessage(one, translator.has)));
  const also = titles.length === 0 ? null : createMessage("alerts/also", { text: titles.join(" ") });
  const count = symptoms.length - titles.length;
  const rest = count === 0 ? null : createMessage("alerts/also.more", { count });
  // The offers are costly to compute, and a mild warning can stay open for months.
  const next = level === "degraded" && root.level !== "unknown" ? describeRecovery(root, assessment) : null;
  const format = (message: Message | null): readonly string[] => (message === null ? [] : [translator.format(message)]);
  const cause = formatCauseAndRepair(root, assessment.findings, translator);
  return [...format(describeCrash(root)), ...format(also), ...format(rest), cause, ...format(next)].join(" ");
}

/** How a server ended is known before its investigation is done. */
function describeCrash({ kind, subject, exit, diagnosis }: Finding): Message | null {
  if (kind !== "stopped" || subject.kind !== "member" || exit === undefined || !isCrash(exit)) return null;
  if (diagnosis !== undefined && diagnosis.causes.length > 0) return null;
  return createMessage("problem/server.ended", { member: subject.member, ended: nameExit(exit) });
}

function describeFlapping(episodes: FindingEpisodes, poll: AlertBasis): Alert {
  const { assessment, translator } = poll;
  const finding = findRecurringForm(episodes);
  const alert = describeFinding(finding, rateEpisode(finding), poll);
  const lead = translator.format(
    createMessage("team/flapping", { count: episodes.startTimes.length, windowMs: flappingWindowMs }),
  );
  return {
    ...alert,
    key: `${alert.key} flapping`,
    code: `${alert.code}Flapping`,
    title: `${lead} ${alert.title}`,
    remedy: formatCauseAndRepair(finding, assessment.findings, translator),
  };
}

export function formatAlertSubject(subject: AffectedResource): string {
  switch (subject.kind) {
    case "cluster":
      return "";
    case "node":
      return subject.node;
    case "member":
      return subject.member;
    case "object":
      return `${subject.member}/${subject.object}`;
  }
}
