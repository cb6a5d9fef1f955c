import { useEffect } from "react";
import { create } from "zustand";
import { buildSeriesId } from "../../contract/model/history/metric-history";
import { request } from "../api";
import { buildHealthLevelSpans, type TimeSpan } from "../charts/history-model";
import type { HealthSpan } from "../../contract/logic/history/health-spans";

/**
 * A cluster's health levels over the last 24 hours, as time spans. A gap between spans means that the cluster was not
 * monitored then.
 */
export interface DailyHealth {
  readonly fullSpan: TimeSpan;
  readonly spans: readonly HealthSpan[];
}

const dayMs = 86_400_000;
const refreshIntervalMs = 60_000;
const levelSeriesId = buildSeriesId({ kind: "level" });

const useDailyHealthStore = create<Readonly<Record<string, DailyHealth>>>(() => ({}));

/** Returns a cluster's 24-hour health history, or null until it has loaded. */
export function useDailyHealth(clusterId: string): DailyHealth | null {
  return useDailyHealthStore((days) => days[clusterId] ?? null);
}

/** Loads the 24-hour health history of the given clusters one at a time, and reloads it every minute while mounted. */
export function useLoadDailyHealth(clusterIds: readonly string[]): void {
  const idsKey = clusterIds.join("\n");
  useEffect(() => {
    if (idsKey === "") return;
    let isCancelled = false;
    const read = async (): Promise<void> => {
      const days: Record<string, DailyHealth> = {};
      for (const clusterId of idsKey.split("\n")) {
        const fromMs = Date.now() - dayMs;
        const reply = await request("history:read", { clusterId, series: [levelSeriesId], fromMs });
        if (isCancelled) return;
        if (!reply.ok) continue;
        const { series, stepMs, gapMs, untilMs } = reply.value;
        days[clusterId] = {
          fullSpan: { fromMs, untilMs },
          spans: buildHealthLevelSpans(series[0]?.points ?? [], stepMs, gapMs),
        };
      }
      // Update all clusters together, so that the page renders only once.
      useDailyHealthStore.setState(days);
    };
    void read();
    const timer = setInterval(() => void read(), refreshIntervalMs);
    return () => {
      isCancelled = true;
      clearInterval(timer);
    };
  }, [idsKey]);
}
