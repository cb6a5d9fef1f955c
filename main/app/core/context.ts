import { mkdirSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import type { Cluster } from "../../../contract/model/inventory";
import { systemClock } from "../../base/clock";
import type { CoreDeps } from "../../base/ipc/port";
import { addComparisonResults, openComparisonStore, type ComparisonStore } from "../../monitor/verify/store";
import { openLastLeaderStore, type LastLeaderStore } from "../../monitor/poll/leader-store";
import { addMemoryToSnapshots, openEngineMemoryStore, type EngineMemoryStore } from "./engine-memory";
import { findEngine } from "../../engines/find-engine";
import { openPlannedStops, type PlannedStops } from "../../operations/platform/stop-store";
import { createOwnFaultList, type OwnFaultList } from "./own-faults";
import { findDataDirectoryBlocker, openStores, type OpenStores } from "./stores";
import type { EventPublisher, LocalServices } from "../../services";
import { addClosedEvents } from "../../operations/acceptance/events";
import { openAcceptanceStore, type AcceptanceStore } from "../../operations/acceptance/store";

/** The local services, with the features' stores that take part in every poll. */
export interface CoreContext extends LocalServices, OpenStores {
  readonly ownFaults: OwnFaultList;
  readonly leaders: LastLeaderStore;
  readonly engineMemory: EngineMemoryStore;
  readonly eventRecords: EngineMemoryStore;
  readonly portRecords: EngineMemoryStore;
  readonly comparisons: ComparisonStore;
  readonly acceptances: AcceptanceStore;
  readonly plannedStops: PlannedStops;
}

/** Opens the data directory and its stores. Throws if the directory is unusable. */
export function openCoreContext(core: CoreDeps, announce: EventPublisher): CoreContext {
  mkdirSync(core.userDataDirectory, { recursive: true, mode: 0o700 });
  const clock = systemClock;
  const getDataPath = (file: string): string => join(core.userDataDirectory, file);
  const stores = openStores(core.userDataDirectory, clock, () => ownFaults.update());
  const { state } = stores;
  const ownFaults: OwnFaultList = createOwnFaultList(
    () => stores.corruptFiles.listUnacknowledged(),
    (faults) => announce("damage:changed", faults),
  );
  const engineMemory = openEngineMemoryStore(state, "engine-memory");
  const comparisons = openComparisonStore(state, getDataPath);
  const findCluster = (clusterId: string): Cluster | null =>
    indexClusters(stores.inventory.read()).get(clusterId) ?? null;
  const acceptances = openAcceptanceStore({ ...stores, clock, findCluster });
  return {
    ...stores,
    acceptances,
    listAcceptances: acceptances.list,
    comparisons,
    core,
    clock,
    ownFaults,
    announce,
    getDataPath,
    leaders: openLastLeaderStore(state),
    engineMemory,
    eventRecords: openEngineMemoryStore(state, "events"),
    portRecords: openEngineMemoryStore(state, "ports"),
    plannedStops: openPlannedStops(state),
    getEngineForCluster: (cluster) => {
      const compared = addComparisonResults(findEngine(cluster), cluster, comparisons);
      const engine = addClosedEvents(compared, () => acceptances.list(cluster.clusterId));
      return addMemoryToSnapshots(engine, () => engineMemory.find(cluster.clusterId));
    },
    operator: userInfo().username,
    findDataBlocker: () => findDataDirectoryBlocker(core.userDataDirectory, stores),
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
