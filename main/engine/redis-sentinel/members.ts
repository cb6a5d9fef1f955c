import type { Figure } from "../../../contract/model/figure";
import type { NamedFigure } from "../../../contract/model/health";
import { sentence } from "../../../contract/i18n/message";
import type { EngineMember } from "../engine";
import { figureOf, known, nothing } from "../shared/figure-of";
import { notableRise } from "../shared/notable-rise";
import { lagBehind, lagTime, roleOf, told, workFigures } from "../shared/redis-server/figures";
import { dataAt, nameAt, sourceOf, type DataServer, type Sentinel, type SentinelSnapshot } from "./snapshot";

/** Returns one entry per process. Data servers and sentinels have different metrics. */
export function redisSentinelMembers(snapshot: SentinelSnapshot): readonly EngineMember[] {
  return snapshot.members.map((one) => ({
    member: one.member,
    node: one.node,
    role: roleOf("redis-sentinel", one),
    figures: one.kind === "sentinel" ? sentinelFigures(snapshot, one) : dataFigures(snapshot, one),
  }));
}

function dataFigures(snapshot: SentinelSnapshot, one: DataServer): readonly NamedFigure[] {
  const source = sourceOf(one);
  const id = one.info.evidence.id;
  return [
    {
      name: "redis-sentinel/figure.master",
      figure: figureOf(one.info, "text", ({ replication }) => {
        if (replication === null) return sentence("probe/not-told");
        return source === null ? nothing(sentence("redis-sentinel/is-a-master")) : nameAt(snapshot, source);
      }),
    },
    { name: "redis-sentinel/figure.lagBytes", notableRise: notableRise.lagBytes, figure: lagBytes(snapshot, one) },
    { name: "redis-sentinel/figure.lagTime", notableRise: notableRise.lagMs, figure: lagTime("redis-sentinel", one) },
    {
      name: "redis-sentinel/figure.goodReplicas",
      figure: figureOf(one.info, "count", ({ replication }) => {
        if (replication === null) return sentence("probe/not-told");
        if (replication.role === "replica") return nothing(sentence("redis-sentinel/is-a-replica"));
        return replication.goodReplicaCount ?? nothing(sentence("redis-sentinel/no-gate"));
      }),
    },
    ...workFigures("redis-sentinel", one),
    { name: "redis-sentinel/figure.address", figure: known(one.site.settings.announced, "text", id) },
  ];
}

function sentinelFigures(snapshot: SentinelSnapshot, one: Sentinel): readonly NamedFigure[] {
  return [
    {
      name: "redis-sentinel/figure.master",
      figure: figureOf(one.master, "text", ({ address }) => nameAt(snapshot, address)),
    },
    {
      name: "redis-sentinel/figure.configEpoch",
      figure: figureOf(one.master, "count", ({ configEpoch }) => configEpoch),
    },
    { name: "redis-sentinel/figure.quorum", figure: figureOf(one.master, "count", ({ quorum }) => quorum) },
    { name: "redis-sentinel/figure.usable", figure: figureOf(one.quorum, "count", ({ usableCount }) => usableCount) },
    {
      name: "redis-sentinel/figure.downAfter",
      figure: figureOf(one.master, "duration", ({ downAfterMs }) => downAfterMs),
    },
    {
      name: "redis-sentinel/figure.failoverTimeout",
      figure: figureOf(one.master, "duration", ({ failoverTimeoutMs }) => failoverTimeoutMs),
    },
    {
      name: "redis-sentinel/figure.tilt",
      figure: told(one, "flag", sentence("probe/not-told"), ({ sentinel }) => sentinel?.isTilted ?? null),
    },
    {
      name: "redis-sentinel/figure.version",
      figure: told(one, "text", sentence("probe/not-told"), ({ version }) => version),
    },
    {
      name: "redis-sentinel/figure.uptime",
      figure: told(one, "duration", sentence("probe/not-told"), ({ uptimeSeconds }) => uptimeSeconds * 1000),
    },
  ];
}

/** Returns how many bytes the replica is behind the last polled offset of its master. */
export function lagBytes(snapshot: SentinelSnapshot, one: DataServer): Figure {
  return lagBehind("redis-sentinel", one, dataAt(snapshot, sourceOf(one) ?? ""));
}
