import { Alert, Button } from "@mantine/core";
import { memo, type ReactElement } from "react";
import type { ClusterSummary } from "../../../contract/model/assessment";
import { getFindingMessage } from "../../../contract/logic/findings";
import { findNeighbours, type Neighbour } from "../../../contract/logic/platform";
import { formatNameList } from "../../../contract/logic/verdicts";
import { useTranslator } from "../../i18n/translator";
import { LevelIcon, useIsStale, useCurrentLevel } from "../../components/level-icon";
import { navigate, useStore } from "../../state/store";

const maxNeighbours = 12;

function useNeighbours(clusterId: string): readonly Neighbour<ClusterSummary>[] {
  const fleet = useStore((state) => state.fleet);
  const own = fleet?.get(clusterId);
  return own === undefined ? [] : findNeighbours(own, fleet?.values() ?? []);
}

/** Shows any critical clusters that this unhealthy cluster probably depends on. */
export const LikelyCauses = memo(function LikelyCauses({ clusterId }: { readonly clusterId: string }): ReactElement {
  return (
    <>
      {useNeighbours(clusterId).map(
        ({ cluster, relation }) =>
          relation === "dependency" &&
          cluster.level === "critical" && <LikelyCause key={cluster.clusterId} cluster={cluster} />,
      )}
    </>
  );
});

function LikelyCause({ cluster }: { readonly cluster: ClusterSummary }): ReactElement | null {
  const { t, said, has } = useTranslator();
  const { clusterId, name, engine, worstFinding } = cluster;
  if (useIsStale(cluster)) return null;
  return (
    <Alert color="orange" title={t("ui/platform.cause", { name, engine: `${engine}/title` })}>
      <div className="row between">
        <span>
          {worstFinding !== null && said(getFindingMessage(worstFinding, has))} {t("ui/platform.cause.help")}
        </span>
        <Button
          variant="default"
          flex="none"
          onClick={() => navigate({ kind: "cluster", clusterId, page: "overview" })}
        >
          {t("ui/platform.open", { name })}
        </Button>
      </div>
    </Alert>
  );
}

/** Lists the other clusters that run on this cluster's hosts. */
export const ColocatedClusters = memo(function ColocatedClusters({
  clusterId,
}: {
  readonly clusterId: string;
}): ReactElement | null {
  const { t } = useTranslator();
  const neighbours = useNeighbours(clusterId);
  if (neighbours.length === 0) return null;
  return (
    <section className="card pad">
      <h2>{t("ui/platform")}</h2>
      <ul className="events named">
        {neighbours.slice(0, maxNeighbours).map((one) => (
          <NeighbourRow key={one.cluster.clusterId} {...one} />
        ))}
      </ul>
      {neighbours.length > maxNeighbours && (
        <p className="dim small">{t("ui/and-more", { count: neighbours.length - maxNeighbours })}</p>
      )}
    </section>
  );
});

function NeighbourRow({ cluster, sharedHosts, relation }: Neighbour<ClusterSummary>): ReactElement {
  const { t, has } = useTranslator();
  const { clusterId, name, engine } = cluster;
  return (
    <li>
      <span className="row">
        <LevelIcon level={useCurrentLevel(cluster)} />
        <button
          type="button"
          className="plain-button link strong"
          onClick={() => navigate({ kind: "cluster", clusterId, page: "overview" })}
        >
          {name}
        </button>
        <span className="dim small">{has(`${engine}/title`) ? t(`${engine}/title`) : engine}</span>
      </span>
      <span className="row">
        <span className="dim">{formatNameList(sharedHosts)}</span>
        {relation !== "none" && <span className="tag">{t(`ui/platform.${relation}`)}</span>}
      </span>
    </li>
  );
}
