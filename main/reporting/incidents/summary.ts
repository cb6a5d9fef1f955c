import { type Message, createMessage } from "../../../contract/i18n/message";
import { nameOutage } from "../../../contract/logic/statements/incident";
import type { IncidentDetails, IncidentSummary } from "../../../contract/model/history/incident";
import type { RunRecord } from "../../../contract/model/recovery";
import { type IncidentContext, rateWorst, sumRootOutages } from "./group";
import { listSummaryClauses } from "./sentence";
import { getIncidentLengthMs } from "../../../contract/logic/history/incidents";

export function summarizeIncident(context: IncidentContext): IncidentSummary {
  const { incidentId, parts, affected, fromMs, untilMs } = context.incident;
  const outages = parts.map(({ outage }) => outage);
  const runs = outages.flatMap((outage) => outage.runs);
  const actedMs = Math.min(
    ...runs
      .filter(({ state, approvedAt }) => state !== "refused" && approvedAt >= fromMs)
      .map(({ approvedAt }) => approvedAt),
  );
  const root = sumRootOutages(context.incident);
  const ends = outages.map(({ end }) => end);
  return {
    incidentId,
    clusters: [...new Set([...parts, ...affected].map(({ cluster }) => cluster))].map(({ clusterId, name }) => ({
      clusterId,
      name,
    })),
    title: nameOutage(root, context.has),
    summary: listSummaryClauses(context),
    state: ends.includes("lasts") ? "ongoing" : ends.includes("unwatched") ? "unwatched" : "resolved",
    severity: rateWorst(outages),
    began: findBeginning(context),
    detectedMs: Math.min(...outages.map(({ detectedMs }) => detectedMs)),
    actedMs: Number.isFinite(actedMs) ? actedMs : null,
    untilMs,
    lengthMs: getIncidentLengthMs(root),
    ...(root.downRange && { lengthRange: root.downRange }),
    runIds: runs.map(({ runId }) => runId),
  };
}

/** A log line dates the beginning only if it was written after the last good poll. */
function findBeginning({ incident: { parts, fromMs }, record }: IncidentContext): IncidentSummary["began"] {
  const { firstSignMs, lastGoodPollMs, episodes } = (parts.find((one) => one.outage.fromMs === fromMs) ?? parts[0])
    .outage;
  const [basis] = episodes.find((one) => one.fromMs === fromMs)?.bases ?? [];
  if (basis === "log") return { atMs: fromMs, source: "log" };
  if (basis === "counters" || basis === "canary") return { atMs: fromMs, source: "measured" };
  const line = record.logLines.find(({ atMs }) => atMs <= firstSignMs && atMs >= (lastGoodPollMs ?? Infinity));
  if (line !== undefined) return { atMs: line.atMs, source: "log" };
  if (lastGoodPollMs !== null) return { atMs: lastGoodPollMs, source: "poll" };
  return firstSignMs < fromMs ? { atMs: firstSignMs, source: "finding" } : null;
}

export function listMilestones({
  began,
  detectedMs,
  actedMs,
  untilMs,
  state,
  severity,
}: IncidentSummary): IncidentDetails["milestones"] {
  const detection =
    began === null
      ? createMessage("incident/detected.unknown")
      : createMessage(began.source === "poll" ? "incident/detected.within" : "incident/detected.after", {
          ms: detectedMs - began.atMs,
        });
  return [
    {
      label: "incident/began",
      atMs: began?.atMs ?? null,
      note: createMessage(`incident/began.${began?.source ?? "unknown"}`),
    },
    { label: "incident/detected", atMs: detectedMs, note: detection },
    {
      label: "incident/acted",
      atMs: actedMs,
      note:
        actedMs === null
          ? createMessage("incident/acted.never")
          : createMessage("incident/acted.after", { ms: Math.max(0, actedMs - detectedMs) }),
    },
    {
      label: "incident/ended",
      atMs: state === "resolved" ? untilMs : null,
      note: createMessage(`incident/ended.${severity === "takeover" ? severity : state}`, {
        ms: Math.max(0, untilMs - detectedMs),
      }),
    },
  ];
}

/** Returns the parameters with which `{{act}}` names a recovery and its target. */
export function getActionFacts(
  { action, target }: Pick<RunRecord, "action" | "target">,
  has: IncidentContext["has"],
): Message["facts"] {
  return { act: has(`${action}.on`) ? `${action}.on` : action, target };
}
