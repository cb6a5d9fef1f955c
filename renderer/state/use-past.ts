import { useEffect, useState } from "react";
import type { Past } from "../../contract/model/past";
import { request } from "../api";

const againMs = 10_000;
const hourMs = 3_600_000;

/** What happened in the last `spanMs`, asked again as time goes by; null until the first answer. Keeps the last answer when one is refused. */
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
