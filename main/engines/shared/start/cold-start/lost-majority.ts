// When a cluster may go on without members that will not return. Engines supply the commands that force a quorum.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { toWarnings } from "../../../../../contract/model/warning";
import {
  mergePartialRecoveryPlans,
  stateEffect,
  stateEffectUnlessAllOff,
  type PartialRecoveryPlan,
} from "../../../api/plan-parts";
import type { Condition, PlanLookup, RecoveryAction } from "../../../api/recovery";
import type { LogPosition, MemberData } from "../../../api/safety";
import type { ServerEngineId } from "../../messages";
import { doesErrorProvePortOpen, listMemberStopStartBlockers } from "../../process/member-process";
import type { ServerOnHost } from "../server-files/read";
import { chooseFounder } from "./bootstrap";
import { planDataCopies } from "./copy-data";
import { describeHolding, describePositions, findPosition, joinMembers, rankByData, type Holding } from "./positions";
import { buildHaltSteps } from "./steps";

export interface QuorumFacts<M> {
  readonly voters: readonly M[];
  /** How many voters the cluster needs to come back without force. */
  readonly neededCount: number;
  readonly isServing: boolean;
}

interface LostMajorityDefinition<S, M> {
  readonly engine: ServerEngineId;
  readonly answers: RecoveryAction<S>["answers"];
  readonly describeQuorum: (snapshot: S) => QuorumFacts<M>;
}

interface ContinueDefinition<S, M> extends LostMajorityDefinition<S, M> {
  /** Set if a voter that has lost its data cannot vote again, so that it counts as lost too. */
  readonly needsDataToVote?: true;
  /** Set if running replicas take over from the lost voters, which the cluster demotes when they return. Lists those replicas. */
  readonly listSuccessors?: (snapshot: S) => readonly M[];
  /** Absent if `planContinuation` compares the survivors through another shared rule. */
  readonly readData?: (member: M, lookUp: PlanLookup) => MemberData;
  readonly formatPosition?: (position: LogPosition) => string;
  /** The paths on the host. */
  readonly listDataDirectories: (member: M, lookUp: PlanLookup) => readonly (string | null)[];
  /** Holds while no member has a quorum. */
  readonly outage: () => Condition;
  /** The survivors come best first. They have been copied and, unless they are successors, stopped. */
  readonly planContinuation: (snapshot: S, survivors: readonly [M, ...M[]], lookUp: PlanLookup) => PartialRecoveryPlan;
}

function isUnreachable({ reachability, memberState }: ServerOnHost): boolean {
  return reachability.state === "unreachable" && memberState.kind === "unseen";
}

function isMajorityGone<M extends ServerOnHost>(
  { voters, neededCount, isServing }: QuorumFacts<M>,
  mayBeGone: (voter: M) => boolean = isUnreachable,
): boolean {
  return !isServing && voters.some(mayBeGone) && voters.filter((voter) => !mayBeGone(voter)).length < neededCount;
}

/** Creates the recovery that forces a quorum on the survivors. It is never automatic, because only the operator knows that a host is gone. */
export function createContinueAction<S, M extends ServerOnHost>(
  definition: ContinueDefinition<S, M>,
): RecoveryAction<S> {
  const { engine, answers, describeQuorum, needsDataToVote = false } = definition;
  // Only a plan reads whether a stopped voter still has its data.
  const mayBeGone = (voter: M): boolean =>
    isUnreachable(voter) || (needsDataToVote && voter.memberState.kind === "stopped");
  return {
    action: `${engine}/continue-without-lost`,
    traits: ["forces-quorum"],
    baseEffect: "possible-loss",
    ordersStarts: true,
    answers,
    isSuggested: (snapshot) => isMajorityGone(describeQuorum(snapshot)),
    textOptions: ["copyDirectory"],
    verifyWithinMs: 120_000,
    blockers: () => [],
    targets: (snapshot) => {
      const quorum = describeQuorum(snapshot);
      if (!isMajorityGone(quorum, mayBeGone)) return [];
      const reachable = [...quorum.voters, ...(definition.listSuccessors?.(snapshot) ?? [])].filter(
        (one) => !isUnreachable(one),
      );
      return [
        {
          target: "all",
          blockers:
            reachable.length === 0
              ? [createMessage("outage/no-survivor")]
              : reachable.flatMap((one) => listUnprovenOutage(engine, one)),
        },
      ];
    },
    plan: (snapshot, _target, options = {}, lookUp = () => null) =>
      mergePartialRecoveryPlans(planWithoutLost(definition, snapshot, String(options["copyDirectory"] ?? ""), lookUp)),
  };
}

