import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type {
  PartitionMove,
  BrokerCapacity,
  PartitionPlacement,
} from "../../../../main/engines/kafka/recovery/placement/placement-model";
import { computeRackDistribution as judgeRacks } from "../../../../main/engines/kafka/recovery/placement/racks";
import {
  planBrokerDemotion,
  planBrokerDrain,
  planPartitionRebalance,
  isPartitionDistributionUneven,
  planMovesOffOverloadedBroker,
} from "../../../../main/engines/kafka/recovery/placement/rebalance";

const lots = 1e15;

/** Generates up to eight brokers, with or without racks, and up to sixty randomly placed partitions of three topics. */
const clusters = fc
  .tuple(fc.integer({ min: 2, max: 8 }), fc.integer({ min: 0, max: 4 }), fc.boolean())
  .chain(([brokers, racks, isTight]) => {
    const ids = Array.from({ length: brokers }, (_, at) => at + 1);
    const rooms = fc.integer({ min: 0, max: isTight ? 300 : 0 });
    const places = fc.tuple(...ids.map(() => rooms)).map((freeSpace) =>
      ids.map((id, at): BrokerCapacity => ({
        id,
        rack: racks === 0 ? null : `rack-${id % racks}`,
        roomBytes: isTight ? (freeSpace[at] ?? 0) : lots,
      })),
    );
    const replicas = fc
      .integer({ min: 1, max: brokers })
      .chain((copies) => fc.shuffledSubarray(ids, { minLength: copies, maxLength: copies }));
    const partitions = fc.array(fc.record({ topic: fc.constantFrom("a", "b", "c"), replicas, bytes: fc.nat(90) }), {
      minLength: 1,
      maxLength: 60,
    });
    return fc.record({
      places,
      partitions: partitions.map((all) => all.map((one, index): PartitionPlacement => ({ ...one, index }))),
    });
  });

const racksOf = (places: readonly BrokerCapacity[], replicas: readonly number[]): number =>
  new Set(replicas.map((id) => places.find((place) => place.id === id)?.rack)).size;

/** Checks the placement rules that every plan must follow. */
function expectRulesKept(moves: readonly PartitionMove[], places: readonly BrokerCapacity[]): void {
  const taken = new Map<number, number>();
  for (const { replicas, to, bytes } of moves) {
    expect(new Set(to).size).toBe(replicas.length);
    expect(racksOf(places, to)).toBeGreaterThanOrEqual(racksOf(places, replicas));
    for (const id of to.filter((one) => !replicas.includes(one))) taken.set(id, (taken.get(id) ?? 0) + bytes);
  }
  for (const { id, roomBytes } of places) expect(taken.get(id) ?? 0).toBeLessThanOrEqual(roomBytes);
}

function after(
  partitions: readonly PartitionPlacement[],
  moves: readonly PartitionMove[],
): readonly PartitionPlacement[] {
  const moved = new Map(moves.map(({ index, to }) => [index, to]));
  return partitions.map((one) => ({ ...one, replicas: moved.get(one.index) ?? one.replicas }));
}

describe("draining a broker", () => {
  it("moves every replica that another broker can take, and changes nothing else", async () => {
    await fc.assert(
      fc.property(clusters, ({ places, partitions }) => {
        const { moves, stuck } = planBrokerDrain(partitions, places, 1);
        expectRulesKept(moves, places);
        expect(moves.every(({ replicas, to }) => replicas.includes(1) && !to.includes(1))).toBe(true);
        const left = after(partitions, moves).filter(({ replicas }) => replicas.includes(1));
        expect(new Set(left.map(({ index }) => index))).toEqual(new Set(stuck.map(({ index }) => index)));
        if (places.some(({ roomBytes }) => roomBytes < lots)) return;
        const mayGo = ({ replicas }: PartitionPlacement): boolean =>
          places.some(({ id }) => {
            const then = replicas.map((one) => (one === 1 ? id : one));
            return !replicas.includes(id) && racksOf(places, then) >= racksOf(places, replicas);
          });
        expect(stuck.filter(mayGo)).toEqual([]);
      }),
    );
  });

  it("moves a dead broker's replicas to the remaining brokers", () => {
    const places = [1, 2, 3].map((id): BrokerCapacity => ({ id, rack: null, roomBytes: lots }));
    const partitions = [0, 1, 2, 3, 4, 5].map((index): PartitionPlacement => ({
      topic: "a",
      index,
      replicas: [4, 1],
      bytes: 7,
    }));
    const { moves } = planBrokerDrain(partitions, places, 4);
    expect(moves.map(({ to }) => to.toSorted())).toEqual(Array.from({ length: 6 }, (_, at) => [1, 2 + (at % 2)]));
    expect([1, 2, 3].map((id) => moves.filter(({ to }) => to[0] === id).length)).toEqual([2, 2, 2]);
  });
});

