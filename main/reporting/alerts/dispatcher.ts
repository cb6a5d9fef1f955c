import { isDeepStrictEqual } from "node:util";
import type {
  AlertChannel,
  AlertChannelStatus,
  ReportedRisks,
  ScheduledReport,
  ServiceReport,
} from "../../../contract/model/alerts";
import type { Cluster } from "../../../contract/model/inventory";
import { createMessage } from "../../../contract/i18n/message";
import { type FindingEpisodes, updateEpisodes } from "./flapping";
import { enqueueAlertEvent, recordDelivery, selectNextAlertBatch, type OthersCheck } from "./queue";
import { type Concern, getConcernKey, updateReminders } from "./reminders";
import { resolveSecrets, type SecretReaders } from "./secrets";
import { alertServices } from "./services/registry";
import type { DeliveryResult } from "./services/service";
import { createAlertEvent, getChannelQueue, updateChannelQueue, type AlertEvent, type AlertState } from "./state";
import { isClusterInChannelScope, pruneAlertState, updateAlertsFromPoll, type PollResultForAlerting } from "./channels";
import type { AlertTranslator } from "./text";
import { isHealthyLevel } from "../../monitor/poll/poll-cycle";

export interface AlertDispatcherDeps extends SecretReaders {
  readonly stored: { read(): AlertState; write(state: AlertState): Promise<void> };
  readChannels(): readonly AlertChannel[];
  readClusters(): readonly Cluster[];
  getAlertTranslator(): AlertTranslator;
  nowMs(): number;
  listConcerns(): readonly Concern[];
  isMuted(this: void, clusterId: string): boolean;
  /** A recovery stops and starts servers on purpose, which is not flapping. */
  isRecovering(clusterId: string): boolean;
  /** Heartbeats stop when polls do. */
  isPolling(): boolean;
  /** The name of this computer, shown in heartbeats and test messages. */
  readonly hostName: string;
  /**
   * Tries to make this process the only one that sends alerts for this data directory. Returns false if another
   * Evenkeel process already sends them.
   */
  claimSending(): boolean;
  /** Called when a channel starts failing, stops failing or drops alerts. */
  statusChanged(status: AlertChannelStatus): void;
  storeFailed(this: void, error: unknown): void;
}

export interface AlertDispatcher {
  notePoll(poll: Omit<PollResultForAlerting, "channels" | "translator" | "flapping">): void;
  /**
   * Queues a notification about an automatic recovery. Mutes, quiet hours and minimum levels do not suppress it,
   * because the cluster is being changed.
   */
  noteRecovery(
    cluster: Cluster,
    notice: { readonly code: string; readonly text: string; readonly hasFailed: boolean },
  ): void;
  /** Sends the messages that are due, and resolves when the receivers have responded. Call it about once a second. */
  tick(): Promise<void>;
  /** Sends a test message, or a report, without the queue. */
  sendTest(channel: AlertChannel, report?: ServiceReport): Promise<DeliveryResult>;
  readLastReportMs(channel: AlertChannel): number | null | "not-sending";
  readReportedRisks(channel: AlertChannel): readonly ReportedRisks[];
  /** Marks the period up to `dueMs` as reported, and queues its report in the same write. */
  queueReport(channel: AlertChannel, dueMs: number, scheduled: ScheduledReport | null): void;
  readStatus(channel: AlertChannel): AlertChannelStatus;
  /**
   * Resolves when the state has been written to disk. A message that is still in flight stays queued and is sent again
   * at the next start.
   */
  close(): Promise<void>;
}

/** Alertmanager asks its clients to repeat a resolution for this long. */
const repeatEndedForMs = 5 * 60_000;

