import type { Assessment } from "../../contract/assessment";
import type { EventPayload } from "../../contract/channels";
import { isSeenOnce, saidOf, worstFirst } from "../../contract/findings";
import type { Preferences } from "../../contract/preferences";
import { say, wordsOf } from "../../contract/say";
import { sentence, type Catalogue } from "../../contract/sentence";

export interface Alarm {
  readonly kind: "critical" | "over";
  readonly assessment: Assessment;
}

/** So many readings in a row must show that it is over: a cluster that is half back goes to and fro. */
const looksForOver = 2;

/**
 * Gives what a person is to be called for: a cluster that turned critical, and that this is over. A doubt calls nobody and ends nothing. What
 * began while it was to be quiet, or lasts when a mute ends, is told then if it is still so.
 */
export function createAlarms(
  isQuiet: () => boolean,
  isMuted: (clusterId: string) => boolean,
): (assessment: Assessment) => Alarm | null {
  /** Of each cluster whose alarm was given, how many readings in a row showed it better. */
  const given = new Map<string, number>();
  return (assessment) => {
    const { clusterId, level, staleAfterMs, findings } = assessment;
    if (staleAfterMs <= 0 || level === "unknown" || findings.some(isSeenOnce)) return null;
    // When a mute ends the person is called anew: they asked to be reminded.
    if (isMuted(clusterId)) {
      given.delete(clusterId);
      return null;
    }
    const looks = given.get(clusterId);
    if (level === "critical") {
      if (looks === undefined && isQuiet()) return null;
      given.set(clusterId, 0);
      return looks === undefined ? { kind: "critical", assessment } : null;
    }
    if (looks === undefined) return null;
    given.set(clusterId, looks + 1);
    if (looks + 1 < looksForOver) return null;
    given.delete(clusterId);
    return isQuiet() ? null : { kind: "over", assessment };
  };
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
  { kind, assessment }: Alarm,
  catalogue: Catalogue,
  language: Preferences["language"],
): EventPayload<"alarm:raised"> {
  const { clusterId, name, findings } = assessment;
  const [worst] = worstFirst(findings);
  const has = (code: string): boolean => wordsOf(catalogue, code) !== undefined;
  const title = sentence(kind === "critical" ? "request/alarm-critical" : "request/alarm-over", { name });
  return {
    clusterId,
    kind,
    title: say(catalogue, language, title),
    body: worst === undefined ? "" : say(catalogue, language, saidOf(worst, has)),
  };
}
