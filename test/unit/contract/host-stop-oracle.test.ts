import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { predictStop } from "../../support/host-stop";
import type { HealthLevel } from "../../../contract/model/health";
import { engines } from "../../../tools/setup/all-engines";
import { replayCase } from "../../../tools/record/case";
import { assessMembers } from "../../../tools/record/evaluate-case";
import { chooseLength } from "../../../tools/setup/property-runs";

/** Counts how many of these members run on other hosts. */
type Left = (...members: readonly string[]) => number;

const needs = (isEnough: boolean, otherwise: HealthLevel = "ok"): HealthLevel => (isEnough ? otherwise : "critical");

/** The expected level of each recorded healthy cluster, computed by counting the remaining members. */
const oracles: Readonly<Record<string, (left: Left) => HealthLevel>> = {
  etcd: (left) => needs(left("e1", "e2", "e3") >= 2),
  zookeeper: (left) => needs(left("z1", "z2", "z3") >= 2),
  elasticsearch: (left) => needs(left("es1", "es2", "es3") >= 2),
  patroni: (left) => needs(left("t1", "t2", "t3") >= 1),
  postgresql: (left) => (left("pg-1") === 1 ? "ok" : needs(left("pg-2", "pg-3") >= 1, "watch")),
  "redis-replication": (left) => (left("g1") === 1 ? "ok" : needs(left("g2", "g3") >= 1, "watch")),
  "redis-sentinel": (left) =>
    left("s1:6379") === 1 ? "ok" : needs(left("s2:6379", "s3:6379") >= 1, left("s1", "s2", "s3") >= 2 ? "ok" : "watch"),
  "redis-cluster": (left) =>
    needs(left("r1", "r2", "r3") >= 2 && left("r1", "r5") * left("r2", "r6") * left("r3", "r4") > 0),
  kafka: (left) => needs(left("q1", "q2", "q3") >= 2 && left("k1", "k2", "k3") >= 2),
  cassandra: (left) => needs(left("cs1", "cs2", "cs3") >= 2),
};

/** Each cluster, with its members assigned to the given hosts. */
const placings = engines
  .filter(({ id }) => id in oracles)
  .map((engine) =>
    engine.open((opened) => {
      const recorded = replayCase(opened, "healthy");
      return (nextHost: () => string): Assessment => {
        const members = recorded.map((one) => ({ ...one, memberConfig: { ...one.memberConfig, node: nextHost() } }));
        return { ...assessMembers(opened, engine.id, members), staleAfterMs: 10_000 };
      };
    }),
  );

it("the impact of stopping each host of a generated fleet matches a count of the remaining servers", async () => {
  const hosts = ["a", "b", "c"];
  await fc.assert(
    fc.property(fc.iterator(fc.constantFrom(...hosts), { minLength: Infinity }), (chosen) => {
      const fleet = placings.map((placed) => placed(() => String(chosen.next().value)));
      for (const host of hosts) {
        const counted = fleet
          .filter(({ members }) => members.some(({ node }) => node === host))
          .map(({ engine, members }) => [
            engine,
            oracles[engine]?.(
              (...names) => members.filter(({ member, node }) => node !== host && names.includes(member)).length,
            ),
          ]);
        const reported = fleet
          .filter(({ members }) => members.some(({ node }) => node === host))
          .map((one) => [one.engine, predictStop(one, host).level]);
        expect(Object.fromEntries(reported)).toEqual(Object.fromEntries(counted));
      }
    }),
    { numRuns: chooseLength({ short: 30, long: 150 }), seed: 1 },
  );
});
