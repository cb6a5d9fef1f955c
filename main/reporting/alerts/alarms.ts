import type { Assessment } from "../../../contract/model/assessment";
import type { EventPayload } from "../../../contract/ipc/channels";
import { findSuspectedOutageFinding, getFindingMessage, listRootCauseFindings } from "../../../contract/logic/findings";
import { findCausingClusterId } from "../../../contract/logic/platform";
import type { Finding } from "../../../contract/model/health";
import type { Preferences } from "../../../contract/model/preferences";
import { formatMessage, getMessageTemplate } from "../../../contract/i18n/format-message";
import { createMessage, type Catalogue } from "../../../contract/i18n/message";
import { isConclusive, listDueProblems } from "../../monitor/problems/due";

/**
 * The severity of an alarm. `feared` means that the cluster may be in a critical state, but Evenkeel cannot confirm
 * that from this computer.
 */
type AlarmSeverity = "critical" | "feared";

export interface Alarm {
  readonly kind: AlarmSeverity | `${AlarmSeverity}-over`;
  readonly assessment: Assessment;
  /** The codes of the critical findings that no earlier notification for this incident included. */
  readonly newCodes: readonly string[];
}

/**
 * The number of consecutive improved polls needed to clear an alarm. One is not enough, because a partly recovered
 * cluster can switch back and forth between states.
 */
const pollsToClearAlarm = 2;
/**
 * If a problem has been absent for longer than this, its return raises a new alarm, even if the previous alarm has not
 * cleared yet.
 */
const newIncidentAfterMs = 60_000;

interface AlarmState {
  readonly severity: AlarmSeverity;
  /**
   * The codes of the critical or possibly critical problems in the last poll that had any. The next field, `reached`,
   * is the number of hosts that were reachable in that poll.
   */
  readonly codes: readonly string[];
  readonly reached: number;
  /** The codes of the critical findings that the user has already been notified of during this incident. */
  readonly notifiedCodes: readonly string[];
  /** The time of the first poll that no longer showed the problem, or null while the problem is present. */
  readonly clearedAt: number | null;
  readonly improvedPollCount: number;
}

/**
 * Creates a function that decides, for each health assessment, whether to raise or clear the cluster's alarm. An alarm
 * is raised when the cluster is critical or may be critical. During quiet hours or a mute, the alarm is held back and
 * raised later if the problem is still present.
 */
export function createClusterAlarmEvaluator(
  isQuiet: () => boolean,
  isMuted: (clusterId: string) => boolean,
): (assessment: Assessment) => Alarm | null {
  const alarmStates = new Map<string, AlarmState | null>();
  return (assessment) => {
    const { clusterId } = assessment;
    if (!isConclusive(assessment)) return null;
    // Discard a muted cluster's alarm state, so that a continuing problem raises a new alarm when the mute expires.
    if (isMuted(clusterId)) {
      alarmStates.delete(clusterId);
      return null;
    }
    const pages = listPages(assessment, isMuted);
    const { next, kind, newCodes = [] } = computeNextAlarmState(alarmStates.get(clusterId) ?? null, assessment, pages);
    const isSuppressed = kind !== null && isQuiet();
    if (!isSuppressed || next === null) alarmStates.set(clusterId, next);
    return kind === null || isSuppressed ? null : { kind, assessment, newCodes };
  };
}

/**
 * Lists the headlines of the problems that page. The desktop leaves out two: the outage of a cluster whose dependency has
 * its own alarm, and a suspicion that only this computer's connection supports, since a laptop often loses that.
 */
function listPages(assessment: Assessment, isMuted: (clusterId: string) => boolean): readonly Finding[] {
  const suspected = findSuspectedOutageFinding(assessment.findings);
  const hasOwnAlarm = (causeId: string | undefined): boolean => causeId !== undefined && !isMuted(causeId);
  return listDueProblems(assessment)
    .filter(({ alertLevel, root }) => alertLevel === "critical" && !hasOwnAlarm(findCausingClusterId(root)))
    .map(({ headline }) => headline)
    .filter(({ level }) => level === "critical" || suspected !== undefined);
}

