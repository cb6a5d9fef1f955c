import type { Language } from "../../contract/i18n/message";
import type { RunRecord } from "../../contract/model/recovery";
import type { TeamRole } from "../../contract/model/ssh/server";
import { engines } from "../setup/all-engines";
import { listRecordedClusterIds } from "./recorded-fleet";

/** The options selected in the gallery's controls. They are sent with every request. */
export interface GalleryOptions {
  /** The clusters in the fleet: the selected case plus some others, or all cases. */
  readonly clusterIds: readonly string[];
  readonly language: Language;
  readonly colours: "light" | "dark";
  /** The state of the simulated recovery run, or null if no recovery was run. */
  readonly run: RunRecord["state"] | null;
  /** True if the simulated run was started automatically. */
  readonly isAutomatic?: true;
  /** True if the simulated run left the cluster critical. */
  readonly isUnverified?: true;
  /** The run lost data. If it failed, it also left its last step undone. */
  readonly hasNotes?: true;
  /** True if the suggested recovery is about to start automatically. */
  readonly isUpcoming?: true;
  /** True to show the recorded HDFS, YARN and ZooKeeper clusters on the same hosts, n1 to n3. */
  readonly sharesHosts?: true;
  readonly hasBackups?: true;
  /** Shows the window as attached to a team server, with this role. */
  readonly role?: TeamRole;
  /** True to show a start of that platform in progress. */
  readonly isStarting?: true;
  /** When the cluster was last polled. Defaults to just now. */
  readonly read?: "not-yet" | "long-ago";
}

/** Renames the hosts of the recorded HDFS, YARN and ZooKeeper clusters if they are shown as one platform. */
export function shareHosts(json: string, { sharesHosts }: GalleryOptions): string {
  return sharesHosts ? json.replaceAll(/\b[hyz]([123])\b/g, "n$1") : json;
}

/**
 * Returns the selected cluster plus about a dozen clusters of different engines and states, or all clusters if
 * `includeAll` is set.
 */
export function listFleetClusterIds(clusterId: string, includeAll: boolean): readonly string[] {
  if (includeAll) return [...new Set([clusterId, ...listRecordedClusterIds()])];
  const wanted = [
    "patroni/replica-lagging",
    "postgresql/one-node-unreachable",
    "redis-cluster/limits",
    "redis-cluster/healthy",
  ];
  const healthyCases = engines.map(({ id }) => `${id}/healthy`);
  return [...new Set([clusterId, ...wanted, ...healthyCases, "redis-cluster/healthy-unbalanced"])];
}
