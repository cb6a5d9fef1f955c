import { getReplicaState } from "../../../server/model/server";
import type { LeaderClaim, Rivalry } from "../../../../shared/safety/split-brain";
import {
  type SentinelSnapshot,
  getReplicationSource,
  getServerNameByAddress,
  hasNoDownFlag,
  listMasters,
  listReplicas,
} from "../../snapshot";

/**
 * The rival of a master is another running master that the sentinels advertise. Only the latest epoch counts: during a
 * failover most sentinels still advertise the old master, and only the one that leads the failover knows better.
 */
export function describeRivalry(snapshot: SentinelSnapshot, member: string): Rivalry {
  const { advertisedMaster, sentinels } = snapshot;
  const masters = listMasters(snapshot).map((one) => one.member);
  const elected = advertisedMaster === null ? member : getServerNameByAddress(snapshot, advertisedMaster.address);
  const hasRival = elected !== member && masters.includes(member) && masters.includes(elected);

  const votes = sentinels.flatMap(({ master }) => (master.kind === "value" ? [master.value] : []));
  const latestEpoch = Math.max(...votes.map(({ configEpoch }) => configEpoch));
  const supporters = votes.filter(
    ({ address, configEpoch, flags }) =>
      configEpoch === latestEpoch && hasNoDownFlag(flags) && getServerNameByAddress(snapshot, address) === elected,
  );

  // A master that is cut off lists its replicas until they time out, so the replicas are asked instead.
  const describeClaim = (name: string): LeaderClaim => ({
    member: name,
    wasLastLeader: name === elected,
    followers: listReplicas(snapshot)
      .filter((one) => getReplicaState(one)?.isLinkUp === true)
      .filter((one) => getServerNameByAddress(snapshot, getReplicationSource(one) ?? "") === name)
      .map((one) => one.member),
  });
  return {
    target: describeClaim(member),
    rivals: hasRival ? [{ ...describeClaim(elected), history: "untracked" }] : [],
    election: { supporterCount: supporters.length, voterCount: sentinels.length },
    wording: { refused: "redis-sentinel/not-outvoted" },
  };
}
