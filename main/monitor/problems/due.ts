// When a problem deserves an alert. The channels and the desktop's notifications both ask here.
import { leadsTo } from "../../../contract/logic/consequences";
import { isBeingInvestigated, maxCauseWaitMs } from "../../../contract/logic/diagnoses";
import { findRejectedLogin, isFindingSeenOnlyOnce, mayBeOutage } from "../../../contract/logic/findings";
import { listProblems, type OpenProblem } from "../../../contract/logic/problems";
import { findSubjectHost } from "../../../contract/logic/subjects";
import { hasFindingTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import type { Problem } from "../../../contract/model/problem";

/** How long a finding must last. A second poll has confirmed a critical one; the others let an election or a reconnect finish. */
const confirmAfterMs = { critical: 0, degraded: 15_000, unknown: 30_000, watch: 60_000 } as const;
/** A member that is unreadable for longer than a quick reboot takes is as much of a problem as one that has stopped. */
const lostMemberAfterMs = 90_000;
/** A host that fell silent is not rebooting. This allows for a new login, after the keepalives have run out. */
const silentHostAfterMs = 10_000;
/** One burst can raise a forecast. */
const forecastAfterMs = 60_000;
/** A backup source that cannot be read may only be on a host that reboots. */
const unreadBackupAfterMs = 3_600_000;
/** A warning is sent once, and is worth more with its cause than a few seconds sooner. */
const warningCauseWaitMs = 30_000;

type AlertLevel = Problem["level"];
export type DueProblem = OpenProblem & { readonly alertLevel: AlertLevel };

/** Lists the problems to send now. One whose cause is being looked for waits a moment, so that one message carries both. */
export function listDueProblems(assessment: Assessment): readonly DueProblem[] {
  return listProblems(assessment)
    .filter((problem) => problem.heldBy === undefined)
    .filter((problem) => isHostSilent(problem, assessment) || isConfirmed(problem, assessment))
    .map((problem) => ({ ...problem, alertLevel: rateAlert(problem, assessment) }));
}

function isConfirmed(problem: OpenProblem, assessment: Assessment): boolean {
  return hasLasted(problem, assessment) && !isWaitingForCause(problem, assessment);
}

/** While another host still answers, the fault is not that of this computer's own network. */
function isHostSilent({ headline, standsForHost }: OpenProblem, assessment: Assessment): boolean {
  if (!standsForHost || headline.mayBeCritical === true) return false;
  const { nodes, takenAt } = assessment;
  const own = nodes.find(({ node }) => node === findSubjectHost(headline.subject, assessment))?.reachability;
  if (own?.state !== "unreachable" || own.fellSilent !== true) return false;
  return takenAt - own.since >= silentHostAfterMs && nodes.some((one) => one.reachability.state === "reachable");
}

function rateAlert(problem: OpenProblem, assessment: Assessment): AlertLevel {
  const { headline, standsForHost } = problem;
  if (headline.mayBeCritical === true) return rateSuspectedOutage(assessment.findings);
  if (hasFindingTrait(headline, "backup-fault")) return rateBackupFault(headline, assessment);
  if (isHostSilent(problem, assessment)) return "degraded";
  return standsForHost && isLostForLong(headline, assessment) ? "degraded" : headline.level;
}

function rateBackupFault(finding: Finding, { takenAt }: Assessment): AlertLevel {
  const isBroken = leadsTo(finding, "data-lost on-restore");
  return isBroken || takenAt - finding.firstSeenAt >= unreadBackupAfterMs ? "degraded" : finding.level;
}

function hasLasted({ headline: finding, startedAt }: OpenProblem, { takenAt }: Assessment): boolean {
  if (isFindingSeenOnlyOnce(finding)) return false;
  if (finding.isCorroborated === true || hasFindingTrait(finding, "past-event")) return true;
  const neededMs = Math.max(confirmAfterMs[finding.level], hasFindingTrait(finding, "forecast") ? forecastAfterMs : 0);
  return takenAt - startedAt >= neededMs;
}

/**
 * A suspected outage pages, because it can never be confirmed if a primary's host has lost power. Servers that only reject
 * Evenkeel's password are running, and give no reason to doubt their service.
 */
function rateSuspectedOutage(findings: readonly Finding[]): AlertLevel {
  const isRefused = findings.some(
    ({ subject, reason }) => subject.kind === "member" && reason?.code === "wire/login-refused",
  );
  return findRejectedLogin(findings) === undefined || isRefused ? "critical" : "degraded";
}

function isLostForLong({ subject, reason }: Finding, assessment: Assessment): boolean {
  // No reboot explains a changed host key, and only an operator can resolve it.
  if (reason?.code === "ssh/host-key-changed" || reason?.code === "ssh/host-key-revoked") return true;
  const host = findSubjectHost(subject, assessment);
  // A server times out before its host counts as unreachable, so the oldest finding tells for how long it has been lost.
  return assessment.findings
    .filter((one) => one.level === "unknown" && findSubjectHost(one.subject, assessment) === host)
    .some((one) => assessment.takenAt - one.firstSeenAt >= lostMemberAfterMs);
}

/** A poll that is stale, or has a critical finding that the next one will confirm or dismiss, starts and ends no alert. */
export function isConclusive({ staleAfterMs, findings }: Assessment): boolean {
  return staleAfterMs > 0 && !findings.some(isFindingSeenOnlyOnce);
}

function isWaitingForCause({ root, headline, startedAt }: OpenProblem, { findings, takenAt }: Assessment): boolean {
  const waitMs = mayBeOutage(headline) ? maxCauseWaitMs : warningCauseWaitMs;
  if (headline.isCorroborated === true || takenAt - startedAt >= waitMs) return false;
  return isBeingInvestigated(root, findings);
}
