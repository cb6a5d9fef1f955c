// Quotes the record of service: what an incident's clients got, and how Evenkeel knows.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { toWholeSeconds } from "../../../contract/logic/history/intervals";
import type { HealthLevel, Service, TimeRange } from "../../../contract/model/health";
import type { IncidentEntry } from "../../../contract/model/history/incident";
import type { ServiceEpisode } from "../../../contract/model/history/service-record";
import type { GroupedIncident } from "./group";

const levelByService: Readonly<Record<Service, HealthLevel>> = {
  all: "ok",
  slow: "watch",
  part: "degraded",
  none: "critical",
  unknown: "unknown",
};

/** A narrower range would read as one time. */
const minRangeMs = 1_000;

export function listServiceEntries({ parts }: GroupedIncident): IncidentEntry[] {
  const entries = parts.flatMap(({ cluster, outage }) =>
    outage.episodes.map((episode): IncidentEntry => ({
      atMs: episode.fromMs,
      cluster: cluster.name,
      kind: "finding",
      level: levelByService[episode.service],
      messages: describeEpisode(episode),
    })),
  );
  return entries.sort((one, other) => one.atMs - other.atMs);
}

function describeEpisode({ service, bases, fromMs, untilMs, end, fromRange, untilRange }: ServiceEpisode): Message[] {
  const ms = toWholeSeconds(Math.max(1, untilMs - fromMs));
  const length = end === "over" ? "incident/length.about" : "incident/length.open";
  return [
    createMessage(`incident/got.${service}`, { length, ms, episodeCount: 1 }),
    ...describeEdge("incident/edge.from", fromRange),
    ...describeEdge("incident/edge.until", untilRange),
    ...bases.map((basis) => createMessage(`incident/basis.${basis}`)),
  ];
}

function describeEdge(code: `incident/edge.${"from" | "until"}`, range: TimeRange | undefined): Message[] {
  return range === undefined || range.latestMs - range.earliestMs < minRangeMs ? [] : [createMessage(code, range)];
}
