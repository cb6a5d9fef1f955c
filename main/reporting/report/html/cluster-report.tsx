import { createHash } from "node:crypto";
import { Fragment, type ReactElement, type ReactNode } from "react";
import type { Catalogue } from "../../../../contract/i18n/message";
import { describeBackupSource, listBackupFacts } from "../../../../contract/logic/backups";
import type { Report } from "../../../../contract/model/history/report";
import { createReportFormatter } from "../formatter";
import { formatJobItem, listJobItems } from "../jobs";
import { buildReportSummary, type ReportConclusion, type ReportSummary } from "../summary";
import { Balances } from "./balance";
import { ConsistencyDetails, ConsistencySummary } from "./consistency";
import { Disks } from "./disks";
import { List, Note, Problem, renderDocument, Section, Table, Text, useFormatter } from "./document";
import { RawResponses, Runs } from "./evidence";
import { Findings } from "./findings";
import { Icon } from "./icons";
import { MetricTables } from "./metrics";
import { Period } from "./period";
import { AcceptedRisks, AnswerList, Fixes } from "./readiness-parts";
import { FailureImpact, Tolerances, Topology } from "./topology";

const maxSummaryFindings = 4;

/** Renders the full report. For print, the raw responses are expanded. */
export function renderHtmlReport(report: Report, catalogue: Catalogue, isForPrint = false): string {
  const { assessment } = report;
  const summary = buildReportSummary(report, catalogue);
  const servers = assessment.members.map(({ member, level, role, figures }) => ({
    name: member,
    level,
    figures: [{ name: "report/role", figure: role }, ...figures],
  }));
  const hosts = assessment.nodes.map(({ node, level, figures }) => ({ name: node, level, figures }));
  return renderWithFooter(
    report,
    catalogue,
    <>
      <Period report={report} summary={summary} />
      <Findings report={report} />
      <Readiness report={report} hasFixes />
      <Section title="report/topology">
        <Topology assessment={assessment} />
      </Section>
      <Section title="report/tolerance">
        <Tolerances assessment={assessment} />
        <FailureImpact assessment={assessment} />
      </Section>
      <Section title="report/members">
        <MetricTables rows={servers} />
      </Section>
      <Section title="report/nodes">
        <MetricTables rows={hosts} />
      </Section>
      <Disks assessment={assessment} isSummary={false} />
      <Section title="report/balance">
        <Conclusion {...summary.balance} />
        <Balances all={assessment.balances} isSummary={false} />
      </Section>
      <Section title="report/consistency">
        <Conclusion {...summary.consistency} />
        <ConsistencyDetails assessment={assessment} />
      </Section>
      <Jobs report={report} />
      <Backups report={report} />
      <Monitoring summary={summary} />
      <Section title="report/runs">
        <Runs report={report} />
      </Section>
      <Section title="report/evidence">
        <RawResponses report={report} isOpen={isForPrint} />
      </Section>
      <Section title="report/limits">
        <Limits report={report} />
      </Section>
    </>,
  );
}

/** Renders the summary used for the default PDF: a few pages without commands, raw responses or full metric tables. */
export function renderHtmlSummary(report: Report, catalogue: Catalogue): string {
  const { assessment } = report;
  const summary = buildReportSummary(report, catalogue);
  return renderWithFooter(
    report,
    catalogue,
    <>
      <Period report={report} summary={summary} />
      {assessment.findings.length > 0 && <Findings report={report} max={maxSummaryFindings} />}
      <Readiness report={report} hasFixes={false} />
      <Section title="report/topology">
        <Topology assessment={assessment} />
      </Section>
      <Section title="report/balance">
        <Conclusion {...summary.balance} />
        <Balances all={assessment.balances} isSummary />
      </Section>
      <Section title="report/consistency">
        <Conclusion {...summary.consistency} />
        <ConsistencySummary assessment={assessment} />
      </Section>
      <Disks assessment={assessment} isSummary />
      <Jobs report={report} />
      <Backups report={report} />
      <Monitoring summary={summary} />
      <Section title="report/limits">
        <Problem message={report.journalProblem} />
        <Limits report={report} />
        <Note code="report/summary-only" />
      </Section>
    </>,
  );
}

function renderWithFooter(report: Report, catalogue: Catalogue, body: ReactNode): string {
  const formatter = createReportFormatter(report, catalogue);
  const digest = createHash("sha256").update(JSON.stringify(report)).digest("hex");
  return renderDocument(
    formatter,
    `${report.assessment.name} · ${formatter.translate("report/title")}`,
    <>
      {body}
      <footer>
        {formatter.translate("report/journal", { head: report.journalHead })}
        <br />
        Evenkeel {report.appVersion} · SHA-256 {digest}
      </footer>
    </>,
  );
}

function Conclusion({ level, text }: ReportConclusion): ReactElement {
  return (
    <p className={`aspect ${level}`}>
      <Icon name={level} /> {text}
    </p>
  );
}

function Readiness({
  report: { readiness, generatedAt },
  hasFixes,
}: {
  readonly report: Report;
  readonly hasFixes: boolean;
}): ReactNode {
  if (!readiness) return null;
  return (
    <>
      <Section title="readiness/title">
        <AnswerList cluster={readiness} nowMs={generatedAt} hasDetails />
      </Section>
      {hasFixes && <Fixes clusters={[readiness]} />}
      <AcceptedRisks clusters={[readiness]} />
    </>
  );
}

function Jobs({ report: { jobs } }: { readonly report: Report }): ReactNode {
  const { translateMessage } = useFormatter();
  if (jobs === undefined) return null;
  const items = listJobItems(jobs).map(({ name, lines }) => formatJobItem(name, lines.map(translateMessage)));
  return (
    <Section title="jobs/title">
      <List lines={items} />
    </Section>
  );
}

function Backups({ report }: { readonly report: Report }): ReactNode {
  const sources = report.assessment.backups?.sources;
  if (sources === undefined) return null;
  return (
    <Section title="backup/title">
      {sources.length === 0 && <Note code="backup/none-known" />}
      {sources.map((status, index) => (
        <Fragment key={index}>
          <h3>
            <Text {...describeBackupSource(status.source)} />
          </h3>
          <Table>
            {listBackupFacts(status).map(([name, value], at) => (
              <tr key={at}>
                <th>
                  <Text {...name} />
                </th>
                <td>
                  <Text {...value} />
                </td>
              </tr>
            ))}
          </Table>
        </Fragment>
      ))}
    </Section>
  );
}

function Monitoring({ summary: { period, notes, made } }: { readonly summary: ReportSummary }): ReactElement {
  return (
    <>
      <h2>
        <Text code="report/monitoring" />
      </h2>
      <List lines={[period, ...notes, made]} />
    </>
  );
}

function Limits({ report }: { readonly report: Report }): ReactElement {
  const sources = report.assessment.backups?.sources;
  const isUntested =
    sources !== undefined && sources.length > 0 && sources.every(({ tests }) => tests?.last === undefined);
  return (
    <>
      <Note code="report/limits-text" />
      {sources === undefined && <Note code="report/limits-backups" />}
      {isUntested && <Note code="report/limits-restore" />}
    </>
  );
}
