import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  findNodesNeededForAvailability,
  computeEffectiveOwnership,
  computeReplicas,
  buildRing,
  computeRingFaultTolerance,
  type KeyspaceReplication,
  type RingNode,
} from "../../../../main/engines/cassandra/model/ring";
import { estimateStreaming, simulateNodeRemoval } from "../../../../main/engines/cassandra/model/moves";
import type { CassandraSnapshot } from "../../../../main/engines/cassandra/snapshot";
import { parseNodeStorageState } from "../../../../main/engines/cassandra/reading/storage";
import { findLastCompleteRepairTime } from "../../../../main/engines/cassandra/model/repair/repair-history";

/** Up to seven nodes in up to four racks of two data centres, with up to four tokens each. */
const rings = fc
  .uniqueArray(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), { minLength: 7, maxLength: 28 })
  .chain((tokens) =>
    fc
      .array(
        fc.record({ dataCentre: fc.constantFrom("dc1", "dc1", "dc2"), rack: fc.constantFrom("a", "b", "c", "d") }),
        {
          minLength: 1,
          maxLength: 7,
        },
      )
      .map((places) =>
        buildRing(
          places.map((place, at): RingNode => ({
            ...place,
            hostId: String(at),
            address: String(at),
            tokens: tokens.filter((_, turn) => turn % places.length === at).map(String),
          })),
        ),
      ),
  );
const replications = fc.oneof(
  fc.record({ kind: fc.constant("simple" as const), copies: fc.integer({ min: 1, max: 5 }) }),
  fc.tuple(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 0, max: 3 })).map(([one, two]): KeyspaceReplication => ({
    kind: "by-data-centre",
    copies: new Map([
      ["dc1", one],
      ["dc2", two],
    ]),
  })),
);

/** Returns all combinations of `count` elements. */
function choices<T>(from: readonly T[], count: number): readonly (readonly T[])[] {
  if (count === 0) return [[]];
  return from.flatMap((one, at) => choices(from.slice(at + 1), count - 1).map((rest) => [one, ...rest]));
}

describe("the ring", () => {
  it("recorded: cassandra / E: node and rack failure tolerance matches trying every combination of failures", async () => {
    await fc.assert(
      fc.property(
        rings,
        replications,
        fc.integer({ min: 1, max: 4 }),
        fc.integer(),
        (ring, replication, needs, dead) => {
          const replicas = computeReplicas(ring, replication);
          const isLive = (node: number): boolean => ((dead >> node) & 1) === 0 || dead % 3 === 0;
          for (const domainOf of [
            String,
            (node: number) => `${ring.nodes[node]?.dataCentre} ${ring.nodes[node]?.rack}`,
          ]) {
            const domains = [
              ...new Set(
                ring.nodes
                  .map((_, node) => node)
                  .filter(isLive)
                  .map(domainOf),
              ),
            ];
            const serves = (failed: readonly string[]): boolean =>
              replicas.every(
                (nodes) => nodes.filter((node) => isLive(node) && !failed.includes(domainOf(node))).length >= needs,
              );
            let tolerates = -1;
            while (tolerates < domains.length && choices(domains, tolerates + 1).every(serves)) tolerates += 1;
            expect(computeRingFaultTolerance(replicas, needs, isLive, domainOf).tolerates).toBe(tolerates);
          }
        },
      ),
      { numRuns: 300 },
    );
  });

  it("the nodes required to serve the currently available rows match removing each node in turn", async () => {
    await fc.assert(
      fc.property(
        rings,
        replications,
        fc.integer({ min: 1, max: 4 }),
        fc.nat(127),
        fc.subarray([0, 1, 2, 3, 4, 5, 6]),
        (ring, replication, needs, dead, together) => {
          const replicas = computeReplicas(ring, replication);
          const ended = new Set(together);
          const isLive = (node: number): boolean => ((dead >> node) & 1) === 0;
          const isServed = (nodes: readonly number[]): boolean => nodes.filter(isLive).length >= needs;
          const isLostWith = (nodes: readonly number[], gone: number): boolean =>
            isServed(nodes) && !isServed(nodes.filter((node) => node !== gone && !ended.has(node)));
          const shown = ring.nodes.flatMap((_, node) =>
            replicas.some((nodes) => isLive(node) && nodes.includes(node) && isLostWith(nodes, node)) ? [node] : [],
          );
          expect(
            [...findNodesNeededForAvailability(replicas, needs, isLive, ended)].toSorted((one, other) => one - other),
          ).toEqual(shown);
        },
      ),
      { numRuns: 300 },
    );
  });

  it("places as many replicas as the nodes allow, across as many racks as possible", async () => {
    await fc.assert(
      fc.property(rings, fc.integer({ min: 1, max: 5 }), (ring, copies) => {
        const own = ring.nodes.filter(({ dataCentre }) => dataCentre === "dc1");
        const racks = new Set(own.map(({ rack }) => rack)).size;
        const replicas = computeReplicas(ring, { kind: "by-data-centre", copies: new Map([["dc1", copies]]) });
        for (const nodes of replicas) {
          expect(nodes).toHaveLength(Math.min(copies, own.length));
          expect(new Set(nodes.map((node) => ring.nodes[node]?.rack)).size).toBe(Math.min(racks, nodes.length));
        }
        const sum = computeEffectiveOwnership(ring, replicas).reduce((one, other) => one + other, 0);
        expect(sum).toBeCloseTo(Math.min(copies, own.length), 6);
      }),
    );
  });
});

