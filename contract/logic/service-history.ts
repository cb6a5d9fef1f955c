// Reads from the event history what clients got, and when.
import type { HealthLevel, Service } from "../model/health";
import type { EventHistory, TimeInterval } from "../model/history/event-history";

export interface ServiceInterval extends TimeInterval {
  readonly level: HealthLevel;
  readonly service: Service;
  readonly isMeasured?: true;
}

/** For an event that has only a level, such as an outage that was confirmed afterwards. */
const serviceByLevel: Readonly<Record<HealthLevel, Service>> = {
  ok: "all",
  watch: "all",
  degraded: "all",
  critical: "none",
  unknown: "unknown",
};

export function listServiceIntervals({ episodes }: Pick<EventHistory, "episodes">): ServiceInterval[] {
  return episodes.flatMap(({ told, fromMs, untilMs }) =>
    told.kind === "level"
      ? {
          fromMs,
          untilMs,
          level: told.level,
          service: told.service ?? serviceByLevel[told.level],
          ...(told.isMeasured && { isMeasured: true }),
        }
      : [],
  );
}

/** Lists the recorded states in which all or some clients were refused. */
export function listDowntimeEpisodes({ episodes }: Pick<EventHistory, "episodes">): EventHistory["episodes"] {
  return episodes.filter((one) => listServiceIntervals({ episodes: [one] }).some(isDowntime));
}

/** A partial outage is not uptime. */
export function isDowntime({ service }: Pick<ServiceInterval, "service">): boolean {
  return service === "none" || service === "part";
}
