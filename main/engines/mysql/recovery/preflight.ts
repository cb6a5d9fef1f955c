import { createMessage } from "../../../../contract/i18n/message";
import type { EnginePreflightConfig } from "../../shared/plans/preflight";
import { simulateLostPrimary } from "../model/readiness";
import { findSolePrimary, listReplicas, type MysqlSnapshot } from "../snapshot";

export const mysqlPreflight: EnginePreflightConfig<MysqlSnapshot> = {
  // A disk with room needs no purge, and that refusal is no fault.
  needOptions: ["mysql/purge-binary-logs"],
  routine: ["mysql/switchover", "mysql/restart-server", "mysql/rolling-restart"],
  outages: (simulator) => {
    const { now } = simulator;
    const primary = now.clustering === null ? findSolePrimary(now) : null;
    if (primary === null) return [];
    const { member } = primary;
    return [
      ...listReplicas(now).map((replica) => ({
        scenario: createMessage("discover/scenario.member-down"),
        snapshot: simulator.kill([replica.member]),
        recoveries: [{ action: "mysql/start-replica", targets: [replica.member] }],
      })),
      {
        scenario: createMessage("discover/scenario.leader-down", { member }),
        snapshot: simulateLostPrimary(simulator.kill([member]), primary),
        recoveries: [{ action: "mysql/start-primary" }, { action: "mysql/failover" }],
      },
      {
        scenario: createMessage("discover/scenario.host-down", { member }),
        snapshot: simulateLostPrimary(simulator.disconnect([member]), primary),
        recoveries: [{ action: "mysql/failover-on-attestation" }],
      },
    ];
  },
};
