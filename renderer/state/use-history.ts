import { useEffect, useEffectEvent, useState } from "react";
import type { History } from "../../contract/model/history";
import { request } from "../api";

interface Refresh {
  readonly refreshMs?: number;
  /** Suspends refreshing, for example while the pointer is on a chart. A change of series or span is still read. */
  readonly isPaused?: boolean;
}

/** The series of the last `spanMs`, refreshed on a timer; null until the first response. A refused request keeps the last response. */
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
