// Reads the stored activity that a judgement needs.
import { mergeSpans, trimSpan } from "../../../contract/logic/activity";
import type { ActivityMarker, ActivityQuery, ActivityReader, ActivitySpan } from "../../../contract/model/activity";
import { calmMs } from "../assess/activity/calm";

type Server = Pick<ActivityQuery, "clusterId" | "member">;

export interface RecentPast {
  readonly role: string | null;
  readonly minutes: readonly ActivitySpan[];
  readonly markers: readonly ActivityMarker[];
}

const dayMs = 86_400_000;
/** Enough for a calm, and little to unpack when a large fleet starts. */
const recentMs = calmMs / 4;

/** During a finding, the calm lies before it, so a day is read. */
export async function readRecentPast(store: ActivityReader, server: Server, nowMs: number): Promise<RecentPast> {
  const recent = { ...server, fromMs: nowMs - recentMs, toMs: nowMs };
  const minutes = await store.readMinutes(recent);
  if (minutes.length === 0) return { role: null, minutes, markers: [] };
  const isTroubled = minutes.some(({ troubles }) => troubles.length > 0);
  const query = isTroubled ? { ...recent, fromMs: nowMs - dayMs } : recent;
  const sources = await store.listSources(server.clusterId);
  return {
    role: sources.find(({ member }) => member === server.member)?.role ?? null,
    minutes: isTroubled ? await store.readMinutes(query) : minutes,
    markers: await store.readMarkers(query),
  };
}

/** Returns the hour around the same time on each of the last seven days. */
export function readEarlierDays(store: ActivityReader, server: Server, atMs: number): Promise<ActivitySpan[][]> {
  const startsMs = Array.from({ length: 7 }, (_, day) => atMs - (day + 1) * dayMs - calmMs / 2);
  return Promise.all(startsMs.map((fromMs) => store.readTotals({ ...server, fromMs, toMs: fromMs + calmMs })));
}

/** Whole days come first, so that work whose speed depends on the hour is compared with the same hour. */
const originAgesMs = [168, 144, 120, 96, 72, 48, 24, 16, 8, 4, 2, 1, 0.5].map((hours) => hours * 3_600_000);
const originMs = 600_000;

/** Returns a few short periods without a finding in the server's present role, oldest first. */
export async function readOrigins(store: ActivityReader, server: Server, nowMs: number): Promise<ActivitySpan[]> {
  const markers = await store.readMarkers({ ...server, fromMs: nowMs - 8 * dayMs, toMs: nowMs });
  const roleSinceMs = markers.findLast(({ kind }) => kind === "role-changed")?.atMs ?? -Infinity;
  const origins: ActivitySpan[] = [];
  for (const fromMs of originAgesMs.map((ageMs) => nowMs - ageMs - originMs / 2)) {
    const minutes = await store.readMinutes({ ...server, fromMs, toMs: fromMs + originMs });
    const calm = minutes.filter(({ troubles, startMs }) => troubles.length === 0 && startMs >= roleSinceMs);
    if (calm.length > 0) origins.push(trimSpan(mergeSpans(calm)));
  }
  return origins;
}
