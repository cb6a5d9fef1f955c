import type { MemberData } from "../../../api/safety";
import { isEveryMemberEmpty } from "../../safety/total-loss";
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, toWarnings } from "../../../../../contract/model/warning";
import { mergePartialRecoveryPlans, removeDuplicates, type PartialRecoveryPlan } from "../../../api/plan-parts";
import type { PlanLookup, RecoveryAction } from "../../../api/recovery";
import type { EngineSafetyFacts } from "../../../api/safety";
import type { ServerEngineId } from "../../messages";
import { listMemberStopStartBlockers, type MemberWithProcess } from "../../process/member-process";
import { isRefused, orderStarts, type OrderedStart, type StartCandidate, type StartOrder } from "./order";
import { describeHolding, describePositions, findLastCommit, joinMembers, mayHoldData } from "./positions";
import { planBootstrap, type BootstrapGroup } from "./bootstrap";
import { buildWaitStep } from "./steps";
import type { StartStage } from "./stage";

export type { StartStage } from "./stage";

interface StartClusterDefinition<S, M> extends Pick<EngineSafetyFacts<S>, "describeStart" | "inspectConfiguration"> {
  readonly engine: ServerEngineId;
  readonly answers: RecoveryAction<S>["answers"];
  readonly verifyWithinMs?: number;
  readonly listMembers: (snapshot: S) => readonly M[];
  readonly listBlockers?: (snapshot: S) => readonly Message[];
  /** For an engine that can be rebuilt from a backup, which is then suggested instead if every member is empty. */
  readonly describeData?: (member: M) => MemberData;
  readonly listControlBlockers?: (member: M) => readonly Message[];
  /** Returns true for a member whose process runs, but takes no part in the cluster until the plan tells it to. */
  readonly isIdle?: (member: M, snapshot: S) => boolean;
  readonly listStages: (snapshot: S, lookUp: PlanLookup) => readonly (StartStage<M> | BootstrapGroup<M>)[];
}

interface PlannedStage {
  readonly inTurn: PartialRecoveryPlan;
  /** The part that follows all stages. */
  readonly last?: PartialRecoveryPlan;
}

const defaultGateMs = 300_000;

/** Creates the recovery that starts every stopped member in a safe order. It also completes a start that was interrupted. */
export function createStartClusterAction<S, M extends MemberWithProcess>(
  definition: StartClusterDefinition<S, M>,
): RecoveryAction<S> {
  const { engine, answers, listMembers, listBlockers, listStages, isIdle } = definition;
  const countDown = (snapshot: S): number =>
    listMembers(snapshot).filter((one) => one.memberState.kind === "stopped" || isIdle?.(one, snapshot) === true)
      .length;
  return {
    action: `${engine}/start-cluster`,
    traits: ["cluster-start"],
    baseEffect: "interruption",
    ordersStarts: true,
    answers,
    isSuggested: (snapshot) =>
      !isEveryMemberEmpty(listMembers(snapshot).flatMap((one) => definition.describeData?.(one) ?? [])) &&
      countDown(snapshot) > Math.max(1, listMembers(snapshot).length / 2) &&
      // Beside a serving primary, a stopped server may need a rejoin, which only its own recoveries offer.
      !listStages(snapshot, () => null).every(
        (stage) => "rule" in stage && stage.rule.kind === "leader" && stage.isFormed === true,
      ),
    verifyWithinMs: definition.verifyWithinMs ?? defaultGateMs,
    blockers: (snapshot) => (countDown(snapshot) === 0 ? [] : (listBlockers?.(snapshot) ?? [])),
    targets: (snapshot) => (countDown(snapshot) === 0 ? [] : [{ target: "all", blockers: [] }]),
    plan: (snapshot, _target, _options, lookUp = () => null) => {
      const stages = listStages(snapshot, lookUp)
        .filter(({ members }) => members.length > 0)
        .map((stage): PlannedStage =>
          "planFounding" in stage
            ? { inTurn: planBootstrap(stage) }
            : planStage(
                stage,
                stage.members.map((member) => describeCandidate(definition, snapshot, stage, member, lookUp)),
              ),
        );
      const plan = mergePartialRecoveryPlans(
        ...stages.map(({ inTurn }) => inTurn),
        ...stages.map(({ last = {} }) => last),
      );
      return plan.steps.some(({ changes }) => changes) || isRefused(plan)
        ? plan
        : mergePartialRecoveryPlans({ blockers: [createMessage("outage/nothing-can-start"), ...plan.warnings] });
    },
  };
}

