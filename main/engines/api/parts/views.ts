import type { ClusterLoadDistribution, RunningDataTransfer } from "../../../../contract/model/balance";
import type { ClusterConsistencyReport } from "../../../../contract/model/consistency";
import type { TopologyLayout } from "../../../../contract/model/topology";
import type { EngineMember } from "../member";

/** What the pages show of a snapshot. */
export interface EngineViews<S> {
  /** Returns one entry per member, in inventory order. */
  members(snapshot: S): readonly EngineMember[];
  /** The metrics that Health's tiles and the charts show first, by the ends of their IDs, such as `figure.connections`. */
  readonly keyMetrics?: readonly string[];
  /**
   * Returns layout hints for the topology diagram. Omit this method if the diagram can be drawn from the replication
   * tables that `consistency` returns.
   */
  drawing?(snapshot: S): TopologyLayout;
  /** Compares how data and load are spread over the servers. */
  balance(snapshot: S): readonly ClusterLoadDistribution[];
  /** Lists the running data transfers, including those that Evenkeel did not start. */
  moves?(snapshot: S): readonly RunningDataTransfer[];
  /** Compares what the servers report, and lists the copies of the data. */
  consistency(snapshot: S): ClusterConsistencyReport;
}
