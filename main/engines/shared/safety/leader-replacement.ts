// When a single leader may be replaced, and what the replacement loses.
import type { Message } from "../../../../contract/i18n/message";
import { toWarnings } from "../../../../contract/model/warning";
import { mayLoseData } from "../../../../contract/logic/plan-risk";
import type { PlanEffect } from "../../../../contract/model/plan-effects";
import { stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";

/** A member that led before the outage, or that may have been promoted since. */
export interface PossibleLeader {
  readonly member: string;
  readonly wasLeader: boolean;
  /**
   * `stopped` and `hung` are proven by the host. `stoppable`: the process may be working, and a forced failover can stop it
   * first. `running`: the host responds, but the server's role is unknown. `unreachable`: the host does not respond.
   */
  readonly state: "stopped" | "hung" | "stoppable" | "running" | "unreachable";
  /** The replicas that still receive from it; null if the replicas do not show that. */
  readonly receivers: readonly string[] | null;
}

export interface Outage {
  /** The members that accept writes now. */
  readonly leaders: readonly string[];
  /** Set if a replica receives from a server that is not in the inventory. */
  readonly unmonitoredLeader: Message | null;
  readonly possibleLeaders: readonly PossibleLeader[];
  readonly wording: ReplacementWording;
}

/** An engine's words for each reason to refuse a failover. */
interface ReplacementWording {
  leaderServes(leader: string): readonly Message[];
  leaderUnknown(): readonly Message[];
  notProvenDown(leader: PossibleLeader): readonly Message[];
  mayBeLeader(members: readonly string[], isAttested: boolean): readonly Message[];
  /** Also called with `receivers` null, if the replicas cannot be asked. */
  stillReplicates(leader: PossibleLeader): readonly Message[];
}

/** For an engine that has one message for all of them. */
export function wordEveryRefusalAs(message: Message): ReplacementWording {
  const say = (): readonly Message[] => [message];
  return { leaderServes: say, leaderUnknown: say, notProvenDown: say, mayBeLeader: say, stillReplicates: say };
}

/**
 * Lists why the leader must not be replaced. Every possible leader needs proof of its death. The operator's attestation
 * stands in for that proof only where the host is unreachable, and never against a replica that still hears from it.
 */
export function listReplacementBlockers(
  { leaders, unmonitoredLeader, possibleLeaders, wording }: Outage,
  isAttested: boolean,
): readonly Message[] {
  if (leaders[0] !== undefined) return wording.leaderServes(leaders[0]);
  if (!possibleLeaders.some(({ wasLeader }) => wasLeader)) return wording.leaderUnknown();
  if (unmonitoredLeader !== null) return [unmonitoredLeader];
  const unproven = possibleLeaders.filter((one) => !isOutOfService(one, isAttested));
  const former = unproven.find(({ wasLeader }) => wasLeader);
  if (former !== undefined) return wording.notProvenDown(former);
  if (unproven.length > 0)
    return wording.mayBeLeader(
      unproven.map(({ member }) => member),
      isAttested,
    );
  // A hung process keeps its connections. A replica that hears from a stopped one shows that the wrong process was checked.
  const alive = possibleLeaders.find(
    ({ state, receivers }) => state !== "hung" && (receivers === null ? state !== "stopped" : receivers.length > 0),
  );
  return alive === undefined ? [] : wording.stillReplicates(alive);
}

/** A failover ends only a former leader's process, so any other member must be stopped already. */
function isOutOfService({ state, wasLeader }: PossibleLeader, isAttested: boolean): boolean {
  if (state === "stopped") return true;
  if (state === "unreachable") return isAttested;
  return wasLeader && (state === "hung" || (state === "stoppable" && isAttested));
}

/** Writes that another member is known to hold and the successor lacks. */
export interface MissingWrites {
  readonly message: Message;
  readonly bytes?: number | undefined;
  /** The number of transactions, or a lower bound. */
  readonly count?: number;
  /** True only with proof that no client was told of these writes, as under lossless synchronous replication. */
  readonly areUnconfirmed?: boolean;
}

export function assessMissingWrites({ message, bytes, count, areUnconfirmed }: MissingWrites): PartialRecoveryPlan {
  if (areUnconfirmed === true) return stateEffect("unreplicated-writes", message);
  return {
    warnings: toWarnings(["data-lost now"], message),
    effects: [
      {
        kind: "known-loss",
        message,
        ...(bytes !== undefined && { lostBytes: bytes }),
        ...(count !== undefined && { lostCount: count }),
      },
    ],
  };
}

/** Marks a plan's effects as being about writes of `leader`, which a later comparison of that member will count. */
export function attributeToLeader(leader: string | undefined, plan: PartialRecoveryPlan): PartialRecoveryPlan {
  if (leader === undefined || plan.effects === undefined) return plan;
  const mark = (effect: PlanEffect): PlanEffect =>
    effect.kind === "change" && effect.isBeyondProof ? effect : { ...effect, unsentBy: leader };
  const effects = plan.effects.map(({ salvage, ...effect }) =>
    salvage === undefined ? mark(effect) : { ...effect, salvage: { ...salvage, ifFailed: salvage.ifFailed.map(mark) } },
  );
  return { ...plan, effects };
}

/**
 * Plans for the members that a failover cannot reach: each is fenced when it returns. If the old leader is the only one,
 * and the rest of the plan risks no data, powering off its host makes the failover safe.
 */
export function planForUnreachableMembers(
  fenceAction: string,
  unreachable: readonly { readonly member: string; readonly node: string; readonly wasLeader: boolean }[],
  restOfPlan: PartialRecoveryPlan,
): PartialRecoveryPlan {
  const [only, ...others] = unreachable;
  // The runner compares a measured loss with the lag limit.
  const effects = restOfPlan.effects?.filter(({ kind, lostBytes }) => kind !== "known-loss" || lostBytes === undefined);
  return {
    deferredFences: unreachable.map(({ member, node }) => ({ action: fenceAction, member, node })),
    ...(only?.wasLeader === true && others.length === 0 && !mayLoseData({ effects }) && { attestedNode: only.node }),
  };
}
