// Who leads, may still lead, or led last: the facts for the rules on replacing and fencing a master.
import { createMessage } from "../../../../../contract/i18n/message";
import type { EngineMemory } from "../../../api/parts/reading";
import { formatAddress } from "../../server/model/address";
import { getReplicaState, getReplicationInfo, getServerInfo } from "../../server/model/server";
import { describePossibleLeader } from "../../server/recovery/takeover/demotion";
import { rememberLastLeader } from "../../../shared/safety/last-leader";
import type { Outage } from "../../../shared/safety/leader-replacement";
import type { LeaderClaim, Rivalry } from "../../../shared/safety/split-brain";
import { checks, listLiveReceivers, omitNullBlockers } from "../recovery/conditions";
import {
  type ReplicationServer,
  type ReplicationSnapshot,
  findReplicationSource,
  findServer,
  findSoleMaster,
  isFenced,
  listMasters,
  listReplicas,
} from "../snapshot";

export function describeOutage(snapshot: ReplicationSnapshot): Outage {
  const listReceivers = (source: ReplicationServer | null): readonly string[] =>
    listLiveReceivers(snapshot)
      .filter((one) => findReplicationSource(snapshot, one) === source)
      .map(({ member }) => member);
  const describeLiveSource = () => omitNullBlockers(checks.noLiveSource(snapshot));
  const describeUnproven = (members: string) => [
    createMessage("redis-replication/not-proven-down", { members }),
    ...describeLiveSource(),
  ];
  return {
    leaders: listMasters(snapshot).map(({ member }) => member),
    unmonitoredLeader: listReceivers(null).length > 0 ? checks.noLiveSource(snapshot) : null,
    possibleLeaders: snapshot.servers
      .filter((one) => getServerInfo(one) === null)
      .map((one) => describePossibleLeader(one, listReceivers(one))),
    wording: {
      leaderServes: () => [createMessage("redis-replication/master-is-up")],
      // Every server responds as a replica, so only a master outside the inventory could stand in the way.
      leaderUnknown: describeLiveSource,
      notProvenDown: ({ member }) => describeUnproven(member),
      mayBeLeader: (members) => describeUnproven(members.join(", ")),
      stillReplicates: describeLiveSource,
    },
  };
}

/** Redis has no epoch that would show which master is newer. */
export function describeRivalry(snapshot: ReplicationSnapshot, member: string, promoted?: string): Rivalry {
  // An installation that missed the failover still remembers the old master.
  const isPromotedLeading = listMasters(snapshot).some((one) => one.member === promoted);
  const describeClaim = (name: string): LeaderClaim => {
    const server = findServer(snapshot, name);
    const wasLastLeader = isPromotedLeading ? name === promoted : server?.ledLast != null;
    return { member: name, followers: server === null ? [] : listFollowers(server), wasLastLeader };
  };
  return {
    target: describeClaim(member),
    rivals: rankByStaleness(snapshot)
      .filter((one) => one.member !== member)
      .slice(-1)
      .map((one) => ({ ...describeClaim(one.member), history: "untracked" })),
    wording: {
      refused: "redis-replication/not-proven-replaced",
      unproven: "redis-replication/warning.may-be-rightful",
    },
  };
}

/** An old master that returns after a failover has no replicas, and is not the one on record. */
export function rankByStaleness(snapshot: ReplicationSnapshot): readonly ReplicationServer[] {
  return listMasters(snapshot).toSorted(
    (one, other) =>
      listFollowers(one).length - listFollowers(other).length ||
      Number(one.ledLast !== null) - Number(other.ledLast !== null),
  );
}

export function listFollowers(server: ReplicationServer): readonly string[] {
  return (getReplicationInfo(server)?.replicas ?? []).map(formatAddress);
}

export function rememberMaster(snapshot: ReplicationSnapshot): EngineMemory {
  const [last, master] = [snapshot.servers.find(({ ledLast }) => ledLast !== null), findSoleMaster(snapshot)];
  return rememberLastLeader({
    last: last?.ledLast
      ? { record: last.ledLast, isDemoted: getReplicaState(last) !== null, isAbsent: getServerInfo(last) === null }
      : null,
    leader: master && { member: master.member, isVouchedFor: listFollowers(master).length > 0 },
    // A fenced master reports itself as a replica, but receives nothing.
    replicas: listReplicas(snapshot).flatMap((one) => (isFenced(one) ? [] : one.member)),
  });
}
