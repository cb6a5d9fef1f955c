// Decides whether a span was slower than calm, and whether anybody suffered from it.
import {
  getActiveSessions,
  getOperationKey,
  getRequestsPerSecond,
  mergeResponseTimes,
  rankBy,
  sumBy,
} from "../../../../contract/logic/activity";
import type { ActivitySpan, OperationRow, SessionRow } from "../../../../contract/model/activity";
import { findConnectionSurge, getTimeWithUnfinishedMs, minActiveSessions, minCalmRequests, type Calm } from "./calm";

export interface Comparison {
  readonly calm: Calm;
  readonly isSerial: boolean;
  readonly cpuCount: number | null;
  /** An open finding ends only well below the limits that opened it, so that it does not flap. */
  readonly isOpen: boolean;
}

export interface Slowdown {
  /** The client or operation that was measured. Null for the server as a whole. */
  readonly victim: string | null;
  readonly timeMs: number;
  readonly calmMs: number;
  /** Set if the times are those of Evenkeel's own request. */
  readonly isQueue?: true;
}

const limits = {
  /** `addedSessions` is the added time of all requests together, per unit of time. `plainMs` is felt at any rate. */
  toOpen: { factor: 3, addedMs: 5, addedSessions: 0.25, plainMs: 50 },
  toStay: { factor: 2, addedMs: 3, addedSessions: 0.1, plainMs: 25 },
};
/** A batch that shares the application's login adds one session, or a few with long statements. */
const batchSessions = { short: 1.5, long: 5 };
/** A container may get far fewer processors than its host has, so `maxSessions` is enough on any host. */
const queue = { sessionsPerCpu: 2, maxSessions: 8, factor: 2, addedMs: 20 };
/** A server without clients gets only housekeeping, which nobody waits for until it nears a timeout. */
const idleAddedMs = 1_000;
const minSurgeCores = 0.05;
const overload = { sessionsPerCpu: 4, minSessions: 8, timeMs: 100 };

/** Returns true if anything took much longer than in calm, even if only a batch waited for it. */
export function isSlower(span: ActivitySpan, comparison: Comparison): boolean {
  return [compareServer, compareClients, compareOperations, findSurgeQueue].some(
    (compare) => compare(span, comparison) !== null,
  );
}

/** Returns null if no work that also ran in calm suffered. */
export function findVictim(span: ActivitySpan, comparison: Comparison, hasLostIndex: boolean): Slowdown | null {
  return findTimedSlowdown(span, comparison, hasLostIndex) ?? findSurgeQueue(span, comparison);
}

function findTimedSlowdown(span: ActivitySpan, comparison: Comparison, hasLostIndex: boolean): Slowdown | null {
  const measured = compareClients(span, comparison) ?? compareOperations(span, comparison);
  const whole = compareServer(span, comparison);
  // The counters time every request, so they are the better figure for a client that has the server to itself.
  if (measured !== null) return whole !== null && isOnlyClient(span, measured.victim) ? whole : measured;
  if (span.sampledMs > 0 && !comparison.isSerial)
    return doRegularClientsWait(span, comparison.calm, hasLostIndex) ? whole : findProcessorQueue(span, comparison);
  const isTimedByOperation = comparison.calm.total.operations.some(({ busyMs }) => busyMs !== null);
  return !isTimedByOperation || getRateShare(span, comparison.calm) <= 0.5 ? whole : null;
}

/**
 * A server starts timing a request only once it has a processor, so short requests look fast behind heavy work. Evenkeel's
 * own request waits in the same queue, and is timed from outside.
 */
function findProcessorQueue(span: ActivitySpan, { calm, cpuCount }: Comparison): Slowdown | null {
  const [timeMs, calmMs] = [span.responseMs, calm.total.responseMs];
  if (timeMs === undefined || calmMs === undefined || timeMs < Math.max(calmMs * queue.factor, calmMs + queue.addedMs))
    return null;
  const countRunning = (of: ActivitySpan): number => getActiveSessions(of, ({ wait }) => wait === "running") ?? 0;
  // A server that names no clients has no other sign of a victim, so anything more than one batch is a crowd there.
  const crowdSessions = span.sessions.every(({ client }) => client === null)
    ? batchSessions.short
    : Math.min(queue.maxSessions, queue.sessionsPerCpu * (cpuCount ?? Infinity));
  const isCrowded = countRunning(span) - countRunning(calm.total) >= crowdSessions;
  const isInUse = calm.requestsPerSecond >= 1 && (getRequestsPerSecond(span) ?? 0) >= 1;
  return isCrowded && isInUse ? { victim: null, timeMs, calmMs, isQueue: true } : null;
}

