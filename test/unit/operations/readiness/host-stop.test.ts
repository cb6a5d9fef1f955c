import { expect, it } from "vitest";
import { findLimitingTolerance } from "../../../../contract/model/tolerance";
import { assessAltered } from "../../../support/altered";
import { predictStop } from "../../../support/host-stop";
import { heedRefusedClients } from "../../../../main/engines/shared/prediction/refused-clients";

/** Returns the effect of losing each host, and then the redundancy. */
function predict(engine: string, name: string, alter = (raw, _probe, _member) => raw): string {
  const assessment = assessAltered(engine, name, alter);
  const nodes = [...new Set(assessment.members.map(({ node }) => node))].sort();
  const effects = nodes.map((node) => predictStop(assessment, node).effect);
  return [...effects, findLimitingTolerance(assessment.tolerances).tolerates].join(" ");
}

it.each([
  ["pg-2", ["sync", "async"], "stops none 0"],
  ["pg-3", ["async", "sync"], "none stops 0"],
  ["FIRST 1 (*)", ["sync", "potential"], "none none 1"],
  ["ANY 1 (*)", ["quorum", "quorum"], "none none 1"],
  ["ANY 2 (*)", ["quorum", "quorum"], "stops stops 0"],
])("knows which standbys synchronous_standby_names = '%s' needs", (names, states, expected) => {
  const said = predict("postgresql", "synchronous-standby-missing", (raw) =>
    states.reduce(
      (text, state, at) => text.replace(new RegExp(`("pg-${at + 2}",[^}]*"sync_state":)"async"`), `$1"${state}"`),
      raw.replace("FIRST 1 (nobody_here)", names),
    ),
  );
  expect(said).toBe(`failover ${expected}`);
});

it("needs both JournalNodes that the NameNode still writes to", () => {
  expect(predict("hdfs", "minority-partition")).toMatch(/^stops stops \S+ 0$/);
});

it.each([
  [1, "failover none none 1"],
  [2, "failover stops stops 0"],
])("counts min-replicas-to-write %i on a Redis master", (needs, expected) => {
  const said = predict("redis-replication", "healthy", (raw, probe, member) => {
    if (member !== "g1") return raw;
    if (probe === "replicasNeeded") return raw.replaceAll('"0"', `"${needs}"`);
    return raw.replace(/connected_slaves:2(\\r\\n|\s+)/, "$&min_slaves_good_slaves:2$1");
  });
  expect(said).toBe(expected);
});

it("knows that a Redis master without persistence would empty its replicas", () => {
  const said = predict("redis-replication", "healthy", (raw, probe) =>
    probe === "saving" ? '["save",""]' : raw.replace("aof_enabled:1", "aof_enabled:0"),
  );
  expect(said).toBe("stops none none 0");
});

it("counts a failover that would be refused as an outage", () => {
  expect(predict("postgresql", "one-node-unreachable")).toBe("stops unknown unknown 0");
});

it("judges a pair of writable MySQL masters by the one that takes the writes", () => {
  expect(predict("mysql", "writable-ring")).toBe("failover none none 2");
});

it.each([
  [["pg-3"], "failover", 1],
  [["pg-2", "pg-3"], "stops", 0],
])("offers a handover only if it helps, while %s would refuse clients", (refusing, effect, handoverCount) => {
  const assessment = assessAltered("postgresql", "healthy", (raw) => raw);
  const shortfall = { kind: "refuses-clients", message: { code: "postgresql/successor.refuses-clients", facts: {} } };
  const candidates = ["pg-2", "pg-3"].map((member) => ({
    member,
    shortfalls: refusing.includes(member) ? [shortfall] : [],
  }));
  const ifGone = assessment.ifGone.map((one) => heedRefusedClients([{ leader: "pg-1", candidates }], one, new Set()));
  const stop = predictStop({ ...assessment, ifGone }, "pg-1");
  expect([stop.effect, stop.first.length]).toEqual([effect, handoverCount]);
});
