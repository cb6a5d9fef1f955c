import type { Cluster } from "../../contract/model/inventory";
import type { Clock } from "../clock";
import type { AnyEngine } from "../engine/api/engine";
import type { ClusterObserver } from "../recovery/ports";
import type { SamplingDeps } from "../client-check/interruption/sampled-run";
import type { ClusterState } from "./compare";
import type { ServiceSampler } from "../client-check/interruption/measure";

export interface RehearsalDeps extends SamplingDeps {
  readonly clock: Clock;
  readonly newId: () => string;
  readonly observer: ClusterObserver;
  readonly findCluster: (clusterId: string) => Cluster | null;
  readonly getEngineForCluster: (cluster: Cluster) => AnyEngine;
  /** Polls the cluster, as the runner demands after a suspend. */
  readonly refresh: (clusterId: string) => Promise<void>;
  /** Polls the cluster, and reads its servers' running settings. */
  readonly readState: (cluster: Cluster) => Promise<ClusterState>;
  /** `members` are those that may lead in the rehearsed group. */
  readonly createSampler: (cluster: Cluster, members: readonly string[]) => ServiceSampler;
}
