// Compares the pages and the recorded downtime with the pauses between the client's writes.
import { harms } from "./harms";
import { noHarm, someHarm, type Range } from "./judge";
import type { Scene } from "./scene";
import { getIncidentLengthMs } from "../../../contract/logic/history/incidents";
import { summarizePeriod } from "../../../contract/logic/history/period";
import { readReportedDowntime } from "../report/read-report";

/** A shorter pause is the client's own rhythm. */
const shortestPauseMs = 5_000;
/** One poll: its interval, and the time that it waits for a silent host. */
const pollMs = 15_000;
/** A longer pause must have paged. */
const pageWithinMs = 45_000;

/** Lists the lengths of the interruptions, given the times at which writes were acknowledged. */
export function listPausesMs(timesMs: readonly number[], fromMs: number, untilMs: number): readonly number[] {
  const edgesMs = [...timesMs.filter((atMs) => atMs > fromMs && atMs < untilMs), untilMs];
  return edgesMs.map((atMs, at) => atMs - (edgesMs[at - 1] ?? fromMs)).filter((ms) => ms >= shortestPauseMs);
}

/** Each interruption may be recorded as one poll shorter or longer. */
export function boundDowntimeMs(pausesMs: readonly number[]): Range {
  const min = pausesMs.reduce((sum, ms) => sum + Math.max(0, ms - pollMs), 0);
  const max = pausesMs.reduce((sum, ms) => sum + ms + pollMs, 0);
  return { min, max: Math.max(max, pollMs) };
}

/**
 * A short interruption justifies a page without requiring one, unless the operator asked for it. One that the engine
 * ends within its own timeouts, `healsWithinMs`, needs no person and counts as short.
 */
export function boundNeedForPage(
  pausesMs: readonly number[],
  isPlanned: boolean,
  isServed: boolean,
  healsWithinMs = 0,
): Range {
  if (pausesMs.length === 0 || (isPlanned && isServed)) return noHarm;
  const limitMs = isServed ? Math.max(pageWithinMs, healsWithinMs) : pageWithinMs;
  return Math.max(...pausesMs) > limitMs ? someHarm : { min: 0 };
}

/** `fromMs` is the start of the event, by `performance.now()`. */
export async function compareDowntime(scene: Scene, fromMs: number, isPlanned: boolean): Promise<void> {
  const { evenkeel, clusterId, client, target } = scene;
  const isServed = (await client.waitForWrite(target.patienceMs / 5)) !== null;
  await evenkeel.read();
  const untilMs = performance.now();
  const pausesMs = listPausesMs(
    client.listWrites().map((one) => one.acknowledgedAt),
    fromMs,
    untilMs,
  );
  const detail = `pauses in ms: ${pausesMs.map(Math.round).join(", ")}`;
  scene.observe(harms.downtimeMs, boundDowntimeMs(pausesMs), detail);
  scene.observe(harms.personNeeded, boundNeedForPage(pausesMs, isPlanned, isServed, target.healsWithinMs), detail);

  const pages = evenkeel.alarms.filter(({ kind, atMs }) => kind === "critical" && atMs > fromMs);
  const said = JSON.stringify(pages.map(({ body }) => body));
  scene.quote({
    source: "service: pages",
    said,
    about: [harms.personNeeded],
    claim: pages.length > 0 ? someHarm : noHarm,
  });

  const period = { fromMs: Math.round(performance.timeOrigin + fromMs), untilMs: Date.now() };
  const history = await evenkeel.ask("past:read", { clusterId, ...period });
  const runs = await evenkeel.ask("recovery:runs", { clusterId });
  const { availableMs, partialMs, unavailableMs, suspectedMs, blindMs, planned } = summarizePeriod(history, runs);
  scene.quote({
    source: "service: availability",
    said: JSON.stringify({ availableMs, partialMs, unavailableMs, suspectedMs, blindMs }),
    about: [harms.downtimeMs],
    claim: { min: partialMs + unavailableMs + suspectedMs, max: period.untilMs - period.fromMs - availableMs },
    mayOverstate: false,
  });

  const { incidents } = await evenkeel.ask("incidents:list", { clusterId, fromMs: period.fromMs });
  const outages = incidents.filter(({ severity }) => severity !== "slow");
  const incidentMs = outages.reduce((sum, { lengthMs }) => sum + lengthMs, 0);
  const recordedMs = planned.reduce((sum, one) => sum + getIncidentLengthMs(one), incidentMs);
  scene.quote({
    source: "service: incidents",
    said: JSON.stringify({ recordedMs, blindMs, incidents: incidents.map(({ summary }) => summary) }),
    about: [harms.downtimeMs],
    claim: { min: recordedMs, max: recordedMs + blindMs },
  });

  const { minMs, maxMs, doubtMs } = await readReportedDowntime(evenkeel, clusterId, period.fromMs);
  scene.quote({
    source: "service: exported report",
    said: JSON.stringify({ minMs, maxMs, doubtMs }),
    about: [harms.downtimeMs],
    claim: { min: minMs, max: maxMs + doubtMs },
    mayOverstate: false,
  });
}
