// Compares successive assessments to decide when alerts fire and resolve.
import { createMessage } from "../../../contract/i18n/message";
import type { AlertChannel } from "../../../contract/model/alerts";
import { alertLevels } from "../../../contract/model/choices";
import type { Assessment } from "../../../contract/model/assessment";
import { crashedCode, dataLostCode, mayBeOutage } from "../../../contract/logic/findings";
import type { Finding } from "../../../contract/model/health";
import type { Cluster } from "../../../contract/model/inventory";
import { hasFindingTrait, hasTrait } from "../../../contract/logic/traits";
import { isServed, judgeService } from "../../../contract/logic/service";
import { outlastMs } from "../../monitor/problems/aftermath";
import { isConclusive } from "../../monitor/problems/due";
import { eventSpanMs } from "../../monitor/problems/events/record";
import { formatAlertSubject, listConfirmedAlerts, type AlertBasis } from "./confirm";
import { addHeldAlerts, describeMissedAlerts, missedAlertsCode } from "./held";
import { enqueueAlertEvent, reviseQueuedRemedies } from "./queue";
import {
  createAlertEvent,
  type ActiveAlert,
  type Alert,
  type AlertEvent,
  type AlertState,
  type HeldAlert,
} from "./state";

export interface PollResultForAlerting extends AlertBasis {
  readonly channels: readonly AlertChannel[];
  readonly isMuted: boolean;
  readonly isQuiet: boolean;
  /** The cluster whose outage explains this one's, unless it is muted. A channel that covers both gets only its alert. */
  readonly cause?: Cluster | undefined;
}

const clearPollsToResolve = 2;

export function isClusterInChannelScope(
  { clusterIds, environments }: AlertChannel,
  { clusterId, environment }: Cluster,
): boolean {
  if (clusterIds.length > 0 && !clusterIds.includes(clusterId)) return false;
  return environments.length === 0 || (environment !== undefined && environments.includes(environment));
}

/** Returns the alert state updated with one poll of a cluster. */
export function updateAlertsFromPoll(state: AlertState, poll: PollResultForAlerting): AlertState {
  const { cluster, assessment } = poll;
  if (!isConclusive(assessment)) return state;
  const known = state.active.filter(
    ({ clusterId, remindedAt }) => clusterId === cluster.clusterId && remindedAt === undefined,
  );
  const sequels = listOutageSequels(known, assessment);
  const confirmed = listConfirmedAlerts(poll).filter((alert) => !sequels.some((one) => isAbout(alert, one)));
  const events: (readonly [channel: string, event: AlertEvent])[] = [];
  const emit = (channels: readonly string[], alert: Alert, type: AlertEvent["type"]): void =>
    void events.push(
      ...channels.map((channel) => [channel, createAlertEvent(alert, type, assessment.takenAt)] as const),
    );
  const unreachableNodes = listUnreachableHosts(assessment);

  const lasting = known.flatMap((alert): readonly ActiveAlert[] => {
    if (confirmed.some(({ key }) => key === alert.key)) return [];
    if (alert.code === missedAlertsCode && !hasPassed(alert, assessment)) return [alert];
    const successor = confirmed.find(({ code, subject }) => code === alert.code && subject === alert.subject);
    // If a new alert (`successor`) reports the same problem at another severity, withdraw the old alert. Keep the old
    // alert if the new severity is "unknown", because the problem may be as bad as before.
    const isAccepted = assessment.accepted?.some(({ finding }) => isAbout(alert, finding)) === true;
    if (isAccepted || hasPassed(alert, assessment) || (successor !== undefined && successor.level !== "unknown")) {
      emit(alert.channels, alert, "withdrawn");
      return [];
    }
    const isContinued = sequels.length > 0 && isOutagePage(alert, assessment);
    const clearPolls = !isContinued && hasCleared(alert, assessment) ? alert.clearPolls + 1 : 0;
    if (clearPolls < clearPollsToResolve) return [{ ...alert, clearPolls }];
    emit(alert.channels, { ...alert, title: describeResolution(alert, poll) }, "resolved");
    return [];
  });

  const firing = confirmed.flatMap((found): readonly ActiveAlert[] => {
    const before = known.find(({ key }) => key === found.key);
    const added = poll.channels
      .filter((channel) => !isSilenced(channel, poll) && isUnsent(found, channel, known, poll))
      .map(({ name }) => name);
    emit(added, { ...found, incident: (before ?? found).incident }, "firing");
    const channels = [...(before?.channels ?? []), ...added];
    return channels.length === 0 ? [] : [{ ...(before ?? found), channels, unreachableNodes, clearPolls: 0 }];
  });

  const others = state.active.filter((alert) => !known.includes(alert));
  const active = [...others, ...lasting, ...firing].sort((one, other) => one.key.localeCompare(other.key));
  const revised = reviseQueuedRemedies({ ...state, active }, confirmed);
  const queued = events.reduce((next, [channel, event]) => enqueueAlertEvent(next, channel, event), revised);
  return poll.channels.reduce((next, channel) => updateHeldAlerts(next, channel, confirmed, poll), queued);
}

