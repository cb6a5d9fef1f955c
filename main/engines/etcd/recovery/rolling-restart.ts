import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { Step } from "../../api/recovery";
import { createRollingRestartAction, planTurn } from "../../shared/plans/rolling-restart";
import { findEtcdLeader, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { checks, listEtcdStartStopBlockers, conditions, listUnchangedRolePreconditions } from "./conditions";
import { etcdStartStopStepBuilders, buildMoveLeaderStep, buildOtherClusterGuard } from "./steps";
import { chooseNextLeader } from "./safety/takeover";

/**
 * Restarts the members one at a time, each only while all are in sync. The leader transfers leadership and restarts
 * last.
 */
export const rollingRestart = createRollingRestartAction<EtcdSnapshot>({
  action: "etcd/rolling-restart",
  verifyWithinMs: 60_000,
  between: { holds: conditions.allInSync },
  blockers: listClusterBlockers,
  turns: (snapshot) => {
    const [leader, successor] = [findEtcdLeader(snapshot), chooseNextLeader(snapshot)];
    if (leader === null) return [];
    return [...snapshot.members.filter((one) => one !== leader), leader].map((one) =>
      planTurn(one, listEtcdStartStopBlockers(one), () => [
        ...(one === leader && successor !== null ? [buildMoveLeaderStep(leader, successor)] : []),
        ...buildRestartSteps(one),
      ]),
    );
  },
  describeWhole: (snapshot) => ({
    warnings: [createWarning("etcd/warning.each-moves", ["some-clients-refused during-run"])],
    assumptions: listUnchangedRolePreconditions(snapshot),
    goal: snapshot.members.map(({ member }) => conditions.inSync(member)),
  }),
});

function listClusterBlockers(snapshot: EtcdSnapshot): readonly Message[] {
  const leader = findEtcdLeader(snapshot);
  if (leader === null) return [createMessage("etcd/no-sole-leader")];
  const risks = [
    checks.allInSync(snapshot),
    checks.majorityWithout(snapshot, { member: leader.member }),
    // A member with divergent keys may fail to restart, and cannot be relied on while another member is down.
    ...snapshot.members.map(({ member }) => checks.soundKeys(snapshot, { member })),
  ].filter((one) => one !== null);
  if (risks.length > 0 || chooseNextLeader(snapshot) !== null) return risks;
  return [createMessage("etcd/no-transfer-target", { member: leader.member })];
}

function buildRestartSteps(target: EtcdMember): readonly Step[] {
  const { member } = target;
  // The member may have been elected since the plan was made, and the leader is never stopped.
  const safeToStop = [conditions.allInSync(), conditions.majorityWithout(member), conditions.anotherLeads(member)];
  return [
    etcdStartStopStepBuilders.stop(target, safeToStop),
    {
      ...etcdStartStopStepBuilders.start(target, [conditions.inSync(member)]),
      wrongRole: buildOtherClusterGuard(target),
    },
  ];
}
