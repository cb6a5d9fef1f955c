import { createMessage } from "../../../../contract/i18n/message";
import type { MetricUnit, ObservedMetric } from "../../../../contract/model/metric";
import type { Reading } from "../../../remote/probe/probe";
import { createCounterRates, type CounterRates } from "../views/counter-rates";
import { extractMetric } from "../views/metric-values";

/** A daemon serves its JMX metrics from a cache that lasts for `*.period` of hadoop-metrics2.properties, 10 s by default. */
const jmxCacheMs = 10_000;

export function createJmxRates(memory: unknown): CounterRates {
  return createCounterRates(memory, jmxCacheMs);
}

/** Builds the metric for the growth of a JMX counter. `name` identifies the counter within the cluster. */
export function measureJmxRate<T>(
  rates: CounterRates,
  name: string,
  reading: Reading<T>,
  unit: MetricUnit,
  pick: (status: T) => number | null,
): ObservedMetric {
  return extractMetric(reading, unit, (status) => {
    const count = pick(status);
    if (count === null) return createMessage("probe/not-told");
    return rates.measurePerSecond(name, count, reading.evidence.takenAt) ?? createMessage("probe/needs-two-readings");
  });
}
