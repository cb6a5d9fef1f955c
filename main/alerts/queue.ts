// Decides what each channel sends next, and what follows from the result.
import { sentence, type Sentence } from "../../contract/i18n/message";
import type { Delivery, Service } from "./services/service";
import { updateQueue, type AlertEvent, type AlertState, type Queue } from "./state";

/** One failure shows in several clusters within about one poll interval. */
const mergeWindowMs = 6_000;
const firstRetryMs = 5_000;
const maxRetryMs = 5 * 60_000;
/** The longest pause that a service may ask for. */
const maxWaitMs = 15 * 60_000;
const maxAgeMs = 24 * 3_600_000;
const maxQueuedEvents = 2_000;
const maxDroppedRecords = 20;

export function enqueue(state: AlertState, channel: string, event: AlertEvent): AlertState {
  return updateQueue(state, channel, (queue) => {
    const hasRoom = queue.events.length < maxQueuedEvents;
    const kept = hasRoom ? queue : drop(queue, maxQueuedEvents / 10, sentence("alerts/queue-full"), event.at);
    return { ...kept, events: [...kept.events, event] };
  });
}

/** Returns the events of the next message, or none if it is too early. */
export function selectBatch(queue: Queue, service: Service, nowMs: number): readonly AlertEvent[] {
  const [first] = queue.events;
  // A wait longer than any that is ever set means that the clock was set back.
  const isWaiting = (untilMs: number): boolean => nowMs < untilMs && untilMs - nowMs <= maxWaitMs;
  if (first === undefined || isWaiting(queue.notBefore)) return [];
  if (queue.retriedCount > 0) return queue.events.slice(0, queue.retriedCount);
  // The notice of an automatic recovery is the operator's chance to stop it, so it does not wait for others.
  const isUrgent = queue.events.some(({ type }) => type === "recovery");
  if (!isUrgent && isWaiting(first.at + mergeWindowMs)) return [];
  return queue.events.slice(0, service.countBatch(queue.events));
}

export function recordDelivery(
  queue: Queue,
  batch: readonly AlertEvent[],
  delivery: Delivery,
  { minIntervalMs }: Service,
  nowMs: number,
): Queue {
  // The queue may have overflowed while the message was under way.
  const count = queue.events.filter((event) => batch.some(({ id }) => id === event.id)).length;
  const rested = { ...queue, notBefore: nowMs + minIntervalMs };
  if (delivery.outcome === "delivered") {
    const events = queue.events.slice(count);
    const failure = delivery.warning === undefined ? null : { at: nowMs, reason: delivery.warning };
    return { ...rested, events, retriedCount: 0, failedAttempts: 0, failure, lastDeliveredAt: nowMs };
  }
  const failure = { at: nowMs, reason: delivery.reason };
  const isExpired = batch.every(({ at }) => nowMs - at > maxAgeMs);
  if (delivery.outcome === "rejected" || isExpired) return { ...drop(rested, count, delivery.reason, nowMs), failure };
  const backoffMs = Math.min(firstRetryMs * 2 ** queue.failedAttempts, maxRetryMs);
  const waitMs = Math.min(Math.max(backoffMs, delivery.retryAfterMs ?? 0), maxWaitMs);
  return {
    ...queue,
    failure,
    retriedCount: count,
    failedAttempts: queue.failedAttempts + 1,
    notBefore: nowMs + waitMs,
  };
}

function drop(queue: Queue, count: number, reason: Sentence, nowMs: number): Queue {
  const [first] = queue.events;
  if (first === undefined || count === 0) return queue;
  const record = { at: nowMs, reason, count, title: first.title };
  const dropped = [record, ...queue.dropped].slice(0, maxDroppedRecords);
  return { ...queue, events: queue.events.slice(count), retriedCount: 0, failedAttempts: 0, dropped };
}
