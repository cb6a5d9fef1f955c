import { createMessage } from "../../../../contract/i18n/message";
import { mapProbeResultValue, type EnginePreflightConfig } from "../../shared/plans/preflight";
import { listRespondingMembers, findEtcdLeader, type EtcdSnapshot } from "../snapshot";

export const etcdPreflight: EnginePreflightConfig<EtcdSnapshot> = {
  routine: ["etcd/move-leader", "etcd/restart-member", "etcd/rolling-restart"],
  // Simulates the failure of each non-leader member. The leader is skipped, because the result of the election that
  // would follow cannot be simulated.
  outages: (simulator) =>
    listRespondingMembers(simulator.now)
      .filter(({ member }) => member !== findEtcdLeader(simulator.now)?.member)
      .map(({ member, memberState }) => {
        const killed = simulator.kill([member]);
        const members = killed.members.map((other) => ({
          ...other,
          metrics: mapProbeResultValue(other.metrics, (metrics) => ({
            ...metrics,
            links: new Map([...metrics.links, [memberState.status.memberId, { isUp: false, breaks: 1 }]]),
          })),
        }));
        return {
          scenario: createMessage("discover/scenario.member-down"),
          snapshot: { ...killed, members },
          recoveries: [{ action: "etcd/replace-member", targets: [member] }],
        };
      }),
};
