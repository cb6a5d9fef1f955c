import { sentence } from "../../../contract/i18n/message";
import type { Tolerance } from "../../../contract/model/tolerance";
import { isHidden, levelsOf, levelText, provenRefusedShare, spareAt, type Level } from "./availability";
import { servedKeyspaces, type CassandraSnapshot, type Spread } from "./snapshot";

/** Computes how many more hosts and racks can fail, for each keyspace and consistency level. */
export function cassandraTolerance(snapshot: CassandraSnapshot): readonly Tolerance[] {
  const evidence = snapshot.nodes.flatMap(({ readings: { local, gossip, outbound } }) => [
    local.evidence.id,
    gossip.evidence.id,
    outbound.evidence.id,
  ]);
  const isPartHidden = snapshot.places.some(isHidden);
  const told = (names: string, keyspace: Spread, level: Level, domain: "host" | "rack"): Tolerance => {
    const facts = { keyspaces: names, level: levelText(level) };
    const spare = spareAt(snapshot, keyspace, level, domain);
    const mayBeServed = (): boolean => isPartHidden && provenRefusedShare(snapshot, keyspace, level) === 0;
    const isKnown = keyspace.replicas.length > 0 && (spare.tolerates >= 0 || !mayBeServed());
    return {
      object: sentence(domain === "host" ? "cassandra/tolerance.hosts" : "cassandra/tolerance.racks", facts),
      needs: level.needs,
      has: isKnown ? spare.has : null,
      tolerates: isKnown ? spare.tolerates : null,
      limitingDomain: null,
      evidence,
      ...(level.name === "ALL" && { isAside: true }),
    };
  };
  return alike(servedKeyspaces(snapshot)).flatMap(([names, keyspace]) => [
    ...levelsOf(keyspace.replication).map((level) => told(names, keyspace, level, "host")),
    ...levelsOf(keyspace.replication).map((level) => told(names, keyspace, level, "rack")),
  ]);
}

/** Groups keyspaces with identical replication settings, because they have the same fault tolerance. */
function alike(keyspaces: readonly Spread[]): readonly (readonly [string, Spread])[] {
  const groups = new Map<string, Spread[]>();
  for (const keyspace of keyspaces) {
    const { replication } = keyspace;
    const key = JSON.stringify(
      replication.kind === "by-data-centre" ? [...replication.copies].sort() : Object.values(replication),
    );
    groups.set(key, [...(groups.get(key) ?? []), keyspace]);
  }
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    return first === undefined ? [] : [[group.map(({ name }) => name).join(", "), first] as const];
  });
}
