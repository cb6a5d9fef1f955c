import { type EventActivePeriod, type EventHistory, intervalsOverlap } from "../model/history/event-history";
import type { IncidentSummary } from "../model/history/incident";
import { type Incident, isPlannedOutage, listIncidents } from "../model/history/period";
import type { RunRecord } from "../model/recovery";
import { reviewDowntime, uniteIntervals } from "./downtime";
import { isServerFailure } from "./findings";
import { listDowntimeEpisodes } from "./service-history";
import { listLeaderChanges } from "./timeline";
import { hasFindingTrait, hasRoleTrait } from "./traits";

/** One cluster's part of an incident. */
export interface ClusterOutage extends Incident {
  readonly severity: IncidentSummary["severity"];
  /** The last poll that showed no sign of the outage. Null if the cluster was not monitored until then. */
  readonly lastGoodPollMs: number | null;
  /** The first poll that showed a sign of it, which may be before it counted as an outage. */
  readonly firstSignMs: number;
  /** When the repairs that followed the outage were over: the cluster was sound again, or the next outage began. */
  readonly aftermathUntilMs: number;
}

export const maxAftermathMs = 7 * 86_400_000;
/** A suspicion or a failed server is the first sign of an outage that follows within this time. */
const maxLeadMs = 2 * 60_000;

/**
 * Lists a cluster's unplanned outages, oldest first: the incidents that its report counts, and the probable outages,
 * such as the loss of a leader's host that no failover has answered.
 */
export function listClusterOutages(
  history: Pick<EventHistory, "episodes">,
  runs: readonly RunRecord[],
): readonly ClusterOutage[] {
  const { episodes } = reviewDowntime(history, runs);
  const critical = episodes.filter(({ told }) => told.kind === "level" && told.level === "critical");
  const sound = episodes.filter(({ told }) => told.kind === "level" && ["ok", "watch"].includes(told.level));
  const probable = listProbableOutages(episodes);
  const kinds = [
    ["critical", critical],
    ["probable", probable],
    ["partial", listDowntimeEpisodes({ episodes })],
  ] as const;
  const outages = listIncidents(history, runs, probable).filter((one) => !isPlannedOutage(one));
  return outages.map((outage, at) => {
    const [severity = "takeover"] = kinds.find(([, some]) => some.some((one) => intervalsOverlap(one, outage))) ?? [];
    const aftermathUntilMs = Math.min(
      sound.find(({ fromMs }) => fromMs >= outage.untilMs)?.fromMs ?? Infinity,
      outages[at + 1]?.fromMs ?? Infinity,
      outage.untilMs + maxAftermathMs,
    );
    return {
      ...outage,
      severity,
      ...findFirstSign(history.episodes, outage, severity === "takeover"),
      aftermathUntilMs,
      runs: runs
        .filter(
          (run) => outage.runs.includes(run) || (run.approvedAt >= outage.fromMs && run.approvedAt < aftermathUntilMs),
        )
        .toSorted((one, other) => one.approvedAt - other.approvedAt),
    };
  });
}

/** Without one of these signs, it is more likely this computer that lost its connection. */
function listProbableOutages(episodes: EventHistory["episodes"]): readonly EventActivePeriod[] {
  const degraded = episodes.filter(({ told }) => told.kind === "level" && told.level === "degraded");
  const leaderChanges = listLeaderChanges({ episodes });
  return episodes.filter(
    (one) =>
      one.told.kind === "finding" &&
      one.told.finding.mayBeCritical &&
      (one.told.finding.isCorroborated ||
        degraded.some((level) => intervalsOverlap(level, one, level.end === "over" || one.end === "over" ? -1 : 0)) ||
        leaderChanges.some(({ fromMs }) => intervalsOverlap(one, { fromMs, untilMs: fromMs }))),
  );
}

/** Follows the signs of an outage back to the first one that no good poll separates from it. */
function findFirstSign(
  episodes: EventHistory["episodes"],
  { fromMs: detectedMs }: Incident,
  isTakeover: boolean,
): Pick<ClusterOutage, "firstSignMs" | "lastGoodPollMs"> {
  const isSign = ({ told, fromMs }: EventActivePeriod): boolean => {
    if (told.kind === "level")
      return told.level === "critical" || told.service === "part" || told.awaitsUnread === true;
    if (told.kind === "role") return isTakeover && fromMs === detectedMs && hasRoleTrait(told, "leads");
    if (told.kind !== "finding") return false;
    const isEvent =
      isServerFailure(told.finding) || (fromMs === detectedMs && hasFindingTrait(told.finding, "past-event"));
    return told.finding.mayBeCritical === true || (isTakeover && isEvent);
  };
  const signs = episodes.filter(
    (one) => one.fromMs >= detectedMs - maxLeadMs && one.fromMs <= detectedMs && isSign(one),
  );
  const firstSignMs = uniteIntervals(signs).find(({ untilMs }) => untilMs >= detectedMs)?.fromMs ?? detectedMs;
  const [lastGoodPollMs = null] = signs.flatMap(({ told, fromMs }) =>
    fromMs === firstSignMs && "previousPollMs" in told ? (told.previousPollMs ?? []) : [],
  );
  return { firstSignMs, lastGoodPollMs };
}
