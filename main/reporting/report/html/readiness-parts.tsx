// The parts of a readiness result. Cluster and fleet reports show some of them too.
import { Fragment, type ReactElement, type ReactNode } from "react";
import type { ClusterReadiness } from "../../../../contract/model/readiness";
import {
  describeCheckTime,
  listAcceptedRisks,
  listAnswerRows,
  listFixTexts,
  listMatrixHeaders,
  sortWorstFirst,
  type AnswerRow,
} from "../readiness/tables";
import { List, Table, Text, useFormatter } from "./document";
import { Icon } from "./icons";

interface Clusters {
  readonly clusters: readonly ClusterReadiness[];
}

/** Messages quote commands in backticks. */
function WithCommands({ text }: { readonly text: string }): ReactNode {
  return text.split(/`([^`]+)`/).map((part, at) => (at % 2 === 1 ? <code key={at}>{part}</code> : part));
}

function AnswerCell({ mark, summary }: Pick<AnswerRow, "mark" | "summary">): ReactElement {
  return (
    <td className={`is-${mark}`}>
      <span className="marked">
        <Icon name={mark} />
        <span>{summary}</span>
      </span>
    </td>
  );
}

export function AnswerList({
  cluster,
  nowMs,
  hasDetails,
}: {
  readonly cluster: ClusterReadiness;
  readonly nowMs: number;
  readonly hasDetails: boolean;
}): ReactElement {
  const formatter = useFormatter();
  return (
    <>
      <Table className={hasDetails ? "lines answers detailed" : "lines answers"}>
        {listAnswerRows(formatter, cluster, nowMs).map(({ question, mark, summary, details }) => (
          <tr key={question}>
            <th>{question}</th>
            <AnswerCell mark={mark} summary={summary} />
            {hasDetails && (
              <td>
                <WithCommands text={details} />
              </td>
            )}
          </tr>
        ))}
      </Table>
      {hasDetails && <p className="small">{describeCheckTime(formatter, cluster)}</p>}
    </>
  );
}

const legendCodes = [
  ["ok", "readiness/answer.yes"],
  ["critical", "report/level.critical"],
  ["watch", "report/level.watch"],
  ["unknown", "readiness/answer.unknown"],
  ["accepted", "readiness/accepted"],
  ["not-applicable", "readiness/answer.not-applicable"],
] as const;

export function AnswerMatrix({
  clusters,
  nowMs,
  maxRows = Infinity,
}: Clusters & { readonly nowMs: number; readonly maxRows?: number }): ReactElement {
  const formatter = useFormatter();
  const rows = sortWorstFirst(clusters)
    .slice(0, maxRows)
    .map((cluster, at) => (
      <tr key={at}>
        <th>{cluster.name}</th>
        {listAnswerRows(formatter, cluster, nowMs).map(({ question, mark, summary }) => (
          <AnswerCell key={question} mark={mark} summary={mark === "not-applicable" ? "" : summary} />
        ))}
      </tr>
    ));
  return (
    <>
      <Table className="matrix" headers={listMatrixHeaders(formatter)}>
        {rows}
      </Table>
      <p className="legend">
        {legendCodes.map(([mark, code]) => (
          <span key={mark}>
            <Icon name={mark} />
            <Text code={code} />
          </span>
        ))}
      </p>
    </>
  );
}

export function Fixes({ clusters }: Clusters): ReactNode {
  const entries = listFixTexts(useFormatter(), clusters).map(({ level, title, risks, advice, steps }, index) => (
    <div key={index} className="entry">
      <span className="disc">{index + 1}</span>
      <Icon name={level} />
      <div>
        <b>{title}</b>
        {risks.map((text, at) => (
          <p key={at} className="detail">
            <WithCommands text={text} />
          </p>
        ))}
        {advice.map((text, at) => (
          <p key={at}>
            <WithCommands text={text} />
          </p>
        ))}
        {steps.map(({ place, text }, at) => (
          <Fragment key={at}>
            {place !== "" && <p className="small">{place}</p>}
            <pre>{text}</pre>
          </Fragment>
        ))}
      </div>
    </div>
  ));
  if (entries.length === 0) return null;
  return (
    <>
      <h2>
        <Text code="report/readiness.fixes" />
      </h2>
      {entries}
    </>
  );
}

export function AcceptedRisks({ clusters }: Clusters): ReactNode {
  const lines = listAcceptedRisks(useFormatter(), clusters);
  if (lines.length === 0) return null;
  return (
    <>
      <h2>
        <Text code="report/readiness.accepted-risks" />
      </h2>
      <List lines={lines} />
    </>
  );
}
