// A cluster's first page, and the sections that tell its period in detail.
import type { ReactElement, ReactNode } from "react";
import { formatValueWithUnit } from "../../../../contract/i18n/format";
import type { HealthLevel } from "../../../../contract/model/health";
import type { Report } from "../../../../contract/model/history/report";
import { nameTrend } from "../first-page/chart-layout";
import { buildClusterPage, getCurrentStateCode } from "../first-page/cluster-page";
import { rankEvents } from "../first-page/events";
import type { FirstPage } from "../first-page/model";
import type { ReportSummary } from "../summary";
import { List, Omitted, Problem, Table, Text, useFormatter } from "./document";
import { EventMark, FrontPage, Overflow } from "./first-page";
import { Icon } from "./icons";
import { SmallTrend } from "./period-chart";

/** The maximum number of rows per list. The CSV export contains all of them. */
const maxRows = 12;

interface PeriodProps {
  readonly report: Report;
  readonly summary: ReportSummary;
}

/** Ends with the present state. */
export function Period({ report, summary }: PeriodProps): ReactElement {
  const page = buildClusterPage(useFormatter(), report);
  const { between, others, changes } = summary;
  return (
    <>
      <FrontPage page={page} />
      <Overflow page={page} />
      <Outages incidents={summary.incidents} events={page.events} />
      <KeyMetrics report={report} />
      <Operations between={between} />
      <OtherFindings others={others} />
      {changes !== null && (
        <>
          <h2>{changes.title}</h2>
          <List lines={changes.lines} />
        </>
      )}
      <CurrentState report={report} summary={summary} />
    </>
  );
}

/** The most serious outages with their causes and recoveries, under their numbers. */
function Outages({ incidents, events }: Pick<ReportSummary, "incidents"> & Pick<FirstPage, "events">): ReactNode {
  const outages = rankEvents(events).filter(({ kind }) => kind === "outage");
  const shown = outages.slice(0, maxRows);
  const entries = incidents.flatMap(({ level, fromMs, since, length, what, more }, at) => {
    const event = level === "critical" || level === "degraded" ? shown.find((one) => one.fromMs === fromMs) : undefined;
    if (event === undefined) return [];
    return (
      <div key={at} className="entry">
        <EventMark number={event.number} />
        <div>
          <b>{what}</b>
          <p className="small">
            {since} · {length}
          </p>
          <List lines={more} />
        </div>
      </div>
    );
  });
  if (entries.length === 0) return null;
  return (
    <>
      <h2>
        <Text code="report/outage-details" />
      </h2>
      {entries}
      <Omitted code="report/details-omitted" count={outages.length - shown.length} />
    </>
  );
}

function KeyMetrics({ report }: { readonly report: Report }): ReactNode {
  const formatter = useFormatter();
  const { translate, language } = formatter;
  const { metrics = [], problem = null } = report.trends ?? {};
  const figures = metrics
    .filter(({ points }) => points.length > 1)
    .map((trend, at) => {
      const { points, unit, isTotal } = trend;
      const mean = points.reduce((sum, one) => sum + one.mean, 0) / points.length;
      const note = translate(isTotal ? "report/trend.total" : "report/trend.highest", {
        mean: formatValueWithUnit(mean, unit, language),
        peak: formatValueWithUnit(Math.max(...points.map(({ high }) => high)), unit, language),
      });
      return (
        <figure key={at} className="chart">
          <h3>{nameTrend(formatter, trend)}</h3>
          <p className="small">{note}</p>
          <SmallTrend report={report} trend={trend} />
        </figure>
      );
    });
  if (figures.length === 0 && problem === null) return null;
  return (
    <>
      <h2>
        <Text code="report/key-metrics" />
      </h2>
      <Problem message={problem} />
      <div className="figures">{figures}</div>
    </>
  );
}

function Operations({ between }: Pick<ReportSummary, "between">): ReactNode {
  if (between.length === 0) return null;
  return (
    <>
      <h2>
        <Text code="report/between" />
      </h2>
      <Omitted code="report/earlier" count={between.length - maxRows} />
      <List lines={between.slice(-maxRows).map(({ what }) => what)} />
    </>
  );
}

function OtherFindings({ others }: Pick<ReportSummary, "others">): ReactNode {
  if (others.length === 0) return null;
  return (
    <>
      <h2>
        <Text code="report/others" />
      </h2>
      <Omitted code="report/earlier" count={others.length - maxRows} />
      <Table className="lines">
        {others.slice(-maxRows).map(({ level, since, length, what, more }, at) => (
          <tr key={at}>
            <td className="when">
              <Icon name={level} />
              {since}
            </td>
            <td>{[what, ...more].join(" ")}</td>
            <td className="length">{length}</td>
          </tr>
        ))}
      </Table>
    </>
  );
}

/** The level ignores the checks that could not be evaluated, so their number stands beside it. */
function CurrentState({ report, summary }: PeriodProps): ReactElement {
  const { translate } = useFormatter();
  const { unknowns } = report.assessment;
  return (
    <>
      <h2>
        <Text code="report/now" />
      </h2>
      <Verdict level={report.levelNow} text={translate(getCurrentStateCode(report))} />
      {unknowns > 0 && (
        <>
          {" "}
          <Verdict level="unknown" text={translate("assess/unknowns", { count: unknowns })} />
        </>
      )}
      {summary.caveats.map((text, at) => (
        <p key={at} className="missing">
          {text}
        </p>
      ))}
      <List lines={summary.risks} />
    </>
  );
}

function Verdict({ level, text }: { readonly level: HealthLevel; readonly text: string }): ReactElement {
  return (
    <p className={`verdict ${level}`}>
      <Icon name={level} /> {text}
    </p>
  );
}
