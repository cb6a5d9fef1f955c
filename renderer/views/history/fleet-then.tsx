import { useEffect, useMemo, useState, type ReactElement } from "react";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { levelNow } from "../../../contract/logic/level";
import { request } from "../../api";
import { useWords } from "../../i18n/words";
import { Then } from "../../state/clock";
import { ask } from "../../state/store";
import { FleetList } from "../fleet/fleet-list";
import { partsOf } from "../fleet/fleet-model";
import { Headline } from "../fleet/headline";
import { IncidentCard } from "../fleet/incident-card";
import { MomentBar } from "./moment-bar";

/** Shows the state of all clusters at a past time. */
export function FleetThen({ atMs }: { readonly atMs: number }): ReactElement {
  const { word } = useWords();
  const [told, setTold] = useState<{ readonly atMs: number; readonly fleet: readonly ClusterSummary[] } | null>(null);
  useEffect(() => {
    let isGone = false;
    void ask(request("fleet:then", { atMs })).then((fleet) => {
      if (!isGone && fleet !== null) setTold({ atMs, fleet });
    });
    return () => {
      isGone = true;
    };
  }, [atMs]);
  const fleet = told?.atMs === atMs ? told.fleet : null;
  const parts = useMemo(
    () =>
      fleet &&
      partsOf(
        fleet,
        fleet.map((one) => levelNow(one, atMs)),
      ),
    [fleet, atMs],
  );
  return (
    <>
      <MomentBar atMs={atMs} look={(chosenMs) => ({ kind: "fleet", atMs: chosenMs })} />
      {parts === null ? (
        <p className="dim">{word("ui/loading")}</p>
      ) : (
        <Then.Provider value={atMs}>
          <Headline parts={parts} isRead />
          {parts.critical.map((one) => (
            <IncidentCard key={one.clusterId} cluster={one} />
          ))}
          <div className="fleet-wide stack">
            <FleetList parts={parts} cards={parts.critical} />
          </div>
        </Then.Provider>
      )}
    </>
  );
}
