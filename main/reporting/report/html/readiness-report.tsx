import type { ReactElement, ReactNode } from "react";
import type { Catalogue } from "../../../../contract/i18n/message";
import type { ReadinessReport } from "../../../../contract/model/history/report";
import { createReportFormatter } from "../formatter";
import { buildReadinessHeading, describeOrigin, listTopFixes } from "../readiness/document";
import { listHarmfulLosses, sortWorstFirst } from "../readiness/tables";
import { renderDocument, Table, Text, Title, useFormatter } from "./document";
import { Heading } from "./first-page";
import { Icon } from "./icons";
import { AcceptedRisks, AnswerList, AnswerMatrix, Fixes } from "./readiness-parts";

export function renderReadinessHtml(report: ReadinessReport, catalogue: Catalogue): string {
  const formatter = createReportFormatter(report, catalogue);
  const { clusters, generatedAt } = report;
  const heading = buildReadinessHeading(formatter, report);
  const [only] = clusters.length === 1 ? clusters : [];
  return renderDocument(
    formatter,
    heading.kind,
    <>
      <header>
        <Heading heading={heading} />
        <TopFixes clusters={clusters} />
        <Title text={formatter.translate("report/readiness.answers")} />
        {only === undefined ? (
          <AnswerMatrix clusters={clusters} nowMs={generatedAt} />
        ) : (
          <AnswerList cluster={only} nowMs={generatedAt} hasDetails />
        )}
      </header>
      <Losses clusters={clusters} />
      <Fixes clusters={clusters} />
      <AcceptedRisks clusters={clusters} />
      {only === undefined && <EachCluster clusters={clusters} generatedAt={generatedAt} />}
      <footer>{describeOrigin(formatter, report)}</footer>
    </>,
  );
}

function TopFixes({ clusters }: Pick<ReadinessReport, "clusters">): ReactNode {
  const formatter = useFormatter();
  const entries = listTopFixes(formatter, clusters).map(({ title, gain }, at) => (
    <div key={at} className="entry">
      <span className="disc">{at + 1}</span>
      <div>
        <b>{title}</b>
        <p className="detail">{gain}</p>
      </div>
    </div>
  ));
  if (entries.length === 0) return null;
  return (
    <>
      <Title text={formatter.translate("report/readiness.top")} />
      <div className="top-fixes">{entries}</div>
    </>
  );
}

function Losses({ clusters }: Pick<ReadinessReport, "clusters">): ReactNode {
  const formatter = useFormatter();
  const rows = listHarmfulLosses(formatter, clusters).map(({ level, title, detail, toDo }, at) => (
    <tr key={at}>
      <td className="mark">
        <Icon name={level} />
      </td>
      <th>{title}</th>
      <td>
        {toDo}
        <span className="detail">{detail}</span>
      </td>
    </tr>
  ));
  if (rows.length === 0) return null;
  return (
    <>
      <Title text={formatter.translate("report/readiness.losses")} />
      <Table className="lines risks losses">{rows}</Table>
    </>
  );
}

function EachCluster({ clusters, generatedAt }: Pick<ReadinessReport, "clusters" | "generatedAt">): ReactElement {
  return (
    <>
      <h2>
        <Text code="report/readiness.evidence" />
      </h2>
      {sortWorstFirst(clusters).map((cluster, at) => (
        <section key={at} className="cluster-answers">
          <h3>{cluster.name}</h3>
          <AnswerList cluster={cluster} nowMs={generatedAt} hasDetails />
        </section>
      ))}
    </>
  );
}