function describeCandidate<S, M extends MemberWithProcess>(
  { engine, describeStart, inspectConfiguration, listControlBlockers, isIdle }: StartClusterDefinition<S, M>,
  snapshot: S,
  stage: StartStage<M>,
  server: M,
  lookUp: PlanLookup,
): StartCandidate<M> {
  const { member, memberState } = server;
  const isStopped = memberState.kind === "stopped";
  const facts = isStopped ? describeStart(snapshot, member, lookUp) : null;
  const checked = isStopped
    ? mergePartialRecoveryPlans(inspectConfiguration?.(snapshot, member, lookUp) ?? {}, {
        blockers: listControlBlockers?.(server) ?? listMemberStopStartBlockers(engine, server),
      })
    : {};
  const data = stage.isFormed === true ? undefined : stage.readData?.(server);
  return {
    ...describeHolding(server, data ?? facts?.data ?? { kind: "present" }),
    ...(isIdle?.(server, snapshot) === true && { state: "down" }),
    facts,
    plan: (turn) => mergePartialRecoveryPlans(checked, stage.planStart(server, turn)),
  };
}

/** Names the members whose processes could not be read, and then the causes. */
function describeUnseen(members: readonly MemberWithProcess[]): readonly Message[] {
  if (members.length === 0) return [];
  const causes = members.flatMap(({ liveness }) => (liveness.kind === "value" ? [] : [liveness.reason]));
  return [createMessage("outage/unseen", { members: joinMembers(members) }), ...removeDuplicates(causes)];
}

function planStage<M extends MemberWithProcess>(
  stage: StartStage<M>,
  candidates: readonly StartCandidate<M>[],
): PlannedStage {
  const { rule, isFormed = false } = stage;
  const order = orderStarts(candidates, rule, isFormed);
  const seen = candidates.filter(({ state }) => state !== "unknown");
  const described = stage.formatPosition ? seen : seen.filter(({ data }) => data.kind !== "present");
  const positions = rule.kind === "any" || isFormed ? [] : describePositions(described, stage.formatPosition);
  const reasons = [
    ...describeUnseen(candidates.filter((one) => !seen.includes(one)).map(({ server }) => server)),
    ...[...order.leftOut.values()].flat(),
  ];
  if (isRefused(order.verdict)) {
    const messages = [...(order.verdict.blockers ?? []), ...reasons, ...positions];
    return {
      inTurn:
        stage.isOptional === true ? { warnings: toWarnings(["start-fails now"], ...messages) } : { blockers: messages },
    };
  }
  const started = [...order.founding, ...order.joining].map(({ candidate }) => candidate);
  const stopped = joinMembers(candidates.filter((one) => one.state === "down" && !started.includes(one)));
  const founding = mergePartialRecoveryPlans(
    { warnings: toWarnings([], ...positions) },
    order.verdict,
    {
      warnings: [
        ...(stopped === "" ? [] : [createWarning("outage/left-stopped", [], { members: stopped })]),
        ...toWarnings(["start-fails now"], ...reasons),
      ],
    },
    ...order.founding.map(planTurn),
    planGate(stage, seen, order),
  );
  const joining = mergePartialRecoveryPlans(...order.joining.map(planTurn));
  return stage.joinsLast === true
    ? { inTurn: founding, last: joining }
    : { inTurn: mergePartialRecoveryPlans(founding, joining) };
}

function planTurn<M>({ candidate, plan, isEssential }: OrderedStart<M>): PartialRecoveryPlan {
  const { steps = [], goal = [] } = plan;
  return {
    ...plan,
    steps: isEssential ? steps : steps.map((step) => ({ ...step, independentPart: candidate.member })),
    goal: [...(steps.at(-1)?.postconditions ?? []), ...goal],
  };
}

function planGate<M extends MemberWithProcess>(
  { gate = [], gateMs = defaultGateMs, rule }: StartStage<M>,
  seen: readonly StartCandidate<M>[],
  { first, founding, joining }: StartOrder<M>,
): PartialRecoveryPlan {
  const host = first ?? seen[0];
  if (host === undefined || (first === null && rule.kind !== "any")) return {};
  const started = founding.map(({ candidate }) => candidate);
  const running = seen.filter((one) => one.state === "running" || started.includes(one));
  const holders = joinMembers(running.some(mayHoldData) ? running.filter(mayHoldData) : running);
  const goal =
    typeof gate === "function"
      ? gate({
          first: first?.server ?? null,
          holders,
          hasJoiners: joining.length > 0,
          committed: findLastCommit(started),
        })
      : gate;
  const title = createMessage(rule.kind === "any" ? "outage/step.wait" : "outage/step.wait-for-leader");
  return goal.length === 0 ? {} : { steps: [buildWaitStep(title, host.server.node, goal, gateMs)], goal };
}

/** Plans a member's turn with the recovery that starts only that member, including what blocks that recovery. */
export function planSingleStart<S>(
  recovery: RecoveryAction<S>,
  snapshot: S,
  member: string,
  lookUp: PlanLookup,
): PartialRecoveryPlan {
  const own = recovery.targets(snapshot).find(({ target }) => target === member);
  const blockers = [
    ...recovery.blockers(snapshot),
    ...(own?.blockers ?? [createMessage("outage/needs-rejoin", { member })]),
  ];
  // While a cluster comes up, the roles that a single start assumes change from one poll to the next.
  return blockers.length > 0
    ? { blockers }
    : { ...recovery.plan(snapshot, member, undefined, lookUp), assumptions: [] };
}
