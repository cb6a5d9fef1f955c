import type { ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { listChartMetrics, type ChartMetric } from "../../../contract/logic/chart-metrics";
import { formatCompactValue } from "../../charts/axis-model";
import { useMetricLabel } from "../../charts/shared";
import { useTranslator } from "../../i18n/translator";
import { useHistoricalViewTime } from "../../state/clock";
import { navigate } from "../../state/store";
import { pickKeyMetrics, summarizeMetric } from "../../../contract/logic/statements/key-metrics";
import { hasTrait, isSharedMessage } from "../../../contract/logic/traits";

/** Shows the engine's key metrics as tiles. Clicking a tile opens the metric's history. */
export function KeyMetricTiles({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { t } = useTranslator();
  return (
    <div className="tiles" role="group" aria-label={t("ui/key-figures")}>
      {pickKeyMetrics(assessment, listChartMetrics(assessment)).map((metric) => (
        <MetricTile key={metric.id} metric={metric} traits={assessment.traits} clusterId={assessment.clusterId} />
      ))}
    </div>
  );
}

interface MetricTileProps extends Pick<Assessment, "clusterId" | "traits"> {
  readonly metric: ChartMetric;
}

function MetricTile({ metric, clusterId, traits }: MetricTileProps): ReactElement {
  const { t, translateMessage, language } = useTranslator();
  const label = useMetricLabel()(metric);
  const timeFields = useHistoricalViewTime();
  const { value, isTotal, subject, missingCount } = summarizeMetric(traits, metric);
  const { labels, lines, level } = metric;
  const isMeasuring =
    value === null &&
    missingCount > 0 &&
    lines.every(({ figure }) => figure.state !== "missing" || isSharedMessage(figure.reason, "needs-two-readings"));
  const describeValue = (): string => {
    if (isMeasuring) return t("ui/key-figures.next-poll");
    if (value !== null && hasTrait(traits, metric.code ?? "", "cluster-wide")) return t("ui/key-figures.cluster");
    if (value === null && (missingCount === 0 || lines.length === 1)) {
      const { figure } = lines.find((line) => line.figure.state === "missing") ?? lines[0] ?? {};
      return figure === undefined || figure.state === "known" ? "" : translateMessage(figure.reason);
    }
    if (lines.length === 1) return subject === "" ? t(labels[0] ?? "") : subject;
    if (missingCount > 0) return t("ui/key-figures.partial", { count: missingCount });
    if (lines.filter(({ figure }) => figure.state === "known").length === 1) return subject;
    return isTotal || value === 0 ? t("ui/key-figures.total") : t("ui/key-figures.highest", { subject });
  };
  const note = describeValue();
  return (
    <button
      type="button"
      className="card tile"
      data-level={level !== "ok" && (value ?? 0) > 0 ? level : undefined}
      title={`${label}\n${note}`}
      onClick={() => navigate({ kind: "cluster", clusterId, page: "metrics", metric: metric.id, ...timeFields })}
    >
      <span className="dim small cut">{t(labels.at(-1) ?? "")}</span>
      <span className={value === null ? "big dim" : "big"}>
        {value !== null
          ? formatCompactValue(value, metric.unit, language)
          : missingCount > 0
            ? t(isMeasuring ? "ui/measuring" : "ui/missing")
            : "–"}
      </span>
      <span className="dim small two-lines">{note}</span>
    </button>
  );
}
