import { useEffect, useEffectEvent, useMemo, useState } from "react";
import type { MetricHistory } from "../../contract/model/history/metric-history";
import { request } from "../api";
import { getChartTimeSpan, type TimeSpan } from "../charts/history-model";
import { healthLevelSeriesId } from "../charts/series-model";
import { toTimeSpan, type Period } from "./period";

interface RefreshOptions {
  readonly refreshMs?: number;
  /**
   * Pauses refreshing, for example while the pointer is over a chart. Changing the series or time span still triggers a
   * load.
   */
  readonly isPaused?: boolean;
  /** Counts the span back from this time instead of the present. The history still reaches to the present. */
  readonly beforeMs?: number | undefined;
  /** The hours of each day that are needed. The history may have others too. */
  readonly hoursOfDay?: readonly number[] | undefined;
}

/**
 * Returns the metric history of the last `spanMs`, refreshed periodically, or null until the first response. If a
 * request fails, the previous data is kept.
 */
export function useMetricHistory(
  clusterId: string,
  series: readonly string[],
  spanMs: number,
  { refreshMs = 10_000, isPaused = false, beforeMs, hoursOfDay }: RefreshOptions = {},
): MetricHistory | null {
  const [history, setHistory] = useState<MetricHistory | null>(null);
  const seriesKey = series.join("\n");
  const hoursKey = hoursOfDay?.join();
  const mayRefresh = useEffectEvent(() => !isPaused);
  useEffect(() => {
    if (seriesKey === "") return;
    let isCancelled = false;
    const read = async (): Promise<void> => {
      const reply = await request("history:read", {
        clusterId,
        series: seriesKey.split("\n"),
        fromMs: (beforeMs ?? Date.now()) - spanMs,
        hoursOfDay: hoursKey?.split(",").map(Number),
      });
      if (!isCancelled && reply.ok) setHistory(reply.value);
    };
    void read();
    const timer = setInterval(() => mayRefresh() && void read(), refreshMs);
    return () => {
      isCancelled = true;
      clearInterval(timer);
    };
  }, [clusterId, seriesKey, spanMs, refreshMs, beforeMs, hoursKey]);
  return history;
}

/** Returns the history of the series and of the health level, and the time span in which to chart a period. */
export function usePeriodHistory(
  clusterId: string,
  series: readonly string[],
  period: Period,
  options: Pick<RefreshOptions, "refreshMs" | "isPaused"> = {},
): { readonly history: MetricHistory | null; readonly span: TimeSpan | null } {
  const history = useMetricHistory(clusterId, [healthLevelSeriesId, ...series], period.spanMs, {
    ...options,
    beforeMs: period.untilMs,
    isPaused: options.isPaused === true || period.untilMs !== undefined,
  });
  const span = useMemo(() => {
    if (period.untilMs !== undefined) return toTimeSpan(period, period.untilMs);
    return history && getChartTimeSpan(history, healthLevelSeriesId, period.spanMs);
  }, [history, period]);
  return { history, span };
}
