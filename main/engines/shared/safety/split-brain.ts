// Which of two leaders may be fenced.
import { createMessage, type Message, type MessageCode } from "../../../../contract/i18n/message";
import { stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";

export interface LeaderClaim {
  readonly member: string;
  /** The replicas that are connected to this member. */
  readonly followers: readonly string[];
  /** True if this member is the last one that Evenkeel saw as the sole leader, or made the leader. */
  readonly wasLastLeader: boolean;
}

export interface RivalClaim extends LeaderClaim {
  /**
   * What the data shows about the member to be fenced. `older-term`: this rival was promoted later, as a timeline proves.
   * `not-older-term`: the engine has terms, and they do not show that. `contained`: this rival holds all of its writes and
   * more. `untracked`: the engine's data never shows an order.
   */
  readonly history: "older-term" | "not-older-term" | "contained" | "unknown" | "untracked";
}

export interface Rivalry {
  readonly target: LeaderClaim;
  /** The first is the one that would remain the leader. */
  readonly rivals: readonly RivalClaim[];
  /** Where monitors elect the leader: how many of them name the first rival. */
  readonly election?: { readonly supporterCount: number; readonly voterCount: number };
  /** Each message gets `member`. A doubt also gets the rival as `primary`, and `followed` the followers as `members`. */
  readonly wording: { readonly refused: MessageCode; readonly unproven?: MessageCode; readonly followed?: MessageCode };
}

/** Where monitors elect the leader, no other leader than their majority's may be kept. */
export function checkOutvoted({ target, rivals, election, wording }: Rivalry): Message | null {
  const isOutvoted = election === undefined || (rivals.length > 0 && election.supporterCount * 2 > election.voterCount);
  return isOutvoted ? null : createMessage(wording.refused, { member: target.member });
}

/** Lists the signs that the target, and not its rival, is the leader that the applications rely on. */
export function listFenceDoubts({ target, rivals: [rival], election, wording }: Rivalry): readonly Message[] {
  if (rival === undefined) return [];
  const { unproven = wording.refused, followed = "safety/fence.followed" } = wording;
  const params = { member: target.member, primary: rival.member };
  return [
    ...(election !== undefined || isReplacedBy(target, rival) ? [] : [createMessage(unproven, params)]),
    ...(target.followers.length === 0
      ? []
      : [createMessage(followed, { ...params, members: target.followers.join(", ") })]),
  ];
}

/** An operator may fence either leader, but a doubt makes the plan "May lose data", which never runs automatically. */
export function assessFence(rivalry: Rivalry): PartialRecoveryPlan {
  const blocker = checkOutvoted(rivalry);
  return blocker === null ? stateEffect("possible-loss", ...listFenceDoubts(rivalry)) : { blockers: [blocker] };
}

/**
 * Finds the rival for whose sake a fence that was approved with an earlier failover may run now. Someone may have changed
 * the roles since.
 */
export function findProvenSuccessor(rivalry: Rivalry): string | null {
  const { target, rivals } = rivalry;
  if (checkOutvoted(rivalry) !== null) return null;
  return rivals.find((rival) => isReplacedBy(target, rival) && outweighsFollowers(target, rival))?.member ?? null;
}

function isReplacedBy(target: LeaderClaim, { history, wasLastLeader, followers }: RivalClaim): boolean {
  if (history === "older-term" || history === "contained") return true;
  return history !== "not-older-term" && !target.wasLastLeader && (wasLastLeader || followers.length > 0);
}

/** A replica that missed the failover still follows the old leader, so followers yield to stronger evidence. */
function outweighsFollowers(target: LeaderClaim, rival: RivalClaim): boolean {
  if (target.followers.length === 0 || rival.history === "older-term") return true;
  // Nothing but the replicas would show that someone has reversed the failover by hand.
  if (rival.history === "untracked" && rival.followers.length < target.followers.length) return false;
  return rival.wasLastLeader && !target.wasLastLeader;
}
