// Routes each poll's alerts to the channels, and queues what has fired or ended.
import { createMessage } from "../../../contract/i18n/message";
import type { AlertChannel } from "../../../contract/model/alerts";
import { alertLevels } from "../../../contract/model/choices";
import type { Cluster } from "../../../contract/model/inventory";
import { isServed, judgeService } from "../../../contract/logic/service";
import { isConclusive } from "../../monitor/problems/due";
import { listConfirmedAlerts, type AlertBasis } from "./confirm";
import { addHeldAlerts, describeMissedAlerts } from "./held";
import { enqueueAlertEvent, reviseQueuedRemedies } from "./queue";
import {
  createAlertEvent,
  type ActiveAlert,
  type Alert,
  type AlertEvent,
  type AlertState,
  type HeldAlert,
} from "./state";
import { hasCleared, isAbout, listUnreachableHosts, trackAlerts } from "./track";

export interface PollResultForAlerting extends AlertBasis {
  readonly channels: readonly AlertChannel[];
  readonly isMuted: boolean;
  readonly isQuiet: boolean;
  /** The cluster whose outage explains this one's, unless it is muted. A channel that covers both gets only its alert. */
  readonly cause?: Cluster | undefined;
}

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
  const route = (alert: Alert): readonly string[] =>
    poll.channels.filter((one) => !isSilenced(one, poll) && isRouted(alert, one, poll)).map(({ name }) => name);
  const { current, open, fired, ended } = trackAlerts(known, { assessment, due: listConfirmedAlerts(poll), route });

  const others = state.active.filter((alert) => !known.includes(alert));
  const active = [...others, ...open].sort((one, other) => one.key.localeCompare(other.key));
  let next = reviseQueuedRemedies({ ...state, active }, current);
  const enqueue = (channels: readonly string[], alert: Alert, type: AlertEvent["type"]): void => {
    for (const channel of channels)
      next = enqueueAlertEvent(next, channel, createAlertEvent(alert, type, assessment.takenAt));
  };
  for (const { alert, type } of ended) {
    const title = type === "resolved" ? describeResolution(alert, poll) : alert.title;
    enqueue(alert.channels, { ...alert, title }, type);
  }
  for (const { alert, channels } of fired) {
    // A channel that gets an alert later joins the incident that the others have.
    const { incident } = known.find(({ key }) => key === alert.key) ?? alert;
    enqueue(channels, { ...alert, incident }, "firing");
  }
  return poll.channels.reduce((before, channel) => updateHeldAlerts(before, channel, current, poll), next);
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
    const isSent = ({ key }: Alert): boolean =>
      state.active.some((one) => one.key === key && one.channels.includes(channel.name));
    const unsent = confirmed.filter((alert) => isRouted(alert, channel, poll) && !isSent(alert));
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

function isRouted({ level, code }: Alert, channel: AlertChannel, { cluster, cause }: PollResultForAlerting): boolean {
  if (code === "platform/DependencyDown" && cause !== undefined && isClusterInChannelScope(channel, cause))
    return false;
  return (
    isClusterInChannelScope(channel, cluster) && alertLevels.indexOf(level) <= alertLevels.indexOf(channel.minLevel)
  );
}

/** An outage's title can name a lost host. If the cluster got over it without that host, the title would say it is back. */
function describeResolution(alert: ActiveAlert, { assessment, translator }: PollResultForAlerting): string {
  const stillLost = listUnreachableHosts(assessment).filter((node) => alert.unreachableNodes.includes(node));
  if (alert.subject !== "" || alert.level !== "critical" || stillLost.length === 0) return alert.title;
  const code = isServed(judgeService(assessment)) ? "alerts/resolved.served" : "alerts/resolved.changed";
  return translator.format(createMessage(code, { nodes: stillLost.join(", ") }));
}
