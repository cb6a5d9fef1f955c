import { useEffect } from "react";
import { create } from "zustand";
import { seriesId } from "../../contract/model/history";
import { request } from "../api";
import { levelSpans, type LevelSpan, type Span } from "../charts/history-model";

/** A cluster's health levels over the last 24 hours. Time between spans was not monitored. */
export interface Day {
  readonly whole: Span;
  readonly spans: readonly LevelSpan[];
}

const dayMs = 86_400_000;
const againMs = 60_000;
const level = seriesId({ kind: "level" });

const useDays = create<Readonly<Record<string, Day>>>(() => ({}));

/** Returns a cluster's 24-hour health history, or null until it has loaded. */
export function useDay(clusterId: string): Day | null {
  return useDays((days) => days[clusterId] ?? null);
}

export function useAllDays(): Readonly<Record<string, Day>> {
  return useDays();
}

/** Loads the 24-hour health history of the given clusters one at a time, and reloads it every minute while mounted. */
export function useDaysOf(clusterIds: readonly string[]): void {
  const asked = clusterIds.join("\n");
  useEffect(() => {
    let isGone = false;
    const read = async (): Promise<void> => {
      const days: Record<string, Day> = {};
      for (const clusterId of asked.split("\n")) {
        const fromMs = Date.now() - dayMs;
        const reply = await request("history:read", { clusterId, series: [level], fromMs });
        if (isGone) return;
        if (!reply.ok) continue;
        const { series, stepMs, gapMs, untilMs } = reply.value;
        days[clusterId] = { whole: { fromMs, untilMs }, spans: levelSpans(series[0]?.points ?? [], stepMs, gapMs) };
      }
      // Update all clusters together, so that the page renders only once.
      useDays.setState(days);
    };
    void read();
    const timer = setInterval(() => void read(), againMs);
    return () => {
      isGone = true;
      clearInterval(timer);
    };
  }, [asked]);
}