/** A survivor that turns Evenkeel away may have a quorum with the hosts that only Evenkeel cannot reach. */
function listUnprovenOutage(engine: ServerEngineId, { member, memberState }: ServerOnHost): readonly Message[] {
  if (!("reason" in memberState)) return [];
  const mayServe =
    memberState.kind === "unseen" || (memberState.kind === "refusing" && doesErrorProvePortOpen(memberState.reason));
  return mayServe ? [createMessage(`${engine}/not-read`, { member }), memberState.reason] : [];
}

function planWithoutLost<S, M extends ServerOnHost>(
  definition: ContinueDefinition<S, M>,
  snapshot: S,
  copyDirectory: string,
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  const { engine, readData, listSuccessors } = definition;
  const { voters, neededCount } = definition.describeQuorum(snapshot);
  const holdings = rankByData(
    (listSuccessors?.(snapshot) ?? voters.filter((one) => !isUnreachable(one))).map((one) =>
      describeHolding(one, readData?.(one, lookUp) ?? { kind: "present" }),
    ),
  );
  const positions = readData === undefined ? [] : describePositions(holdings, definition.formatPosition);
  const survivors = holdings.filter(({ data }) => data.kind !== "empty").map(({ server }) => server);
  const [best, ...others] = survivors;
  if (best === undefined) return { blockers: [createMessage("outage/no-survivor"), ...positions] };
  const stopped = listSuccessors === undefined ? survivors : [];
  if (stopped.length >= neededCount)
    return { blockers: [createMessage("outage/majority-survives", { members: joinMembers(survivors) })] };
  const unreachable = voters.filter(isUnreachable);
  const lost = listSuccessors === undefined ? voters.filter((one) => !survivors.includes(one)) : unreachable;
  const outage = [definition.outage()];
  const attestation = createMessage("outage/attestation", { members: joinMembers(unreachable) });
  return mergePartialRecoveryPlans(
    unreachable.length === 0 ? {} : stateEffectUnlessAllOff("second-leader", attestation, unreachable),
    stateEffect(
      "possible-loss",
      createMessage("outage/may-lose", { members: joinMembers(lost), survivors: joinMembers(survivors) }),
    ),
    {
      warnings: toWarnings([], ...positions),
      assumptions: outage,
      blockers: [
        ...(readData === undefined ? [] : listComparisonObstacles(holdings)),
        ...stopped.flatMap((one) => listMemberStopStartBlockers(engine, one)),
      ],
      steps: stopped.flatMap((one) => buildHaltSteps(engine, one, outage)),
      deferredFences: (listSuccessors === undefined ? unreachable : []).map(({ member, node }) => ({
        action: `${engine}/fence-lost-member`,
        member,
        node,
      })),
    },
    ...survivors.flatMap((one) =>
      planDataCopies(one, definition.listDataDirectories(one, lookUp), copyDirectory, lookUp),
    ),
    definition.planContinuation(snapshot, [best, ...others], lookUp),
  );
}

function listComparisonObstacles<M>(holdings: readonly Holding<M>[]): readonly Message[] {
  const holders = holdings.filter(({ data }) => data.kind !== "empty");
  const obstacles = holders.flatMap(({ member, data }) => {
    if (data.kind === "unmounted") return [createMessage("safety/start.unmounted", { member, path: data.path })];
    if (data.kind === "unread") return [data.reason];
    return holders.length > 1 && findPosition(data) === undefined
      ? [createMessage("outage/position-needed", { member })]
      : [];
  });
  const choice = chooseFounder(
    holders.map(({ member }) => member),
    holders.map(({ data }) => data),
  );
  return obstacles.length === 0 && "problem" in choice ? [choice.problem] : obstacles;
}

/** Creates the same recovery for an engine that cannot be forced. It is always refused, with the procedure to follow instead. */
export function createContinueRefusal<S, M extends ServerOnHost>({
  engine,
  answers,
  describeQuorum,
  procedure,
}: LostMajorityDefinition<S, M> & { readonly procedure: Message }): RecoveryAction<S> {
  return {
    action: `${engine}/continue-without-lost`,
    baseEffect: "possible-loss",
    answers,
    verifyWithinMs: 0,
    blockers: () => [],
    targets: (snapshot) => (isMajorityGone(describeQuorum(snapshot)) ? [{ target: "all", blockers: [procedure] }] : []),
    plan: () => mergePartialRecoveryPlans({ blockers: [procedure] }),
  };
}
