import type { Cluster } from "../../../contract/model/inventory";
import type { AnyEngine } from "../../engines/api/engine";
import type { OperationDeps } from "../shared/execution";
import type { ClusterObserver } from "../../monitor/poll/observer";
import type { SamplingDeps } from "../../recovery/client-check/interruption/sampled-run";
import type { ClusterState } from "./compare";
import type { ServiceSampler } from "../../recovery/client-check/interruption/measure";

export interface RehearsalDeps extends SamplingDeps, OperationDeps {
  readonly newId: () => string;
  readonly observer: ClusterObserver;
  readonly findCluster: (clusterId: string) => Cluster | null;
  readonly getEngineForCluster: (cluster: Cluster) => AnyEngine;
  /** Polls the cluster, and reads its servers' running settings. */
  readonly readState: (cluster: Cluster) => Promise<ClusterState>;
  /** `members` are those that may lead in the rehearsed group. */
  readonly createSampler: (cluster: Cluster, members: readonly string[]) => ServiceSampler;
}
