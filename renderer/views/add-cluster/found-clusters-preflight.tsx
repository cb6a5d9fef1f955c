import { lazy, Suspense, type ReactElement } from "react";
import { create } from "zustand";
import { useStore } from "../../state/store";

const PreflightNotice = lazy(async () => ({ default: (await import("../cluster/preflight")).PreflightNotice }));

/** Clusters added in this window whose preflight result has not been dismissed. */
const useAddedClusters = create<{ readonly clusterIds: readonly string[] }>(() => ({ clusterIds: [] }));

export function startPreflightNotice(clusterId: string): void {
  useAddedClusters.setState(({ clusterIds }) => ({ clusterIds: [...clusterIds, clusterId] }));
}

function dismiss(clusterId: string): void {
  useAddedClusters.setState(({ clusterIds }) => ({ clusterIds: clusterIds.filter((one) => one !== clusterId) }));
}

/**
 * Shows the preflight results of newly added clusters on the fleet page. It stays mounted on other pages so that each
 * check runs only once.
 */
export function AddedClusterNotices(): ReactElement | null {
  const clusterIds = useAddedClusters((state) => state.clusterIds);
  const isShown = useStore((state) => state.place.kind === "fleet");
  const savedIds = useStore((state) => clusterIds.filter((one) => state.fleet?.has(one)).join(" "));
  if (savedIds === "") return null;
  return (
    <div hidden={!isShown}>
      <Suspense>
        {savedIds.split(" ").map((clusterId) => (
          <PreflightNotice key={clusterId} clusterId={clusterId} dismiss={() => dismiss(clusterId)} />
        ))}
      </Suspense>
    </div>
  );
}
