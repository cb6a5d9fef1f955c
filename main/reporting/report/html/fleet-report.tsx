import type { ReactElement } from "react";
import type { Catalogue } from "../../../../contract/i18n/message";
import type { Report } from "../../../../contract/model/history/report";
import { buildClusterPage, getCurrentStateCode } from "../first-page/cluster-page";
import { buildFleetPage } from "../first-page/fleet-page";
import { divideInterval } from "../first-page/health-strip";
import type { FirstPage } from "../first-page/model";
import { figureColumnCodes, listClusterFigures } from "../fleet";
import { createReportFormatter } from "../formatter";
import { renderDocument, Text, Title, useFormatter } from "./document";
import { AmountCell, FrontPage, Overflow } from "./first-page";
import { Icon } from "./icons";
import { SmallStrip } from "./period-chart";

/**
 * Renders the report on several clusters: its first page, a row for each cluster, and then each cluster's own first page.
 * `unreadableClusters` names the clusters that have no data yet.
 */
export function renderFleetHtml(
  reports: readonly Report[],
  catalogue: Catalogue,
  unreadableClusters: readonly string[],
): string {
  const formatter = createReportFormatter(reports[0] ?? { language: "en" }, catalogue);
  const page = buildFleetPage(formatter, reports, unreadableClusters);
  return renderDocument(
    formatter,
    formatter.translate("report/fleet"),
    <>
      <FrontPage page={page} />
      <section>
        <Title text={formatter.translate("report/each-cluster")} />
        <ClusterTable page={page} />
        <Overflow page={page} />
      </section>
      {page.reports.map((report, at) => (
        <FrontPage key={at} page={buildClusterPage(formatter, report)} />
      ))}
    </>,
  );
}

function ClusterTable({ page: { reports, interval } }: { readonly page: FirstPage }): ReactElement {
  const formatter = useFormatter();
  const grid = divideInterval(interval, formatter.timeZone);
  const rows = reports.map((report, row) => (
    <tr key={row}>
      <th>{report.assessment.name}</th>
      <td className="state">
        <Icon name={report.levelNow} />
        <Text code={getCurrentStateCode(report)} />
      </td>
      {listClusterFigures(formatter, report).map((figure, at) => (
        <AmountCell key={at} {...figure} />
      ))}
      <td>
        <SmallStrip period={report.period} interval={interval} grid={grid} />
      </td>
    </tr>
  ));
  return (
    <table className="lines clusters">
      <thead>
        <tr>
          <th>
            <Text code="report/csv.cluster" />
          </th>
          <th>
            <Text code="report/now" />
          </th>
          {figureColumnCodes.map((code) => (
            <th key={code} className="amount">
              <Text code={code} />
            </th>
          ))}
          <th>
            <Text code="report/strip" />
          </th>
        </tr>
      </thead>
      <tbody>{rows}</tbody>
    </table>
  );
}