describe("draining a dead broker whose rack is unknown", () => {
  const dead = 9;
  const takenBy = (racks: readonly string[], replicas: readonly number[]): readonly (readonly number[])[] => {
    const places = racks.map((rack, at): BrokerCapacity => ({ id: at + 1, rack, roomBytes: lots }));
    const { moves, stuck } = planBrokerDrain([{ topic: "a", index: 0, replicas, bytes: 7 }], places, dead);
    expect(stuck).toEqual([]);
    return moves.map(({ to }) => to.toSorted());
  };

  it("finds a destination if all brokers share one rack, or if there are fewer racks than replicas", () => {
    expect(takenBy(["a", "a", "a"], [dead, 1])).toEqual([[1, 2]]);
    expect(takenBy(["a", "b", "a"], [dead, 1, 2])).toEqual([[1, 2, 3]]);
  });

  it("still keeps the replicas in different racks", () => {
    expect(takenBy(["a", "a", "b"], [dead, 1])).toEqual([[1, 3]]);
  });
});

describe("spreading partitions evenly", () => {
  it("follows the placement rules, fixes rack placement, never worsens the balance, and needs no second pass", async () => {
    await fc.assert(
      fc.property(clusters, ({ places, partitions }) => {
        const { moves } = planPartitionRebalance(partitions, places);
        expectRulesKept(moves, places);
        const then = after(partitions, moves);
        const apart = (all: readonly PartitionPlacement[]): number => {
          const counts = places.map(({ id }) => all.filter(({ replicas }) => replicas.includes(id)).length);
          return Math.max(...counts) - Math.min(...counts);
        };
        const racks = new Set(places.map(({ rack }) => rack)).size;
        const sharesRack = ({ replicas }: PartitionPlacement): boolean =>
          racksOf(places, replicas) < Math.min(racks, replicas.length);
        if (places.every(({ roomBytes }) => roomBytes === lots)) expect(then.filter(sharesRack)).toEqual([]);
        // Rack placement takes priority over balance.
        if (!partitions.some(sharesRack)) expect(apart(then)).toBeLessThanOrEqual(apart(partitions));
        const isFree = places.every(({ rack, roomBytes }) => rack === null && roomBytes === lots);
        if (isFree) expect(planPartitionRebalance(then, places).moves).toEqual([]);
      }),
    );
  });

  it("moves exactly a new broker's share to it, evenly from every topic", () => {
    const places = [1, 2, 3, 4, 5, 6].map((id): BrokerCapacity => ({ id, rack: null, roomBytes: lots }));
    const partitions = Array.from({ length: 100 }, (_, index): PartitionPlacement => ({
      topic: index % 2 === 0 ? "orders" : "payments",
      index,
      replicas: [0, 1, 2].map((at) => ((index + at) % 5) + 1),
      bytes: 10,
    }));
    expect(isPartitionDistributionUneven(partitions, places)).toBe(true);
    const { moves } = planPartitionRebalance(partitions, places);
    const then = after(partitions, moves);
    const on = (id: number, topic: string): number =>
      then.filter((one) => one.topic === topic && one.replicas.includes(id)).length;
    const copied = moves.filter(({ replicas, to }) => to.some((id) => !replicas.includes(id)));
    expect(copied.length).toBeLessThanOrEqual(50);
    expect(on(6, "orders")).toBe(on(6, "payments"));
    expect(isPartitionDistributionUneven(then, places)).toBe(false);
  });

  it("moves no data if only the leaders are uneven", () => {
    const places = [1, 2, 3].map((id): BrokerCapacity => ({ id, rack: `rack-${id}`, roomBytes: 0 }));
    const partitions = Array.from({ length: 9 }, (_, index): PartitionPlacement => ({
      topic: "orders",
      index,
      replicas: [1, 2, 3],
      bytes: 10,
    }));
    const { moves } = planPartitionRebalance(partitions, places);
    expect(moves.every(({ to }) => to.toSorted().join() === "1,2,3")).toBe(true);
    const then = after(partitions, moves);
    expect([1, 2, 3].map((id) => then.filter(({ replicas }) => replicas[0] === id).length)).toEqual([3, 3, 3]);
  });
});

