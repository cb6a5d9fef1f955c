// What was run and what was read, for an audit.
import { createHash } from "node:crypto";
import type { ReactElement, ReactNode } from "react";
import { formatValueWithUnit } from "../../../../contract/i18n/format";
import { getRunStateKey, listRunNotes } from "../../../../contract/logic/run-caveat";
import type { Report } from "../../../../contract/model/history/report";
import type { RunRecord } from "../../../../contract/model/recovery";
import type { ReportFormatter } from "../formatter";
import { Note, Problem, Text, useFormatter } from "./document";

export function Runs({ report: { runs, journalProblem } }: { readonly report: Report }): ReactElement {
  return (
    <>
      <Problem message={journalProblem} />
      {runs.length === 0 && journalProblem === null && <Note code="report/no-runs" />}
      {runs.map((run, at) => (
        <Run key={at} run={run} />
      ))}
    </>
  );
}

function formatTime({ at }: ReportFormatter, atMs: number | null): string {
  return atMs === null ? "—" : at(atMs);
}

function Run({ run }: { readonly run: RunRecord }): ReactElement {
  const formatter = useFormatter();
  const approval = formatter.translate(run.reason === "" ? "report/run.no-reason" : "report/run", {
    operator: run.operator,
    reason: formatter.sentence(run.reason),
    when: formatTime(formatter, run.approvedAt),
    end: formatTime(formatter, run.endedAt),
  });
  return (
    <article>
      <h3>
        <Text code={run.action} /> → {run.target} (<Text code={`recovery/risk.${run.risk}`} />) —{" "}
        <Text code={`report/run.${getRunStateKey(run)}`} />
      </h3>
      <p>
        {approval}
        {run.lease !== null && ` ${formatter.translateMessage(run.lease)}`}
      </p>
      <ol>
        {run.steps.map((record, at) => (
          <Step key={at} record={record} />
        ))}
      </ol>
      {run.verdict !== null && (
        <p>
          <b>
            <Text {...run.verdict} />
          </b>
        </p>
      )}
      {listRunNotes(run).map(([lead, ...details], at) => (
        <p key={at}>
          <b>
            <Text {...lead} />
          </b>{" "}
          {details.map(formatter.translateMessage).join(" ")}
        </p>
      ))}
      <p className="small">
        {run.runId} · {run.fingerprint}
      </p>
    </article>
  );
}

function Step({ record }: { readonly record: RunRecord["steps"][number] }): ReactElement {
  const formatter = useFormatter();
  const { step, state, startedAt, endedAt, output, reason } = record;
  const login =
    step.isConnected === false
      ? formatter.translate("report/as-configured", { login: step.reachedAs })
      : step.reachedAs;
  return (
    <li>
      <b>
        <Text {...step.title} />
      </b>{" "}
      — <Text code={`report/step.${state}`} /> · {formatTime(formatter, startedAt)} – {formatTime(formatter, endedAt)}
      <p className="small">
        {step.node} · {login} · {step.runsAs}
      </p>
      <pre>{step.shown}</pre>
      {output !== null && output !== "" && <pre>{output}</pre>}
      <Problem message={reason} />
    </li>
  );
}

export function RawResponses({ report, isOpen }: { readonly report: Report; readonly isOpen: boolean }): ReactNode {
  const { at, language } = useFormatter();
  return report.evidence.map(({ id, takenAt, tookMs, problem, ask, raw }, index) => (
    <details key={index} open={isOpen}>
      <summary>
        {id} · {at(takenAt)} · {formatValueWithUnit(tookMs, "duration", language)}
      </summary>
      <Problem message={problem} />
      <pre>{ask}</pre>
      <pre>{raw}</pre>
      <p className="small">SHA-256 {createHash("sha256").update(raw).digest("hex")}</p>
    </details>
  ));
}
