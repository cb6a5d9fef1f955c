// Selects the findings of one poll that deserve an alert, and words those alerts.
import { createMessage, type Message } from "../../contract/i18n/message";
import { isBeingInvestigated, maxCauseWaitMs } from "../../contract/logic/diagnoses";
import {
  findRejectedLogin,
  getFindingMessage,
  getShortFindingMessage,
  isServerFailure,
  listReplacedSymptoms,
  listRootCauseFindings,
} from "../../contract/logic/findings";
import { mayBeOutage } from "../../contract/logic/expected";
import { hasFindingTrait } from "../../contract/logic/traits";
import { findSubjectHost } from "../../contract/logic/subjects";
import type { Assessment } from "../../contract/model/assessment";
import type { AffectedResource, Finding } from "../../contract/model/health";
import type { Cluster } from "../../contract/model/inventory";
import { type FindingEpisodes, flappingWindowMs, identifyEpisode } from "./flapping";
import { describeRecovery } from "./next-step";
import type { Alert } from "./state";
import { findSymptoms, identifyFinding, isStillBooting, listUnreadHostFindings, type CoveredTimes } from "./symptoms";
import { formatCauseAndRepair, type AlertTranslator } from "./text";

export interface AlertBasis {
  readonly cluster: Cluster;
  readonly assessment: Assessment;
  /** The findings that keep coming and going. */
  readonly flapping: readonly FindingEpisodes[];
  readonly coveredAtMs?: CoveredTimes;
  readonly translator: AlertTranslator;
}

/**
 * How long a finding must last before it raises an alert, by severity. Critical findings wait only for their cause, because a
 * second poll has already confirmed them. The other delays let an election or a reconnect finish first.
 */
const confirmAfterMs = { critical: 0, degraded: 15_000, unknown: 30_000, watch: 60_000 } as const;
/** A member that is unreadable for longer than a quick reboot takes is as much of a problem as one that has stopped. */
const lostMemberAfterMs = 90_000;
/** A warning is sent once, and is worth more with its cause than a few seconds sooner. */
const warningCauseWaitMs = 30_000;
const forecastAfterMs = 60_000;
/** An episode of a flapping finding gets an alert of its own once it has lasted this long. */
const lastingEpisodeMs = 60_000;
/** How long a symptom may outlast its cause, while servers start, reconnect and catch up. */
export const outlastMs = { outage: 30_000, other: 60_000 };
const maxToldSymptoms = 3;

export function listConfirmedAlerts(poll: AlertBasis): readonly Alert[] {
  const { assessment } = poll;
  const symptoms = findSymptoms(assessment);
  const roots = listRootCauseFindings(assessment.findings);
  // If no root cause is critical, its critical consequences alert too. A channel for pages would otherwise get nothing.
  const hasCriticalRoot = roots.some(({ level }) => level === "critical");
  const critical = hasCriticalRoot ? [] : assessment.findings.filter(({ level }) => level === "critical");
  const lost = listUnreadHostFindings(roots, assessment).filter((one) => isLostForLong(one, assessment));

  const lasting = [...critical, ...roots]
    .filter((one) => !symptoms.has(one) && !isStillBooting(one, assessment, poll.coveredAtMs) && hasLasted(one, poll))
    .map((finding) => {
      const alert = describeAlert(finding, lost.includes(finding) ? "degraded" : finding.level, poll);
      const own = roots.filter((one) => symptoms.get(one) === finding);
      // The offers are costly to compute, and a mild warning can stay open for months.
      const next =
        finding.level === "critical" || finding.level === "degraded" ? describeRecovery(finding, assessment) : null;
      return addDetails(alert, own, next, poll.translator);
    });
  const alerts = [...lasting, ...poll.flapping.map((one) => describeFlapping(one, poll))];
  return [...new Map(alerts.map((alert) => [alert.key, alert])).values()];
}

function hasLasted(
  finding: Finding,
  { assessment: { takenAt, findings }, flapping, coveredAtMs }: AlertBasis,
): boolean {
  const { level, isCorroborated } = finding;
  const ageMs = takenAt - finding.firstSeenAt;
  const causeWaitMs = mayBeOutage(finding) ? maxCauseWaitMs : warningCauseWaitMs;
  if (ageMs < causeWaitMs && !isCorroborated && isBeingInvestigated(finding, findings)) return false;
  if (isNewForecast(finding, takenAt)) return false;
  const aloneMs = takenAt - (coveredAtMs?.get(identifyFinding(finding)) ?? -Infinity);
  if (aloneMs < getOutlastMs(finding)) return false;
  if (flapping.some((one) => identifyEpisode(one.finding) === identifyEpisode(finding)))
    return ageMs >= lastingEpisodeMs;
  return isCorroborated === true || ageMs >= confirmAfterMs[level];
}

