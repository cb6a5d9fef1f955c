import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import { listLogicalSlotWarnings, assessUnloggedRows } from "../../server/recovery/not-replicated";
import { mergePartialRecoveryPlans } from "../../../api/plan-parts";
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
import { createUnreadBlocker } from "../../../shared/health/failed-readings";
import { defineMemberAction } from "../../../shared/plans/member-action";
import { listConfigurationBlockers } from "../../server/reading/configuration";
import { listSuccessorWarnings } from "./safety/takeover";
import { isSynchronousStandby } from "../model/candidates";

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
  assessWayBack: (snapshot, _leader, successors) => ({ blockers: listWayBackBlockers(snapshot, successors) }),

  plan: (snapshot, target) => {
    const leader = findSoleLeader(snapshot);
    if (leader === null) return {};
    const others = snapshot.members.filter(
      (other) => other.member !== target.member && (other === leader || isStreaming(snapshot, other)),
    );
    const plan = {
      steps: buildSwitchoverSteps(leader, target),
      warnings: [
        createWarning("patroni/warning.writes-stop", ["clients-refused during-run"], { leader: leader.member }),
        // Warn that a network failure during the switchover can lose commits. This does not apply in synchronous mode,
        // in which the candidate already has every acknowledged commit.
        ...(snapshot.settings?.isSynchronous === true
          ? []
          : [
              createWarning("patroni/warning.link-may-break", ["data-lost on-failure"], {
                member: target.member,
                leader: leader.member,
              }),
            ]),
        ...listSlowShutdownWarnings(snapshot, target.member),
        ...listPatroniPausedWarnings(snapshot, target.member),
        ...listScheduleWarnings(snapshot),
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
    return mergePartialRecoveryPlans(plan, assessUnloggedRows("patroni", leader));
  },
});

/** Warns that this switchover cancels an already scheduled one, because Patroni stores only one switchover request. */
function listScheduleWarnings({ view }: PatroniSnapshot): readonly Warning[] {
  const planned = view?.scheduledSwitchover ?? null;
  return planned === null
    ? []
    : [createWarning("patroni/warning.scheduled-is-dropped", [], { at: Date.parse(planned.at) })];
}

function listWayBackBlockers(snapshot: PatroniSnapshot, successors: readonly string[]): readonly Message[] {
  const leader = findSoleLeader(snapshot);
  if (leader === null) return [];
  const { member } = leader;
  return [
    ...(leader.listed?.isNoFailover === true ? [createMessage("patroni/tagged-nofailover", { member })] : []),
    ...(snapshot.settings?.isSynchronous === true ? listSynchronousReturnBlockers(snapshot, leader) : []),
    ...snapshot.members
      .filter((one) => successors.includes(one.member))
      .flatMap((one) => [...listRestApiBlockers(one), ...listConfigurationBlockers("patroni", one)]),
  ];
}

/**
 * In synchronous mode, Patroni hands over only to a synchronous standby. A replica that is asynchronous now would take
 * that place while the old leader restarts.
 */
function listSynchronousReturnBlockers(snapshot: PatroniSnapshot, leader: PatroniMember): readonly Message[] {
  const { member } = leader;
  const mayBeSynchronous = ({ listed }: PatroniMember): boolean => listed !== null && !listed.tags.includes("nosync");
  if (!mayBeSynchronous(leader)) return [createMessage("patroni/way-back.nosync", { member })];
  const rivals = snapshot.members.filter(
    (one) => one !== leader && mayBeSynchronous(one) && !isSynchronousStandby(one),
  );
  const others = rivals.map((one) => one.member).join(", ");
  return rivals.length === 0 ? [] : [createMessage("patroni/way-back.synchronous", { member, others })];
}
