import { memo, type ReactElement } from "react";
import type { Level } from "../../contract/model/health";
import { useWords } from "../i18n/words";
import { useDay, type Day } from "../state/days";
import { briefAge } from "../charts/time-model";
import type { LevelSpan } from "../charts/history-model";

const width = 96;

/** A strip showing a cluster's health over the last 24 hours, which makes flapping easy to spot. */
export const DayStrip = memo(function DayStrip({ clusterId }: { readonly clusterId: string }): ReactElement | null {
  const day = useDay(clusterId);
  return day === null ? null : <LevelStrip {...day} width={width} height={10} />;
});

interface LevelStripProps extends Day {
  readonly width: number;
  readonly height: number;
}

/** Draws health levels along a time axis. Unmonitored time appears as a thin line. */
export function LevelStrip({ whole, spans, width, height }: LevelStripProps): ReactElement {
  const { word, language } = useWords();
  const place = (atMs: number): number =>
    Math.min(width, Math.max(0, ((atMs - whole.fromMs) / (whole.untilMs - whole.fromMs)) * width));
  const bad = spans.filter(({ level }) => level !== "ok");
  const told = bad
    .slice(-6)
    .map((one) => `${word(`ui/level.${one.level}`)} ${briefAge(one.untilMs - one.fromMs, language)}`);
  const label = spans.length === 0 ? word("ui/never") : told.length === 0 ? word("ui/level.ok") : told.join("; ");
  return (
    <svg
      className="strip"
      viewBox={`0 0 ${width} ${height}`}
      width={width}
      height={height}
      preserveAspectRatio="none"
      role="img"
      aria-label={label}
    >
      <title>{label}</title>
      <rect y={height / 2 - 0.5} width={width} height={1} fill="var(--line2)" />
      {spans.map((span) => (
        <rect
          key={span.fromMs}
          x={place(span.fromMs)}
          width={Math.max(widest(span), place(span.untilMs) - place(span.fromMs))}
          height={height}
          fill={fills[span.level]}
        />
      ))}
    </svg>
  );
}

/** Returns a span's minimum width, so that brief problems stay visible. */
function widest({ level }: LevelSpan): number {
  return level === "ok" ? 0 : 2;
}

const fills: Readonly<Record<Level, string>> = {
  ok: "var(--ok-quiet)",
  watch: "var(--watch)",
  degraded: "var(--degraded)",
  critical: "var(--critical)",
  unknown: "var(--line2)",
};
