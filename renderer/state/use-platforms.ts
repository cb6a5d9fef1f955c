import {
  groupRelatedClusters,
  findRootCauses,
  type ClusterHosts,
  type RelatedClusterGroup,
  type RootCause,
} from "../../contract/logic/platform";
import { useClock } from "./clock";
import { useStore } from "./store";
import { reuseUnchangedParts, type Fleet } from "./structural-sharing";

let cache: {
  fleet: Fleet | null;
  layout: readonly ClusterHosts[];
  platforms: readonly RelatedClusterGroup<ClusterHosts>[];
} = {
  fleet: null,
  layout: [],
  platforms: [],
};

/**
 * Groups the clusters into platforms (sets of clusters related by shared hosts or dependencies). The result is cached
 * until a cluster's hosts or dependencies change.
 */
function selectPlatforms(fleet: Fleet | null): readonly RelatedClusterGroup<ClusterHosts>[] {
  if (fleet === cache.fleet) return cache.platforms;
  const layout = reuseUnchangedParts(
    cache.layout,
    [...(fleet?.values() ?? [])].map(({ clusterId, engine, nodes, aliases, dependencies }) => ({
      clusterId,
      engine,
      nodes,
      aliases,
      dependencies,
    })),
  );
  cache = { fleet, layout, platforms: layout === cache.layout ? cache.platforms : groupRelatedClusters(layout) };
  return cache.platforms;
}

export function usePlatforms(): readonly RelatedClusterGroup<ClusterHosts>[] {
  return useStore(({ fleet }) => selectPlatforms(fleet));
}

export function useClusterPlatform(clusterId: string): RelatedClusterGroup<ClusterHosts> | undefined {
  return usePlatforms().find(({ clusters }) => clusters.some((one) => one.clusterId === clusterId));
}

export function useRootCauses(platforms: readonly RelatedClusterGroup<ClusterHosts>[]): readonly RootCause[] {
  const fleet = useStore((state) => (platforms.length === 0 ? null : state.fleet));
  const causes = useClock((now) =>
    JSON.stringify(
      platforms.flatMap(({ clusters, dependencies }) =>
        findRootCauses(
          { clusters: clusters.flatMap(({ clusterId }) => fleet?.get(clusterId) ?? []), dependencies },
          now,
        ),
      ),
    ),
  );
  return JSON.parse(causes) as readonly RootCause[];
}
