import { userInfo } from "node:os";
import { join } from "node:path";
import type { Cluster } from "../../contract/model/inventory";
import { systemClock } from "../clock";
import type { CoreDeps } from "../ipc/port";
import { addComparisonResults, openComparisonStore, type ComparisonStore } from "../verify/store";
import { openLastLeaderStore, type LastLeaderStore } from "../leaders/store";
import { addMemoryToSnapshots, openEngineMemoryStore, type EngineMemoryStore } from "./engine-memory";
import { findEngine } from "../engine/find-engine";
import { openPlatformStore, type PlatformStore } from "../platform/store";
import { createOwnFaultList, type OwnFaultList } from "./own-faults";
import { findDataDirectoryBlocker, openDataDirectory, openStores } from "./stores";
import type { EventPublisher, LocalServices } from "../services";
import { addClosedEvents } from "../acceptance/events";
import { openAcceptanceStore, type AcceptanceStore } from "../acceptance/store";

/** The local services, with the features' stores that take part in every poll. */
export interface CoreContext extends LocalServices {
  readonly ownFaults: OwnFaultList;
  readonly leaders: LastLeaderStore;
  readonly engineMemory: EngineMemoryStore;
  readonly eventRecords: EngineMemoryStore;
  readonly portRecords: EngineMemoryStore;
  readonly comparisons: ComparisonStore;
  readonly acceptances: AcceptanceStore;
  readonly platforms: PlatformStore;
}

/** Opens the data directory and its stores. Throws if the directory is unusable. */
export function openCoreContext(core: CoreDeps, announce: EventPublisher): CoreContext {
  const clock = systemClock;
  const getDataPath = (file: string): string => join(core.userDataDirectory, file);
  const { corruptFiles, corruptionHandling } = openDataDirectory(core.userDataDirectory, clock, () =>
    ownFaults.update(),
  );
  const ownFaults: OwnFaultList = createOwnFaultList(
    () => corruptFiles.listUnacknowledged(),
    (faults) => announce("damage:changed", faults),
  );
  const stores = openStores(getDataPath, clock, corruptionHandling);
  const listClusterIds = (): readonly string[] => stores.inventory.read().map(({ clusterId }) => clusterId);
  const leaders = openLastLeaderStore({ path: getDataPath("leaders.json"), corruptionHandling, listClusterIds });
  const engineMemory = openEngineMemoryStore({
    path: getDataPath("engine-memory.json"),
    corruptionHandling,
    listClusterIds,
    findLegacy: leaders.findLegacyLeader,
  });
  const comparisons = openComparisonStore(getDataPath, corruptionHandling);
  const findCluster = (clusterId: string): Cluster | null =>
    indexClusters(stores.inventory.read()).get(clusterId) ?? null;
  const acceptances = openAcceptanceStore({
    ...stores,
    comparisons,
    clock,
    findCluster,
    getDataPath,
    corruptionHandling,
  });
  return {
    ...stores,
    acceptances,
    listAcceptances: acceptances.list,
    comparisons,
    core,
    clock,
    corruptFiles,
    ownFaults,
    corruptionHandling,
    announce,
    getDataPath,
    leaders,
    engineMemory,
    eventRecords: openEngineMemoryStore({ path: getDataPath("events.json"), corruptionHandling, listClusterIds }),
    portRecords: openEngineMemoryStore({ path: getDataPath("ports.json"), corruptionHandling, listClusterIds }),
    platforms: openPlatformStore(getDataPath("platform.json"), corruptionHandling),
    getEngineForCluster: (cluster) => {
      const compared = addComparisonResults(findEngine(cluster), cluster, comparisons);
      const engine = addClosedEvents(compared, () => acceptances.list(cluster.clusterId));
      return addMemoryToSnapshots(engine, () => engineMemory.find(cluster.clusterId));
    },
    operator: userInfo().username,
    findDataBlocker: () => findDataDirectoryBlocker(core.userDataDirectory, stores, corruptFiles),
    findCluster,
  };
}

const clusterIndexes = new WeakMap<readonly Cluster[], ReadonlyMap<string, Cluster>>();

/** Every poll looks up its cluster several times, so a search would make the cost of a fleet grow with its square. */
function indexClusters(clusters: readonly Cluster[]): ReadonlyMap<string, Cluster> {
  const index = clusterIndexes.get(clusters) ?? new Map(clusters.toReversed().map((one) => [one.clusterId, one]));
  clusterIndexes.set(clusters, index);
  return index;
}
