import { useEffect, useState } from "react";
import type { Past } from "../../contract/model/past";
import { request } from "../api";

const againMs = 10_000;
const hourMs = 3_600_000;

/**
 * Returns the events of the last `spanMs`, refreshed periodically, or null until the first response. If a request
 * fails, the previous data is kept.
 */
export function usePast(clusterId: string, spanMs: number): Past | null {
  const [past, setPast] = useState<Past | null>(null);
  useEffect(() => {
    let isGone = false;
    const read = async (): Promise<void> => {
      const untilMs = Date.now();
      const reply = await request("past:read", { clusterId, fromMs: untilMs - spanMs, untilMs });
      if (!isGone && reply.ok) setPast(reply.value);
    };
    void read();
    const timer = setInterval(() => void read(), spanMs > hourMs ? 3 * againMs : againMs);
    return () => {
      isGone = true;
      clearInterval(timer);
    };
  }, [clusterId, spanMs]);
  return past;
}
