import type { FailureImpact } from "../../../../contract/model/tolerance";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ServerEngineId } from "../messages";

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
