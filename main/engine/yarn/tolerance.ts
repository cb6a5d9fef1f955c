import { sentence } from "../../../contract/i18n/message";
import type { Tolerance } from "../../../contract/model/tolerance";
import { unknownAmong } from "../shared/member-process";
import type { ResourceManagerView } from "./resource-manager";
import { activeOf, clusterOf, heirsIn, type YarnSnapshot } from "./snapshot";

/** Computes how many more daemons can fail before scheduling stops or the running containers no longer fit. */
export function yarnTolerance(snapshot: YarnSnapshot): readonly Tolerance[] {
  return [resourceManagers(snapshot), nodeManagers(snapshot)];
}

function resourceManagers(snapshot: YarnSnapshot): Tolerance {
  const isUnread = unknownAmong(snapshot.resourceManagers).length > 0;
  const has = activeOf(snapshot) === null ? 0 : 1 + heirsIn(snapshot).length;
  return {
    object: sentence("yarn/tolerance.resourceManagers"),
    needs: 1,
    has: isUnread ? null : has,
    tolerates: isUnread ? null : has - 1,
    limitingDomain: null,
    evidence: snapshot.resourceManagers.flatMap(({ answer, info }) => [answer.evidence.id, info.evidence.id]),
  };
}

function nodeManagers(snapshot: YarnSnapshot): Tolerance {
  const view = clusterOf(snapshot);
  const rooms = view === null ? null : roomsOf(view);
  const spare = view === null || rooms === null ? null : spareAmong(rooms, view.memory.usedMb);
  return {
    object: sentence("yarn/tolerance.nodeManagers"),
    needs: rooms === null || spare === null ? 1 : rooms.length - spare,
    has: rooms?.length ?? null,
    tolerates: spare,
    limitingDomain: null,
    evidence: snapshot.resourceManagers.map(({ answer }) => answer.evidence.id),
  };
}

/** Returns the total memory of each running NodeManager. */
function roomsOf({ nodeManagers: all }: ResourceManagerView): readonly number[] {
  return all.filter(({ state }) => state === "RUNNING").map(({ usedMb, availableMb }) => usedMb + availableMb);
}

/**
 * Counts how many NodeManagers can fail, largest first, while the rest still have the memory that is in use. At least
 * one must remain.
 */
export function spareAmong(roomsMb: readonly number[], usedMb: number): number {
  const smallestFirst = roomsMb.toSorted((one, other) => one - other);
  let sum = 0;
  const needed = smallestFirst.findIndex((room) => (sum += room) >= Math.max(usedMb, 1)) + 1;
  return needed === 0 ? -1 : roomsMb.length - needed;
}
