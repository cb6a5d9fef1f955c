import type { Consistency, FactTable, WitnessTable } from "../../../contract/model/consistency";
import type { Figure } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { factTable } from "../shared/fact-table";
import { figureOf } from "../shared/figure-of";
import { lagTime, slowCallTable } from "../shared/redis-server/figures";
import { isUndetermined, replicationOf } from "../shared/redis-server/server";
import { compareWitnesses } from "../shared/witnesses";
import { ghostsOf, memberAt } from "./health/sentinels";
import { lagBytes } from "./members";
import { nameAt, replicasOf, sourceOf, type DataServer, type Sentinel, type SentinelSnapshot } from "./snapshot";
import type { WatchedMaster } from "./watched";

export function redisSentinelConsistency(snapshot: SentinelSnapshot): Consistency {
  const told = (claim: string, pick: (master: WatchedMaster) => number): WitnessTable =>
    compareWitnesses(`redis-sentinel/claim.${claim}`, snapshot.sentinels, ({ master }) =>
      figureOf(master, "count", pick),
    );
  return {
    witnesses: [
      masterClaim(snapshot),
      told("configEpoch", ({ configEpoch }) => configEpoch),
      told("quorum", ({ quorum }) => quorum),
      told("sentinels", ({ otherSentinelCount }) => otherSentinelCount + 1),
      told("replicas", ({ replicaCount }) => replicaCount),
    ],
    tables: [replicaTable(snapshot), ghostTable(snapshot), slowCallTable("redis-sentinel", snapshot.data)],
    maps: [],
  };
}

/**
 * Compares which server each member considers the master. A sentinel reports the address that it gives to clients, a
 * master reports itself, and a replica reports its source.
 */
function masterClaim(snapshot: SentinelSnapshot): WitnessTable {
  const says = (one: DataServer | Sentinel): Figure => {
    if (one.kind === "sentinel") return figureOf(one.master, "text", ({ address }) => nameAt(snapshot, address));
    const source = sourceOf(one);
    return figureOf(one.info, "text", () => (source === null ? one.member : nameAt(snapshot, source)));
  };
  return compareWitnesses("redis-sentinel/claim.master", snapshot.members, says);
}

function replicaTable(snapshot: SentinelSnapshot): FactTable {
  const replicationIn = (one: DataServer) => {
    const replication = replicationOf(one);
    return replication?.role === "replica" ? replication : null;
  };
  return factTable({
    name: "redis-sentinel/table.replicas",
    rows: replicasOf(snapshot).map((of) => ({ subject: of.member, from: of.info.evidence.id, of })),
    columns: [
      ["redis-sentinel/column.master", "text", (one) => nameAt(snapshot, sourceOf(one) ?? "?")],
      [
        "redis-sentinel/column.link",
        "text",
        (one) => `redis-sentinel/link.${replicationIn(one)?.isLinkUp === true ? "up" : "down"}`,
      ],
      ["redis-sentinel/column.lagBytes", "bytes", (one) => lagBytes(snapshot, one)],
      ["redis-sentinel/column.lagTime", "duration", (one) => lagTime("redis-sentinel", one)],
      [
        "redis-sentinel/column.priority",
        "count",
        (one) =>
          figureOf(one.info, "count", () => replicationIn(one)?.priority ?? sentence("redis-sentinel/is-a-master")),
      ],
    ],
    complete: !snapshot.data.some(isUndetermined),
    evidence: snapshot.data.map(({ info }) => info.evidence.id),
  });
}

function ghostTable(snapshot: SentinelSnapshot): FactTable {
  return factTable({
    name: "redis-sentinel/table.ghosts",
    rows: ghostsOf(snapshot).map((of) => ({
      subject: memberAt(snapshot, of.address),
      from: of.by[0]?.master.evidence.id ?? "",
      of,
    })),
    columns: [
      ["redis-sentinel/column.kind", "text", ({ kind }) => `redis-sentinel/role.${kind}`],
      ["redis-sentinel/column.countedBy", "text", ({ by }) => by.map(({ member }) => member).join(", ")],
    ],
    complete: !snapshot.sentinels.some(isUndetermined),
    evidence: snapshot.sentinels.flatMap(({ replicas, sentinels }) => [replicas.evidence.id, sentinels.evidence.id]),
  });
}