describe("the repair history", () => {
  const span = (from: number, to: number): { readonly from: bigint; readonly to: bigint } => ({
    from: BigInt(from),
    to: BigInt(to),
  });

  it("reports the time since which every range was repaired, including ranges that wrap around", () => {
    const first = { startedAt: 1, ranges: [span(0, 10), span(10, 0)] };
    expect(findLastCompleteRepairTime([first])).toBe(1);
    expect(findLastCompleteRepairTime([first, { startedAt: 5, ranges: [span(0, 5)] }])).toBe(1);
    expect(
      findLastCompleteRepairTime([
        first,
        { startedAt: 5, ranges: [span(0, 5)] },
        { startedAt: 7, ranges: [span(5, 0)] },
      ]),
    ).toBe(5);
    expect(findLastCompleteRepairTime([{ startedAt: 3, ranges: [span(4, 4)] }])).toBe(3);
  });

  it("reports no time if part of the ring was never repaired", () => {
    expect(
      findLastCompleteRepairTime([
        { startedAt: 1, ranges: [span(0, 10)] },
        { startedAt: 2, ranges: [span(12, 0)] },
      ]),
    ).toBeNull();
    expect(findLastCompleteRepairTime([])).toBeNull();
  });
});

describe("a node that leaves the ring", () => {
  it("streams exactly the ranges whose replicas change, to the nodes that did not have them", async () => {
    await fc.assert(
      fc.property(rings, replications, (ring, replication) => {
        const replicas = computeReplicas(ring, replication);
        const ringMembers = ring.nodes.map((details) => ({ details, name: details.hostId }));
        const keyspaces = [{ name: "shop", replication, replicas, isOwn: false }];
        const snapshot = {
          nodes: [],
          tables: [],
          options: null,
          ring,
          ringMembers,
          keyspaces,
        } as unknown as CassandraSnapshot;
        const [leaving] = snapshot.ringMembers;
        if (leaving === undefined) return;
        const after = buildRing(ring.nodes.slice(1));
        const later = computeReplicas(after, replication);
        const gets = new Set<string>();
        let count = 0;
        ring.ranges.forEach(({ token }, at) => {
          const before = (replicas[at] ?? []).map((node) => ring.nodes[node]?.hostId);
          const next = after.ranges.findIndex((range) => range.token >= token);
          const then = (later[Math.max(0, next)] ?? []).map((node) => after.nodes[node]?.hostId ?? "");
          const fresh = then.filter((one) => !before.includes(one));
          if (!before.includes(leaving.details.hostId)) expect(fresh).toEqual([]);
          if (fresh.length > 0) count += 1;
          for (const one of fresh) gets.add(one);
        });
        const { rangeCount, receivers } = estimateStreaming(snapshot, leaving, simulateNodeRemoval(snapshot, leaving));
        expect([rangeCount, receivers.map(({ name }) => name).sort()]).toEqual([count, [...gets].sort()]);
      }),
    );
  });
});

describe("a node's own seed list", () => {
  const storage = (line: string, ...seeds: readonly string[]) =>
    parseNodeStorageState(
      ["directory files no 1000 /data", `seeds ${line}`, ...seeds.map((seed) => `seed ${seed}`)].join("\n"),
      "10.0.0.2",
    ).seeds;

  it("is rewritten without the node under any of its names, preserving the surrounding text", () => {
    const [one, two] = ["10.0.0.1 10.0.0.1", "cs2:7000 10.0.0.2"];
    expect(storage('   - seeds: "10.0.0.1,cs2:7000"  # ours', one, two)?.lineWithout).toBe(
      '   - seeds: "10.0.0.1"  # ours',
    );
    expect(storage("- seeds: cs2:7000, 10.0.0.1", one, two)?.lineWithout).toBe("- seeds: 10.0.0.1");
    expect(storage("- seeds: 10.0.0.1", one)).toMatchObject({ includesSelf: false, lineWithout: null });
    expect(storage("- seeds: cs2:7000", two)).toMatchObject({ includesSelf: true, lineWithout: null });
  });
});
