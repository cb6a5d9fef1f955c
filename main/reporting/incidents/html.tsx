// An incident as a page. The core imports this file only when it exports one.
import { Fragment, type ReactElement, type ReactNode } from "react";
import { formatValueWithUnit } from "../../../contract/i18n/format";
import type { Catalogue } from "../../../contract/i18n/message";
import type { TimeInterval } from "../../../contract/model/history/event-history";
import type { IncidentCharts, IncidentDetails } from "../../../contract/model/history/incident";
import { createReportFormatter } from "../report/formatter";
import { Joined, renderDocument, Table, Text, useFormatter } from "../report/html/document";
import { Heading } from "../report/html/first-page";
import { lineColours } from "./charts";
import { buildIncidentDocument, type IncidentDocument, type ReaderLocale } from "./export";
import { buildIncidentHeading } from "./heading";

export function renderIncidentHtml(details: IncidentDetails, catalogue: Catalogue, locale: ReaderLocale): string {
  const { title, subtitle, headline, sections, activity } = buildIncidentDocument(details, catalogue, locale);
  const formatter = createReportFormatter(locale, catalogue);
  return renderDocument(
    formatter,
    title,
    <>
      <Heading heading={buildIncidentHeading(formatter, details, headline)} />
      <Charts details={details} />
      <p className="small">
        <Text code={details.charts === null ? "incident/charts.none" : "incident/charts.shaded"} />
      </p>
      {sections.map((section) => (
        <Entries key={section.heading} {...section} />
      ))}
      {activity !== undefined && <Activity {...activity} />}
      <footer>{subtitle}</footer>
    </>,
  );
}

function Entries({ heading, rows }: IncidentDocument["sections"][number]): ReactElement {
  return (
    <>
      <h2>{heading}</h2>
      <Table className="entries">
        {rows.map(({ label, text, quoted }, at) => (
          <tr key={at}>
            {label !== "" && <th>{label}</th>}
            <td>
              {text}
              {quoted !== undefined && <pre>{quoted}</pre>}
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}

function Activity({ heading, lines, tables }: NonNullable<IncidentDocument["activity"]>): ReactElement {
  return (
    <>
      <h2>{heading}</h2>
      <p>{lines.join(" ")}</p>
      {tables.map(([headers = [], ...rows], index) => (
        <Table key={index} className="activity" headers={headers}>
          {rows.map((cells, row) => (
            <tr key={row}>
              {cells.map((cell, at) => (
                <td key={at}>{cell}</td>
              ))}
            </tr>
          ))}
        </Table>
      ))}
    </>
  );
}

function Charts({ details: { charts } }: { readonly details: IncidentDetails }): ReactNode {
  if (charts === null) return null;
  return (
    <div className="figures">
      {charts.specs.map((spec, at) => (
        <Chart key={at} charts={charts} spec={spec} outages={charts.outages} />
      ))}
    </div>
  );
}

const plot = { left: 58, width: 270, top: 6, height: 70 };
const [right, bottom] = [plot.left + plot.width, plot.top + plot.height];

interface ChartProps {
  readonly charts: IncidentCharts;
  readonly spec: IncidentCharts["specs"][number];
  readonly outages: readonly TimeInterval[];
}

/** Draws one metric, with the outages shaded. */
function Chart({ charts: { window, history }, spec: { labels, unit, lines }, outages }: ChartProps): ReactElement {
  const { translateMessage, at, language } = useFormatter();
  const x = (atMs: number): number =>
    Math.round(plot.left + (plot.width * (atMs - window.fromMs)) / (window.untilMs - window.fromMs));
  const drawn = lines.flatMap((line) =>
    history.series.filter(({ series }) => series === line.series).map(({ points }) => ({ ...line, points })),
  );
  const top = Math.max(...drawn.flatMap(({ points }) => points.map(({ mean }) => mean))) || 1;
  const paths = drawn.map(({ points, colour }) => {
    const steps = points.map(({ atMs, mean }, index) => {
      const isAfterGap = atMs - (points[index - 1]?.atMs ?? -Infinity) > history.gapMs;
      return `${isAfterGap ? "M" : "L"}${x(atMs)} ${(bottom - (plot.height * mean) / top).toFixed(1)}h0`;
    });
    return <path key={colour} d={steps.join("")} fill="none" stroke={lineColours[colour]} strokeLinecap="round" />;
  });
  const shades = outages.map(({ fromMs, untilMs }, index) => (
    <rect
      key={index}
      x={x(fromMs)}
      y={plot.top}
      width={Math.max(1, x(untilMs) - x(fromMs))}
      height={plot.height}
      fill="#fbd9d9"
    />
  ));
  const legend = drawn
    .filter(({ subject }) => subject !== "")
    .map(({ subject, colour }) => (
      <Fragment key={colour}>
        <span style={{ color: lineColours[colour] }}>■</span> {subject}
      </Fragment>
    ));
  const title = labels.map((code) => translateMessage({ code, facts: {} })).join(" · ");
  return (
    <figure>
      <h3>{title}</h3>
      <svg viewBox={`0 0 ${right + 4} ${bottom + 16}`} role="img" aria-label={title}>
        {shades}
        <path d={`M${plot.left} ${plot.top}V${bottom}H${right}`} fill="none" stroke="#c9d2db" />
        <text x={plot.left - 4} y={plot.top + 6} textAnchor="end">
          {formatValueWithUnit(top, unit, language)}
        </text>
        <text x={plot.left - 4} y={bottom} textAnchor="end">
          0
        </text>
        <text x={plot.left} y={bottom + 13}>
          {at(window.fromMs).slice(5, 16)}
        </text>
        <text x={right} y={bottom + 13} textAnchor="end">
          {at(window.untilMs).slice(5, 16)}
        </text>
        {paths}
      </svg>
      <p className="small">
        <Joined parts={legend} by={" \u2003"} />
      </p>
    </figure>
  );
}
