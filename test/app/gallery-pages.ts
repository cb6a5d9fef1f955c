import { engines } from "../../tools/setup/all-engines";
import { listClusterPages, type Route } from "../../renderer/state/route";
import { getGalleryTimeMs } from "../../tools/gallery/clock";
import { listFleetClusterIds, type GalleryOptions } from "../../tools/gallery/recorded-core";

export const down = "postgresql/primary-killed";

export interface Shown {
  readonly name: string;
  readonly place: Route;
  readonly run?: GalleryOptions["run"];
}

/** The page states that a user can encounter. */
export const states: readonly Shown[] = [
  { name: "the fleet", place: { kind: "fleet" } },
  { name: "readiness", place: { kind: "readiness" } },
  { name: "all hosts", place: { kind: "hosts" } },
  { name: "patching", place: { kind: "patch" } },
  { name: "alerts", place: { kind: "alerts" } },
  { name: "incidents", place: { kind: "incidents" } },
  { name: "settings", place: { kind: "settings" } },
  { name: "the impact of stopping a host", place: { kind: "host", node: "pg-1" } },
  { name: "the fleet at a past time", place: { kind: "fleet", atMs: getGalleryTimeMs() - 120_000 } },
  ...listClusterPages().map((page): Shown => ({
    name: `${page}, down`,
    place: { kind: "cluster", clusterId: down, page },
  })),
  {
    name: "a cluster at a past time",
    place: { kind: "cluster", clusterId: down, page: "overview", atMs: getGalleryTimeMs() - 120_000 },
  },
  ...["spark/application-faults", "flink/healthy"].map((clusterId): Shown => ({
    name: `jobs of ${clusterId}`,
    place: { kind: "cluster", clusterId, page: "jobs" },
  })),
  { name: "a slow period", place: { kind: "cluster", clusterId: "postgresql/healthy", page: "activity" } },
  ...(["topics", "consumers"] as const).map((page): Shown => ({
    name: page,
    place: { kind: "cluster", clusterId: "kafka/last-copy-killed", page },
  })),
  ...(["running", "in-doubt", "done"] as const).map((run): Shown => ({
    name: `a recovery ${run}`,
    place: { kind: "cluster", clusterId: down, page: "recovery" },
    run,
  })),
];
export const ofEngines = engines.flatMap(({ id }) =>
  (["overview", "balance", "consistency", "metrics"] as const).map((page): Shown => ({
    name: `${page} of ${id}`,
    place: { kind: "cluster", clusterId: `${id}/healthy`, page },
  })),
);
export const clusterIds = [
  ...new Set([...listFleetClusterIds(down, false), ...states.flatMap(({ place }) => place.clusterId ?? [])]),
];
