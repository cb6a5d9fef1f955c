import { createMessage } from "../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import {
  listAlarms,
  listRespondingMembers,
  findEtcdLeader,
  getMemberNameById,
  type RespondingMember,
  type EtcdSnapshot,
} from "../snapshot";
import {
  checks,
  listDefragmentWarnings,
  conditions,
  isDefragmented,
  listUnchangedRolePreconditions,
  checkDefragmentSpace,
} from "./conditions";
import { buildCompactStep, buildDefragmentStep, buildDisarmAlarmStep, buildMoveLeaderStep } from "./steps";
import { chooseNextLeader } from "./safety/takeover";
import { stateProofLimit } from "../../shared/safety/proof-limits";

/**
 * Clears the NOSPACE alarm: compacts the history, defragments the members one at a time with the leader last, then
 * disarms the alarm. Each step requires all members to be in sync, and the last step also requires every member to be
 * below its quota.
 */
export const clearNoSpaceAlarmRecovery: RecoveryAction<EtcdSnapshot> = {
  action: "etcd/clear-no-space",
  baseEffect: "interruption",
  answers: ["etcd/AlarmNoSpace"],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => {
    if (listNoSpaceMemberIds(snapshot).length === 0) return [createMessage("etcd/no-alarm")];
    const sync = checks.allInSync(snapshot);
    const leader = findEtcdLeader(snapshot);
    if (sync !== null || leader === null) return [sync ?? createMessage("etcd/no-sole-leader")];
    const toDefragment = listMembersToDefragment(snapshot, leader);
    if (toDefragment.includes(leader) && !isAlone(snapshot) && chooseNextLeader(snapshot) === null)
      return [createMessage("etcd/nobody-to-hand-over", { member: leader.member })];
    // If the plan compacts first, skip the free disk space check for now, because compaction reduces the space that
    // defragmenting needs. Each defragment step still checks the space before it runs.
    // A single member gets no such benefit of the doubt, because it would be left without its history and still refuse writes.
    return needsCompaction(leader) && !isAlone(snapshot)
      ? []
      : toDefragment.map(checkDefragmentSpace).filter((one) => one !== null);
  },
  targets: (snapshot) => {
    const [first] = listNoSpaceMemberIds(snapshot);
    return first === undefined ? [] : [{ target: getMemberNameById(snapshot, first), blockers: [] }];
  },

  plan: (snapshot) => {
    const leader = findEtcdLeader(snapshot);
    if (leader === null) return emptyRecoveryPlan;
    const candidate = chooseNextLeader(snapshot);
    const compacts = needsCompaction(leader);
    const toDefragment = listMembersToDefragment(snapshot, leader);
    const followers = toDefragment.filter((one) => one !== leader);
    const newLeader = toDefragment.includes(leader) ? candidate : null;
    const last: readonly Step[] =
      newLeader === null
        ? []
        : [
            buildMoveLeaderStep(leader, newLeader, [conditions.allInSync()]),
            buildDefragmentStep(leader, [conditions.allInSync(), conditions.leads(newLeader.member)]),
          ];
    const lowSpaceWarnings = compacts ? toDefragment.map(checkDefragmentSpace).filter((one) => one !== null) : [];
    const { revision } = leader.memberState.status;
    const history = stateProofLimit(compacts ? createMessage("etcd/warning.history-gone", { revision }) : null);
    return {
      steps: [
        ...(compacts ? [buildCompactStep(leader)] : []),
        ...followers.map((member) => buildDefragmentStep(member, [conditions.allInSync()])),
        ...last,
        ...(isAlone(snapshot)
          ? toDefragment.map((one) => buildDefragmentStep(one, [conditions.allInSync()], true))
          : []),
        buildDisarmAlarmStep(newLeader ?? leader, listNoSpaceMemberIds(snapshot)),
      ],
      effects: history.effects,
      warnings: [
        ...toWarnings(["some-clients-refused during-run"], ...history.warnings),
        ...(toDefragment.length > 0
          ? [createWarning("etcd/warning.each-pauses", ["some-clients-refused during-run"])]
          : []),
        ...(lowSpaceWarnings.length > 0
          ? [...lowSpaceWarnings, createWarning("etcd/warning.stops-without-room", [])]
          : []),
        ...listDefragmentWarnings(toDefragment),
      ],
      assumptions: listUnchangedRolePreconditions(snapshot),
      goal: [conditions.noAlarm(), conditions.roomEverywhere(), conditions.allInSync()],
    };
  },
};

function isAlone({ listed }: EtcdSnapshot): boolean {
  return listed?.length === 1;
}

/** Lists the members to defragment: all of them if a compaction runs first, otherwise only the fragmented ones. */
function listMembersToDefragment(snapshot: EtcdSnapshot, leader: RespondingMember): readonly RespondingMember[] {
  const compacts = needsCompaction(leader);
  return listRespondingMembers(snapshot).filter(({ memberState }) => compacts || !isDefragmented(memberState.status));
}

function listNoSpaceMemberIds(snapshot: EtcdSnapshot): readonly string[] {
  return listAlarms(snapshot)
    .filter(({ kind }) => kind === "NOSPACE")
    .map(({ memberId }) => memberId);
}

function needsCompaction({ metrics, memberState }: RespondingMember): boolean {
  const done = metrics.kind === "value" ? metrics.value.compactRevision : null;
  return done === null || done < memberState.status.revision;
}
