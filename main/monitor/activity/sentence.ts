// Says in one sentence how a server's clients fared. It quotes the recorded verdict and cause, and judges nothing again.
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { ActivitySource, ActivitySpan } from "../../../contract/model/activity";
import type { ActivityFigures, ActivityReport } from "../../../contract/model/activity-report";
import type { TimeInterval } from "../../../contract/model/history/event-history";

type Sentence = Pick<ActivityReport, "state" | "headline" | "details">;

export interface Trouble extends TimeInterval, Pick<ActivitySpan, "troubles" | "cause"> {
  readonly isOngoing: boolean;
}

interface Comparison {
  readonly source: ActivitySource;
  readonly period: ActivityFigures;
  readonly calm: ActivityFigures | null;
}

/** Where one client suffers among many, the mean may hardly move, and is then not quoted. */
const minQuotedFactor = 2;
/** In a stall, the time per request only grows with the length of the period. */
const minQuotedRate = 0.1;
export const minQuotedFailedRatio = 0.01;
/** The headline has only times of day. */
const maxUndatedMs = 12 * 3_600_000;

export function describeTrouble({ source, period, calm }: Comparison, trouble: Trouble, nowMs: number): Sentence {
  const { fromMs, untilMs, isOngoing, troubles, cause } = trouble;
  const tense = isOngoing ? "now" : "past";
  const facts = { member: source.member, requests: `load/unit.${source.unit}`, fromMs, untilMs };
  // A selection that reaches beyond the trouble has figures of calm minutes too.
  const isWithin = period.fromMs >= fromMs && period.untilMs <= untilMs;
  const factor = isWithin ? computeSlowdown(period, calm) : null;
  const share = isWithin ? period.failedRatio : null;
  const slow =
    factor !== null && factor >= minQuotedFactor
      ? createMessage(`load/slower.${tense}`, { ...facts, factor })
      : createMessage(`load/slow.${tense}`, facts);
  const failing =
    share !== null && share >= minQuotedFailedRatio
      ? createMessage(`load/failed-share.${tense}`, { ...facts, share })
      : createMessage(`load/failing.${tense}`, facts);
  return {
    state: isOngoing ? "suffering" : "suffered",
    headline: troubles.includes("failing") ? failing : slow,
    details: [
      ...(troubles.length > 1 ? [slow] : []),
      ...(cause === undefined ? [] : [quoteCause(cause)]),
      ...(nowMs - fromMs > maxUndatedMs ? [createMessage("load/began", { fromMs })] : []),
    ],
  };
}

function quoteCause({ code, facts }: Message): Message {
  return createMessage("load/likely-cause", { ...facts, clause: code });
}

function computeSlowdown(
  { timePerRequestMs, requestsPerSecond }: ActivityFigures,
  calm: ActivityFigures | null,
): number | null {
  const calmMs = calm?.timePerRequestMs ?? 0;
  if (timePerRequestMs === null || calmMs === 0 || (requestsPerSecond ?? 0) < minQuotedRate) return null;
  return Math.round(Number((timePerRequestMs / calmMs).toPrecision(2)));
}

export function describeService({ source, period }: Comparison): Sentence {
  const { requestsPerSecond: rate, timePerRequestMs: eachMs } = period;
  const facts = { member: source.member, requests: `load/unit.${source.unit}` };
  const say = (headline: Message): Sentence => ({ state: "served", headline, details: [] });
  if (rate === null) return { ...say(createMessage("load/uncounted", facts)), state: "unread" };
  if (rate === 0) return say(createMessage("load/idle", facts));
  if (rate < 0.1) return say(createMessage("load/nearly-idle", facts));
  const count = Number(rate.toPrecision(rate < 1 ? 1 : 2));
  if (count === 1) facts.requests = `load/one.${source.unit}`;
  if (eachMs === null) return say(createMessage("load/served", { ...facts, count }));
  return say(createMessage(eachMs < 0.01 ? "load/served-at-once" : "load/served-in", { ...facts, count, eachMs }));
}
