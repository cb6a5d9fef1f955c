import { Fragment, type ReactElement, type ReactNode } from "react";
import { getDiagnosis, isProved, listCauseRepairs } from "../../../../contract/logic/diagnoses";
import {
  getFindingCause,
  getFindingMessage,
  getStandingSinceMs,
  isThingsToCheck,
  listConsequentFindingsChronologically,
  listRootCauseFindings,
} from "../../../../contract/logic/findings";
import { listStatusCaveats } from "../../../../contract/logic/statements/status-caveats";
import type { Finding } from "../../../../contract/model/health";
import type { Report } from "../../../../contract/model/history/report";
import { Joined, List, Note, Omitted, Problem, Section, Text, useFormatter } from "./document";
import { LevelIcon } from "./icons";

export function Findings({ report, max = Infinity }: { readonly report: Report; readonly max?: number }): ReactElement {
  const { findings } = report.assessment;
  const roots = listRootCauseFindings(findings);
  const hasCaveats = listStatusCaveats(report.status).length > 0;
  return (
    <Section title="report/findings">
      {roots.length === 0 && <Note code={hasCaveats ? "report/no-findings.but" : "report/no-findings"} />}
      {roots.slice(0, max).map((finding, at) => (
        <RootFinding key={at} finding={finding} all={findings} />
      ))}
      <Omitted code="report/more" count={roots.length - max} />
    </Section>
  );
}

interface FindingProps {
  readonly finding: Finding;
  readonly all: readonly Finding[];
}

function RootFinding({ finding, all }: FindingProps): ReactElement {
  const formatter = useFormatter();
  const cause = getFindingCause(finding, formatter.has);
  const explained = listConsequentFindingsChronologically(finding, all).map(formatter.finding);
  return (
    <article className="entry">
      <LevelIcon level={finding.level} />
      <div>
        <b>{formatter.finding(finding)}</b>{" "}
        <span className="small">
          {formatter.translate("report/since", { since: formatter.moment(getStandingSinceMs(finding)) })}
        </span>
        <Problem message={finding.reason} />
        {cause !== null && (
          <p>
            <Text {...cause} />
          </p>
        )}
        <Advice finding={finding} all={all} />
        {explained.length > 0 && (
          <p className="small">
            <Text code="report/explained" />
          </p>
        )}
        <List lines={explained} />
      </div>
    </article>
  );
}

/** Gives the causes with their repairs, as Health does, or else the finding's own remedy. */
function Advice({ finding, all }: FindingProps): ReactElement {
  const { has, translate, translateMessage } = useFormatter();
  const listText = (part: "meaning" | "remedy"): readonly string[] =>
    [getFindingMessage(finding, has, part)].filter(({ code }) => has(code)).map(translateMessage);
  const causes = getDiagnosis(finding, all)?.causes ?? [];
  const reasons = causes.map(
    (one) => (isProved(one) ? "" : translate("report/likely-cause")) + translateMessage(one.message),
  );
  const repairs = [...new Set(listCauseRepairs(causes, has).map(translateMessage))];
  const commands = causes
    .flatMap((one) => one.commands)
    .map(({ node, text }, at) => <pre key={at}>{translate("investigate/on-host", { node, command: text })}</pre>);
  const isUnrepaired = repairs.length === 0 && isThingsToCheck(getFindingMessage(finding, has, "remedy"));
  const rows: readonly (readonly [string, readonly ReactNode[]])[] = [
    ["report/impact", listText("meaning")],
    ["investigate/label.cause", reasons],
    [
      isUnrepaired ? "investigate/label.next" : "investigate/label.repair",
      [...(repairs.length > 0 ? repairs : listText("remedy")), ...commands],
    ],
  ];
  return (
    <dl className="advice">
      {rows
        .filter(([, parts]) => parts.length > 0)
        .map(([label, parts]) => (
          <Fragment key={label}>
            <dt>
              <Text code={label} />
            </dt>
            <dd>
              <Joined parts={parts} by=" " />
            </dd>
          </Fragment>
        ))}
    </dl>
  );
}
