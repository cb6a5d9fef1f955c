// Selects what the clusters of a platform did during a run.
import { createMessage } from "../../../contract/i18n/message";
import { hasRoleTrait } from "../../../contract/logic/traits";
import type { EventActivePeriod, EventHistory, TimeInterval } from "../../../contract/model/history/event-history";
import type { IncidentSummary } from "../../../contract/model/history/incident";
import type { JobRun, RunTimeline } from "../../../contract/model/jobs";
import { mayHarmRuns, nearMs } from "./meanwhile";

export interface ClusterHistory extends Pick<EventHistory, "episodes" | "watched"> {
  readonly clusterId: string;
  readonly name: string;
}

type Event = RunTimeline["events"][number];

const maxEventCount = 8;
const levelOrder: readonly Event["level"][] = ["critical", "degraded", null, "watch"];

export function getRunInterval({ submittedAt, endedAt }: JobRun, nowMs: number): TimeInterval {
  return { fromMs: submittedAt, untilMs: Math.min(nowMs, (endedAt ?? nowMs) + nearMs.after) };
}

/** The run's own cluster comes first in `histories`. */
export function buildRunTimeline(
  runId: string,
  interval: TimeInterval,
  histories: readonly ClusterHistory[],
  incidents: readonly IncidentSummary[],
): RunTimeline {
  const events = histories
    .flatMap(({ clusterId, name, episodes }) =>
      episodes.flatMap((episode): Event | [] => {
        const what = describeEpisode(episode, episodes, interval);
        return what === null ? [] : { clusterId, name, fromMs: episode.fromMs, ...what };
      }),
    )
    .sort((one, other) => levelOrder.indexOf(one.level) - levelOrder.indexOf(other.level));
  const isRelated = ({ clusters, detectedMs, untilMs }: IncidentSummary): boolean =>
    detectedMs <= interval.untilMs &&
    untilMs >= interval.fromMs &&
    clusters.some(({ clusterId }) => histories.some((one) => one.clusterId === clusterId));
  const covers = ({ fromMs, untilMs }: TimeInterval): boolean =>
    fromMs <= interval.fromMs && untilMs >= interval.untilMs - nearMs.before;
  return {
    runId,
    events: events.slice(0, maxEventCount).sort((one, other) => one.fromMs - other.fromMs),
    incidents: incidents.filter(isRelated).map(({ incidentId, title }) => ({ incidentId, title })),
    wasWatched: histories[0]?.watched.some(covers) ?? false,
  };
}

/** A warning that was there before the run is not news. */
function describeEpisode(
  { told, fromMs, untilMs }: EventActivePeriod,
  all: readonly EventActivePeriod[],
  interval: TimeInterval,
): Pick<Event, "level" | "message" | "untilMs"> | null {
  const isNew = fromMs >= interval.fromMs;
  if (told.kind === "role") {
    const hadRole = all.some(
      (one) => one.told.kind === "role" && one.told.member === told.member && one.fromMs < fromMs,
    );
    const message = createMessage("jobs/role-changed", { member: told.member, role: told.role });
    return isNew && hadRole && hasRoleTrait(told, "leads") ? { level: null, message, untilMs: fromMs } : null;
  }
  if (told.kind !== "finding") return null;
  const { code, facts, level } = told.finding;
  if (!mayHarmRuns(told.finding) || (level === "watch" && !isNew)) return null;
  return { level, message: { code, facts }, untilMs };
}