describe("reducing the data on a broker", () => {
  it("follows the placement rules, moves data only from that broker, and never makes another broker the fullest", async () => {
    await fc.assert(
      fc.property(clusters, ({ places, partitions }) => {
        const { moves } = planMovesOffOverloadedBroker(partitions, places, 1);
        expectRulesKept(moves, places);
        expect(moves.every(({ replicas, to }) => replicas.includes(1) && !to.includes(1))).toBe(true);
        const dataOn = (all: readonly PartitionPlacement[], id: number): number =>
          all.reduce((sum, { replicas, bytes }) => sum + (replicas.includes(id) ? bytes : 0), 0);
        const most = (all: readonly PartitionPlacement[]): number =>
          Math.max(...places.map(({ id }) => dataOn(all, id)));
        if (moves.length > 0) expect(most(after(partitions, moves))).toBeLessThanOrEqual(most(partitions));
      }),
    );
  });

  it("moves a few large partitions instead of many small ones", () => {
    const places = [1, 2, 3, 4].map((id): BrokerCapacity => ({ id, rack: null, roomBytes: lots }));
    const partitions = Array.from({ length: 40 }, (_, index): PartitionPlacement => ({
      topic: "events",
      index,
      replicas: [(index % 4) + 1],
      bytes: index % 4 === 0 && index < 12 ? 1_000 : 10,
    }));
    const { moves } = planMovesOffOverloadedBroker(partitions, places, 1);
    expect(moves.map(({ bytes }) => bytes)).toEqual([1_000, 1_000]);
    expect(new Set(moves.flatMap(({ to }) => to)).size).toBe(2);
  });
});

it("demoting a broker moves its preferred leadership wherever another replica exists, without copying data", async () => {
  await fc.assert(
    fc.property(clusters, ({ partitions }) => {
      const moves = planBrokerDemotion(
        partitions.map((one) => ({ ...one, leader: one.replicas[0] ?? -1, inSync: one.replicas })),
        1,
      );
      for (const { replicas, to } of moves)
        expect(to.toSorted((a, b) => a - b)).toEqual(replicas.toSorted((a, b) => a - b));
      expect(after(partitions, moves).filter(({ replicas }) => replicas[0] === 1 && replicas.length > 1)).toEqual([]);
    }),
  );
});

it("rack failure tolerance matches trying every combination of racks", async () => {
  await fc.assert(
    fc.property(clusters, fc.integer({ min: 1, max: 3 }), ({ places, partitions }, asked) => {
      const racks = [...new Set(places.map(({ rack }) => rack))];
      fc.pre(racks.length > 1);
      const evaluated = partitions.slice(0, 3).map((one) => ({
        ...one,
        leader: 1,
        inSync: one.replicas,
        lacking: [],
        least: Math.min(asked, one.replicas.length),
      }));
      const sets = Array.from({ length: 2 ** racks.length }, (_, bits) =>
        racks.filter((_rack, at) => (bits >> at) & 1),
      );
      const harmful = sets.filter((gone) =>
        evaluated.some(
          ({ inSync, least }) =>
            places.filter(({ id, rack }) => inSync.includes(id) && !gone.includes(rack)).length < least,
        ),
      );
      const reported = judgeRacks(
        places.map((one) => ({ ...one, host: "" })),
        evaluated,
        new Set(),
      );
      expect(reported?.tolerates).toBe(Math.min(...harmful.map(({ length }) => length)) - 1);
    }),
  );
});