/**
 * A flood of cheap requests or of new connections saturates a server that times each of them as fast as ever. The network
 * also delays Evenkeel's own request, so the server must show the added work, and that must not be a batch's long statement.
 */
function findSurgeQueue(span: ActivitySpan, { calm, isOpen }: Comparison): Slowdown | null {
  const [timeMs, calmMs] = [span.responseMs, calm.total.responseMs];
  if (timeMs === undefined || calmMs === undefined || calm.requestsPerSecond < 1) return null;
  const { factor, plainMs } = isOpen ? limits.toStay : limits.toOpen;
  if (timeMs < Math.max(calmMs * factor, calmMs + plainMs) || span.sessions.some(({ isLong }) => isLong)) return null;
  const getCores = ({ programs }: ActivitySpan): number =>
    sumBy(programs, ({ isServer, cpuCores }) => (isServer ? (cpuCores ?? 0) : 0));
  const isWorkingMore = getCores(span) >= Math.max(minSurgeCores, getCores(calm.total) * factor);
  return isWorkingMore || isSurge(span, calm, factor) ? { victim: null, timeMs, calmMs, isQueue: true } : null;
}

/** Returns true if far more requests or connections arrive than in calm. */
export function isSurge(span: ActivitySpan, calm: Calm, factor = limits.toOpen.factor): boolean {
  return getRateShare(span, calm) >= factor || findConnectionSurge(span, calm.total) !== null;
}

/** A step has only two of Evenkeel's own requests, which may both find the queue empty. A surge gets the minute's time instead. */
export function evenOutResponses(steps: readonly ActivitySpan[], calm: Calm): readonly ActivitySpan[] {
  const surging = steps.filter((step) => isSurge(step, calm));
  const responseMs = mergeResponseTimes(surging) ?? 0;
  return steps.map((step) =>
    surging.includes(step) && (step.responseMs ?? Infinity) < responseMs ? { ...step, responseMs } : step,
  );
}

function isOnlyClient(span: ActivitySpan, name: string | null): boolean {
  return (getActiveSessions(span, ({ client }) => client === name) ?? 0) > 0.9 * (getActiveSessions(span) ?? 0);
}

/** Needs no history: far more statements run at once than the processors can serve. */
export function isOverloaded(span: ActivitySpan, cpuCount: number | null): boolean {
  if (cpuCount === null) return false;
  const working = getActiveSessions(span, ({ wait }) => ["running", "disk", "contention"].includes(wait)) ?? 0;
  const limit = Math.max(overload.minSessions, overload.sessionsPerCpu * cpuCount);
  return working >= limit && (getTimeWithUnfinishedMs(span) ?? 0) >= overload.timeMs;
}

/** Returns the rate of finished requests as a share of the calm one. */
export function getRateShare(span: ActivitySpan, { requestsPerSecond }: Calm): number {
  return requestsPerSecond < 1 ? 1 : (getRequestsPerSecond(span) ?? requestsPerSecond) / requestsPerSecond;
}

export function isFelt(
  { timeMs, calmMs }: Slowdown,
  requestsPerMs: number,
  { isOpen, calm }: Pick<Comparison, "calm" | "isOpen">,
): boolean {
  const limit = isOpen ? limits.toStay : limits.toOpen;
  const addedMs = timeMs - calmMs;
  if (timeMs < calmMs * limit.factor || addedMs < limit.addedMs) return false;
  if (calm.timePerRequestMs === null) return addedMs >= idleAddedMs;
  return addedMs >= limit.plainMs || addedMs * requestsPerMs >= limit.addedSessions;
}

