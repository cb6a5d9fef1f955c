import { Fragment, type ReactElement, type ReactNode } from "react";
import { getNumericMetricValue } from "../../../../contract/logic/balance-limits";
import { getStateLabelCode } from "../../../../contract/logic/chart-metrics";
import { listShownAgreementChecks, mapDataFindingsByMember } from "../../../../contract/logic/statements/agreement";
import { hasTrait } from "../../../../contract/logic/traits";
import type { Assessment } from "../../../../contract/model/assessment";
import type { ConsistencyDetailsTable, CrossServerAgreementCheck } from "../../../../contract/model/consistency";
import { Note, Omitted, Table, Text, useFormatter } from "./document";
import { LevelIcon } from "./icons";
import { Footnotes, listFootnotes, Metric, MetricCell } from "./metrics";
import { levelColours } from "./topology";

const maxSummaryRows = 10;

export function ConsistencyDetails({ assessment }: { readonly assessment: Assessment }): ReactElement {
  return (
    <>
      <StateCounts assessment={assessment} />
      {assessment.consistency.tables.map((table, at) => (
        <DetailTable key={at} assessment={assessment} table={table} />
      ))}
      {listShownAgreementChecks(assessment).map((check, at) => (
        <AgreementTable key={at} check={check} />
      ))}
    </>
  );
}

/** The replica tables, and one line for each consistency check. */
export function ConsistencySummary({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { witnesses, tables } = assessment.consistency;
  const replicaTables = tables.filter(
    ({ name, rows }) => hasTrait(assessment.traits, name, "copies") && rows.length > 0,
  );
  return (
    <>
      <StateCounts assessment={assessment} />
      {replicaTables.map((table, at) => (
        <Fragment key={at}>
          <DetailTable assessment={assessment} table={{ ...table, rows: table.rows.slice(0, maxSummaryRows) }} />
          <Omitted code="report/more" count={table.rows.length - maxSummaryRows} />
        </Fragment>
      ))}
      <h3>
        <Text code="report/agreement" />
      </h3>
      <Table>
        {witnesses.map(({ claim, verdict }, at) => (
          <tr key={at}>
            <td>
              <Text code={claim} />
            </td>
            <td>
              <Text code={`report/verdict.${verdict}`} />
            </td>
          </tr>
        ))}
      </Table>
    </>
  );
}

/** The number of partitions or blocks in each state. */
function StateCounts({ assessment }: { readonly assessment: Assessment }): ReactNode {
  return assessment.consistency.states?.map((states, at) => {
    const boxes = states.counts.map(({ state, level, count }) => {
      const value = getNumericMetricValue(count);
      const isNotable = level !== "ok" && (value ?? 0) > 0;
      return (
        <div key={state} className="box" style={isNotable ? { borderColor: levelColours[level] } : undefined}>
          <b>{value === null ? <Text code="report/unknown" /> : <Metric metric={count} />}</b>{" "}
          <Text code={getStateLabelCode(states, state)} />
        </div>
      );
    });
    return (
      <Fragment key={at}>
        <h3>
          <Text code={`report/data.${states.of}`} />
        </h3>
        <div className="boxes">{boxes}</div>
      </Fragment>
    );
  });
}

function AgreementTable({
  check: { claim, verdict, witnesses },
}: {
  readonly check: CrossServerAgreementCheck;
}): ReactElement {
  return (
    <>
      <h3>
        <Text code={claim} /> — <Text code={`report/verdict.${verdict}`} />
      </h3>
      <Table>
        {witnesses.map(({ member, says, agrees }, at) => (
          <tr key={at}>
            <th>{member}</th>
            <td>
              <Metric metric={says} />
            </td>
            <td>{agrees === null ? "?" : agrees ? "✔" : "≠"}</td>
          </tr>
        ))}
      </Table>
    </>
  );
}

interface DetailProps {
  readonly assessment: Assessment;
  readonly table: ConsistencyDetailsTable;
}

function DetailTable({ assessment, table }: DetailProps): ReactElement {
  return (
    <>
      <h3>
        <Text code={table.name} />
      </h3>
      {!table.complete && (
        <p className="missing">
          <Text code="report/incomplete" />
        </p>
      )}
      {table.rows.length > 0 && <DetailRows assessment={assessment} table={table} />}
      {table.rows.length === 0 && table.complete && <Note code={`${table.name}.empty`} />}
    </>
  );
}

function DetailRows({ assessment, table }: DetailProps): ReactElement {
  const formatter = useFormatter();
  const footnotes = listFootnotes(
    formatter,
    table.rows.flatMap(({ cells }) => cells),
  );
  const problems = mapDataFindingsByMember(
    hasTrait(assessment.traits, table.name, "copies") ? assessment.findings : [],
  );
  const headers = table.columns.map(({ name }) => formatter.translateMessage({ code: name, facts: {} }));
  const rows = table.rows.map(({ subject, cells }, row) => {
    const problem = problems.get(subject);
    return (
      <Fragment key={row}>
        <tr>
          <th>{subject}</th>
          {cells.map((metric, at) => (
            <MetricCell key={at} metric={metric} footnotes={footnotes} />
          ))}
        </tr>
        {problem !== undefined && (
          <tr>
            <td />
            <td colSpan={cells.length} className="missing">
              <LevelIcon level={problem.level} /> {formatter.finding(problem)}
            </td>
          </tr>
        )}
      </Fragment>
    );
  });
  return (
    <>
      <Table headers={["", ...headers]}>{rows}</Table>
      <Footnotes footnotes={footnotes} />
    </>
  );
}
