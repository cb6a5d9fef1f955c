// Compares successive assessments to decide when alerts fire and resolve.
import { createMessage } from "../../contract/i18n/message";
import type { AlertChannel } from "../../contract/model/alerts";
import { alertLevels } from "../../contract/model/choices";
import type { Assessment } from "../../contract/model/assessment";
import { isBeingInvestigated, maxCauseWaitMs } from "../../contract/logic/diagnoses";
import { isFindingSeenOnlyOnce, getFindingMessage, listRootCauseFindings } from "../../contract/logic/findings";
import type { Finding, AffectedResource } from "../../contract/model/health";
import type { Cluster } from "../../contract/model/inventory";
import { judgeService } from "../../contract/logic/service";
import { findSubjectHost } from "../../contract/logic/subjects";
import { type FindingEpisodes, flappingWindowMs } from "./flapping";
import { enqueueAlertEvent } from "./queue";
import { formatCauseAndRepair, type AlertTranslator } from "./text";
import { createAlertEvent, type ActiveAlert, type Alert, type AlertEvent, type AlertState } from "./state";

export interface PollResultForAlerting {
  readonly cluster: Cluster;
  readonly assessment: Assessment;
  readonly channels: readonly AlertChannel[];
  readonly isMuted: boolean;
  readonly isQuiet: boolean;
  /** The findings that keep coming and going. */
  readonly flapping: readonly FindingEpisodes[];
  /** The cluster whose outage explains this one's, unless it is muted. A channel that covers both gets only its alert. */
  readonly cause?: Cluster | undefined;
  readonly translator: AlertTranslator;
}

/**
 * How long a finding must last before it raises an alert, by severity. Critical findings wait only for their cause, because a
 * second poll has already confirmed them. The other delays let an election or a reconnect finish first.
 */
const confirmAfterMs = { critical: 0, degraded: 15_000, unknown: 30_000, watch: 60_000 } as const;
/** A member that is unreadable for longer than a quick reboot takes is as much of a problem as one that has stopped. */
const lostMemberAfterMs = 90_000;
const clearPollsToResolve = 2;
/** An episode of a flapping finding gets an alert of its own once it has lasted this long. */
const lastingEpisodeMs = 60_000;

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
  // Leave the alerts unchanged if the poll's result is already stale. Do the same if a critical finding has been seen
  // only once: it may be masking other findings, and the next poll will confirm or dismiss it.
  if (assessment.staleAfterMs <= 0 || assessment.findings.some(isFindingSeenOnlyOnce)) return state;
  const confirmed = listConfirmedAlerts(poll);
  const known = state.active.filter(
    ({ clusterId, remindedAt }) => clusterId === cluster.clusterId && remindedAt === undefined,
  );
  const events: (readonly [channel: string, event: AlertEvent])[] = [];
  const emit = (channels: readonly string[], alert: Alert, type: AlertEvent["type"]): void =>
    void events.push(
      ...channels.map((channel) => [channel, createAlertEvent(alert, type, assessment.takenAt)] as const),
    );
  const unreachableNodes = listUnreachableHosts(assessment);

  const lasting = known.flatMap((alert): readonly ActiveAlert[] => {
    if (confirmed.some(({ key }) => key === alert.key)) return [];
    const successor = confirmed.find(({ code, subject }) => code === alert.code && subject === alert.subject);
    // If a new alert (`successor`) reports the same problem at another severity, withdraw the old alert. Keep the old
    // alert if the new severity is "unknown", because the problem may be as bad as before.
    const isAccepted = assessment.accepted?.some(({ finding }) => isAbout(alert, finding)) === true;
    if (isAccepted || (successor !== undefined && successor.level !== "unknown")) {
      emit(alert.channels, alert, "withdrawn");
      return [];
    }
    const clearPolls = hasCleared(alert, assessment) ? alert.clearPolls + 1 : 0;
    if (clearPolls < clearPollsToResolve) return [{ ...alert, clearPolls }];
    emit(alert.channels, { ...alert, title: describeResolution(alert, poll) }, "resolved");
    return [];
  });

  const firing = confirmed.flatMap((found): readonly ActiveAlert[] => {
    const before = known.find(({ key }) => key === found.key);
    const due = poll.channels.filter(
      (channel) => isDue(channel, found, poll) && !before?.channels.includes(channel.name),
    );
    const added = due.map(({ name }) => name);
    emit(added, { ...found, incident: (before ?? found).incident }, "firing");
    const channels = [...(before?.channels ?? []), ...added];
    return channels.length === 0 ? [] : [{ ...(before ?? found), channels, unreachableNodes, clearPolls: 0 }];
  });

  const others = state.active.filter((alert) => !known.includes(alert));
  const active = [...others, ...lasting, ...firing].sort((one, other) => one.key.localeCompare(other.key));
  return events.reduce((next, [channel, event]) => enqueueAlertEvent(next, channel, event), { ...state, active });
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
  };
  for (const alert of active.filter(({ clusterId }) => !clusterIds.has(clusterId)))
    for (const channel of alert.channels)
      next = enqueueAlertEvent(next, channel, createAlertEvent(alert, "withdrawn", nowMs));
  return next;
}

/**
 * Returns true if the alert should be sent on this channel now. An alert held back by a mute or quiet hours is sent
 * afterwards if it is still firing.
 */
