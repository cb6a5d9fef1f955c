import type { ClusterSummary } from "../../../contract/model/assessment";
import type { Monitor } from "../../monitor/poll/monitor";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import type { SshConnectionState } from "../../remote/ssh/access";

type FleetRows = Iterable<Pick<ClusterSummary, "clusterId" | "nodes">>;

interface ConnectionListenerDeps {
  readonly fleet: () => FleetRows;
  readonly monitor: Pick<Monitor, "expeditePoll">;
  readonly runner: Pick<RecoveryRunner, "hostIsBack">;
}

/**
 * Creates a listener for SSH connection changes. When a host disconnects, its clusters are polled early. When the host
 * reconnects, Evenkeel tries to determine the outcome of any recovery run that the disconnect interrupted.
 */
export function createConnectionListener({
  fleet,
  monitor,
  runner,
}: ConnectionListenerDeps): (node: string, link: Pick<SshConnectionState, "state">) => void {
  const lost = new Set<string>();
  return (node, { state }) => {
    if (state === "broken" && !lost.has(node)) {
      lost.add(node);
      scheduleEarlyPollForHost(fleet(), monitor, node);
    }
    if (state === "ready" && lost.delete(node))
      // Try to determine the outcome of the recovery runs that the disconnect interrupted. Errors are only logged,
      // because the user can still resolve those runs manually.
      for (const clusterId of listClusterIdsOnHost(fleet(), node)) runner.hostIsBack(clusterId).catch(console.error);
  };
}

/**
 * Schedules an early poll of the clusters on a host. This bypasses the polling interval, which can be long if there are
 * many clusters.
 */
export function scheduleEarlyPollForHost(
  fleet: FleetRows,
  monitor: ConnectionListenerDeps["monitor"],
  node: string,
): void {
  for (const clusterId of listClusterIdsOnHost(fleet, node)) monitor.expeditePoll(clusterId, node);
}

function listClusterIdsOnHost(fleet: FleetRows, node: string): readonly string[] {
  return [...fleet].filter(({ nodes }) => nodes.includes(node)).map(({ clusterId }) => clusterId);
}