function compareServer(span: ActivitySpan, comparison: Comparison): Slowdown | null {
  const [timeMs, calmMs] = [getTimeWithUnfinishedMs(span), comparison.calm.timePerRequestMs];
  if (timeMs === null || calmMs === null) return null;
  const slowdown = { victim: null, timeMs, calmMs };
  const requestsPerMs = Math.max(1, span.requests ?? 0) / span.observedMs;
  // Clients that send one request after another lose throughput even if each takes less than a millisecond.
  const isHeldBack = timeMs * requestsPerMs >= minActiveSessions && getRateShare(span, comparison.calm) <= 0.5;
  if (isHeldBack && timeMs >= calmMs * limits.toOpen.factor) return slowdown;
  return isFelt(slowdown, requestsPerMs, comparison) ? slowdown : null;
}

function compareClients(span: ActivitySpan, comparison: Comparison): Slowdown | null {
  const { total, regularClients } = comparison.calm;
  const slowdowns = (span.latencies ?? []).flatMap(({ client, typicalMs, sampleCount }) => {
    const usual = total.latencies?.find((one) => one.client === client);
    if (usual === undefined || !regularClients.has(client) || sampleCount < span.sampleCount / 2) return [];
    return { victim: client, timeMs: typicalMs, calmMs: usual.typicalMs };
  });
  const requestsPerMs = (span.requests ?? 0) / span.observedMs / regularClients.size;
  return pickWorst(slowdowns.filter((one) => isFelt(one, requestsPerMs, comparison)));
}

function compareOperations(span: ActivitySpan, comparison: Comparison): Slowdown | null {
  if (span.operations.length === 0) return null;
  const { calm, isSerial } = comparison;
  const usualRows = new Map(calm.total.operations.map((row) => [getOperationKey(row), row]));
  const [queueMs, calmQueueMs] = isSerial ? [estimateQueueMs(span), estimateQueueMs(calm.total)] : [0, 0];
  const slowdowns = span.operations.flatMap((row) => {
    const usual = usualRows.get(getOperationKey(row));
    if (usual === undefined || usual.requests < minCalmRequests || !isComparable(row, span) || usual.busyMs === null)
      return [];
    const slowdown = { victim: row.name, timeMs: getMeanMs(row) + queueMs, calmMs: getMeanMs(usual) + calmQueueMs };
    return isFelt(slowdown, row.requests / span.observedMs, comparison) ? [slowdown] : [];
  });
  return pickWorst(slowdowns);
}

/** A batch raises the mean of its database or table by itself, so those are used only if nothing finer is known. */
function isComparable({ kind, name, requests, busyMs }: OperationRow, { sampledMs }: ActivitySpan): boolean {
  if (name === null || busyMs === null || requests === 0) return false;
  return sampledMs === 0 || kind === "statement" || kind === "command";
}

function getMeanMs({ busyMs, requests }: OperationRow): number {
  return (busyMs ?? 0) / Math.max(1, requests);
}

/** A request that arrives while another runs waits for half of it, on average. */
function estimateQueueMs({ operations, observedMs }: ActivitySpan): number {
  const commands = operations.filter(({ kind }) => kind === "command");
  return sumBy(commands, (row) => (Math.min(1, (row.busyMs ?? 0) / observedMs) * getMeanMs(row)) / 2);
}

function pickWorst(slowdowns: readonly Slowdown[]): Slowdown | null {
  return rankBy(slowdowns, ({ timeMs, calmMs }) => timeMs / Math.max(0.01, calmMs))[0] ?? null;
}

function doRegularClientsWait(span: ActivitySpan, calm: Calm, hasLostIndex: boolean): boolean {
  // An application that connects for each request may never have been sampled. Any session may then be one of its own.
  const isAnyKnown = calm.regularClients.size > 0;
  const count = (of: ActivitySpan, matches: (row: SessionRow) => boolean): number =>
    getActiveSessions(of, (row) => (!isAnyKnown || calm.regularClients.has(row.client ?? "")) && matches(row)) ?? 0;
  const getGrowth = (matches: (row: SessionRow) => boolean): number =>
    count(span, matches) - count(calm.total, matches);

  if (count(span, () => true) < minActiveSessions) return false;
  if (getRateShare(span, calm) <= 0.5) return true;
  if (getGrowth(({ wait }) => wait === "lock") >= minActiveSessions) return true;
  if (hasLostIndex && getGrowth(({ isLong }) => !isLong) >= minActiveSessions) return true;
  return (
    isAnyKnown &&
    (getGrowth(({ isLong }) => !isLong) >= batchSessions.short || getGrowth(() => true) >= batchSessions.long)
  );
}
