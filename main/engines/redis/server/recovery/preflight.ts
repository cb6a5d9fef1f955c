import { createMessage } from "../../../../../contract/i18n/message";
import type { OutageSimulator, SimulatedOutage } from "../../../shared/plans/preflight";
import { type RedisServer, getReplicaState, getReplicationInfo } from "../model/server";

/** Simulates a crash of each server, and its start. A master with replicas is left out, because a failover replaces it first. */
export function simulateStarts<S>(
  simulator: OutageSimulator<S>,
  action: string,
  servers: readonly RedisServer[],
): readonly SimulatedOutage<S>[] {
  return servers
    .filter((server) => getReplicaState(server) !== null || (getReplicationInfo(server)?.replicas.length ?? 0) === 0)
    .map(({ member }) => ({
      scenario: createMessage("discover/scenario.member-down"),
      snapshot: simulator.kill([member]),
      recoveries: [{ action, targets: [member] }],
    }));
}
