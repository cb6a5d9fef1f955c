// Infers the interruption of a run from samples of the servers' own reports, where no canary has measured it.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Interruption } from "../../../../contract/model/leader-change";
import { uniteIntervals } from "../../../../contract/logic/history/intervals";

/** What one quick poll showed. The state held at some time between its start and its end. */
export interface ServiceSample {
  readonly startedAt: number;
  readonly endedAt: number;
  /** Null unless exactly one member leads. */
  readonly leader: string | null;
  /** Why the cluster is in no state to be left in. Null if it is. */
  readonly fault: Message | null;
  readonly leaders: readonly string[];
  /** Clients can be served despite a fault, as when a new leader takes writes before the paused one has stepped down. */
  readonly clients: "served" | "refused" | "unknown";
}

export type ServiceSampler = () => Promise<ServiceSample>;

export interface Observation {
  /** Oldest first. The first precedes the run. */
  readonly samples: readonly ServiceSample[];
  /** When a step was sent that holds writes back in a way that no reading shows. */
  readonly writesPausedAt: number | null;
  readonly clientAddress: string | null;
  /** Set if leads change that the samples do not name, such as those of partitions. */
  readonly movesLeads?: true;
}

/** Adds up the gaps between two samples that found service, with a refusal or a new leader between them. */
export function measureInterruption({ samples, writesPausedAt, clientAddress, movesLeads }: Observation): Interruption {
  if (samples[0]?.clients !== "served") return notMeasured("rehearsal/unmeasured.down-before");
  const spans = listSpans(samples);
  const found = spans.flatMap((span) => findGap(span, writesPausedAt) ?? []);
  const last = samples.findLast(({ clients }) => clients !== "unknown" || found.length === 0);
  if (last?.clients !== "served") return notMeasured("rehearsal/unmeasured.down-after");
  const gaps = found.length === 0 && movesLeads ? selectLongest(spans.map(toUnseenGap)) : found;
  if (gaps.length === 0) return notMeasured("rehearsal/unmeasured.no-change");
  const united = uniteIntervals(gaps.map(({ fromMs, untilMs }) => ({ fromMs, untilMs, end: "over" })));
  return {
    state: "measured",
    durationMs: Math.ceil(united.reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs, 0)),
    isBelowResolution: gaps.every(({ wasSeen }) => !wasSeen),
    clientAddress,
  };
}

interface Gap {
  readonly fromMs: number;
  readonly untilMs: number;
  /** False if there may have been no interruption at all. */
  readonly wasSeen: boolean;
}

/** From one sample that found service to the next. */
interface Span {
  readonly before: ServiceSample;
  readonly between: readonly ServiceSample[];
  readonly after: ServiceSample;
}

function listSpans(samples: readonly ServiceSample[]): readonly Span[] {
  const served = samples.flatMap((sample, at) => (sample.clients === "served" ? { ...sample, at } : []));
  return served.flatMap((after, index) => {
    const before = served[index - 1];
    return before === undefined ? [] : { before, between: samples.slice(before.at + 1, after.at), after };
  });
}

/** A leader that could not be read for a while, and still leads, is no sign of an interruption. */
function findGap(span: Span, writesPausedAt: number | null): Gap | null {
  const { before, between, after } = span;
  const hasNewLeader = after.leaders.some((one) => !before.leaders.includes(one));
  if (!hasNewLeader && !between.some(({ clients }) => clients === "refused")) return null;
  const untilMs = estimateChangeAt(between.at(-1) ?? before, after);
  const pausedAt = (hasNewLeader ? writesPausedAt : null) ?? Infinity;
  const [firstUnserved] = between;
  if (firstUnserved === undefined && pausedAt >= before.startedAt) return toUnseenGap(span);
  return { fromMs: Math.min(pausedAt, estimateChangeAt(before, firstUnserved ?? after)), untilMs, wasSeen: true };
}

/** The outer ends of the two samples would add the duration of polls to every gap, which is seconds on a busy host. */
function estimateChangeAt(one: ServiceSample, next: ServiceSample): number {
  return (one.startedAt + one.endedAt + next.startedAt + next.endedAt) / 4;
}

function toUnseenGap({ before, after }: Span): Gap {
  return { fromMs: before.startedAt, untilMs: after.endedAt, wasSeen: false };
}

function selectLongest(gaps: readonly Gap[]): readonly Gap[] {
  const getLengthMs = ({ fromMs, untilMs }: Gap): number => untilMs - fromMs;
  return gaps.toSorted((one, other) => getLengthMs(other) - getLengthMs(one)).slice(0, 1);
}

function notMeasured(code: `rehearsal/unmeasured.${"down-before" | "down-after" | "no-change"}`): Interruption {
  return { state: "not-measured", reason: createMessage(code) };
}

const minPauseMs = 50;
/** Without a leader to follow, the whole run is sampled alike, and a stop can take minutes. */
const leaderlessPauseMs = 500;
const settledPauseMs = 1_000;
const settledSampleCount = 3;

/** Samples less often once a new leader serves, because a run may then spend minutes on the replicas. */
export function chooseSamplePauseMs(samples: readonly ServiceSample[]): number {
  const [first, last] = [samples[0], samples.at(-1)];
  if (first === undefined || last === undefined) return minPauseMs;
  const isSettled = samples
    .slice(-settledSampleCount)
    .every(({ fault, leader }) => fault === null && leader !== first.leader);
  const leastMs = first.leaders.length === 0 ? leaderlessPauseMs : minPauseMs;
  return Math.max(isSettled ? settledPauseMs : leastMs, (last.endedAt - last.startedAt) / 2);
}
