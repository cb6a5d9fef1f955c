import { Button } from "@mantine/core";
import { memo, type ReactElement } from "react";
import { formatNameList } from "../../../contract/logic/verdicts";
import type { ClusterSummary } from "../../../contract/model/assessment";
import {
  getFindingMessage,
  getShortFindingMessage,
  getStandingSinceMs,
  isProbablyDown,
} from "../../../contract/logic/findings";
import type { Finding } from "../../../contract/model/health";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import { AutoRecoveryTag } from "../../components/automatic-tag";
import { useHistoricalViewTime } from "../../state/clock";
import { HealthLevelIcon, useIsPollDataStale } from "../../components/level-icon";
import { MuteNotice } from "../../components/mute-menu";
import { Timestamp, DataAge, useElapsedTimeText } from "../../components/time";
import { EnvironmentTag } from "../../components/environment-tag";
import { navigate } from "../../state/store";
import { NeedsRole } from "../../components/needs-role";

/** A card for a critical cluster: the problem, its duration and consequences, and the recommended recovery. */
export const IncidentCard = memo(function IncidentCard({
  cluster,
}: {
  readonly cluster: ClusterSummary;
}): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  const actionLabels = useActionLabels();
  const timeFields = useHistoricalViewTime();
  const { clusterId, worstFinding, consequences } = cluster;
  const isOld = useIsPollDataStale(cluster);
  const action = isOld ? null : cluster.act;
  return (
    <section className="incident" data-level="critical" aria-label={cluster.name}>
      <HealthLevelIcon level="critical" size={22} />
      <div>
        <h2>
          {cluster.name} <EnvironmentTag environment={cluster.environment} />{" "}
          {timeFields.atMs === undefined && <AutoRecoveryTag clusterId={clusterId} />}
        </h2>
        <MuteNotice mute={cluster.mute} />
        {worstFinding !== null && (
          <p className="strong" style={{ marginTop: 2 }}>
            {translateMessage(getFindingMessage(worstFinding, has))}{" "}
            {isOld ? <DataAge {...cluster} /> : <IncidentAge sinceMs={getStandingSinceMs(worstFinding)} />}
          </p>
        )}
        {worstFinding?.reason !== undefined && isProbablyDown(worstFinding) && (
          <p>{translateMessage(worstFinding.reason)}</p>
        )}
        <Consequences findings={consequences} />
        {action !== null && (
          <p className="dim" style={{ marginTop: 2 }}>
            {actionLabels.title(action)}
            {t("ui/colon")}
            {actionLabels.effect(action)}
          </p>
        )}
      </div>
      <div className="row">
        <Button
          variant="default"
          onClick={() => navigate({ kind: "cluster", clusterId, page: "overview", ...timeFields })}
        >
          {t("ui/open")}
        </Button>
        {action !== null && (
          <NeedsRole request="recovery:plan">
            <Button onClick={() => navigate({ kind: "cluster", clusterId, page: "recovery", wanted: action })}>
              {actionLabels.title(action)}…
            </Button>
          </NeedsRole>
        )}
      </div>
    </section>
  );
});

function IncidentAge({ sinceMs }: { readonly sinceMs: number }): ReactElement {
  const { t } = useTranslator();
  return (
    <span className="tag age">
      {t("ui/for-age", { age: useElapsedTimeText(sinceMs) })}
      {t("ui/comma")}
      {t("ui/since-time")} <Timestamp atMs={sinceMs} />
    </span>
  );
}

/** Shows one line for each kind of consequence. The servers' own error texts are folded away. */
function Consequences({ findings }: { readonly findings: readonly Finding[] }): ReactElement {
  const { t, translateMessage, has } = useTranslator();
  const shortened = findings.filter(
    (one) => getShortFindingMessage(one, has).code !== getFindingMessage(one, has).code,
  );
  const lines = findings.flatMap((finding) => {
    const [first, ...alike] = findings.filter(({ code }) => code === finding.code);
    const members = alike.flatMap(({ subject }) => (subject.kind === "member" ? [subject.member] : []));
    const text = translateMessage(getShortFindingMessage(finding, has));
    if (members.length === 0) return [text];
    return finding === first ? [`${text} ${t("ui/also-on", { members: formatNameList(members) })}`] : [];
  });
  return (
    <>
      {lines.map((text) => (
        <p key={text} className="cut" title={text}>
          {text}
        </p>
      ))}
      {shortened.length > 0 && (
        <details>
          <summary className="small dim">{t("ui/server-errors")}</summary>
          {shortened.map((one) => (
            <p key={one.code + JSON.stringify(one.subject)} className="small why">
              {translateMessage(getFindingMessage(one, has))}
            </p>
          ))}
        </details>
      )}
    </>
  );
}
