import type { Figure } from "../../../contract/model/figure";
import type { NamedFigure } from "../../../contract/model/health";
import { sentence } from "../../../contract/i18n/message";
import type { EngineMember } from "../engine";
import { figureOf, nothing } from "../shared/figure-of";
import { notableRise } from "../shared/notable-rise";
import { lagBehind, lagTime, roleOf, workFigures } from "../shared/redis-server/figures";
import { nameOfId, nodeById, type ClusterNode, type ClusterSnapshot } from "./snapshot";
import { countSlots } from "./topology";

/** Returns one entry per server, with the metrics shown in the members table. */
export function redisClusterMembers(snapshot: ClusterSnapshot): readonly EngineMember[] {
  return snapshot.nodes.map((node) => ({
    member: node.member,
    node: node.node,
    role: roleOf("redis-cluster", node),
    figures: [...clusterFigures(snapshot, node), ...workFigures("redis-cluster", node)],
  }));
}

function clusterFigures(snapshot: ClusterSnapshot, node: ClusterNode): readonly NamedFigure[] {
  const own = (
    unit: "text" | "count",
    pick: (own: NonNullable<ClusterNode["own"]>) => string | number | null,
  ): Figure =>
    figureOf(node.nodes, unit, (all) => {
      const mine = all.find(({ isMyself }) => isMyself);
      if (mine === undefined) return sentence("probe/not-told");
      return pick(mine) ?? nothing(sentence("redis-cluster/not-for-this-role"));
    });
  return [
    {
      name: "redis-cluster/figure.master",
      figure: own("text", ({ masterId }) => (masterId === null ? null : nameOfId(snapshot, masterId))),
    },
    {
      name: "redis-cluster/figure.slots",
      figure: own("count", ({ role, ranges }) => (role === "master" ? countSlots(ranges) : null)),
    },
    { name: "redis-cluster/figure.configEpoch", figure: own("count", ({ configEpoch }) => configEpoch) },
    { name: "redis-cluster/figure.lagBytes", notableRise: notableRise.lagBytes, figure: lagBytes(snapshot, node) },
    { name: "redis-cluster/figure.lagTime", notableRise: notableRise.lagMs, figure: lagTime("redis-cluster", node) },
  ];
}

/** Returns how many bytes the replica is behind the last polled offset of its master. */
export function lagBytes(snapshot: ClusterSnapshot, node: ClusterNode): Figure {
  return lagBehind("redis-cluster", node, node.own?.masterId == null ? null : nodeById(snapshot, node.own.masterId));
}
