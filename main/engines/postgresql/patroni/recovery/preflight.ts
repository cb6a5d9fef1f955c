import { createMessage } from "../../../../../contract/i18n/message";
import { mapProbeResultValue, type EnginePreflightConfig } from "../../../shared/plans/preflight";
import type { PatroniClusterView, MemberStatus } from "../reading/parsers";
import { findSoleLeader, isStreaming, getWalPosition, type PatroniMember, type PatroniSnapshot } from "../snapshot";

export const patroniPreflight: EnginePreflightConfig<PatroniSnapshot> = {
  routine: [
    "patroni/switchover",
    "patroni/reinitialize",
    "patroni/restart-server",
    "patroni/restart-patroni",
    "patroni/rolling-restart",
    "patroni/rolling-restart-patroni",
  ],
  roleBlockers: ["patroni/is-the-leader"],
  outages: (simulator) => {
    const { now } = simulator;
    const leader = findSoleLeader(now);
    if (leader === null) return [];
    const killed = simulator.kill([leader.member]);
    const endBytes = Math.max(
      ...now.members.map(({ status }) => (status.kind === "value" && getWalPosition(status.value)) || 0),
    );
    // Removes the leader from the member list, to simulate the state after its leader key has expired.
    const dropLeader = (view: PatroniClusterView): PatroniClusterView => ({
      ...view,
      members: view.members.filter(({ name }) => name !== leader.name),
    });
    const members = killed.members.map((member): PatroniMember => {
      if (member.member === leader.member)
        return { ...member, takesWrites: leader.postmaster.kind === "value" ? false : null, listed: null };
      const unlock = (status: MemberStatus): MemberStatus => ({
        ...status,
        isUnlocked: true,
        ...(isStreaming(now, member) && { receivedBytes: endBytes }),
      });
      const { memberState } = member;
      return {
        ...member,
        memberState: "status" in memberState ? { ...memberState, status: unlock(memberState.status) } : memberState,
        status: mapProbeResultValue(member.status, unlock),
        cluster: mapProbeResultValue(member.cluster, dropLeader),
      };
    });
    const snapshot = { ...killed, members, view: killed.view && dropLeader(killed.view) };
    const scenario = createMessage("discover/scenario.leader-down", { member: leader.member });
    return [{ scenario, snapshot, recoveries: [{ action: "patroni/failover" }] }];
  },
};
