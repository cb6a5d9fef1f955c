import { memo, useMemo, useRef, type DOMAttributes, type ReactElement } from "react";
import type { MetricHistory } from "../../contract/model/history/metric-history";
import { useTranslator } from "../i18n/translator";
import type { TimeSpan } from "./history-model";
import { formatLocalTime } from "./time-model";
import { buildChartRows, type ChartRow, type ChartSpec } from "./series-model";
import { plotMargin } from "./shared";
import { moveZoomRange, type ZoomPart, type ZoomRange } from "./zoom-model";

interface ZoomBarProps {
  readonly spec: ChartSpec;
  readonly history: MetricHistory;
  readonly fullSpan: TimeSpan;
  readonly zoom: TimeSpan | null;
  readonly setZoom: (zoom: TimeSpan | null) => void;
}

const stepsByKey: Readonly<Record<string, number>> = {
  ArrowLeft: -1,
  ArrowDown: -1,
  ArrowRight: 1,
  ArrowUp: 1,
  PageDown: -10,
  PageUp: 10,
  Home: -Infinity,
  End: Infinity,
};

/** Returns an SVG path through the highest value of each row, with x as the row's index and y from 0 (top) to 1. */
function traceHighestValues(rows: readonly ChartRow[]): string {
  const highest = rows.map(({ values }) => Math.max(...values.map((value) => value ?? -Infinity)));
  const top = Math.max(Number.MIN_VALUE, ...highest);
  return highest
    .map((value, at) => {
      if (value === -Infinity) return "";
      return `${Number.isFinite(highest[at - 1]) ? "L" : "M"}${at} ${0.9 - (0.8 * Math.max(0, value)) / top}`;
    })
    .join("");
}

/** An overview of the full period, with two handles that select the time window of all charts. */
export const ZoomBar = memo(function ZoomBar({ spec, history, fullSpan, zoom, setZoom }: ZoomBarProps): ReactElement {
  const { t, language } = useTranslator();
  const rows = useMemo(
    () =>
      buildChartRows(
        history,
        spec.lines.map(({ series }) => series),
        fullSpan,
      ),
    [history, spec, fullSpan],
  );
  const track = useRef<HTMLDivElement>(null);
  const dragOrigin = useRef<{ readonly clientX: number; readonly range: ZoomRange } | null>(null);
  const last = rows.length - 1;
  if (last < 2) return <></>;
  const { fromMs, untilMs } = zoom ?? fullSpan;
  const start = Math.min(last - 1, rows.filter(({ atMs }) => atMs < fromMs).length);
  const range = {
    start,
    end: Math.max(
      start + 1,
      rows.findLastIndex(({ atMs }) => atMs <= untilMs),
    ),
  };
  const select = (next: ZoomRange): void => {
    const [from, until] = [rows[next.start], rows[next.end]];
    if (from === undefined || until === undefined || (next.start === range.start && next.end === range.end)) return;
    setZoom(next.start === 0 && next.end === last ? null : { fromMs: from.atMs, untilMs: until.atMs });
  };
  const buildDragHandlers = (part: ZoomPart): DOMAttributes<HTMLElement> => ({
    onPointerDown: ({ button, currentTarget, pointerId, clientX }) => {
      if (button !== 0) return;
      currentTarget.setPointerCapture(pointerId);
      dragOrigin.current = { clientX, range };
    },
    onPointerMove: ({ currentTarget, pointerId, clientX }) => {
      const origin = dragOrigin.current;
      if (origin === null || track.current === null || !currentTarget.hasPointerCapture(pointerId)) return;
      const steps = Math.round(((clientX - origin.clientX) / track.current.clientWidth) * last);
      select(moveZoomRange(origin.range, part, steps, last));
    },
  });
  const toPercent = (rowCount: number): string => `${(100 * rowCount) / last}%`;
  return (
    <div className="zoom-bar" style={{ paddingLeft: plotMargin.left, paddingRight: plotMargin.right }}>
      <span className="dim small">{t("ui/chart.zoom")}</span>
      <div ref={track} className="zoom-track">
        <svg className="zoom-outline" viewBox={`0 0 ${last} 1`} preserveAspectRatio="none" aria-hidden>
          <path d={traceHighestValues(rows)} />
        </svg>
        <div
          className="zoom-range"
          style={{ left: toPercent(range.start), width: toPercent(range.end - range.start) }}
          {...buildDragHandlers("both")}
        />
        {(["start", "end"] as const).map((part) => (
          <div
            key={part}
            className="zoom-handle"
            style={{ left: toPercent(range[part]) }}
            role="slider"
            tabIndex={0}
            aria-label={t(`ui/chart.zoom-${part}`)}
            aria-valuemin={0}
            aria-valuemax={last}
            aria-valuenow={range[part]}
            aria-valuetext={formatLocalTime(rows[range[part]]?.atMs ?? fromMs, fullSpan.untilMs, language, true)}
            onKeyDown={(event) => {
              const steps = stepsByKey[event.key];
              if (steps === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
              event.preventDefault();
              select(moveZoomRange(range, part, steps, last));
            }}
            {...buildDragHandlers(part)}
          />
        ))}
      </div>
    </div>
  );
});
