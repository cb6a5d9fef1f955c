import { useEffect, useState } from "react";
import { logMemoryMs, type LogPatternReport } from "../../../contract/model/log-patterns";
import { request } from "../../api";
import { usePeriod } from "../../state/period";
import { unwrapOrShowError } from "../../state/store";

export interface LogPatternsState {
  /** Null while it is read, and if that failed. */
  readonly report: LogPatternReport | null;
  readonly isReading: boolean;
}

/** Reads the patterns of the chosen period, and again when `reloadCount` changes. */
export function useLogPatterns(clusterId: string, member: string | null, reloadCount: number): LogPatternsState {
  const period = usePeriod();
  const [read, setRead] = useState<{ key: string; report: LogPatternReport | null } | null>(null);
  const key = JSON.stringify([clusterId, member, period, reloadCount]);
  useEffect(() => {
    let isCancelled = false;
    const { untilMs } = period;
    const periodMs = Math.min(logMemoryMs, period.spanMs);
    void unwrapOrShowError(
      request("log-patterns:read", {
        clusterId,
        periodMs,
        ...(untilMs !== undefined && { untilMs }),
        ...(member !== null && { member }),
      }),
    ).then((report) => isCancelled || setRead({ key, report }));
    return () => {
      isCancelled = true;
    };
  }, [clusterId, member, period, key]);
  return read?.key === key ? { report: read.report, isReading: false } : { report: null, isReading: true };
}
