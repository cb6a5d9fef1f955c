import { createMessage } from "../../../../../contract/i18n/message";
import type { RedisReplicationInfo } from "../../../../remote/probe/parse/redis-info";
import { mapProbeResultValue, type EnginePreflightConfig } from "../../../shared/plans/preflight";
import { getServerInfo, getReplicaState } from "../../server/model/server";
import { simulateStarts } from "../../server/recovery/preflight";
import { listTakeoverGroups } from "../model/candidates";
import { listReplicas, findSoleMaster, listDirectReplicas, type ReplicationSnapshot } from "../snapshot";

const startActionCode = "redis-replication/start-server";

export const redisReplicationPreflightChecks: EnginePreflightConfig<ReplicationSnapshot> = {
  routine: ["redis-replication/switchover", "redis-replication/restart-server", "redis-replication/rolling-restart"],
  roleBlockers: ["redis-replication/switch-over-first"],
  outages: (simulator) => {
    const { now } = simulator;
    const master = findSoleMaster(now);
    const starts = simulateStarts(simulator, startActionCode, now.servers);
    if (master === null || now.servers.length === 1) return starts;
    const { member } = master;
    const killed = listDirectReplicas(now, master).reduce(
      (snapshot, replica) => {
        const state = getReplicaState(replica);
        const cut = state?.isLinkUp === true ? { ...state, isLinkUp: false, linkDownSeconds: 1 } : null;
        return cut === null ? snapshot : replaceReplication(snapshot, replica.member, cut);
      },
      simulator.kill([member]),
    );
    const [successor] = listTakeoverGroups(killed)
      .flatMap(({ candidates }) => candidates)
      .flatMap((one) => listReplicas(killed).filter((replica) => replica.member === one.member));
    const failover = {
      scenario: createMessage("discover/scenario.leader-down", { member }),
      snapshot: killed,
      recoveries: [{ action: "redis-replication/failover", ...(successor && { targets: [successor.member] }) }],
    };
    const state = successor === undefined ? null : getReplicaState(successor);
    if (successor === undefined || state === null) return [...starts, failover];
    const rejoin = {
      scenario: createMessage("discover/scenario.after-failover", { member, successor: successor.member }),
      snapshot: replaceReplication(killed, successor.member, { ...state, role: "master", goodReplicaCount: null }),
      recoveries: [{ action: "redis-replication/rejoin", targets: [member] }],
    };
    return [...starts, failover, rejoin];
  },
};

function replaceReplication<S extends ReplicationSnapshot>(
  snapshot: S,
  member: string,
  replication: RedisReplicationInfo,
): S {
  const servers = snapshot.servers.map((server) => {
    const info = server.member === member ? getServerInfo(server) : null;
    if (info === null) return server;
    const changed = { ...info, replication };
    return {
      ...server,
      memberState: { kind: "serving", info: changed },
      info: mapProbeResultValue(server.info, () => changed),
    };
  });
  return { ...snapshot, servers };
}
