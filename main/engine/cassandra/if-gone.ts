import type { IfGone } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { countedReplicas, levelText, quorumsOf, sidesOf } from "./availability";
import { neededNodes } from "./ring";
import { isServing, servedKeyspaces, type CassandraSnapshot, type Node } from "./snapshot";

/**
 * Assesses the impact of losing each node at quorum consistency, which most clients use. Rows that are already
 * unavailable are reported as a finding instead.
 */
export function cassandraIfGone(snapshot: CassandraSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const [side] = sidesOf(snapshot);
  const endedPlaces = new Set(
    snapshot.nodes.filter(({ member }) => ended.has(member)).map((node) => placeOf(snapshot, node)),
  );
  const levels = servedKeyspaces(snapshot)
    .filter(({ replicas }) => replicas.length > 0)
    .flatMap((keyspace) =>
      quorumsOf(keyspace.replication).map((level) => ({
        keyspace: keyspace.name,
        level: levelText(level),
        needed: neededNodes(
          countedReplicas(snapshot, keyspace, level),
          level.needs,
          (at) => side?.reaches[at] === true,
          endedPlaces,
        ),
      })),
    );
  if (levels.length === 0) return [];
  return snapshot.nodes.filter(isServing).map((node): IfGone => {
    const at = placeOf(snapshot, node);
    const refused = levels.filter(({ needed }) => needed.has(at));
    const { member } = node;
    const [first] = refused;
    if (first === undefined) return { member, level: "ok", outcome: sentence("cassandra/gone.others") };
    const keyspaces = [...new Set(refused.map(({ keyspace }) => keyspace))].join(", ");
    return {
      member,
      level: "critical",
      outcome: sentence("cassandra/gone.refused", { keyspaces, level: first.level }),
    };
  });
}

function placeOf({ places }: CassandraSnapshot, node: Node): number {
  return places.findIndex((place) => place.node === node);
}
