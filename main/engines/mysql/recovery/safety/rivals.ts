import { type LeaderClaim, type Rivalry, listFenceDoubts } from "../../../shared/safety/split-brain";
import { countExtraTransactions, findKnownGtids, listConnectedReplicas } from "../history";
import { type MysqlServer, type MysqlSnapshot, type RunningServer, findServer, listPrimaries } from "../../snapshot";

export function describeRivalry(snapshot: MysqlSnapshot, member: string, promoted?: string): Rivalry | null {
  const target = findServer(snapshot, member);
  if (target === null || snapshot.clustering !== null) return null;
  const others = new Set([...rankByStaleness(snapshot).toReversed(), ...snapshot.servers]);
  return compareClaims(
    snapshot,
    target,
    [...others].filter((other) => other !== target),
    promoted,
  );
}

/** Sorts the primaries so that the one with the least doubt about a fence comes first. */
export function rankByStaleness(snapshot: MysqlSnapshot): readonly RunningServer[] {
  const countDoubts = (one: MysqlServer, other: MysqlServer): number =>
    listFenceDoubts(compareClaims(snapshot, one, [other])).length;
  return listPrimaries(snapshot).toSorted((one, other) => countDoubts(one, other) - countDoubts(other, one));
}

function compareClaims(
  snapshot: MysqlSnapshot,
  target: MysqlServer,
  others: readonly MysqlServer[],
  promoted?: string,
): Rivalry {
  // An installation that missed the failover still remembers the old primary.
  const isPromotedLeading = listPrimaries(snapshot).some(({ member }) => member === promoted);
  const describeClaim = (server: MysqlServer): LeaderClaim => ({
    member: server.member,
    followers: listConnectedReplicas(snapshot, server).map(({ member }) => member),
    wasLastLeader: isPromotedLeading ? server.member === promoted : server.wasLastLeader,
  });
  return {
    target: describeClaim(target),
    rivals: others.map((other) => ({
      ...describeClaim(other),
      history: isContainedIn(target, other) ? "contained" : "unknown",
    })),
    wording: {
      refused: "mysql/not-proven-replaced",
      unproven: "mysql/warning.fences-unproven",
      followed: "mysql/warning.fences-followed",
    },
  };
}

function isContainedIn(server: MysqlServer, rival: MysqlServer): boolean {
  const [own, other] = [findKnownGtids(server), findKnownGtids(rival)];
  if (own === null || other === null) return false;
  return countExtraTransactions(own, other) === 0 && countExtraTransactions(other, own) > 0;
}
