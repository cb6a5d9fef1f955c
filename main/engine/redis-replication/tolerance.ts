import { sentence } from "../../../contract/i18n/message";
import type { IfGone, Tolerance } from "../../../contract/model/tolerance";
import { numberOf } from "../shared/figure-of";
import { isUndetermined } from "../shared/redis-server/server";
import { lossOf, successionIfGone } from "../shared/succession";
import { listSuccessors } from "./candidates";
import { findSoleMaster, listReplicas, measureLag, type ReplicationSnapshot } from "./snapshot";

export function measureTolerance(snapshot: ReplicationSnapshot): readonly Tolerance[] {
  const master = findSoleMaster(snapshot);
  const copies = master === null ? null : [master, ...listSuccessors(snapshot)];
  const describe = (object: Tolerance["object"], count: number | null): Tolerance => ({
    object,
    needs: 1,
    has: count,
    tolerates: count === null ? null : count - 1,
    limitingDomain: master?.node ?? null,
    evidence: snapshot.servers.map(({ info }) => info.evidence.id),
  });
  return [
    describe(sentence("redis-replication/tolerance.servers"), copies?.length ?? null),
    describe(sentence("redis-replication/tolerance.hosts"), copies && new Set(copies.map(({ node }) => node)).size),
  ];
}

/** Without Sentinel, a replica is promoted only by an operator, or by automatic recovery if that is enabled. */
export function predictFailureImpact(snapshot: ReplicationSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const master = findSoleMaster(snapshot);
  if (master === null) return [];
  const successors = listSuccessors(snapshot).filter(({ member }) => !ended.has(member));
  const [best] = successors;
  const lossBytes = best === undefined ? null : numberOf(measureLag(snapshot, best));
  return successionIfGone(
    "redis-replication",
    {
      leader: master.member,
      copies: listReplicas(snapshot).map(({ member }) => member),
      heirs: successors.map(({ member }) => member),
      mayMiss: snapshot.servers.some(isUndetermined),
    },
    {
      level: "watch",
      outcome: sentence("redis-replication/gone.by-hand", { heir: best?.member ?? "" }),
      notes: [lossOf("redis-replication", [lossBytes])],
      ...(lossBytes !== null && { lossBytes }),
    },
  );
}