export function isNewForecast(finding: Finding, nowMs: number): boolean {
  return hasFindingTrait(finding, "forecast") && nowMs - finding.firstSeenAt < forecastAfterMs;
}

function getOutlastMs(finding: Finding): number {
  if (mayBeOutage(finding)) return hasFindingTrait(finding, "interruption") ? outlastMs.outage : 0;
  return isServerFailure(finding) ? confirmAfterMs.degraded : outlastMs.other;
}

function isLostForLong({ subject, reason }: Finding, assessment: Assessment): boolean {
  // No reboot explains a changed host key, and only an operator can resolve it.
  if (reason?.code === "ssh/host-key-changed" || reason?.code === "ssh/host-key-revoked") return true;
  const host = findSubjectHost(subject, assessment);
  // A server times out before its host counts as unreachable, so the oldest finding tells for how long it has been lost.
  return assessment.findings
    .filter((one) => one.level === "unknown" && findSubjectHost(one.subject, assessment) === host)
    .some(({ firstSeenAt }) => assessment.takenAt - firstSeenAt >= lostMemberAfterMs);
}

/**
 * A suspected outage pages, because it can never be confirmed if a primary's host has lost power. Servers that only reject
 * Evenkeel's password are running, and give no reason to doubt their service.
 */
function rateSuspectedOutage(findings: readonly Finding[]): Alert["level"] {
  return findRejectedLogin(findings)?.code === "wire/password-missing" ? "degraded" : "critical";
}

function describeAlert(
  finding: Finding,
  ownLevel: Alert["level"],
  { cluster, assessment, translator }: AlertBasis,
): Alert {
  // An alert keeps the identity of its symptom, so that a cause changes no route and sends no second alert.
  const [symptom = finding] = listReplacedSymptoms(finding, assessment.findings);
  const subject = formatAlertSubject(symptom.subject);
  const level = finding.mayBeCritical === true ? rateSuspectedOutage(assessment.findings) : ownLevel;
  return {
    key: JSON.stringify([cluster.clusterId, symptom.code, subject, level]),
    clusterId: cluster.clusterId,
    cluster: cluster.name,
    engine: cluster.engine,
    environment: cluster.environment ?? null,
    code: symptom.code,
    subject,
    level,
    title: translator.format(getFindingMessage(finding, translator.has)),
    remedy: formatCauseAndRepair(finding, assessment.findings, translator),
    startedAt: finding.firstSeenAt,
    incident: String(assessment.takenAt),
  };
}

/** The symptoms come first, because a repair can end in a command, which must be easy to copy. */
function addDetails(
  alert: Alert,
  symptoms: readonly Finding[],
  next: Message | null,
  translator: AlertTranslator,
): Alert {
  const titles = symptoms
    .slice(0, maxToldSymptoms)
    .map((one) => translator.format(getShortFindingMessage(one, translator.has)));
  const also = titles.length === 0 ? null : createMessage("alerts/also", { text: titles.join(" ") });
  const count = symptoms.length - titles.length;
  const rest = count === 0 ? null : createMessage("alerts/also.more", { count });
  const format = (message: Message | null): readonly string[] => (message === null ? [] : [translator.format(message)]);
  return { ...alert, remedy: [...format(also), ...format(rest), alert.remedy, ...format(next)].join(" ") };
}

function describeFlapping({ finding, startTimes }: FindingEpisodes, poll: AlertBasis): Alert {
  // Moments in which a host could not be read do not add up to an outage.
  const alert = describeAlert(
    { ...finding, mayBeCritical: finding.isCorroborated && finding.mayBeCritical },
    finding.level,
    poll,
  );
  const lead = poll.translator.format(
    createMessage("team/flapping", { count: startTimes.length, windowMs: flappingWindowMs }),
  );
  return { ...alert, key: `${alert.key} flapping`, code: `${alert.code}Flapping`, title: `${lead} ${alert.title}` };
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
