import type { FailureImpact } from "../../../../contract/model/tolerance";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ServerEngineId } from "../messages";
import type { PlannedSteps, RecoveryAction } from "../../api/recovery";
import { mayLoseData } from "../../../../contract/logic/plan-risk";

/** A leader and its replicas, some of which could replace it. */
export interface LeaderWithFailoverCandidates {
  readonly leader: string;
  readonly copies: readonly string[];
  /** The replicas that could take over now, best first. */
  readonly candidates: readonly string[];
  /**
   * True if the state of some replica could not be read. The list of replicas that could take over (`candidates`) may then
   * be incomplete.
   */
  readonly mayMiss: boolean;
  /** Returns a candidate's replication lag, or null if it is unknown. Omitted if a failover cannot lose data. */
  readonly getCandidateLagBytes?: (candidate: string) => number | null;
  /** How long the other members are configured to wait for an unresponsive leader. */
  readonly waitedMs?: number | undefined;
}

/**
 * Predicts the impact of losing the leader or any of its replicas. By default, a replica is assumed to take over
 * automatically. If failover is not automatic, pass `leaderImpact` to describe the loss of the leader instead.
 */
export function assessFailoverImpact(
  engine: ServerEngineId,
  { leader, copies, candidates, mayMiss, getCandidateLagBytes, waitedMs }: LeaderWithFailoverCandidates,
  leaderImpact: Omit<FailureImpact, "member"> | null = null,
): readonly FailureImpact[] {
  const followers = copies.flatMap((member): readonly FailureImpact[] => {
    if (candidates.some((candidate) => candidate !== member))
      return [{ member, level: "ok", outcome: createMessage(`${engine}/gone.others`) }];
    return mayMiss ? [] : [{ member, level: "ok", outcome: createMessage(`${engine}/gone.no-successor`, { leader }) }];
  });
  const [candidate] = candidates;
  if (candidate === undefined)
    return mayMiss
      ? followers
      : [{ member: leader, level: "critical", outcome: createMessage(`${engine}/gone.nobody`) }, ...followers];
  const automaticOutcome =
    candidates.length > 1
      ? createMessage(`${engine}/gone.one-of`, { heirs: candidates.join(", ") })
      : createMessage(`${engine}/gone.heir`, { heir: candidate });
  const notes = leaderImpact?.notes ?? [
    ...(leaderImpact === null && waitedMs !== undefined ? [createMessage(`${engine}/gone.after`, { waitedMs })] : []),
    ...(getCandidateLagBytes === undefined || leaderImpact?.level === "critical"
      ? []
      : [describePotentialDataLoss(engine, candidates.map(getCandidateLagBytes))]),
  ];
  return [{ member: leader, ...(leaderImpact ?? { level: "ok", outcome: automaticOutcome }), notes }, ...followers];
}

/**
 * Describes how much data a failover could lose, based on the largest lag among the replicas that could take over. Even
 * with zero lag now, later writes could be lost.
 */
export function describePotentialDataLoss(engine: ServerEngineId, lagsBytes: readonly (number | null)[]): Message {
  const knownLags = lagsBytes.filter((one) => one !== null);
  if (knownLags.length < lagsBytes.length) return createMessage(`${engine}/gone.loss-unknown`);
  const bytes = Math.max(0, ...knownLags);
  return bytes === 0 ? createMessage(`${engine}/gone.caught-up`) : createMessage(`${engine}/gone.behind`, { bytes });
}

/** A failover that an operator would have to start. */
export interface ManualFailover<S> {
  /** The recovery, with the safety rules applied. */
  readonly failover: RecoveryAction<S>;
  /** The cluster as it would be after the failure. */
  readonly simulated: S;
  /** The leader's present successors, best first. */
  readonly successors: readonly string[];
  readonly measureLossBytes: (heir: string) => number | null;
  readonly listNotes?: (heir: string, plan: PlannedSteps) => readonly Message[];
}

/** Predicts the result by planning the failover, so that the prediction names only a successor that it would accept. */
export function predictManualFailover<S>(
  engine: "postgresql" | "mysql",
  { failover, simulated, successors, measureLossBytes, listNotes }: ManualFailover<S>,
): Omit<FailureImpact, "member"> {
  const [blockers, targets] = [failover.blockers(simulated), failover.targets(simulated)];
  const accepted = targets.filter((one) => one.blockers.length === 0).map(({ target }) => target);
  const heir = successors.find((member) => accepted.includes(member)) ?? accepted[0];
  if (heir === undefined || blockers.length > 0) {
    const notes = blockers.length > 0 ? [...blockers] : targets.flatMap((one) => one.blockers.slice(0, 1));
    return { level: "critical", isManualFailover: true, outcome: createMessage(`${engine}/gone.refused`), notes };
  }
  const [plan, lossBytes] = [failover.plan(simulated, heir), measureLossBytes(heir)];
  const isRisky = mayLoseData(plan);
  return {
    level: "watch",
    isManualFailover: true,
    outcome: createMessage(`${engine}/gone.by-hand`, { heir }),
    action: failover.action,
    ...(!isRisky && lossBytes !== null && { lossBytes }),
    notes: [
      lossBytes === null || lossBytes === 0
        ? describePotentialDataLoss(engine, [lossBytes])
        : createMessage("safety/salvage.forecast", { bytes: lossBytes }),
      ...(isRisky ? [createMessage(`${engine}/gone.risky`)] : []),
      ...(listNotes?.(heir, plan) ?? []),
    ],
  };
}
