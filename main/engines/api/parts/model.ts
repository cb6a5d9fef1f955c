import type { FailureImpact, FaultTolerance } from "../../../../contract/model/tolerance";
import type { DataPosition, ReplicaPosition, UnreadData } from "../data-position";
import type { ReplicationConnection } from "../member";
import type { PlanLookup } from "../recovery";
import type { RebootInspection } from "../reboot";

/** How the cluster hangs together, and what it would survive. */
export interface EngineModel<S> {
  /** Counts how many servers of each kind can fail. */
  tolerance(snapshot: S): readonly FaultTolerance[];
  /**
   * Predicts, for each server, the impact of that server failing together with the servers in `ended`. Servers that are
   * already down, or whose impact is unknown, are omitted.
   */
  failureImpact(snapshot: S, ended: ReadonlySet<string>): readonly FailureImpact[];
  /**
   * Lists the replication connections between hosts. Implement this for an engine that has a leader. The monitor then
   * tests from the followers' hosts whether the leader's host is reachable. Include the connections that are configured
   * but down, because a command that starts during an outage sees no others.
   */
  peerLinks?(snapshot: S): readonly ReplicationConnection[];
  /** Says how far the data has come. Omit it if the engine has no position that only lost data can set back. */
  listPositions?(snapshot: S): readonly DataPosition[];
  /** Omit it if the engine's own conditions call no replica in sync while it is behind. */
  listReplicaPositions?(snapshot: S): readonly ReplicaPosition[];
  /** For an engine that deletes data whether or not its readers have had it. */
  listUnreadData?(snapshot: S): readonly UnreadData[];
  /** Compares a running server with what it would be after a reboot. It needs the readings of a recovery. */
  inspectReboot?(snapshot: S, member: string, lookUp: PlanLookup): RebootInspection;
  /** Lists the servers whose saved settings make them refuse writes after a restart, even as the leader. */
  listStartingReadOnly?(snapshot: S): readonly string[];
  /** Lists the other tools on the hosts that may replace a failed leader, such as repmgrd. It needs the readings of a recovery. */
  listFailoverTools?(snapshot: S): readonly string[];
}
