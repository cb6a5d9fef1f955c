import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { emptyRecoveryPlan } from "../../shared/process/member-process";
import { listLogicalSlotWarnings, listUnloggedTableWarnings } from "../../shared/postgresql-server/not-replicated";
import { listPromotionBlockers } from "../candidates";
import {
  findMember,
  findSoleLeader,
  isStreaming,
  listPossiblyWritableMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";
import {
  listRestApiBlockers,
  conditions,
  listUnchangedTopologyPreconditions,
  checkStreamsFromLeader,
  listPatroniPausedWarnings,
  listSlowShutdownWarnings,
  listDcsOutageBlockers,
} from "./conditions";
import { buildSwitchoverSteps } from "./steps";
import { createUnreadBlocker } from "../../shared/health/failed-readings";

/**
 * Moves the leader role to the chosen replica in a healthy cluster, and can be rolled back. The old leader shuts down
 * only after its replicas have received all WAL. Data can be lost only if the chosen replica loses its connection
 * during the switchover, because Patroni 3.0 still promotes that replica.
 */
export const switchoverAction: RecoveryAction<PatroniSnapshot> = {
  action: "patroni/switchover",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 120_000,

  blockers: (snapshot) => {
    const leader = findSoleLeader(snapshot);
    if (leader === null) return [createMessage("patroni/no-sole-leader")];
    // Block the switchover if it is unknown whether some member accepts writes. Such a member could remain a second
    // primary afterwards.
    const unknownMembers = listPossiblyWritableMembers(snapshot).map(({ member }) => member);
    return [
      ...listRestApiBlockers(leader),
      ...listDcsOutageBlockers(snapshot),
      // Another member's list may be stale, and show a candidate that is no longer registered in the DCS.
      ...(leader.cluster.kind === "failed" ? [createUnreadBlocker("patroni", leader.member, "members")] : []),
      ...(unknownMembers.length === 0
        ? []
        : [createMessage("patroni/not-all-told", { members: unknownMembers.join(", ") })]),
    ];
  },
  targets: (snapshot) =>
    snapshot.members
      .filter(({ memberState }) => memberState.kind !== "leader")
      .map((target) => ({
        target: target.member,
        blockers: listTargetBlockers(snapshot, target),
        replacedLeader: findSoleLeader(snapshot)?.member,
      })),

  plan: (snapshot, targetName) => {
    const leader = findSoleLeader(snapshot);
    const target = findMember(snapshot, targetName);
    if (leader === null || target === null) return emptyRecoveryPlan;
    const others = snapshot.members.filter(
      (other) => other.member !== targetName && (other === leader || isStreaming(snapshot, other)),
    );
    return {
      steps: buildSwitchoverSteps(leader, target),
      warnings: [
        createMessage("patroni/warning.writes-stop", { leader: leader.member }),
        // Warn that a network failure during the switchover can lose commits. This does not apply in synchronous mode,
        // in which the candidate already has every acknowledged commit.
        ...(snapshot.settings?.isSynchronous === true
          ? []
          : [createMessage("patroni/warning.link-may-break", { member: target.member, leader: leader.member })]),
        ...listSlowShutdownWarnings(snapshot, target.member),
        ...listPatroniPausedWarnings(snapshot, target.member),
        ...listScheduleWarnings(snapshot),
        ...listUnloggedTableWarnings("patroni", leader),
        ...listLogicalSlotWarnings("patroni", leader, target),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [
        conditions.leads(target.member),
        ...others.map(({ member }) => conditions.follows(member)),
        ...snapshot.members
          .filter((other) => other.member !== targetName && !others.includes(other))
          .map(({ member }) => conditions.takesNoWrites(member)),
      ],
    };
  },
};

function listTargetBlockers(snapshot: PatroniSnapshot, target: PatroniMember): readonly Message[] {
  const blockers = listPromotionBlockers(snapshot, target);
  const isCompared = target.memberState.kind === "replica" && findSoleLeader(snapshot) !== null;
  const reason = isCompared ? checkStreamsFromLeader(snapshot, target) : null;
  return reason === null ? blockers : [...blockers, reason];
}

/** Warns that this switchover cancels an already scheduled one, because Patroni stores only one switchover request. */
function listScheduleWarnings({ view }: PatroniSnapshot): readonly Message[] {
  const planned = view?.scheduledSwitchover ?? null;
  return planned === null
    ? []
    : [createMessage("patroni/warning.scheduled-is-dropped", { at: Date.parse(planned.at) })];
}
