import { expect, it } from "vitest";
import { chooseReplication } from "../../../../main/engines/cassandra/clients/canary";
import type { KeyspaceReplication } from "../../../../main/engines/cassandra/model/ring";
import type { RingMember } from "../../../../main/engines/cassandra/snapshot";

const ringMembers = ["a", "a", "a", "a", "b", "b"].map((dataCentre) => ({ details: { dataCentre } }) as RingMember);
const byCentre = (copies: Record<string, number>): KeyspaceReplication => ({
  kind: "by-data-centre",
  copies: new Map(Object.entries(copies)),
});
const choose = (...all: KeyspaceReplication[]) =>
  chooseReplication({
    ringMembers,
    keyspaces: all.map((replication) => ({ name: "shop", replication, replicas: [], isOwn: false })),
  });

it("replicates the canary's keyspace so that it needs no node that the others can spare", () => {
  expect(choose()).toEqual(byCentre({ a: 3, b: 2 }));
  expect(choose(byCentre({ a: 1 }), byCentre({ a: 2, gone: 3 }))).toEqual(byCentre({ a: 2 }));
  expect(choose({ kind: "simple", copies: 3 })).toEqual({ kind: "simple", copies: 3 });
});
