// Decides what each channel sends next, and updates the channel's queue after each delivery attempt.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { DeliveryResult, AlertService } from "./services/service";
import { updateChannelQueue, type Alert, type AlertEvent, type AlertState, type ChannelQueue } from "./state";

/**
 * Alerts raised within this many milliseconds are sent as one message. A single host failure can raise alerts in
 * several clusters within about one poll interval.
 */
const mergeWindowMs = 6_000;
const firstRetryMs = 5_000;
const maxRetryMs = 5 * 60_000;
/** The longest retry delay that a service may request. */
const maxWaitMs = 15 * 60_000;
const maxAgeMs = 24 * 3_600_000;
const maxQueuedEvents = 2_000;
const maxDroppedRecords = 20;

export function enqueueAlertEvent(state: AlertState, channel: string, event: AlertEvent): AlertState {
  return updateChannelQueue(state, channel, (queue) => {
    const hasCapacity = queue.events.length < maxQueuedEvents;
    const trimmedQueue = hasCapacity
      ? queue
      : dropOldestEvents(queue, maxQueuedEvents / 10, createMessage("alerts/queue-full"), event.at);
    return { ...trimmedQueue, events: [...trimmedQueue.events, event] };
  });
}

/** A cause that is found while its alert waits for the next message is sent with it. A message that is retried stays the same. */
export function reviseQueuedRemedies(state: AlertState, current: readonly Alert[]): AlertState {
  const remedies = new Map(current.map(({ key, remedy }) => [key, remedy]));
  const revise = (event: AlertEvent): AlertEvent =>
    event.type === "firing" ? { ...event, remedy: remedies.get(event.key) ?? event.remedy } : event;
  const queues = state.queues.map((queue) =>
    queue.failedAttempts > 0 ? queue : { ...queue, events: queue.events.map(revise) },
  );
  const waitingKeys = new Set(
    queues.filter(({ failedAttempts }) => failedAttempts === 0).flatMap(({ events }) => events.map(({ key }) => key)),
  );
  // Alertmanager gets its repeats from the active alerts.
  const active = state.active.map((alert) =>
    waitingKeys.has(alert.key) ? { ...alert, remedy: remedies.get(alert.key) ?? alert.remedy } : alert,
  );
  return { ...state, active, queues };
}

/** Returns true if every other cluster has been found healthy since the event's problem began. */
export type OthersCheck = (event: AlertEvent) => boolean;

/** An outage that took long to confirm need not wait for other alerts, if no other cluster is affected. */
function standsAlone(event: AlertEvent, areOthersHealthy: OthersCheck): boolean {
  const { type, level, at, startedAt } = event;
  return type === "firing" && level === "critical" && at - startedAt >= mergeWindowMs && areOthersHealthy(event);
}

/** Returns the events for the next message, or an empty list if no message is due yet. */
export function selectNextAlertBatch(
  queue: ChannelQueue,
  service: AlertService,
  nowMs: number,
  areOthersHealthy: OthersCheck,
): readonly AlertEvent[] {
  // Events that wait for a deferred recipient must not hold up new ones.
  const fresh = queue.events.filter(({ recipients }) => recipients === undefined);
  const [first] = queue.events;
  // Returns true if a delay that ends at `untilMs` is still running. A delay of more than `maxWaitMs` counts as over,
  // because it can only result from the clock being set back.
  const isWaiting = (untilMs: number): boolean => nowMs < untilMs && untilMs - nowMs <= maxWaitMs;
  if (first?.recipients !== undefined && fresh.length > 0) return fresh.slice(0, service.countBatch(fresh));
  if (first === undefined || isWaiting(queue.notBefore)) return [];
  if (first.recipients !== undefined)
    return queue.events.filter(({ recipients }) => recipients?.join() === first.recipients?.join());
  // A report is a message of its own.
  const reportAt = queue.events.findIndex(({ report }) => report !== undefined);
  if (reportAt === 0) return [first];
  if (reportAt > 0)
    return selectNextAlertBatch(
      { ...queue, events: queue.events.slice(0, reportAt) },
      service,
      nowMs,
      areOthersHealthy,
    );
  if (queue.retriedCount > 0) return queue.events.slice(0, queue.retriedCount);
  // Send a notification about an automatic recovery at once, without waiting to batch it with other alerts, so that the
  // operator has time to cancel the recovery.
  const isUrgent = queue.events.some(({ type, code }) => type === "recovery" || code === "team/Countdown");
  if (!isUrgent && isWaiting(first.at + mergeWindowMs) && !standsAlone(first, areOthersHealthy)) return [];
  return queue.events.slice(0, service.countBatch(queue.events));
}

export function recordDelivery(
  queue: ChannelQueue,
  batch: readonly AlertEvent[],
  delivery: DeliveryResult,
  { minIntervalMs }: AlertService,
  nowMs: number,
): ChannelQueue {
  // Count how many of the events just sent are still in the queue. Some may have been dropped because the queue
  // overflowed during the delivery.
  const isSent = (event: AlertEvent): boolean => batch.some(({ id }) => id === event.id);
  const [sent, rest] = [queue.events.filter(isSent), queue.events.filter((event) => !isSent(event))];
  const count = sent.length;
  const throttledQueue = { ...queue, events: [...sent, ...rest], notBefore: nowMs + minIntervalMs };
  if (delivery.outcome === "delivered") {
    const failure = delivery.warning === undefined ? null : { at: nowMs, reason: delivery.warning };
    return { ...throttledQueue, events: rest, retriedCount: 0, failedAttempts: 0, failure, lastDeliveredAt: nowMs };
  }
  const failure = { at: nowMs, reason: delivery.reason };
  const isExpired = batch.every(({ at }) => nowMs - at > maxAgeMs);
  if (delivery.outcome === "rejected" || isExpired)
    return { ...dropOldestEvents(throttledQueue, count, delivery.reason, nowMs), failure };
  const backoffMs = Math.min(firstRetryMs * 2 ** queue.failedAttempts, maxRetryMs);
  const waitMs = Math.min(Math.max(backoffMs, delivery.retryAfterMs ?? 0), maxWaitMs);
  const recipients = delivery.recipients ?? sent[0]?.recipients;
  return {
    ...queue,
    events: [
      ...sent.map((event) => (recipients === undefined ? event : { ...event, recipients: [...recipients] })),
      ...rest,
    ],
    failure,
    retriedCount: recipients === undefined ? count : 0,
    failedAttempts: queue.failedAttempts + 1,
    notBefore: nowMs + waitMs,
  };
}

function dropOldestEvents(queue: ChannelQueue, count: number, reason: Message, nowMs: number): ChannelQueue {
  const [first] = queue.events;
  if (first === undefined || count === 0) return queue;
  const record = { at: nowMs, reason, count, title: first.title };
  const dropped = [record, ...queue.dropped].slice(0, maxDroppedRecords);
  return { ...queue, events: queue.events.slice(count), retriedCount: 0, failedAttempts: 0, dropped };
}
