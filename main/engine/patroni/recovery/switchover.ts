import { createMessage, type Message } from "../../../../contract/i18n/message";
import { listLogicalSlotWarnings, listUnloggedTableWarnings } from "../../shared/postgresql-server/not-replicated";
import {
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
import { defineMemberAction } from "../../shared/plans/member-action";
import { listConfigurationBlockers } from "../../shared/postgresql-server/configuration";
import { listSuccessorWarnings } from "../safety/takeover";

/**
 * Moves the leader role to the chosen replica in a healthy cluster, and can be rolled back. The old leader shuts down
 * only after its replicas have received all WAL. Data can be lost only if the chosen replica loses its connection
 * during the switchover, because Patroni 3.0 still promotes that replica.
 */
export const switchoverAction = defineMemberAction<PatroniSnapshot, PatroniMember>({
  action: "patroni/switchover",
  traits: ["switchover", "needs-redirect", "pauses-writes"],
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
      ...listConfigurationBlockers("patroni", leader),
      ...listDcsOutageBlockers(snapshot),
      // Another member's list may be stale, and show a candidate that is no longer registered in the DCS.
      ...(leader.cluster.kind === "failed" ? [createUnreadBlocker("patroni", leader.member, "members")] : []),
      ...(unknownMembers.length === 0
        ? []
        : [createMessage("patroni/not-all-told", { members: unknownMembers.join(", ") })]),
    ];
  },
  listMembers: ({ members }) => members.filter(({ memberState }) => memberState.kind !== "leader"),
  listMemberBlockers: (snapshot, target) =>
    target.memberState.kind === "replica" && findSoleLeader(snapshot) !== null
      ? [checkStreamsFromLeader(snapshot, target)]
      : [],
  describeTarget: (snapshot, { member }) => ({ promotes: member, replacedLeader: findSoleLeader(snapshot)?.member }),

  plan: (snapshot, target) => {
    const leader = findSoleLeader(snapshot);
    if (leader === null) return {};
    const others = snapshot.members.filter(
      (other) => other.member !== target.member && (other === leader || isStreaming(snapshot, other)),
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
        ...listSuccessorWarnings(snapshot, target),
      ],
      assumptions: listUnchangedTopologyPreconditions(snapshot),
      goal: [
        conditions.leads(target.member),
        ...others.map(({ member }) => conditions.follows(member)),
        ...snapshot.members
          .filter((other) => other.member !== target.member && !others.includes(other))
          .map(({ member }) => conditions.takesNoWrites(member)),
      ],
    };
  },
});

/** Warns that this switchover cancels an already scheduled one, because Patroni stores only one switchover request. */
function listScheduleWarnings({ view }: PatroniSnapshot): readonly Message[] {
  const planned = view?.scheduledSwitchover ?? null;
  return planned === null
    ? []
    : [createMessage("patroni/warning.scheduled-is-dropped", { at: Date.parse(planned.at) })];
}
