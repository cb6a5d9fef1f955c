// Finds usual work that has become slower step by step. The calm follows such a change, so the work is compared with its past.
import { getActiveSessions, getRequestsPerSecond, rankBy, sumBy } from "../../../../contract/logic/activity";
import { groupBy } from "../../../../contract/logic/lists";
import type { ActivitySpan } from "../../../../contract/model/activity";
import { longStatementMs } from "../../../engines/api/activity";
import { minCalmRequests } from "./calm";
import { isFelt, type Comparison, type Slowdown } from "./slow";

/** What one span shows of the time of a statement, a command or a client's requests. */
interface Timing {
  readonly key: string;
  readonly name: string;
  readonly source: keyof typeof minCounts;
  /** The requests or samples that were timed. */
  readonly count: number;
  readonly timeMs: number;
  /** How many of them are under way at a time, and how many begin in a millisecond. */
  readonly load: number;
  readonly requestsPerMs: number;
  readonly span: ActivitySpan;
}

export interface Creep extends Slowdown {
  /** The earlier period in which the work took `calmMs`. */
  readonly origin: ActivitySpan;
}

/** What a time must rest on. A `sighting` is a running statement in a sample, and a `client` its median in one sample. */
const minCounts = { statement: minCalmRequests, command: minCalmRequests, sighting: 8, client: 6 };
/** Sampled times are rough, so ten times slower is certain to be found only if the limit is well below that. */
const factors = { toOpen: 6, toStay: 3 };
const minSlowStepShares = { toOpen: 0.8, toStay: 0.5 };
/** The time of mixed work also rises when its quick part ends for the night, or its heavy part begins in the morning. */
const mixed = { minLoadFactor: 1.5, maxRateFactor: 3 };

/** Each of `pasts` is a series of periods without a finding, oldest first. Work is compared with its first time in each. */
export function findCreep(
  steps: readonly ActivitySpan[],
  pasts: readonly (readonly ActivitySpan[])[],
  comparison: Comparison,
): Creep | null {
  const { regularClients } = comparison.calm;
  const creeps = listFeltWork(steps, comparison).flatMap((timings) =>
    pasts.flatMap((past) => compare(timings, selectFirst(past, timings[0].key, regularClients), comparison) ?? []),
  );
  return rankBy(creeps, ({ timeMs, calmMs }) => timeMs / Math.max(0.01, calmMs))[0] ?? null;
}

/** Lists the timings of each kind of work that is slow enough to be felt. Most servers have none, and need no past. */
export function listFeltWork(
  steps: readonly ActivitySpan[],
  comparison: Pick<Comparison, "calm" | "isOpen">,
): readonly (readonly [Timing, ...Timing[]])[] {
  const timings = steps.flatMap((step) => listTimings(step, comparison.calm.regularClients));
  return groupBy(timings, ({ key }) => key).filter((same) => {
    const { timeMs, requestsPerMs } = average(same);
    return isFelt({ victim: null, timeMs, calmMs: 0 }, requestsPerMs, comparison);
  });
}

function compare(recent: readonly Timing[], first: readonly Timing[], comparison: Comparison): Creep | null {
  const [latest, earliest] = [recent.at(-1), first[0]];
  if (latest === undefined || earliest === undefined) return null;
  const limit = comparison.isOpen ? "toStay" : "toOpen";
  const [now, then] = [average(recent), average(first)];
  const slowCount = recent.filter(({ timeMs }) => timeMs >= (then.timeMs * factors[limit]) / 2).length;
  const isLasting = slowCount >= recent.length * minSlowStepShares[limit] && latest.timeMs >= then.timeMs * 2;
  const isProved = comparison.isOpen || (recent.length > 1 && hasEnough(recent));
  if (now.timeMs < then.timeMs * factors[limit] || !isLasting || !isProved) return null;

  // The age of one long statement grows too.
  if (latest.source === "sighting" && then.timeMs >= longStatementMs) return null;
  const hasSameMix =
    now.load >= then.load * mixed.minLoadFactor && now.requestsPerMs <= then.requestsPerMs * mixed.maxRateFactor;
  if ((latest.source === "command" || latest.source === "client") && !hasSameMix) return null;
  const creep = { victim: latest.name, timeMs: now.timeMs, calmMs: then.timeMs, origin: earliest.span };
  return isFelt(creep, now.requestsPerMs, comparison) ? creep : null;
}

/** Returns the oldest timings of one kind of work that together are enough, or none. */
function selectFirst(past: readonly ActivitySpan[], key: string, clients: ReadonlySet<string>): readonly Timing[] {
  const selected: Timing[] = [];
  for (const span of past) {
    selected.push(...listTimings(span, clients).filter((one) => one.key === key));
    if (hasEnough(selected)) return selected;
  }
  return [];
}

function hasEnough(timings: readonly Timing[]): boolean {
  return timings[0] !== undefined && sumBy(timings, ({ count }) => count) >= minCounts[timings[0].source];
}

function average(timings: readonly Timing[]): Pick<Timing, "timeMs" | "load" | "requestsPerMs"> {
  const weigh = (getWeight: (one: Timing) => number, field: "timeMs" | "load" | "requestsPerMs"): number =>
    sumBy(timings, (one) => getWeight(one) * one[field]) / sumBy(timings, getWeight);
  return {
    timeMs: weigh(({ count }) => count, "timeMs"),
    load: weigh(({ span }) => span.observedMs, "load"),
    requestsPerMs: weigh(({ span }) => span.observedMs, "requestsPerMs"),
  };
}

function listTimings(span: ActivitySpan, clients: ReadonlySet<string>): readonly Timing[] {
  return [...timeOperations(span), ...timeSightings(span, clients), ...timeClients(span, clients)];
}

function timeOperations(span: ActivitySpan): readonly Timing[] {
  return span.operations.flatMap(({ kind: source, name, requests: count, busyMs }) => {
    if ((source !== "statement" && source !== "command") || name === null || busyMs === null || count === 0) return [];
    const rates = { load: busyMs / span.observedMs, requestsPerMs: count / span.observedMs };
    return { key: `${source} ${name}`, name, source, count, timeMs: busyMs / count, ...rates, span };
  });
}

/** A sample catches a statement half-way on average. */
function timeSightings(span: ActivitySpan, clients: ReadonlySet<string>): readonly Timing[] {
  const rows = span.sessions.filter(({ client, ageMs }) => ageMs !== undefined && clients.has(client ?? ""));
  return groupBy(rows, ({ client, what }) => `${client} ${what}`).flatMap((same) => {
    const [{ client, what: name }] = same;
    if (name === null) return [];
    const key = `sighting ${client} ${name}`;
    const count = sumBy(same, ({ seenCount }) => seenCount);
    const timeMs = (2 * sumBy(same, ({ ageMs = 0 }) => ageMs)) / count;
    const load = sumBy(same, ({ activeMs }) => activeMs) / span.sampledMs;
    return {
      key,
      name,
      source: "sighting" as const,
      count,
      timeMs,
      load,
      requestsPerMs: load / Math.max(1, timeMs),
      span,
    };
  });
}

function timeClients(span: ActivitySpan, clients: ReadonlySet<string>): readonly Timing[] {
  const requestsPerMs = (getRequestsPerSecond(span) ?? 0) / 1_000 / clients.size;
  return (span.latencies ?? [])
    .filter(({ client }) => clients.has(client))
    .map(({ client: name, typicalMs: timeMs, sampleCount: count }) => {
      const load = getActiveSessions(span, ({ client }) => client === name) ?? 0;
      return { key: `client ${name}`, name, source: "client", count, timeMs, load, requestsPerMs, span };
    });
}
