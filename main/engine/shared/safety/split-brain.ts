// Which of two leaders may be fenced.
import type { Message } from "../../../../contract/i18n/message";
import { stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";

interface LeaderClaim {
  /** The replicas that are connected to this member. */
  readonly followers: readonly string[];
  /** True if this member is the last one that Evenkeel, or the cluster's own coordinator, saw as the sole leader. */
  readonly wasLastLeader: boolean;
}

export interface RivalLeaders {
  readonly target: LeaderClaim;
  readonly survivor: LeaderClaim;
  /**
   * What the data shows about the target. `older-term`: the survivor was promoted later, as a timeline proves.
   * `not-older-term`: the engine has terms, and they do not show that. `contained`: the survivor holds all of its writes and more.
   */
  readonly history: "older-term" | "not-older-term" | "contained" | "unknown";
}

/** A sign that the target, and not the survivor, is the leader that the applications rely on. */
export type FenceDoubt = "not-proven-replaced" | "followed";

export function listFenceDoubts(rivals: RivalLeaders): readonly FenceDoubt[] {
  return [
    ...(isReplaced(rivals) ? [] : (["not-proven-replaced"] as const)),
    ...(rivals.target.followers.length > 0 ? (["followed"] as const) : []),
  ];
}

/** An operator may fence either leader, but a doubt makes the plan "May lose data", which never runs automatically. */
export function assessFence(rivals: RivalLeaders, describe: (doubt: FenceDoubt) => Message): PartialRecoveryPlan {
  return stateEffect("possible-loss", ...listFenceDoubts(rivals).map(describe));
}

/**
 * Decides whether a fence that was approved with an earlier failover may run now. Someone may have changed the roles since.
 * A replica that missed the failover still follows the old leader, so followers yield to stronger evidence.
 */
export function mayFenceUnattended(rivals: RivalLeaders): boolean {
  const { history, survivor, target } = rivals;
  if (!isReplaced(rivals)) return false;
  return target.followers.length === 0 || history === "older-term" || (survivor.wasLastLeader && !target.wasLastLeader);
}

function isReplaced({ target, survivor, history }: RivalLeaders): boolean {
  if (history !== "unknown") return history !== "not-older-term";
  return !target.wasLastLeader && (survivor.wasLastLeader || survivor.followers.length > 0);
}
