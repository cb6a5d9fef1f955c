// When a cluster's data may be replaced with a backup.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RebuildMember } from "../../api/rebuild";
import type { MemberData } from "../../api/safety";

export interface LostMember extends Pick<RebuildMember, "member" | "node" | "reachability" | "isDown" | "data"> {
  /** True if its files hold users' data, and all that a start needs. */
  readonly isStartable: boolean;
}

/** No start helps such a cluster, and one would bring it up without its data. */
export function isEveryMemberEmpty(data: readonly MemberData[]): boolean {
  return data.length > 0 && data.every(({ kind }) => kind === "empty");
}

/** Returns the facts that replace the remedy of a finding about the missing leader. */
export function adviseOnTotalLoss(data: readonly MemberData[]): Message["facts"] {
  return isEveryMemberEmpty(data) ? { remedy: "safety/total-loss.remedy" } : {};
}

export function isOutOfReach({ reachability, isDown }: Pick<LostMember, "reachability" | "isDown">): boolean {
  return reachability.state === "unreachable" && !isDown;
}

/** Any member's own data is newer than a backup, so each must be shown to have none, or be attested as gone. */
export function listTotalLossBlockers(members: readonly LostMember[], areOthersGone: boolean): readonly Message[] {
  const running = members.filter((one) => !one.isDown && !isOutOfReach(one)).map(({ member }) => member);
  if (running.length > 0) return [createMessage("safety/total-loss.not-down", { members: running.join(", ") })];
  return members.flatMap((one) => findObstacle(one, areOthersGone));
}

function findObstacle(one: LostMember, areOthersGone: boolean): readonly Message[] {
  const { member, node, data, isStartable } = one;
  if (isOutOfReach(one)) return areOthersGone ? [] : [createMessage("safety/total-loss.unreachable", { member, node })];
  if (data.kind === "unmounted")
    return [createMessage("safety/start.unmounted", { member, members: "", path: data.path })];
  if (data.kind === "unread") return [createMessage("safety/total-loss.unread", { member }), data.reason];
  return isStartable ? [createMessage("safety/total-loss.startable", { member })] : [];
}