/** Computes the next alarm state from a new assessment, and the notification to send, if any. */
function computeNextAlarmState(
  last: AlarmState | null,
  assessment: Assessment,
  pages: readonly Finding[],
): { readonly next: AlarmState | null; readonly kind: Alarm["kind"] | null; readonly newCodes?: readonly string[] } {
  const { level, findings, nodes, takenAt } = assessment;
  const reached = nodes.filter(({ reachability }) => reachability.state === "reachable").length;
  const possibleOutage = findSuspectedOutageFinding(findings);
  const codes = findings.filter((one) => one.level === "critical" || one === possibleOutage).map(({ code }) => code);
  const seen = { codes, reached, clearedAt: null, improvedPollCount: 0 };
  const severity = getAlarmSeverity(pages);
  const isNew = last === null || takenAt - (last.clearedAt ?? takenAt) > newIncidentAfterMs;
  const earlierCodes = isNew ? [] : last.notifiedCodes;
  // Collect the critical findings that the user has not been notified of. A second fault in the same incident, such as
  // two primaries after a failover, needs its own notification.
  const newCodes = pages
    .filter((one) => one.level === "critical" && !earlierCodes.includes(one.code))
    .map(({ code }) => code);
  if (severity !== null && (isNew || (severity === "critical" && (last.severity === "feared" || newCodes.length > 0))))
    return { next: { severity, ...seen, notifiedCodes: [...earlierCodes, ...newCodes] }, kind: severity, newCodes };
  if (last === null) return { next: null, kind: null };
  if (severity !== null) return { next: { ...last, ...seen }, kind: null };
  const isUnconfirmed = findings.some(
    (one) => one === possibleOutage || (one.mayBeCritical && last.codes.includes(one.code)),
  );
  if (isUnconfirmed || level === "critical") return { next: { ...last, improvedPollCount: 0 }, kind: null };
  // Count this poll as an improvement only if the cluster's health is known and no fewer hosts are reachable than
  // before. Otherwise the problem may seem gone only because the host that reported it is unreachable.
  const isBetter = level !== "unknown" && reached >= last.reached;
  const improvedPollCount = isBetter ? last.improvedPollCount + 1 : 0;
  if (improvedPollCount >= pollsToClearAlarm) return { next: null, kind: `${last.severity}-over` };
  return { next: { ...last, clearedAt: last.clearedAt ?? takenAt, improvedPollCount }, kind: null };
}

function getAlarmSeverity(pages: readonly Finding[]): AlarmSeverity | null {
  if (pages.length === 0) return null;
  return pages.some(({ level }) => level === "critical") ? "critical" : "feared";
}

/**
 * Returns true if notifications are off or quiet hours apply. `minuteOfDay` is in local time, and quiet hours may span
 * midnight.
 */
export function areNotificationsSilenced({ notifies, quietHours }: Preferences, minuteOfDay: number): boolean {
  if (notifies === false) return true;
  if (quietHours === undefined) return false;
  const { fromMinute, untilMinute } = quietHours;
  return fromMinute <= untilMinute
    ? minuteOfDay >= fromMinute && minuteOfDay < untilMinute
    : minuteOfDay >= fromMinute || minuteOfDay < untilMinute;
}

/** Builds the translated title and body of an alarm notification. */
export function buildAlarmNotification(
  { kind, assessment, newCodes }: Alarm,
  catalogue: Catalogue,
  language: Preferences["language"],
): EventPayload<"alarm:raised"> {
  const { clusterId, name, findings } = assessment;
  const worst = findings.find(({ code }) => newCodes.includes(code)) ?? listRootCauseFindings(findings)[0];
  const has = (code: string): boolean => getMessageTemplate(catalogue, code) !== undefined;
  const title = createMessage(`request/alarm-${kind}`, { name });
  return {
    clusterId,
    kind: kind === "critical" || kind === "feared" ? "critical" : "over",
    title: formatMessage(catalogue, language, title),
    body: worst === undefined ? "" : formatMessage(catalogue, language, getFindingMessage(worst, has)),
  };
}