export function createAlertDispatcher(deps: AlertDispatcherDeps): AlertDispatcher {
  /**
   * The active alerts and channel queues; null until this process becomes the one that sends alerts. This in-memory
   * copy takes precedence over the saved file, so that alerts are still sent when the disk is full.
   */
  let state: AlertState | null = null;
  let saving = Promise.resolve();
  let isClosed = false;
  const sending = new Set<string>();
  const episodes = new Map<string, readonly FindingEpisodes[]>();
  let concernTimes = new Map<string, number>();
  const endedByChannel = new Map<string, readonly AlertEvent[]>();
  const repeatedAt = new Map<string, number>();
  /** The time of each cluster's last poll, or 0 unless that found it healthy. */
  const healthyTimes = new Map<string, number>();
  const readState = (): AlertState => state ?? deps.stored.read();

  function updateState(update: (before: AlertState) => AlertState): void {
    const hasWork = deps.readChannels().length > 0 || readState().queues.length > 0;
    if (isClosed || !hasWork || !deps.claimSending()) return;
    const before = readState();
    const next = update(before);
    state = isDeepStrictEqual(before, next) ? before : next;
    if (state === before) return;
    // Write the alert state to disk, unless a newer state has replaced it while this write was queued.
    saving = saving.then(() => (state === next ? deps.stored.write(next) : undefined)).catch(deps.storeFailed);
  }

  function createSystemEvent(type: "heartbeat" | "test"): AlertEvent {
    const params = { host: deps.hostName, count: deps.readClusters().length };
    const title = deps.getAlertTranslator().format(createMessage(`alerts/${type}`, params));
    const nowMs = deps.nowMs();
    const blank = { clusterId: "", cluster: "", engine: "", environment: null, code: "", remedy: "" };
    return createAlertEvent(
      { ...blank, key: type, subject: deps.hostName, level: "watch", title, startedAt: nowMs },
      type,
      nowMs,
    );
  }

  function createReportEvent(report: ServiceReport): AlertEvent {
    return { ...createSystemEvent("test"), key: "report", title: report.title, report };
  }

  async function send(channel: AlertChannel, events: readonly AlertEvent[]): Promise<DeliveryResult> {
    const resolved = await resolveSecrets(channel, deps);
    if ("problem" in resolved) return { outcome: "failed", reason: resolved.problem };
    const active = readState().active.filter(({ channels }) => channels.includes(channel.name));
    const message = {
      channel,
      events,
      active,
      ...resolved,
      translator: deps.getAlertTranslator(),
      nowMs: deps.nowMs(),
    };
    return alertServices[channel.kind].send(message);
  }

  function readStatus(channel: AlertChannel): AlertChannelStatus {
    const { events, lastDeliveredAt, failure, dropped } = getChannelQueue(readState(), channel.name);
    return { channel, queuedCount: events.length, lastDeliveredAt, failure, dropped };
  }

  /**
   * Returns the still-firing alerts to resend, for services such as Alertmanager that expire an alert unless it is
   * repeated. Returns none until the repeat interval has elapsed.
   */
  function listRepeats(channel: AlertChannel, nowMs: number): readonly AlertEvent[] {
    const { repeatEveryMs = Infinity } = alertServices[channel.kind];
    const isDue = Math.abs(nowMs - (repeatedAt.get(channel.name) ?? 0)) >= repeatEveryMs;
    if (!isDue || getChannelQueue(readState(), channel.name).events.length > 0) return [];
    repeatedAt.set(channel.name, nowMs);
    const active = readState().active.filter(({ channels }) => channels.includes(channel.name));
    return [...listRecentlyEnded(channel), ...active.map((alert) => createAlertEvent(alert, "firing", nowMs))];
  }

  function listRecentlyEnded({ name }: AlertChannel): readonly AlertEvent[] {
    return (endedByChannel.get(name) ?? []).filter(({ at }) => deps.nowMs() - at < repeatEndedForMs);
  }

  function remind(before: AlertState): AlertState {
    const nowMs = deps.nowMs();
    const concerns = deps
      .listConcerns()
      .map((one) => ({ ...one, sinceMs: concernTimes.get(getConcernKey(one)) ?? nowMs }));
    concernTimes = new Map(concerns.map((one) => [getConcernKey(one), one.sinceMs]));
    return updateReminders(before, {
      concerns,
      nowMs,
      clusters: deps.readClusters(),
      channels: deps.readChannels(),
      isMuted: deps.isMuted,
      translator: deps.getAlertTranslator(),
    });
  }

  const areOthersHealthy: OthersCheck = ({ clusterId, startedAt }) =>
    deps
      .readClusters()
      .every((one) => one.clusterId === clusterId || (healthyTimes.get(one.clusterId) ?? 0) > startedAt);

  async function sendNextBatch(channel: AlertChannel): Promise<void> {
    const service = alertServices[channel.kind];
    const queue = getChannelQueue(readState(), channel.name);
    const batch = selectNextAlertBatch(queue, service, deps.nowMs(), areOthersHealthy);
    const events = batch.length > 0 ? batch : listRepeats(channel, deps.nowMs());
    if (events.length === 0) return;
    const before = readStatus(channel);
    const delivery = await send(channel, events);
    endedByChannel.set(channel.name, [
      ...listRecentlyEnded(channel),
      ...batch.filter(({ type }) => type === "resolved" || type === "withdrawn"),
    ]);
    updateState((now) =>
      updateChannelQueue(now, channel.name, (own) => recordDelivery(own, batch, delivery, service, deps.nowMs())),
    );
    const after = readStatus(channel);
    if (!isDeepStrictEqual([before.failure?.reason, before.dropped], [after.failure?.reason, after.dropped]))
      deps.statusChanged(after);
  }

  function addHeartbeat(before: AlertState, { name, heartbeatMinutes }: AlertChannel): AlertState {
    const { lastHeartbeatAt, events } = getChannelQueue(before, name);
    const isDue = heartbeatMinutes > 0 && Math.abs(deps.nowMs() - (lastHeartbeatAt ?? 0)) >= heartbeatMinutes * 60_000;
    if (!isDue || events.some(({ type }) => type === "heartbeat") || !deps.isPolling()) return before;
    const queued = enqueueAlertEvent(before, name, createSystemEvent("heartbeat"));
    return updateChannelQueue(queued, name, (queue) => ({ ...queue, lastHeartbeatAt: deps.nowMs() }));
  }

  return {
    notePoll: (poll) => {
      const { clusterId } = poll.cluster;
      healthyTimes.set(clusterId, isHealthyLevel(poll.assessment.level) ? poll.assessment.takenAt : 0);
      if (!deps.isRecovering(clusterId))
        episodes.set(clusterId, updateEpisodes(episodes.get(clusterId) ?? [], poll.assessment));
      const flapping = (episodes.get(clusterId) ?? []).filter(({ isFlapping }) => isFlapping);
      updateState((before) =>
        updateAlertsFromPoll(before, {
          ...poll,
          flapping,
          channels: deps.readChannels(),
          translator: deps.getAlertTranslator(),
        }),
      );
    },
    noteRecovery: (cluster, { code, text, hasFailed }) => {
      const { clusterId, name, engine, environment = null } = cluster;
      const about = { clusterId, cluster: name, engine, environment, code, subject: "", title: text, remedy: "" };
      const level = hasFailed ? "critical" : "watch";
      const event = createAlertEvent(
        { ...about, key: `${clusterId} ${code}`, level, startedAt: deps.nowMs() },
        "recovery",
        deps.nowMs(),
      );
      const channels = deps.readChannels().filter((channel) => isClusterInChannelScope(channel, cluster));
      updateState((before) => channels.reduce((next, channel) => enqueueAlertEvent(next, channel.name, event), before));
    },
    tick: async () => {
      const channels = deps.readChannels();
      updateState((before) => {
        const clusterIds = new Set(["", ...deps.readClusters().map(({ clusterId }) => clusterId)]);
        const current = pruneAlertState(before, clusterIds, new Set(channels.map(({ name }) => name)), deps.nowMs());
        return channels.reduce(addHeartbeat, remind(current));
      });
      if (state === null) return;
      // Channels are processed independently, so a receiver that hangs delays only its own channel.
      const idle = channels.filter(({ name }) => !sending.has(name));
      for (const { name } of idle) sending.add(name);
      await Promise.all(idle.map((channel) => sendNextBatch(channel).finally(() => sending.delete(channel.name))));
    },
    sendTest: (channel, report) =>
      send(channel, [report === undefined ? createSystemEvent("test") : createReportEvent(report)]),
    readLastReportMs: ({ name }) =>
      state === null ? "not-sending" : (getChannelQueue(state, name).lastReportAt ?? null),
    readReportedRisks: ({ name }) => getChannelQueue(readState(), name).reportedRisks ?? [],
    queueReport: ({ name }, lastReportAt, scheduled) =>
      updateState((before) => {
        if (getChannelQueue(before, name).lastReportAt === lastReportAt) return before;
        if (scheduled === null) return updateChannelQueue(before, name, (queue) => ({ ...queue, lastReportAt }));
        const queued = enqueueAlertEvent(before, name, createReportEvent(scheduled.report));
        return updateChannelQueue(queued, name, (queue) => ({
          ...queue,
          lastReportAt,
          reportedRisks: scheduled.risks,
        }));
      }),
    readStatus,
    close: () => {
      isClosed = true;
      return saving;
    },
  };
}
