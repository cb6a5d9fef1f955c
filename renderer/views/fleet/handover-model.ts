import type { ClusterSummary } from "../../../contract/model/assessment";
import { getStandingSinceMs } from "../../../contract/logic/findings";
import type { IncidentSummary } from "../../../contract/model/history/incident";
import type { Note } from "../../../contract/model/note";
import type { RunRecord } from "../../../contract/model/recovery";

export type HandoverEntry = { readonly key: string; readonly atMs: number } & (
  | { readonly kind: "incident"; readonly incident: IncidentSummary }
  | { readonly kind: "run"; readonly run: RunRecord }
  | { readonly kind: "problem"; readonly cluster: ClusterSummary }
  | { readonly kind: "note"; readonly note: Note }
);

interface HandoverSources {
  readonly fleet: readonly ClusterSummary[];
  readonly incidents: readonly IncidentSummary[];
  readonly runs: readonly RunRecord[];
  readonly notes: readonly Note[];
}

export const dayMs = 86_400_000;
export const handoverDays = [1, 7, 30] as const;

/** Returns the shortest period that reaches back to the user's last visit. */
export function chooseHandoverDays(lastVisitMs: number | null, nowMs: number): number {
  return handoverDays.find((days) => nowMs - days * dayMs <= (lastVisitMs ?? nowMs)) ?? Math.max(...handoverDays);
}

/** Lists what broke and what was done since `fromMs`, newest first. */
export function listHandoverEntries(sources: HandoverSources, fromMs: number): readonly HandoverEntry[] {
  const incidents = sources.incidents.map((incident): HandoverEntry => ({
    kind: "incident",
    key: incident.incidentId,
    atMs: incident.began?.atMs ?? incident.detectedMs,
    incident,
  }));
  const runs = sources.runs.map((run): HandoverEntry => ({ kind: "run", key: run.runId, atMs: run.approvedAt, run }));
  const notes = sources.notes.map((note): HandoverEntry => ({
    kind: "note",
    key: `${note.atMs} ${note.operator}`,
    atMs: note.atMs,
    note,
  }));
  const others = [...runs, ...notes, ...listStandingProblems(sources)].filter(({ atMs }) => atMs >= fromMs);
  return [...incidents, ...others].toSorted((one, other) => other.atMs - one.atMs);
}

/** A problem that refuses no client, such as a broken backup, has no incident. */
function listStandingProblems({ fleet, incidents }: HandoverSources): readonly HandoverEntry[] {
  const ongoing = incidents.filter(({ state }) => state === "ongoing");
  const covered = new Set(ongoing.flatMap(({ clusters }) => clusters.map(({ clusterId }) => clusterId)));
  return fleet.flatMap((cluster): HandoverEntry[] => {
    const { clusterId, worstFinding } = cluster;
    if (worstFinding === null || worstFinding.level === "watch" || covered.has(clusterId)) return [];
    return [{ kind: "problem", key: clusterId, atMs: getStandingSinceMs(worstFinding), cluster }];
  });
}
