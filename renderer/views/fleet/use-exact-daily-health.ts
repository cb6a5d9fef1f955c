import { useEffect, useState } from "react";
import { request } from "../../api";
import { useStore } from "../../state/store";
import type { DailyHealth } from "../../state/daily-health";
import { listHealthSpans } from "../../../contract/logic/history/health-spans";
import { buildServiceRecord } from "../../../contract/logic/history/service-record";

/**
 * Returns each cluster's health over the last 24 hours with exact start and end times, from the event history. The same
 * data in `days` comes from the metric history and is rounded to minutes. A cluster is omitted until its events have
 * loaded.
 */
export function useDailyHealthFromEvents(
  clusterIds: readonly string[],
  days: Readonly<Record<string, DailyHealth>>,
): Readonly<Record<string, DailyHealth>> {
  const [exact, setExact] = useState<Readonly<Record<string, DailyHealth>>>({});
  const idsKey = [...new Set(clusterIds)].sort().join("\n");
  useEffect(() => {
    let isCancelled = false;
    const read = async (clusterId: string): Promise<readonly (readonly [string, DailyHealth])[]> => {
      const fullSpan = days[clusterId]?.fullSpan;
      const reply = fullSpan === undefined ? null : await request("past:read", { clusterId, ...fullSpan });
      if (fullSpan === undefined || reply?.ok !== true || reply.value.problem !== null) return [];
      const runs = Object.values(useStore.getState().runs).filter((run) => run.clusterId === clusterId);
      const spans = listHealthSpans(buildServiceRecord(reply.value, runs).intervals);
      return spans.length === 0 ? [] : [[clusterId, { fullSpan, spans }]];
    };
    void Promise.all(idsKey.split("\n").map(read)).then(
      (all) => isCancelled || setExact(Object.fromEntries(all.flat())),
    );
    return () => {
      isCancelled = true;
    };
  }, [idsKey, days]);
  return exact;
}