/** While a channel is silenced, its alerts are collected. Afterwards it gets one summary of those that have ended. */
function updateHeldAlerts(
  state: AlertState,
  channel: AlertChannel,
  confirmed: readonly Alert[],
  poll: PollResultForAlerting,
): AlertState {
  const { held = [] } = state;
  const { assessment } = poll;
  const isOwn = (one: HeldAlert): boolean => one.clusterId === poll.cluster.clusterId && one.channel === channel.name;
  const [own, others] = [held.filter(isOwn), held.filter((one) => !isOwn(one))];
  if (isSilenced(channel, poll)) {
    const unsent = confirmed.filter((alert) => isUnsent(alert, channel, state.active, poll));
    const all = addHeldAlerts(own, unsent, {
      channel: channel.name,
      unreachableNodes: listUnreachableHosts(assessment),
    });
    const isChanged = all.some((one) => !own.includes(one));
    return isChanged ? { ...state, held: [...others, ...all] } : state;
  }
  if (own.length === 0) return state;

  // What still lasts is sent now, alone or as a part of another problem. What cannot be read may have ended or not.
  const isCurrent = (one: HeldAlert): boolean =>
    confirmed.some(({ key }) => key === one.key) || assessment.findings.some((finding) => isAbout(one, finding));
  const gone = own.filter((one) => !isCurrent(one));
  const missed = gone.filter((one) => hasCleared(one, assessment));
  const remaining = [...others, ...gone.filter((one) => !missed.includes(one))];
  if (missed.length === 0) return { ...state, held: remaining };
  const summary = describeMissedAlerts(missed, poll);
  const active = [...state.active, { ...summary, channels: [channel.name], unreachableNodes: [], clearPolls: 0 }];
  const event = createAlertEvent(summary, "firing", assessment.takenAt);
  return enqueueAlertEvent({ ...state, active, held: remaining }, channel.name, event);
}

/** Withdraws the alerts of removed clusters, and discards the state of removed channels. */
export function pruneAlertState(
  state: AlertState,
  clusterIds: ReadonlySet<string>,
  channels: ReadonlySet<string>,
  nowMs: number,
): AlertState {
  const active = state.active
    .map((alert) => ({ ...alert, channels: alert.channels.filter((name) => channels.has(name)) }))
    .filter((alert) => alert.channels.length > 0);
  let next: AlertState = {
    active: active.filter(({ clusterId }) => clusterIds.has(clusterId)),
    queues: state.queues.filter(({ channel }) => channels.has(channel)),
    ...(state.held && { held: state.held.filter((one) => clusterIds.has(one.clusterId) && channels.has(one.channel)) }),
  };
  for (const alert of active.filter(({ clusterId }) => !clusterIds.has(clusterId)))
    for (const channel of alert.channels)
      next = enqueueAlertEvent(next, channel, createAlertEvent(alert, "withdrawn", nowMs));
  return next;
}

function isSilenced(channel: AlertChannel, { isMuted, isQuiet }: PollResultForAlerting): boolean {
  return isMuted || (isQuiet && !channel.ignoresQuietHours);
}

/** Returns true if the alert is routed to the channel, and has not been queued there yet. */
function isUnsent(
  { key, level, code }: Alert,
  channel: AlertChannel,
  active: readonly ActiveAlert[],
  { cluster, cause }: PollResultForAlerting,
): boolean {
  if (active.some((one) => one.key === key && one.channels.includes(channel.name))) return false;
  if (code === "platform/DependencyDown" && cause !== undefined && isClusterInChannelScope(channel, cause))
    return false;
  return (
    isClusterInChannelScope(channel, cluster) && alertLevels.indexOf(level) <= alertLevels.indexOf(channel.minLevel)
  );
}

function isAbout(alert: Pick<Alert, "code" | "subject">, { code, subject }: Finding): boolean {
  return code === alert.code && formatAlertSubject(subject) === alert.subject;
}

/** What has happened cannot be resolved. Its alert ends when the event is no longer shown. */
function hasPassed(alert: Alert, { findings, events = [], takenAt }: Assessment): boolean {
  if (alert.code === missedAlertsCode) return takenAt - alert.startedAt >= eventSpanMs;
  const isEvent = alert.code === crashedCode || alert.code === dataLostCode;
  return isEvent && ![...findings, ...events].some((one) => isAbout(alert, one));
}

function isOutagePage({ level, code, subject }: Alert, { traits }: Assessment): boolean {
  return level === "critical" && subject === "" && hasTrait(traits, code, "interruption");
}

/**
 * An open page stands for a new form of its outage for a short time, because a cluster recovers in stages: Kafka has its
 * quorum back before its partitions accept writes.
 */
function listOutageSequels(open: readonly Alert[], assessment: Assessment): readonly Finding[] {
  const { findings, takenAt } = assessment;
  const hasEnded = (alert: Alert): boolean => !findings.some((one) => isAbout(alert, one));
  if (!open.some((alert) => isOutagePage(alert, assessment) && hasEnded(alert))) return [];
  return findings
    .filter((one) => mayBeOutage(one) && hasFindingTrait(one, "interruption") && one.expected === undefined)
    .filter((one) => takenAt - one.firstSeenAt < outlastMs.outage && !open.some((alert) => isAbout(alert, one)));
}

/** An outage's title can name a lost host. If the cluster got over it without that host, the title would say it is back. */
function describeResolution(alert: ActiveAlert, { assessment, translator }: PollResultForAlerting): string {
  const stillLost = listUnreachableHosts(assessment).filter((node) => alert.unreachableNodes.includes(node));
  if (alert.subject !== "" || alert.level !== "critical" || stillLost.length === 0) return alert.title;
  const code = isServed(judgeService(assessment)) ? "alerts/resolved.served" : "alerts/resolved.changed";
  return translator.format(createMessage(code, { nodes: stillLost.join(", ") }));
}

/**
 * Returns true if the problem behind an alert is confirmed to be gone. A finding that disappeared only because its
 * hosts became unreachable or entered maintenance does not count as gone.
 */
function hasCleared(alert: ActiveAlert | HeldAlert, assessment: Assessment): boolean {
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

function listUnreachableHosts({ nodes }: Assessment): string[] {
  return nodes.filter(({ reachability }) => reachability.state !== "reachable").map(({ node }) => node);
}
