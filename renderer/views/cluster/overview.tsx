import type { ReactElement } from "react";
import type { Assessment } from "../../../contract/assessment";
import { topologyOf } from "../../../contract/topology-of";
import { useWords } from "../../i18n/words";
import { Then } from "../../parts/clock";
import { useIsStale } from "../../parts/level-sign";
import { TopologyDrawing } from "../../parts/topology";
import { useUnchanged } from "../../state/use-unchanged";
import { Findings } from "./findings";
import { Servers } from "./servers";
import { Timeline } from "./timeline";
import { loadOf } from "./timeline-model";
import { WhatIf } from "./what-if";

/** What is offered on old readings. */
const noRecoveries: Assessment["recoveries"] = [];

interface OverviewProps {
  readonly assessment: Assessment;
  /** Null: now. */
  readonly atMs: number | null;
}

/** What is wrong and what helps; who is who; what may still fail; how it came to this. Of the past, what was known then. */
export function Overview({ assessment, atMs }: OverviewProps): ReactElement {
  const load = useUnchanged(loadOf(assessment));
  return (
    <>
      <Known assessment={assessment} />
      {/* Its axis ends now, whatever moment is shown. */}
      <Then.Provider value={null}>
        <Timeline clusterId={assessment.clusterId} load={load} atMs={atMs} />
      </Then.Provider>
      <Servers assessment={assessment} />
    </>
  );
}

function Known({ assessment }: { readonly assessment: Assessment }): ReactElement {
  const { word } = useWords();
  const { clusterId, findings, recoveries, tolerances, ifGone } = assessment;
  const isOld = useIsStale(assessment);
  const topology = useUnchanged(topologyOf(isOld ? { ...assessment, recoveries: noRecoveries } : assessment));
  const members = useUnchanged(assessment.members.map(({ member, role, level }) => ({ member, role, level })));
  const isCopied = topology.groups.some(({ title, links }) => title === null && links.length > 0);
  return (
    <>
      <Findings
        clusterId={clusterId}
        findings={findings}
        isOld={isOld}
        recoveries={isOld ? noRecoveries : recoveries}
      />
      <div className="columns">
        <section className="card pad">
          <h2 style={{ marginBottom: 10 }}>{word(isCopied ? "ui/topology" : "ui/topology-roles")}</h2>
          <TopologyDrawing topology={topology} members={members} />
        </section>
        <WhatIf clusterId={clusterId} tolerances={tolerances} ifGone={ifGone} />
      </div>
    </>
  );
}
