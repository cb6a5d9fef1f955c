import { useEffect, type ReactElement } from "react";
import {
  canBeAccepted,
  describeAcceptance,
  describeSubject,
  getFindingSubjectKey,
} from "../../../contract/logic/acceptance";
import { getFindingMessage } from "../../../contract/logic/findings";
import type { Acceptance } from "../../../contract/model/accepted-warnings";
import type { Assessment } from "../../../contract/model/assessment";
import type { Finding } from "../../../contract/model/health";
import { request } from "../../api";
import { AcceptButton } from "../../components/accept-button";
import { useTranslator } from "../../i18n/translator";
import { useLastReply } from "../../state/use-last-reply";

export function AcceptFinding({
  clusterId,
  finding,
}: {
  readonly clusterId: string;
  readonly finding: Finding;
}): ReactElement | null {
  const { has } = useTranslator();
  if (!canBeAccepted(finding)) return null;
  return (
    <AcceptButton
      clusterId={clusterId}
      subjectKey={getFindingSubjectKey(finding)}
      title={getFindingMessage(finding, has)}
      isAccepted={false}
      look={{ mt: 8 }}
    />
  );
}

/** Keeps everything that is accepted in a cluster in view, folded. Each change of the list is followed by a poll. */
export function ClusterAcceptances({ clusterId, cycle }: Pick<Assessment, "clusterId" | "cycle">): ReactElement | null {
  const { t, translateMessage } = useTranslator();
  const [{ value: acceptances, problem }, show] = useLastReply<Acceptance[]>();
  useEffect(() => void request("acceptances:list", { clusterId }).then(show), [clusterId, cycle, show]);
  if (acceptances === null) return problem && <p className="small dim">{translateMessage(problem)}</p>;
  if (acceptances.length === 0) return null;
  return (
    <details className="card">
      <summary style={{ padding: "8px 14px" }}>{t("ui/accept.count", { count: acceptances.length })}</summary>
      <AcceptanceList clusterId={clusterId} acceptances={acceptances} />
    </details>
  );
}

/** Shows accepted findings on a page that would look sound without them. */
export function AcceptedFindings({
  clusterId,
  accepted = [],
}: Pick<Assessment, "clusterId" | "accepted">): ReactElement | null {
  const { has } = useTranslator();
  if (accepted.length === 0) return null;
  const acceptances = accepted.map(({ finding, acceptance }) => ({
    ...acceptance,
    key: getFindingSubjectKey(finding),
    title: getFindingMessage(finding, has),
  }));
  return (
    <div className="card">
      <AcceptanceList clusterId={clusterId} acceptances={acceptances} />
    </div>
  );
}

function AcceptanceList({
  clusterId,
  acceptances,
}: {
  readonly clusterId: string;
  readonly acceptances: readonly Acceptance[];
}): ReactElement {
  const { translateMessage } = useTranslator();
  return (
    <ul className="plain-list findings">
      {acceptances.map((one) => (
        <li key={one.key} className="row">
          <div className="grow">
            <p>{translateMessage(describeSubject(one))}</p>
            <p className="small dim">{translateMessage(describeAcceptance(one))}</p>
          </div>
          <AcceptButton clusterId={clusterId} subjectKey={one.key} title={describeSubject(one)} isAccepted />
        </li>
      ))}
    </ul>
  );
}
