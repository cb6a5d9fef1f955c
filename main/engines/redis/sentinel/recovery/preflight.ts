import { createMessage } from "../../../../../contract/i18n/message";
import { mapProbeResultValue, type EnginePreflightConfig } from "../../../shared/plans/preflight";
import { simulateStarts } from "../../server/recovery/preflight";
import { findDataServerByAddress, type Sentinel, type SentinelSnapshot } from "../snapshot";

export const redisSentinelPreflightChecks: EnginePreflightConfig<SentinelSnapshot> = {
  routine: ["redis-sentinel/failover", "redis-sentinel/restart-member", "redis-sentinel/rolling-restart"],
  roleBlockers: ["redis-sentinel/fail-over-first"],
  outages: (simulator) => {
    const { now } = simulator;
    const master = now.advertisedMaster === null ? null : findDataServerByAddress(now, now.advertisedMaster.address);
    if (master === null) return [];
    const killed = simulator.kill([master.member]);
    // Make each sentinel in the simulated outage report that it has no quorum. With a quorum, the sentinels would fail
    // over by themselves, and there would be no recovery to test.
    const loseQuorum = (sentinel: Sentinel): Sentinel => ({
      ...sentinel,
      master: mapProbeResultValue(sentinel.master, (seen) => ({
        ...seen,
        flags: ["s_down", "master", "disconnected"],
      })),
      quorum: mapProbeResultValue(sentinel.quorum, () => ({ usableCount: 1, lacksQuorum: true, lacksMajority: true })),
    });
    const sentinels = killed.sentinels.map(loseQuorum);
    const members = killed.members.map((one) => sentinels.find(({ member }) => member === one.member) ?? one);
    return [
      ...simulateStarts(simulator, "redis-sentinel/start-member", now.members),
      {
        scenario: createMessage("discover/scenario.no-quorum", { member: master.member }),
        snapshot: { ...killed, sentinels, members },
        recoveries: [{ action: "redis-sentinel/failover-after-loss" }],
      },
    ];
  },
};
