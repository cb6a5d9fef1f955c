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

/** No recoveries are offered while the data is stale. */
const noRecoveries: Assessment["recoveries"] = [];

interface OverviewProps {
  readonly assessment: Assessment;
  /** The viewed timestamp, or null for the live view. */
  readonly atMs: number | null;
}

/**
 * The Health tab: findings and recoveries, topology, failure impact and the timeline, for the live state or a past
 * time.
 */
export function Overview({ assessment, atMs }: OverviewProps): ReactElement {
  const load = useUnchanged(loadOf(assessment));
  return (
    <>
      {atMs === null && assessment.level !== "ok" && <LikelyCauses clusterId={assessment.clusterId} />}
      <Known assessment={assessment} />
      {/* The timeline always ends at the present, even in a historical view. */}
      <Then.Provider value={null}>
        <Timeline clusterId={assessment.clusterId} load={load} atMs={atMs} />
      </Then.Provider>
      <Servers assessment={assessment} />
      {atMs === null && <Platform clusterId={assessment.clusterId} />}
    </>
  );
}

/**
 * Builds the verdict for a cluster without findings. It mentions any findings that are suppressed because of
 * maintenance.
 */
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
