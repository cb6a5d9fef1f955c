import type { ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { listMetrics, type Metric } from "../../../contract/logic/metrics";
import { formatShort } from "../../charts/axis-model";
import { useMetricLabel } from "../../charts/shared";
import { useWords } from "../../i18n/words";
import { useThen } from "../../state/clock";
import { go } from "../../state/store";
import { pickKeyMetrics, summarizeMetric } from "../metrics/key-metrics";

/** Shows the engine's key metrics as tiles. Clicking a tile opens the metric's history. */
export function KeyFigures({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { word } = useWords();
  return (
    <div className="tiles" role="group" aria-label={word("ui/key-figures")}>
      {pickKeyMetrics(assessment.engine, listMetrics(assessment)).map((metric) => (
        <Tile key={metric.id} metric={metric} clusterId={assessment.clusterId} />
      ))}
    </div>
  );
}

function Tile({ metric, clusterId }: { readonly metric: Metric; readonly clusterId: string }): ReactElement {
  const { word, language } = useWords();
  const label = useMetricLabel()(metric);
  const then = useThen();
  const { value, isTotal, subject, unreadCount } = summarizeMetric(metric);
  const note =
    value === null || metric.lines.length === 1
      ? subject
      : unreadCount > 0
        ? word("ui/key-figures.partial", { count: unreadCount })
        : isTotal
          ? word("ui/key-figures.total")
          : word("ui/key-figures.highest", { subject });
  return (
    <button
      type="button"
      className="card tile"
      title={`${label} ${note}`}
      onClick={() => go({ kind: "cluster", clusterId, page: "metrics", metric: metric.id, ...then })}
    >
      <span className="dim small cut">{label}</span>
      <span className={value === null ? "big dim" : "big"}>
        {value !== null ? formatShort(value, metric.unit, language) : unreadCount > 0 ? word("ui/missing") : "–"}
      </span>
      <span className="dim small cut">{note}</span>
    </button>
  );
}
