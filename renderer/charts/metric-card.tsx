import { memo, Suspense, useState, type ReactElement } from "react";
import type { Assessment } from "../../contract/model/assessment";
import type { ChartMetric } from "../../contract/logic/chart-metrics";
import { useTranslator } from "../i18n/translator";
import { useHistoricalViewTime } from "../state/clock";
import { NoValueReasonsContext, useNoValueReasons } from "./empty-chart";
import { lastHour, type Period } from "../state/period";
import { usePeriodHistory } from "../state/use-metric-history";
import { navigate } from "../state/store";
import type { ChartSpec } from "./series-model";
import { useOpenLogs } from "./shared";
import { useChartSpecs } from "./use-chart-specs";
import { loadLater } from "../components/load-later";

const TimeChart = loadLater(async () => (await import("./time-chart")).TimeChart);
const height = 150;

interface MetricCardProps {
  readonly assessment: Assessment;
  readonly metric: ChartMetric;
  readonly period: Period;
}

/**
 * Charts one metric, with a link to all charts. Hidden in historical views, because the period does not end at their time.
 */
export function MetricCard({ assessment, metric, period }: MetricCardProps): ReactElement | null {
  const [spec] = useChartSpecs(assessment, [metric]);
  const isNow = useHistoricalViewTime().atMs === undefined;
  const reasons = useNoValueReasons([metric]);
  if (spec === undefined || !isNow) return null;
  return (
    <NoValueReasonsContext value={reasons}>
      <Card key={JSON.stringify(period)} clusterId={assessment.clusterId} spec={spec} period={period} />
    </NoValueReasonsContext>
  );
}

const Card = memo(function Card(props: {
  readonly clusterId: string;
  readonly spec: ChartSpec;
  readonly period: Period;
}): ReactElement {
  const { clusterId, spec, period } = props;
  // A week is stored in steps of ten minutes, which would leave a newly added cluster with a single dot.
  const [isNew, setNew] = useState(false);
  const { t, translateMessage } = useTranslator();
  const [isHovered, setHovered] = useState(false);
  const series = spec.lines.map((line) => line.series);
  const { history, span: window } = usePeriodHistory(clusterId, series, isNew ? lastHour : period, {
    refreshMs: 30_000,
    isPaused: isHovered,
  });
  const isUnderAnHour = window !== null && window.untilMs - window.fromMs < lastHour.spanMs;
  if (!isNew && isUnderAnHour && period.spanMs > lastHour.spanMs) setNew(true);
  const openLogs = useOpenLogs(clusterId);
  const loading = (
    <p className="chart-empty" style={{ height: height + 20 }}>
      {t("ui/loading")}
    </p>
  );
  return (
    <section className="card pad" onPointerEnter={() => setHovered(true)} onPointerLeave={() => setHovered(false)}>
      <Suspense fallback={loading}>
        {history === null || window === null ? loading : <TimeChart {...{ spec, history, window, height, openLogs }} />}
      </Suspense>
      {history?.problem != null && (
        <p className="told small" data-level="degraded">
          {translateMessage(history.problem)}
        </p>
      )}
      <button
        type="button"
        className="plain-button link small"
        onClick={() => navigate({ kind: "cluster", clusterId, page: "metrics", metric: spec.id })}
      >
        {t("ui/chart.open")}
      </button>
    </section>
  );
});
