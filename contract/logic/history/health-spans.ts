// The colours of a health strip, for the window and for reports.
import type { HealthLevel } from "../../model/health";
import type { TimeInterval } from "../../model/history/event-history";
import type { ServiceInterval } from "../../model/history/service-record";
import { isDowntime } from "../service";

/** A health level, or slowness, which has a colour of its own. */
export type StripColour = HealthLevel | "slow";

export interface HealthSpan extends TimeInterval {
  readonly level: StripColour;
}

export function listHealthSpans(intervals: readonly ServiceInterval[]): HealthSpan[] {
  const spans: HealthSpan[] = [];
  for (const one of intervals) {
    const level = chooseColour(one);
    const last = spans.at(-1);
    const earlier = last?.level === level && last.untilMs >= one.fromMs ? spans.pop() : undefined;
    spans.push({ level, fromMs: earlier?.fromMs ?? one.fromMs, untilMs: one.untilMs });
  }
  return spans;
}

/**
 * Only outages are critical, so that the red of a strip is as long as its incidents say. A planned pause is a warning. A
 * partial outage below the critical level, and a critical state that refuses nobody, such as a second leader, are degraded.
 */
export function chooseColour(
  interval: Pick<ServiceInterval, "level" | "service" | "basis" | "plannedWork">,
): StripColour {
  const { level, service, basis, plannedWork } = interval;
  if (service === "slow") return "slow";
  if (level !== "critical" && !isDowntime(interval) && basis !== "suspicion") return level;
  if (plannedWork != null) return "watch";
  if (service === "none" || basis === "suspicion") return "critical";
  return service === "part" && level === "critical" ? "critical" : "degraded";
}
