import { describe, expect, it } from "vitest";
import { buildTopology } from "../../../contract/logic/build-topology";
import { engines } from "../../../tools/setup/all-engines";
import { takeMostSevere } from "../../../renderer/components/topology/topology-model";
import { assessCase } from "../../../tools/record/evaluate-case";

/**
 * Formats the topology as text: `a→b` is replicating, `a✗b` is broken and `a?b` is unknown. A star marks the failover
 * candidate.
 */
function describeTopology(engine: string, name: string): readonly string[] {
  const found = engines.find(({ id }) => id === engine)!;
  const { groups } = buildTopology(found.open((opened) => assessCase(opened, name)));
  const signs = { flows: "→", cut: "✗", unknown: "?" };
  return groups.map(({ members, links }) =>
    [
      members.map(({ member, isSuccessor }) => `${member}${isSuccessor ? "*" : ""}`).join(","),
      ...links.map(({ from, to, state }) => `${from}${signs[state]}${to}`),
    ].join(" "),
  );
}

describe("the replication topology", () => {
  it.each([
    ["postgresql", "healthy", ["pg-1,pg-2*,pg-3* pg-1→pg-2 pg-1→pg-3"]],
    ["postgresql", "primary-killed", ["pg-1,pg-2*,pg-3* pg-1✗pg-2 pg-1✗pg-3"]],
    ["postgresql", "cascade-upstream-gone", ["p1", "p2,p3 p3✗p2"]],
    ["postgresql", "two-primaries", ["pg-1", "pg-2", "pg-3"]],
    ["redis-cluster", "master-killed", ["r1,r5* r1✗r5", "r2,r6* r2→r6", "r3,r4* r3→r4"]],
    ["patroni", "one-node-silent", ["t1,t2,t3 t1?t2 t1→t3"]],
    ["kafka", "healthy", ["q1,q2,q3 q1→q2 q1→q3", "k1,k2,k3"]],
    ["kafka", "quorum-lost", ["q1,q2,q3", "k1,k2,k3"]],
    ["yarn", "healthy", ["y1:resourcemanager,y2:resourcemanager", "y1:nodemanager,y2:nodemanager,y3:nodemanager"]],
    ["cassandra", "node-killed", ["cs1,cs2,cs3"]],
    ["etcd", "quorum-lost", ["e1", "e2", "e3"]],
  ])("is built correctly for %s, %s", (engine, name, expected) =>
    expect(describeTopology(engine, name)).toEqual(expected),
  );

  it("omits healthy members if not all members fit", () => {
    expect(takeMostSevere([1, 2, 3, 4], 2, (one) => (one === 4 ? "critical" : "ok"))).toEqual([1, 4]);
  });

  it("contains every member once, including members that could not be read", () => {
    for (const engine of engines)
      for (const name of ["one-node-silent", "refused"]) {
        const assessment = engine.open((opened) => assessCase(opened, name));
        const members = buildTopology(assessment).groups.flatMap((group) => group.members.map(({ member }) => member));
        expect([engine.id, name, members.toSorted()]).toEqual([
          engine.id,
          name,
          assessment.members.map(({ member }) => member).toSorted(),
        ]);
      }
  });
});
