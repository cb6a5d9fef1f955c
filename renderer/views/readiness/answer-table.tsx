import { memo, useMemo, type ReactElement } from "react";
import { compareSeverity } from "../../../contract/logic/level";
import { getAnswerMark, getReadinessLevel, summarizeAnswer, type RankedFix } from "../../../contract/logic/readiness";
import { readinessQuestions } from "../../../contract/model/choices";
import type { ClusterReadiness, ReadinessAnswer } from "../../../contract/model/readiness";
import { useTranslator } from "../../i18n/translator";
import { useTimeDerivedValue } from "../../state/clock";
import { navigate } from "../../state/store";
import type { SelectedAnswer } from "./answer-dialog";
import { AnswerIcon } from "./answer-mark";
import { topFixCount } from "./fix-list";

interface AnswerTableProps {
  readonly clusters: readonly ClusterReadiness[];
  readonly fixes: readonly RankedFix[];
  readonly select: (answer: SelectedAnswer) => void;
}

const legend = ["ok", "critical", "watch", "unknown", "accepted", "not-applicable"] as const;

/** One row for each cluster, worst first, and one column for each question. */
export const AnswerTable = memo(function AnswerTable({ clusters, fixes, select }: AnswerTableProps): ReactElement {
  const { t } = useTranslator();
  const rows = useMemo(
    () =>
      clusters.toSorted(
        (one, other) =>
          compareSeverity(getReadinessLevel([one]), getReadinessLevel([other])) || one.name.localeCompare(other.name),
      ),
    [clusters],
  );
  const findFixNumber = (cluster: ClusterReadiness, { question }: ReadinessAnswer): number =>
    1 +
    fixes
      .slice(0, topFixCount)
      .findIndex(({ risks }) => risks.some((one) => one.cluster === cluster && one.risk.question === question));
  return (
    <section className="card" aria-label={t("ui/clusters")}>
      <div className="answers">
        <table>
          <thead>
            <tr>
              <th scope="col">{t("ui/cluster")}</th>
              {readinessQuestions.map((question) => (
                <th key={question} scope="col">
                  {t(`readiness/question.${question}`)}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((cluster) => (
              <tr key={cluster.clusterId}>
                <th scope="row">
                  <button
                    type="button"
                    className="plain-button strong cut"
                    title={cluster.name}
                    onClick={() => navigate({ kind: "cluster", clusterId: cluster.clusterId, page: "overview" })}
                  >
                    {cluster.name}
                  </button>
                </th>
                {cluster.answers.map((answer) => (
                  <td key={answer.question}>
                    <AnswerCell {...{ cluster, answer, select }} fixNumber={findFixNumber(cluster, answer)} />
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p className="answer-legend dim small">
        {legend.map((mark) => (
          <span key={mark} className="row">
            <AnswerIcon mark={mark} />
            {t(`ui/readiness.mark.${mark}`)}
          </span>
        ))}
      </p>
    </section>
  );
});

interface AnswerCellProps extends Pick<AnswerTableProps, "select"> {
  readonly cluster: ClusterReadiness;
  readonly answer: ReadinessAnswer;
  /** The place of the best fix that concerns this answer, or 0 if none of the first does. */
  readonly fixNumber: number;
}

function AnswerCell({ cluster, answer, fixNumber, select }: AnswerCellProps): ReactElement {
  const { t, translateMessage } = useTranslator();
  const [mark, { question }] = [getAnswerMark(cluster, answer), answer];
  const summary = useTimeDerivedValue((nowMs) => translateMessage(summarizeAnswer(answer, nowMs)));
  return (
    <button
      type="button"
      className="answer"
      data-control={`${question} ${cluster.clusterId}`}
      data-mark={mark}
      data-level={mark}
      aria-label={`${t(`readiness/question.${question}`)} ${t(`ui/readiness.mark.${mark}`)}: ${summary} ${fixNumber > 0 ? fixNumber : ""}`.trim()}
      onClick={() => select({ clusterId: cluster.clusterId, question })}
    >
      <AnswerIcon mark={mark} />
      {mark !== "not-applicable" && <span className="grow">{summary}</span>}
      {fixNumber > 0 && <span className="fix-number">{fixNumber}</span>}
    </button>
  );
}
