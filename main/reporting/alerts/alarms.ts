// The desktop's notifications. They follow the same alerts as a channel does, and sum them up for each cluster.
import type { Assessment } from "../../../contract/model/assessment";
import type { EventPayload } from "../../../contract/ipc/channels";
import {
  findSuspectedOutageFinding,
  getFindingMessage,
  listRootCauseFindings,
  mayBeOutage,
} from "../../../contract/logic/findings";
import { findCausingClusterId } from "../../../contract/logic/platform";
import type { Finding } from "../../../contract/model/health";
import type { Preferences } from "../../../contract/model/preferences";
import { formatMessage, getMessageTemplate } from "../../../contract/i18n/format-message";
import { createMessage, type Catalogue } from "../../../contract/i18n/message";
import { isConclusive, listDueProblems, type DueProblem } from "../../monitor/problems/due";
import { identifyAlert } from "./confirm";
import type { AlertIdentity } from "./state";
import { trackAlerts, type AlertChanges, type Tracked } from "./track";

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

interface DesktopAlert extends AlertIdentity {
  readonly headline: Finding;
  readonly isPage: boolean;
}

interface ClusterAlerts {
  readonly open: readonly Tracked<DesktopAlert>[];
  /** The first poll that showed no outage any more. Null while one is shown or suspected. */
  readonly goneAtMs: number | null;
}

const noAlerts: ClusterAlerts = { open: [], goneAtMs: null };
/** A notification does not stay open as a channel's alert does. So an outage that returns after this long gets another. */
const newOutageAfterMs = 60_000;

/**
 * Creates a function that returns the notification for each assessment, if one is due. Quiet hours and a mute hold it back,
 * and it follows if the problem outlasts them.
 */
export function createClusterAlarmEvaluator(
  isQuiet: () => boolean,
  isMuted: (clusterId: string) => boolean,
): (assessment: Assessment) => Alarm | null {
  const clusters = new Map<string, ClusterAlerts>();
  return (assessment) => {
    const { clusterId, findings, takenAt } = assessment;
    if (!isConclusive(assessment)) return null;
    if (isMuted(clusterId)) {
      clusters.delete(clusterId);
      return null;
    }
    const last = clusters.get(clusterId) ?? noAlerts;
    const due = listDueProblems(assessment).map((problem) => toDesktopAlert(problem, assessment, isMuted));
    const hasReturned = due.some(({ isPage }) => isPage) && takenAt - (last.goneAtMs ?? takenAt) > newOutageAfterMs;
    const known = hasReturned ? [] : last.open;
    const route = ({ isPage }: DesktopAlert): readonly string[] => (isPage && !isQuiet() ? ["desktop"] : []);
    const changes = trackAlerts(known, { assessment, due, route });

    // The end is announced for the whole cluster, so it waits for a critical problem that has no page yet.
    if (changes.open.length === 0 && assessment.level === "critical") return null;
    const isShown = findings.some(mayBeOutage) || due.some(({ isPage }) => isPage);
    clusters.set(clusterId, { open: changes.open, goneAtMs: isShown ? null : (last.goneAtMs ?? takenAt) });
    return isQuiet() ? null : summarizeChanges(known, changes, assessment);
  };
}

/**
 * The desktop leaves out two pages: the outage of a cluster whose dependency has its own, and a suspicion that only this
 * computer's connection supports, since a laptop often loses that. Other suspicions keep the level `unknown`, so that their
 * confirmation is a new alert.
 */
function toDesktopAlert(
  { root, headline, alertLevel }: DueProblem,
  assessment: Assessment,
  isMuted: (clusterId: string) => boolean,
): DesktopAlert {
  const causeId = findCausingClusterId(root);
  const hasOtherPage = causeId !== undefined && !isMuted(causeId);
  const isBelieved = headline.level === "critical" || findSuspectedOutageFinding(assessment.findings) !== undefined;
  const isPage = alertLevel === "critical" && isBelieved && !hasOtherPage;
  return { ...identifyAlert(headline, headline.level, assessment), headline, isPage };
}

/**
 * 1. Each new kind of critical finding is announced, such as two primaries after a failover.
 * 2. A suspicion is announced only if nothing else has been.
 * 3. The end is announced when the last alert has ended.
 */
function summarizeChanges(
  known: readonly DesktopAlert[],
  { open, fired }: AlertChanges<DesktopAlert>,
  assessment: Assessment,
): Alarm | null {
  const listCritical = (alerts: readonly DesktopAlert[]): readonly string[] =>
    alerts.filter(({ level }) => level === "critical").map(({ headline }) => headline.code);
  const knownCodes = listCritical(known);
  const newCodes = listCritical(fired.map(({ alert }) => alert)).filter((code) => !knownCodes.includes(code));
  if (newCodes.length > 0) return { kind: "critical", assessment, newCodes };
  if (known.length === 0) return fired.length > 0 ? { kind: "feared", assessment, newCodes } : null;
  if (open.length > 0) return null;
  return { kind: knownCodes.length > 0 ? "critical-over" : "feared-over", assessment, newCodes };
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
