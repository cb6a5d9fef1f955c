import type { IfGone } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { numberOf } from "../shared/figure-of";
import { successionIfGone } from "../shared/succession";
import { lagBytes } from "./members";
import { showRanges } from "./topology";
import {
  isBlind,
  isEligible,
  isUnknown,
  nameOf,
  nodeIn,
  nodeTimeoutMs,
  type ClusterSnapshot,
  type Shard,
} from "./snapshot";

/**
 * Predicts the impact of losing each member. A failed master is replaced by one of its own replicas, elected by the
 * other masters.
 */
export function redisClusterIfGone(snapshot: ClusterSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  if (snapshot.leading === null || isBlind(snapshot)) return [];
  const voting = snapshot.shards.filter(({ master }) => master.failure === "none");
  const majority = Math.floor(snapshot.shards.length / 2) + 1;
  return voting.flatMap((shard) => {
    const others = voting.filter((one) => one !== shard && !ended.has(nameOf(snapshot, one.master)));
    return ofShard(snapshot, shard, others.length >= majority, ended);
  });
}

function ofShard(
  snapshot: ClusterSnapshot,
  { master, replicas }: Shard,
  hasVotes: boolean,
  ended: ReadonlySet<string>,
): readonly IfGone[] {
  const leader = nameOf(snapshot, master);
  const left = replicas.filter((one) => !ended.has(nameOf(snapshot, one)));
  const succession = {
    leader,
    copies: replicas.filter(({ failure }) => failure === "none").map((one) => nameOf(snapshot, one)),
    heirs: left.filter((one) => isEligible(snapshot, one)).map((one) => nameOf(snapshot, one)),
    mayMiss: left.some((one) => isUnknown(snapshot, one)),
    lagBytesOf: (heir: string) => {
      const node = nodeIn(snapshot, heir);
      return node === null ? null : numberOf(lagBytes(snapshot, node));
    },
    waitedMs: nodeTimeoutMs(snapshot),
  };
  const slots = showRanges(master.ranges);
  const unvoted = { level: "critical", outcome: sentence("redis-cluster/gone.no-votes", { slots }) } as const;
  // A master that is not replaced takes down only its own slots, so name them instead of using the generic message.
  return successionIfGone("redis-cluster", succession, hasVotes ? null : unvoted).map((one) =>
    one.outcome.code === "redis-cluster/gone.nobody"
      ? { ...one, outcome: sentence("redis-cluster/gone.slots", { slots }) }
      : one,
  );
}
