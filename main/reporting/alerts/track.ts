// The one state machine of alerts: when one fires, lasts and ends. The channels and the desktop's notifications both use it.
import { crashedCode, dataLostCode, mayBeOutage } from "../../../contract/logic/findings";
import { hasFindingTrait, hasTrait } from "../../../contract/logic/traits";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import { outlastMs } from "../../monitor/problems/aftermath";
import { eventSpanMs } from "../../monitor/problems/events/record";
import { formatAlertSubject } from "./confirm";
import { missedAlertsCode } from "./held";
import type { ActiveAlert, AlertIdentity } from "./state";

export type Tracked<A> = A & Pick<ActiveAlert, "channels" | "unreachableNodes" | "clearPolls">;

export interface AlertPoll<A> {
  readonly assessment: Assessment;
  /** The alerts of the problems that are due. */
  readonly due: readonly A[];
  /** Lists the channels that may get this alert now. */
  readonly route: (alert: A) => readonly string[];
}

export interface AlertChanges<A> {
  /** The due alerts, without those that an open page stands for. */
  readonly current: readonly A[];
  readonly open: readonly Tracked<A>[];
  /** Each has the channels that have not had it yet. */
  readonly fired: readonly { readonly alert: A; readonly channels: readonly string[] }[];
  readonly ended: readonly { readonly alert: Tracked<A>; readonly type: Ending }[];
}

type Ending = "resolved" | "withdrawn";

/** One is not enough, because a partly recovered cluster can switch back and forth between states. */
const clearPollsToResolve = 2;

/** Advances the open alerts of one cluster by one conclusive poll. An alert is open once some channel has had it. */
export function trackAlerts<A extends AlertIdentity>(
  known: readonly Tracked<A>[],
  { assessment, due, route }: AlertPoll<A>,
): AlertChanges<A> {
  const sequels = listOutageSequels(known, assessment);
  const current = due.filter((alert) => !sequels.some((one) => isAbout(alert, one)));
  const open: Tracked<A>[] = [];
  const fired: AlertChanges<A>["fired"][number][] = [];
  const ended: AlertChanges<A>["ended"][number][] = [];

  for (const alert of known.filter(({ key }) => current.every((one) => one.key !== key))) {
    const isContinued = sequels.length > 0 && isOutagePage(alert, assessment);
    const clearPolls = !isContinued && isGone(alert, assessment) ? alert.clearPolls + 1 : 0;
    if (isWithdrawn(alert, current, assessment)) ended.push({ alert, type: "withdrawn" });
    else if (clearPolls >= clearPollsToResolve) ended.push({ alert, type: "resolved" });
    else open.push({ ...alert, clearPolls });
  }

  const unreachableNodes = listUnreachableHosts(assessment);
  for (const alert of current) {
    const before = known.find(({ key }) => key === alert.key);
    const sent = before?.channels ?? [];
    const added = route(alert).filter((channel) => !sent.includes(channel));
    const channels = [...sent, ...added];
    if (added.length > 0) fired.push({ alert, channels: added });
    if (channels.length > 0) open.push({ ...(before ?? alert), channels, unreachableNodes, clearPolls: 0 });
  }
  return { current, open, fired, ended };
}

/** A summary of missed alerts has no finding, and stays open until it has passed. */
function isGone(alert: Tracked<AlertIdentity>, assessment: Assessment): boolean {
  return alert.code !== missedAlertsCode && hasCleared(alert, assessment);
}

/**
 * An alert ends unresolved if its finding is accepted, its event has passed, or another alert reports the same problem at
 * another level. The level `unknown` replaces none, because the problem may be as bad as before.
 */
function isWithdrawn(alert: AlertIdentity, current: readonly AlertIdentity[], assessment: Assessment): boolean {
  if (assessment.accepted?.some(({ finding }) => isAbout(alert, finding)) === true) return true;
  if (hasPassed(alert, assessment)) return true;
  const successor = current.find(({ code, subject }) => code === alert.code && subject === alert.subject);
  return successor !== undefined && successor.level !== "unknown";
}

export function isAbout(alert: Pick<AlertIdentity, "code" | "subject">, { code, subject }: Finding): boolean {
  return code === alert.code && formatAlertSubject(subject) === alert.subject;
}

/** What has happened cannot be resolved. Its alert ends when the event is no longer shown. */
function hasPassed(alert: AlertIdentity, { findings, events = [], takenAt }: Assessment): boolean {
  if (alert.code === missedAlertsCode) return takenAt - alert.startedAt >= eventSpanMs;
  const isEvent = alert.code === crashedCode || alert.code === dataLostCode;
  return isEvent && ![...findings, ...events].some((one) => isAbout(alert, one));
}

function isOutagePage({ level, code, subject }: AlertIdentity, { traits }: Assessment): boolean {
  return level === "critical" && subject === "" && hasTrait(traits, code, "interruption");
}

/**
 * An open page stands for a new form of its outage for a short time, because a cluster recovers in stages: Kafka has its
 * quorum back before its partitions accept writes.
 */
function listOutageSequels(open: readonly AlertIdentity[], assessment: Assessment): readonly Finding[] {
  const { findings, takenAt } = assessment;
  const hasEnded = (alert: AlertIdentity): boolean => !findings.some((one) => isAbout(alert, one));
  if (!open.some((alert) => isOutagePage(alert, assessment) && hasEnded(alert))) return [];
  return findings
    .filter((one) => mayBeOutage(one) && hasFindingTrait(one, "interruption") && one.expected === undefined)
    .filter((one) => takenAt - one.firstSeenAt < outlastMs.outage && !open.some((alert) => isAbout(alert, one)));
}

/**
 * Returns true if the problem behind an alert is confirmed to be gone. A finding that disappeared only because its
 * hosts became unreachable or entered maintenance does not count as gone.
 */
export function hasCleared(
  alert: Omit<Tracked<AlertIdentity>, "channels" | "clearPolls">,
  assessment: Assessment,
): boolean {
  const isSame = (finding: Finding): boolean => isAbout(alert, finding);
  if (assessment.findings.some(isSame) || assessment.setAside.some(isSame)) return false;
  const unreachable = listUnreachableHosts(assessment);
  if (unreachable.length === assessment.nodes.length) return false;
  const member = assessment.members.find(
    (one) => one.member === alert.subject || alert.subject.startsWith(`${one.member}/`),
  );
  if (member !== undefined) return !unreachable.includes(member.node) && member.role.state !== "missing";
  if (assessment.nodes.some(({ node }) => node === alert.subject)) return !unreachable.includes(alert.subject);
  if (assessment.members.length > 0 && assessment.members.every(({ role }) => role.state === "missing")) return false;
  return unreachable.every((node) => alert.unreachableNodes.includes(node));
}

export function listUnreachableHosts({ nodes }: Assessment): string[] {
  return nodes.filter(({ reachability }) => reachability.state !== "reachable").map(({ node }) => node);
}
