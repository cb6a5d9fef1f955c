import { Portal } from "@mantine/core";
import { lazy, Suspense, useEffect, type ReactElement } from "react";
import { create } from "zustand";
import { useStore } from "../../state/store";
import { getNoticeContainer } from "./notice-slot";

const PreflightNotice = lazy(async () => ({ default: (await import("../cluster/preflight")).PreflightNotice }));

/**
 * The IDs of newly added clusters for which a notice is shown. The notice says whether recoveries would work on the
 * cluster, and dismissing it removes the ID.
 */
const useAddedClusters = create<{ readonly clusterIds: readonly string[] }>(() => ({ clusterIds: [] }));

export function queueNewClusterPreflightNotice(clusterId: string): void {
  useAddedClusters.setState(({ clusterIds }) => ({ clusterIds: [...clusterIds, clusterId] }));
}

function dismiss(clusterId: string): void {
  useAddedClusters.setState(({ clusterIds }) => ({ clusterIds: clusterIds.filter((one) => one !== clusterId) }));
}

/**
 * Shows on the Health tab of a newly added cluster whether its recoveries would work, but not above an outage, which
 * outdates the result. Elsewhere the notices stay mounted, so that each check runs only once.
 */
export function AddedClusterNotices(): ReactElement | null {
  const clusterIds = useAddedClusters((state) => state.clusterIds);
  const shownId = useStore(({ route }) =>
    route.kind === "cluster" && route.page === "overview" && route.atMs === undefined ? route.clusterId : null,
  );
  const savedIds = useStore((state) => clusterIds.filter((one) => state.fleet?.has(one)).join(" "));
  const criticalId = useStore((state) => clusterIds.find((one) => state.fleet?.get(one)?.level === "critical"));
  useEffect(() => {
    if (criticalId !== undefined) dismiss(criticalId);
  }, [criticalId]);
  if (savedIds === "") return null;
  return (
    <Portal target={getNoticeContainer()}>
      <Suspense>
        {savedIds.split(" ").map((clusterId) => (
          <div key={clusterId} hidden={clusterId !== shownId}>
            <PreflightNotice clusterId={clusterId} dismiss={() => dismiss(clusterId)} />
          </div>
        ))}
      </Suspense>
    </Portal>
  );
}
