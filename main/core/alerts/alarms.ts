import type { Assessment } from "../../../contract/model/assessment";
import type { EventPayload } from "../../../contract/ipc/channels";
import { fearedAmong, isSeenOnce, saidOf, worstFirst } from "../../../contract/logic/findings";
import type { Preferences } from "../../../contract/model/preferences";
import { say, wordsOf } from "../../../contract/i18n/format-message";
import { sentence, type Catalogue } from "../../../contract/i18n/message";

/** `feared`: it may be critical, which cannot be told from here. */
type Trouble = "critical" | "feared";

export interface Alarm {
  readonly kind: Trouble | `${Trouble}-over`;
  readonly assessment: Assessment;
  /** The critical findings that no earlier notification of this incident named. */
  readonly newCodes: readonly string[];
}

/** So many readings in a row must show that it is over: a cluster that is half back goes to and fro. */
const looksForOver = 2;
/** An election, or a host that is slow to answer, is over sooner. */
const fearedAfterMs = 30_000;
/** What shows again after so long is a new trouble, also where a doubt kept the end of the last one from being told. */
const newAfterMs = 60_000;

interface Given {
  readonly trouble: Trouble;
  /** The findings that showed it last, and how many hosts answered then. */
  readonly codes: readonly string[];
  readonly reached: number;
  /** Every critical finding that this incident has already raised a notification for. */
  readonly notifiedCodes: readonly string[];
  /** The first reading without a sign of it; null while there is one. */
  readonly goneAt: number | null;
  readonly betterLooks: number;
}

/**
 * Gives what a person is to be called for: a cluster that turned critical or may be so, and that this is over. A doubt alone calls nobody, and
 * ends nothing. What began while it was to be quiet, or lasts when a mute ends, is told then if it is still so.
 */
export function createAlarms(
  isQuiet: () => boolean,
  isMuted: (clusterId: string) => boolean,
): (assessment: Assessment) => Alarm | null {
  const given = new Map<string, Given | null>();
  return (assessment) => {
    const { clusterId, staleAfterMs, findings } = assessment;
    if (staleAfterMs <= 0 || findings.some(isSeenOnce)) return null;
    // When a mute ends the person is called anew: they asked to be reminded.
    if (isMuted(clusterId)) {
      given.delete(clusterId);
      return null;
    }
    const { next, kind, newCodes = [] } = after(given.get(clusterId) ?? null, assessment);
    const isHeld = kind !== null && isQuiet();
    if (!isHeld || next === null) given.set(clusterId, next);
    return kind === null || isHeld ? null : { kind, assessment, newCodes };
  };
}

/** Pure. What one more reading makes of the last alarm, and what is to be told of it. */
function after(
  last: Given | null,
  assessment: Assessment,
): { readonly next: Given | null; readonly kind: Alarm["kind"] | null; readonly newCodes?: readonly string[] } {
  const { level, findings, nodes, takenAt } = assessment;
  const reached = nodes.filter(({ reachability }) => reachability.state === "reachable").length;
  const feared = fearedAmong(findings);
  const codes = findings.filter((one) => one.level === "critical" || one === feared).map(({ code }) => code);
  const seen = { codes, reached, goneAt: null, betterLooks: 0 };
  const trouble = troubleOf(assessment);
  const isNew = last === null || takenAt - (last.goneAt ?? takenAt) > newAfterMs;
  const earlierCodes = isNew ? [] : last.notifiedCodes;
  // A second fault, such as two primaries after a failover, must not hide behind the notification for the first.
  const newCodes = findings
    .filter((one) => one.level === "critical" && one.explainedBy === null && !earlierCodes.includes(one.code))
    .map(({ code }) => code);
  if (trouble !== null && (isNew || (trouble === "critical" && (last.trouble === "feared" || newCodes.length > 0))))
    return { next: { trouble, ...seen, notifiedCodes: [...earlierCodes, ...newCodes] }, kind: trouble, newCodes };
  if (last === null) return { next: null, kind: null };
  if (trouble !== null) return { next: { ...last, ...seen }, kind: null };
  const isDoubted = findings.some((one) => one === feared || (one.mayBeCritical && last.codes.includes(one.code)));
  if (isDoubted) return { next: { ...last, betterLooks: 0 }, kind: null };
  // What a host showed is not over because that host is out of reach.
  const isBetter = level !== "unknown" && reached >= last.reached;
  const betterLooks = isBetter ? last.betterLooks + 1 : 0;
  if (betterLooks >= looksForOver) return { next: null, kind: `${last.trouble}-over` };
  return { next: { ...last, goneAt: last.goneAt ?? takenAt, betterLooks }, kind: null };
}

function troubleOf({ level, findings, takenAt }: Assessment): Trouble | null {
  if (level === "critical") return "critical";
  const feared = fearedAmong(findings);
  return feared !== undefined && takenAt - feared.firstSeenAt >= fearedAfterMs ? "feared" : null;
}

/** Pure. `minuteOfDay` is by the desktop's own clock; quiet hours may span midnight. */
export function isQuietNow({ notifies, quietHours }: Preferences, minuteOfDay: number): boolean {
  if (notifies === false) return true;
  if (quietHours === undefined) return false;
  const { fromMinute, untilMinute } = quietHours;
  return fromMinute <= untilMinute
    ? minuteOfDay >= fromMinute && minuteOfDay < untilMinute
    : minuteOfDay >= fromMinute || minuteOfDay < untilMinute;
}

/** Pure. */
export function alarmWords(
  { kind, assessment, newCodes }: Alarm,
  catalogue: Catalogue,
  language: Preferences["language"],
): EventPayload<"alarm:raised"> {
  const { clusterId, name, findings } = assessment;
  const ranked = worstFirst(findings);
  const worst = ranked.find(({ code }) => newCodes.includes(code)) ?? ranked[0];
  const has = (code: string): boolean => wordsOf(catalogue, code) !== undefined;
  const title = sentence(`request/alarm-${kind}`, { name });
  return {
    clusterId,
    kind: kind === "critical" || kind === "feared" ? "critical" : "over",
    title: say(catalogue, language, title),
    body: worst === undefined ? "" : say(catalogue, language, saidOf(worst, has)),
  };
}
