import { useMemo } from "react";
import type { EventHistory, TimeInterval } from "../../contract/model/history/event-history";
import { useStore } from "./store";
import { listHealthSpans, type HealthSpan } from "../../contract/logic/history/health-spans";
import { buildServiceRecord } from "../../contract/logic/history/service-record";

/** Returns the colours of a cluster's strip within `shown`, from the same record as its incidents and reports. */
export function useHealthSpans(
  clusterId: string,
  history: EventHistory | null,
  shown: TimeInterval | null,
): readonly HealthSpan[] {
  const runs = useStore((state) => state.runs);
  const spans = useMemo(() => {
    const own = Object.values(runs).filter((run) => run.clusterId === clusterId);
    return history === null ? [] : listHealthSpans(buildServiceRecord(history, own).intervals);
  }, [clusterId, history, runs]);
  return shown === null ? [] : spans.filter(({ fromMs, untilMs }) => untilMs > shown.fromMs && fromMs < shown.untilMs);
}
