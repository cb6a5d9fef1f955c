import type { MetricUnit } from "../../../../contract/model/metric";
import type { NamedMetric } from "../../../../contract/model/health";
import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import { extractMetric } from "../views/metric-values";
import { getValueOrNotReportedMessage } from "../views/not-reported";
import { anomalyThresholds } from "../health/anomaly-thresholds";
import type { HadoopLoadMetrics } from "./beans";
import type { HadoopEngine } from "./messages";

/** Builds a daemon's RPC load metrics. */
export function buildRpcMetrics(engine: HadoopEngine, reading: Reading<HadoopLoadMetrics>): readonly NamedMetric[] {
  const buildMetric = (
    name: "waiting" | "handlers" | "queueTime" | "callTime" | "connections",
    unit: MetricUnit,
    pick: (calls: NonNullable<HadoopLoadMetrics["calls"]>) => number | null,
  ): NamedMetric => ({
    name: `${engine}/figure.${name}`,
    figure: extractMetric(reading, unit, ({ calls }) =>
      calls === null ? createMessage(`${engine}/calls-uncounted`) : getValueOrNotReportedMessage(pick(calls)),
    ),
  });
  return [
    { ...buildMetric("waiting", "count", ({ waiting }) => waiting), notableRise: anomalyThresholds.waiting },
    buildMetric("handlers", "count", ({ handled }) => handled),
    { ...buildMetric("queueTime", "duration", ({ queueMs }) => queueMs), notableRise: anomalyThresholds.answerMs },
    { ...buildMetric("callTime", "duration", ({ takesMs }) => takesMs), notableRise: anomalyThresholds.answerMs },
    buildMetric("connections", "count", ({ connections }) => connections),
  ];
}
