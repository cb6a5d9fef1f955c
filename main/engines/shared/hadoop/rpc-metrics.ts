import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import { createSource, type MetricTable } from "../views/metric-table";
import { anomalyThresholds } from "../health/anomaly-thresholds";
import type { HadoopLoadMetrics } from "./beans";
import type { HadoopEngine } from "./messages";

interface Daemon {
  readonly answer: Reading<HadoopLoadMetrics>;
}

const fromAnswer = createSource(({ answer }: Daemon) => answer);

/** Returns the rows for a daemon's RPC load. */
export function createRpcMetrics(engine: HadoopEngine) {
  const fromCalls = (select: (calls: NonNullable<HadoopLoadMetrics["calls"]>) => number | null) =>
    fromAnswer(({ calls }) => (calls === null ? createMessage(`${engine}/calls-uncounted`) : select(calls)));
  return {
    waiting: { unit: "count", notableRise: anomalyThresholds.waiting, read: fromCalls(({ waiting }) => waiting) },
    handlers: { unit: "count", read: fromCalls(({ handled }) => handled) },
    queueTime: { unit: "duration", notableRise: anomalyThresholds.answerMs, read: fromCalls(({ queueMs }) => queueMs) },
    callTime: {
      unit: "duration",
      notableRise: anomalyThresholds.answerMs,
      traits: ["featured"],
      read: fromCalls(({ takesMs }) => takesMs),
    },
    connections: { unit: "count", read: fromCalls(({ connections }) => connections) },
  } satisfies MetricTable<Daemon>;
}
