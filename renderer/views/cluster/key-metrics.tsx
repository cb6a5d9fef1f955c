import type { ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { listChartMetrics, type ChartMetric } from "../../../contract/logic/chart-metrics";
import { formatCompactValue } from "../../charts/axis-model";
import { useMetricLabel } from "../../charts/shared";
import { useTranslator } from "../../i18n/translator";
import { useHistoricalViewTime } from "../../state/clock";
import { navigate } from "../../state/store";
import { pickKeyMetrics, summarizeMetric } from "../metrics/key-metrics";

/** Shows the engine's key metrics as tiles. Clicking a tile opens the metric's history. */
export function KeyMetricTiles({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { t } = useTranslator();
  return (
    <div className="tiles" role="group" aria-label={t("ui/key-figures")}>
      {pickKeyMetrics(assessment.engine, listChartMetrics(assessment)).map((metric) => (
        <MetricTile key={metric.id} metric={metric} clusterId={assessment.clusterId} />
      ))}
    </div>
  );
}

function MetricTile({ metric, clusterId }: { readonly metric: ChartMetric; readonly clusterId: string }): ReactElement {
  const { t, language } = useTranslator();
  const label = useMetricLabel()(metric);
  const timeFields = useHistoricalViewTime();
  const { value, isTotal, subject, unreadCount } = summarizeMetric(metric);
  const note =
    value === null || metric.lines.length === 1
      ? subject
      : unreadCount > 0
        ? t("ui/key-figures.partial", { count: unreadCount })
        : isTotal
          ? t("ui/key-figures.total")
          : t("ui/key-figures.highest", { subject });
  return (
    <button
      type="button"
      className="card tile"
      title={`${label} ${note}`}
      onClick={() => navigate({ kind: "cluster", clusterId, page: "metrics", metric: metric.id, ...timeFields })}
    >
      <span className="dim small cut">{label}</span>
      <span className={value === null ? "big dim" : "big"}>
        {value !== null ? formatCompactValue(value, metric.unit, language) : unreadCount > 0 ? t("ui/missing") : "–"}
      </span>
      <span className="dim small cut">{note}</span>
    </button>
  );
}
