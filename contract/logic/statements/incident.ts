import { type Language, type Message, createMessage } from "../../i18n/message";
import type { IncidentDetails } from "../../model/history/incident";
import type { Incident } from "../../model/history/period";
import { getShortFindingMessage } from "../findings";
import { formatNameList } from "../verdicts";
import { getIncidentLengthMs } from "../history/incidents";
import { listOutageEpisodes } from "../history/episodes";

/** Names an outage for what happened. The wording of a suspicion does not outlive the failover that confirmed it. */
export function nameOutage(outage: Incident, has: (code: string) => boolean): Message {
  const { cause, confirmedBy, lostHosts, takeovers } = outage;
  if (cause?.level === "critical" || confirmedBy === undefined)
    return cause === null ? createMessage("incident/what.no-cause") : getShortFindingMessage(cause, has);
  const names = lostHosts.length > 0 ? lostHosts : takeovers.flatMap(({ before }) => before?.member ?? []);
  return names.length === 0
    ? createMessage("incident/what.leader-replaced")
    : createMessage(`incident/what.${confirmedBy}`, { names: formatNameList(names) });
}

/** A narrower range is only the rounding of an exact time, and the length of a longer outage is given without seconds. */
const shownRange = { minWidthMs: 2_000, maxLengthMs: 3_600_000 };

/** Returns the facts with which `{{length}}` gives an incident's length in any message. */
export function describeLength(incident: Incident): Message["facts"] {
  const { end, downRange, episodes } = incident;
  const ms = Math.max(1_000, getIncidentLengthMs(incident));
  const facts = { ms, episodeCount: Math.max(1, listOutageEpisodes(episodes).length) };
  if (end !== "over" && (episodes.at(-1)?.end ?? end) !== "over") return { ...facts, length: "incident/length.open" };
  const isRange =
    downRange !== undefined && downRange.maxMs - downRange.minMs > shownRange.minWidthMs && ms < shownRange.maxLengthMs;
  return isRange
    ? { ...facts, ...downRange, length: "incident/length.range" }
    : { ...facts, length: "incident/length.about" };
}

/** Joins the clauses of an incident's summary into one sentence. */
export function joinClauses(clauses: readonly string[], language: Language): string {
  const [separator, fullStop] = language === "en" ? ["; ", "."] : ["；", "。"];
  return clauses.map((clause) => clause.replace(/[.。]$/, "")).join(separator) + fullStop;
}

/** An outage that is over is not called resolved while something grave is left to do. */
export function getShownIncidentState({
  state,
  tasks,
}: Pick<IncidentDetails, "state" | "tasks">): IncidentDetails["state"] | "tasks-left" {
  return state === "resolved" && tasks.some(({ level }) => level === "critical") ? "tasks-left" : state;
}