function isDue(
  channel: AlertChannel,
  { level, code }: Alert,
  { cluster, isMuted, isQuiet, cause }: PollResultForAlerting,
): boolean {
  if (isMuted || (isQuiet && !channel.ignoresQuietHours)) return false;
  if (code === "platform/DependencyDown" && cause !== undefined && isClusterInChannelScope(channel, cause))
    return false;
  return (
    isClusterInChannelScope(channel, cluster) && alertLevels.indexOf(level) <= alertLevels.indexOf(channel.minLevel)
  );
}

function listConfirmedAlerts({ cluster, assessment, translator, flapping }: PollResultForAlerting): readonly Alert[] {
  const roots = listRootCauseFindings(assessment.findings);
  // Normally only root causes raise alerts, and not the problems that follow from them. If no root cause is critical,
  // also alert on the critical consequences, or a channel that accepts only critical alerts would receive nothing.
  const hasCriticalRoot = roots.some(({ level }) => level === "critical");
  const critical = hasCriticalRoot ? [] : assessment.findings.filter(({ level }) => level === "critical");
  const lasting = [...critical, ...roots].filter((finding) => {
    const ageMs = assessment.takenAt - finding.firstSeenAt;
    if (ageMs < maxCauseWaitMs && !finding.isCorroborated && isBeingInvestigated(finding, assessment.findings))
      return false;
    const isFlapping = flapping.some(
      ({ finding: { code, subject } }) =>
        code === finding.code && formatAlertSubject(subject) === formatAlertSubject(finding.subject),
    );
    return isFlapping
      ? ageMs >= lastingEpisodeMs
      : finding.isCorroborated === true || ageMs >= confirmAfterMs[finding.level];
  });
  const lost = listLostMemberFindings(roots, assessment);
  const describe = (finding: Finding): Alert => {
    const subject = formatAlertSubject(finding.subject);
    // Alert at the critical level for an unconfirmed finding that may be critical. For example, if a primary's host
    // loses power, the failure cannot be confirmed and an unconfirmed finding is the only sign of it.
    const ownLevel = lost.includes(finding) ? "degraded" : finding.level;
    const level = finding.mayBeCritical === true ? "critical" : ownLevel;
    return {
      key: JSON.stringify([cluster.clusterId, finding.code, subject, level]),
      clusterId: cluster.clusterId,
      cluster: cluster.name,
      engine: cluster.engine,
      environment: cluster.environment ?? null,
      code: finding.code,
      subject,
      level,
      title: translator.format(getFindingMessage(finding, translator.has)),
      remedy: formatCauseAndRepair(finding, assessment.findings, translator),
      startedAt: finding.firstSeenAt,
      incident: String(assessment.takenAt),
    };
  };
  const repeating = flapping.map(({ finding, startTimes }): Alert => {
    // Moments in which a host could not be read do not add up to an outage.
    const alert = describe({ ...finding, mayBeCritical: finding.isCorroborated && finding.mayBeCritical });
    const lead = translator.format(
      createMessage("team/flapping", { count: startTimes.length, windowMs: flappingWindowMs }),
    );
    return { ...alert, key: `${alert.key} flapping`, code: `${alert.code}Flapping`, title: `${lead} ${alert.title}` };
  });
  const alerts = [...lasting.map(describe), ...repeating];
  return [...new Map(alerts.map((alert) => [alert.key, alert])).values()];
}

/** Selects one finding for each host whose servers have been unreadable for long. A suspected outage has its own alert. */
function listLostMemberFindings(roots: readonly Finding[], assessment: Assessment): readonly Finding[] {
  if (roots.some(({ mayBeCritical }) => mayBeCritical)) return [];
  const unread = assessment.members.filter(({ role }) => role.state === "missing").map(({ node }) => node);
  const hosts = new Set([...unread, ...listUnreachableHosts(assessment)]);
  return [...hosts].flatMap((host) => {
    // During a new attempt to connect, the host has no finding, and that of its server would become a second alert.
    if (assessment.nodes.some(({ node, reachability }) => node === host && reachability.state === "connecting"))
      return [];
    // A server times out before its host counts as unreachable, so the oldest finding tells for how long it has been lost.
    const own = assessment.findings.filter(
      ({ level, subject }) => level === "unknown" && findSubjectHost(subject, assessment) === host,
    );
    const isLost = own.some(({ firstSeenAt }) => assessment.takenAt - firstSeenAt >= lostMemberAfterMs);
    return isLost ? (roots.find((one) => own.includes(one)) ?? []) : [];
  });
}

function isAbout(alert: Alert, { code, subject }: Finding): boolean {
  return code === alert.code && formatAlertSubject(subject) === alert.subject;
}

/** An outage's title can name a lost host. If the cluster got over it without that host, the title would say it is back. */
function describeResolution(alert: ActiveAlert, { assessment, translator }: PollResultForAlerting): string {
  const stillLost = listUnreachableHosts(assessment).filter((node) => alert.unreachableNodes.includes(node));
  if (alert.subject !== "" || alert.level !== "critical" || stillLost.length === 0) return alert.title;
  const code = judgeService(assessment) === "all" ? "alerts/resolved.served" : "alerts/resolved.changed";
  return translator.format(createMessage(code, { nodes: stillLost.join(", ") }));
}

/**
 * Returns true if the problem behind an alert is confirmed to be gone. A finding that disappeared only because its
 * hosts became unreachable or entered maintenance does not count as gone.
 */
function hasCleared(alert: ActiveAlert, assessment: Assessment): boolean {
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

function formatAlertSubject(subject: AffectedResource): string {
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
