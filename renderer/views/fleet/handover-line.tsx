import { IconNote, IconRobot, IconUser } from "@tabler/icons-react";
import type { ReactElement, ReactNode } from "react";
import { escapeInvisibleChars } from "../../../contract/logic/escape-invisible";
import { getFindingMessage } from "../../../contract/logic/findings";
import { getRunStateKey } from "../../../contract/logic/run-caveat";
import { joinClauses } from "../../../contract/logic/statements/incident";
import { formatNameList } from "../../../contract/logic/verdicts";
import { HealthLevelIcon } from "../../components/level-icon";
import { Timestamp } from "../../components/time";
import { useActionLabels } from "../../i18n/action-labels";
import { useTranslator } from "../../i18n/translator";
import type { Route } from "../../state/route";
import { navigate } from "../../state/store";
import type { HandoverEntry } from "./handover-model";

export function HandoverLine({ entry }: { readonly entry: HandoverEntry }): ReactElement | null {
  const { t, translateMessage, has, language } = useTranslator();
  const { title } = useActionLabels();
  const { atMs } = entry;
  switch (entry.kind) {
    case "incident": {
      const { incidentId, clusters, summary, severity } = entry.incident;
      return (
        <Line
          atMs={atMs}
          icon={<HealthLevelIcon level={severity === "slow" || severity === "partial" ? "degraded" : "critical"} />}
          name={formatNameList(clusters.map(({ name }) => name))}
          route={{ kind: "incident", incidentId }}
        >
          {joinClauses(summary.map(translateMessage), language)}
        </Line>
      );
    }
    case "run": {
      const { run } = entry;
      const Icon = run.isAutomatic === true ? IconRobot : IconUser;
      const facts = { operator: run.operator, act: title(run) };
      return (
        <Line
          atMs={atMs}
          icon={<Icon size={16} aria-hidden />}
          name={run.clusterName}
          route={{ kind: "cluster", clusterId: run.clusterId, page: "recovery" }}
        >
          {t(run.isAutomatic === true ? "ui/story-automatic" : "ui/story-approved", facts)}{" "}
          <span className="tag">{t(`ui/run.${getRunStateKey(run)}`)}</span>{" "}
          <span className="dim">{escapeInvisibleChars(run.reason)}</span>
        </Line>
      );
    }
    case "problem": {
      const { clusterId, name, worstFinding } = entry.cluster;
      if (worstFinding === null) return null;
      return (
        <Line
          atMs={atMs}
          icon={<HealthLevelIcon level={worstFinding.level} />}
          name={name}
          route={{ kind: "cluster", clusterId, page: "overview" }}
        >
          {translateMessage(getFindingMessage(worstFinding, has))}
        </Line>
      );
    }
    case "note":
      return (
        <Line atMs={atMs} icon={<IconNote size={16} aria-hidden />} name={entry.note.operator}>
          <span style={{ whiteSpace: "pre-wrap" }}>{escapeInvisibleChars(entry.note.text)}</span>
        </Line>
      );
  }
}

interface LineProps {
  readonly atMs: number;
  readonly icon: ReactElement;
  readonly name: string;
  readonly route?: Route;
  readonly children: ReactNode;
}

function Line({ atMs, icon, name, route, children }: LineProps): ReactElement {
  return (
    <li>
      <Timestamp atMs={atMs} />
      {icon}
      <span style={{ overflowWrap: "anywhere" }}>
        {route === undefined ? (
          <span className="strong">{name}</span>
        ) : (
          <button type="button" className="plain-button link strong" onClick={() => navigate(route)}>
            {name}
          </button>
        )}{" "}
        {children}
      </span>
    </li>
  );
}
