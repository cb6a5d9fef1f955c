import type { ReactElement } from "react";
import type { Assessment } from "../../../contract/model/assessment";
import { topologyOf } from "../../../contract/logic/topology-of";
import type { Verdict } from "../../../contract/logic/verdicts";
import { useWords } from "../../i18n/words";
import { Then } from "../../state/clock";
import { useIsStale } from "../../components/level-sign";
import { TopologyDrawing } from "../../components/topology/topology";
import { VerdictBanner } from "../../components/verdict-banner";
import { useUnchanged } from "../../state/use-unchanged";
import { Findings } from "./findings";
import { KeyFigures } from "./key-figures";
import { LikelyCauses, Platform } from "./platform";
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
      {atMs === null && assessment.level !== "ok" && <LikelyCauses clusterId={assessment.clusterId} />}
      <Known assessment={assessment} />
      {/* Its axis ends now, whatever moment is shown. */}
      <Then.Provider value={null}>
        <Timeline clusterId={assessment.clusterId} load={load} atMs={atMs} />
      </Then.Provider>
      <Servers assessment={assessment} />
      {atMs === null && <Platform clusterId={assessment.clusterId} />}
    </>
  );
}

/** The verdict of a cluster without findings. Problems on hosts in maintenance are not findings, so they are counted here. */
function describeHealthy({ level, members, setAside }: Assessment): Verdict {
  const detail =
    setAside.length > 0
      ? { code: "ui/healthy.set-aside", facts: { count: setAside.length } }
      : { code: "ui/healthy.detail", facts: { count: members.length } };
  return { level, headline: { code: `ui/level.${level}`, facts: {} }, details: [detail], findings: [], action: null };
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
      {findings.length === 0 && <VerdictBanner verdict={describeHealthy(assessment)} assessment={assessment} />}
      <KeyFigures assessment={assessment} />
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
