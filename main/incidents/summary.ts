import { type Message, createMessage } from "../../contract/i18n/message";
import { getShortFindingMessage } from "../../contract/logic/findings";
import { listFindingSpans } from "../../contract/logic/timeline";
import type { IncidentDetails, IncidentRecord, IncidentSummary } from "../../contract/model/history/incident";
import type { RunRecord } from "../../contract/model/recovery";
import { type GroupedIncident, incidentSpreadMs } from "./group";

export interface IncidentContext {
  readonly incident: GroupedIncident;
  readonly record: IncidentRecord;
  readonly has: (code: string) => boolean;
}

export function summarizeIncident(context: IncidentContext): IncidentSummary {
  const { incidentId, parts, affected, fromMs, untilMs } = context.incident;
  const outages = parts.map(({ outage }) => outage);
  const runs = outages.flatMap((outage) => outage.runs);
  const actedMs = Math.min(
    ...runs
      .filter(({ state, approvedAt }) => state !== "refused" && approvedAt >= fromMs)
      .map(({ approvedAt }) => approvedAt),
  );
  const ends = outages.map(({ end }) => end);
  const { cause } = parts[0].outage;
  return {
    incidentId,
    clusters: [...new Set([...parts, ...affected].map(({ cluster }) => cluster))].map(({ clusterId, name }) => ({
      clusterId,
      name,
    })),
    title: cause === null ? createMessage("report/level.critical") : getShortFindingMessage(cause, context.has),
    state: ends.includes("lasts") ? "ongoing" : ends.includes("unwatched") ? "unwatched" : "resolved",
    severity:
      (["critical", "probable"] as const).find((one) => outages.some(({ severity }) => severity === one)) ?? "takeover",
    began: findBeginning(context),
    detectedMs: fromMs,
    actedMs: Number.isFinite(actedMs) ? actedMs : null,
    untilMs,
    runIds: runs.map(({ runId }) => runId),
  };
}

function findBeginning({ incident: { parts, fromMs }, record }: IncidentContext): IncidentSummary["began"] {
  const { history, outage } = parts.find((one) => one.outage.fromMs === fromMs) ?? parts[0];
  const suspected = listFindingSpans(history).find(
    (span) =>
      span.finding.code === outage.cause?.code &&
      span.finding.level === "critical" &&
      span.fromMs < fromMs &&
      span.fromMs > fromMs - incidentSpreadMs,
  );
  if (suspected !== undefined) return { atMs: suspected.fromMs, source: "finding" };
  const [pollMs] = history.episodes.flatMap((one) =>
    one.told.kind === "level" && one.fromMs === fromMs ? (one.told.previousPollMs ?? []) : [],
  );
  const line = record.logLines.find(({ atMs }) => atMs <= fromMs && atMs >= (pollMs ?? fromMs - incidentSpreadMs));
  if (line !== undefined) return { atMs: line.atMs, source: "log" };
  return pollMs === undefined ? null : { atMs: pollMs, source: "poll" };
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
          : createMessage("incident/acted.after", { ms: actedMs - detectedMs }),
    },
    {
      label: "incident/ended",
      atMs: state === "resolved" ? untilMs : null,
      note: createMessage(`incident/ended.${severity === "takeover" ? severity : state}`, { ms: untilMs - detectedMs }),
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
