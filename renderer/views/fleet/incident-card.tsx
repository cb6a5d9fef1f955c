import { Button } from "@mantine/core";
import { memo, type ReactElement } from "react";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { saidOf } from "../../../contract/logic/findings";
import { useActWords } from "../../i18n/act-words";
import { useWords } from "../../i18n/words";
import { AutomaticTag } from "../../components/automatic-tag";
import { useThen } from "../../state/clock";
import { LevelSign, useIsStale } from "../../components/level-sign";
import { Muted } from "../../components/mute-menu";
import { At, Read, useBriefAge } from "../../components/time";
import { EnvironmentTag } from "../../components/environment-tag";
import { go } from "../../state/store";

/** A card for a critical cluster: the problem, its duration and consequences, and the recommended recovery. */
export const IncidentCard = memo(function IncidentCard({
  cluster,
}: {
  readonly cluster: ClusterSummary;
}): ReactElement {
  const { word, said, has } = useWords();
  const acts = useActWords();
  const then = useThen();
  const { clusterId, worstFinding, consequences } = cluster;
  const isOld = useIsStale(cluster);
  const act = isOld ? null : cluster.act;
  return (
    <section className="incident" data-level="critical" aria-label={cluster.name}>
      <LevelSign level="critical" size={22} />
      <div>
        <h2>
          {cluster.name} <EnvironmentTag environment={cluster.environment} />{" "}
          {then.atMs === undefined && <AutomaticTag clusterId={clusterId} />}
        </h2>
        <Muted mute={cluster.mute} />
        {worstFinding !== null && (
          <p className="strong" style={{ marginTop: 2 }}>
            {said(saidOf(worstFinding, has))}{" "}
            {isOld ? <Read {...cluster} /> : <For sinceMs={worstFinding.firstSeenAt} />}
          </p>
        )}
        {consequences.length > 0 && (
          <p style={{ marginTop: 2 }}>{consequences.map((one) => said(saidOf(one, has))).join(" ")}</p>
        )}
        {act !== null && (
          <p className="dim" style={{ marginTop: 2 }}>
            {acts.title(act)}
            {word("ui/colon")}
            {acts.effect(act)}
          </p>
        )}
      </div>
      <div className="row">
        <Button variant="default" onClick={() => go({ kind: "cluster", clusterId, page: "overview", ...then })}>
          {word("ui/open")}
        </Button>
        {act !== null && (
          <Button onClick={() => go({ kind: "cluster", clusterId, page: "recovery", wanted: act })}>
            {acts.title(act)}…
          </Button>
        )}
      </div>
    </section>
  );
});

function For({ sinceMs }: { readonly sinceMs: number }): ReactElement {
  const { word } = useWords();
  return (
    <span className="dim" style={{ fontWeight: 500 }}>
      {word("ui/for-age", { age: useBriefAge(sinceMs) })}
      {word("ui/comma")}
      {word("ui/since-time")} <At atMs={sinceMs} />
    </span>
  );
}
