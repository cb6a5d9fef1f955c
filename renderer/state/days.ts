import { useEffect } from "react";
import { create } from "zustand";
import { seriesId } from "../../contract/model/history";
import { request } from "../api";
import { levelSpans, type LevelSpan, type Span } from "../charts/history-model";

/** How a cluster's level went over the last day; between two spans nothing was read. */
export interface Day {
  readonly whole: Span;
  readonly spans: readonly LevelSpan[];
}

const dayMs = 86_400_000;
const againMs = 60_000;
const level = seriesId({ kind: "level" });

const useDays = create<Readonly<Record<string, Day>>>(() => ({}));

/** Null until it was read. */
export function useDay(clusterId: string): Day | null {
  return useDays((days) => days[clusterId] ?? null);
}

export function useAllDays(): Readonly<Record<string, Day>> {
  return useDays();
}

/** Reads the last day of these clusters, one after the other, and again every minute while a view shows them. */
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
      // At once, so that fifty clusters draw the page once and not fifty times.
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
