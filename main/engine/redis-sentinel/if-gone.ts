import type { IfGone } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { numberOf } from "../shared/figure-of";
import { isUndetermined } from "../shared/redis-server/server";
import { successionIfGone } from "../shared/succession";
import { lagBytes } from "./members";
import { isBlind, isEligible, replicasOf, soleMaster, watchingSentinels, type SentinelSnapshot } from "./snapshot";
import { usableCount, votesNeeded } from "./tolerance";

/**
 * Predicts the impact of losing each member. The master is replaced if enough sentinels agree. A data server and a
 * sentinel on the same host are separate members.
 */
export function redisSentinelIfGone(snapshot: SentinelSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const master = soleMaster(snapshot);
  const needs = votesNeeded(snapshot);
  if (master === null || needs === null || isBlind(snapshot)) return [];
  const watching = watchingSentinels(snapshot).map(({ member }) => member);
  const spare = usableCount(snapshot) - needs;
  const spareAfter = spare - watching.filter((one) => ended.has(one)).length;
  const replicas = replicasOf(snapshot);
  const left = replicas.filter(({ member }) => !ended.has(member));
  const heirs = left.filter((one) => isEligible(snapshot, one)).map(({ member }) => member);
  const lags = new Map(left.map((one) => [one.member, numberOf(lagBytes(snapshot, one))]));
  const waits = snapshot.sentinels.flatMap((one) =>
    one.master.kind === "value" ? [one.master.value.downAfterMs] : [],
  );
  const succession = {
    leader: master.member,
    copies: replicas.map(({ member }) => member),
    heirs,
    mayMiss: snapshot.data.some(isUndetermined),
    lagBytesOf: (heir: string) => lags.get(heir) ?? null,
    waitedMs: waits.length === 0 ? undefined : Math.max(...waits),
  };
  const unvoted = sentence("redis-sentinel/gone.no-votes", { heir: heirs[0] ?? "" });
  const without = (sentinel: string): number => spareAfter - (ended.has(sentinel) ? 0 : 1);
  const isLast = (sentinel: string): boolean => spare >= 0 && without(sentinel) < 0;
  return [
    ...successionIfGone("redis-sentinel", succession, spareAfter < 0 ? { level: "watch", outcome: unvoted } : null),
    ...watching.map((member): IfGone => ({
      member,
      level: "ok",
      outcome: sentence(isLast(member) ? "redis-sentinel/gone.no-failover" : "redis-sentinel/gone.others"),
    })),
  ];
}
