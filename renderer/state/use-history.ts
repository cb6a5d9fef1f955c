import { useEffect, useEffectEvent, useState } from "react";
import type { History } from "../../contract/model/history";
import { request } from "../api";

interface Refresh {
  readonly refreshMs?: number;
  /**
   * Pauses refreshing, for example while the pointer is over a chart. Changing the series or time span still triggers a
   * load.
   */
  readonly isPaused?: boolean;
}

/**
 * Returns the metric history of the last `spanMs`, refreshed periodically, or null until the first response. If a
 * request fails, the previous data is kept.
 */
export function useHistory(
  clusterId: string,
  series: readonly string[],
  spanMs: number,
  { refreshMs = 10_000, isPaused = false }: Refresh = {},
): History | null {
  const [history, setHistory] = useState<History | null>(null);
  const asked = series.join("\n");
  const mayRefresh = useEffectEvent(() => !isPaused);
  useEffect(() => {
    if (asked === "") return;
    let gone = false;
    const read = async (): Promise<void> => {
      const reply = await request("history:read", {
        clusterId,
        series: asked.split("\n"),
        fromMs: Date.now() - spanMs,
      });
      if (!gone && reply.ok) setHistory(reply.value);
    };
    void read();
    const timer = setInterval(() => mayRefresh() && void read(), refreshMs);
    return () => {
      gone = true;
      clearInterval(timer);
    };
  }, [clusterId, asked, spanMs, refreshMs]);
  return history;
}
