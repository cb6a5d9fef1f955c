import { useCallback, useState, type ReactElement } from "react";
import { buildTopology } from "../../../contract/logic/build-topology";
import type { Assessment } from "../../../contract/model/assessment";
import { ServerFiguresContext } from "../../components/topology/server-card";
import { TopologyDiagram } from "../../components/topology/topology";
import { useTranslator } from "../../i18n/translator";
import { useStableValue } from "../../state/use-stable-value";
import { ServerPanel } from "./server-panel";
import { chooseDefaultServer, listTopologyMembers, pickServerFigures } from "./topology-card-model";

/** The topology, beside a panel for the selected server. */
export function TopologyCard({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { t } = useTranslator();
  // The cards take their figures from the context, so that a changed value does not change the topology.
  const drawing = assessment.drawing && { ...assessment.drawing, figures: [] };
  const topology = useStableValue(buildTopology({ ...assessment, ...(drawing && { drawing }) }));
  const servers = useStableValue(listTopologyMembers(assessment));
  const [picked, select] = useState<string | null>(null);
  const getFigures = useCallback((member: string) => pickServerFigures(assessment, member), [assessment]);
  const find = (name: string | null | undefined) => servers.find(({ member }) => member === name);
  const selected = find(picked) ?? find(chooseDefaultServer(servers));
  return (
    <div className="card topology-card">
      <section className="topology-canvas" aria-label={t("ui/topology")}>
        <h2>{t("ui/topology")}</h2>
        <ServerFiguresContext.Provider value={getFigures}>
          <TopologyDiagram topology={topology} members={servers} selected={selected?.member} select={select} />
        </ServerFiguresContext.Provider>
      </section>
      {selected !== undefined && (
        <ServerPanel server={selected} servers={servers} select={select} assessment={assessment} />
      )}
    </div>
  );
}
