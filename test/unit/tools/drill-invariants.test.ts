import { describe, expect, it } from "vitest";
import {
  collectAnnouncements,
  countSecondLeaderWrites,
  isReplacedLeader,
} from "../../../tools/drill/sequences/announcements";
import {
  commonChoices,
  commonStepNames,
  drawFailoverRound,
  drawRound,
  stepNames,
} from "../../../tools/drill/sequences/draw";
import { listRowDifferences, listViolations } from "../../../tools/drill/sequences/invariants";
import { sequenceRules } from "../../../tools/drill/sequences/rules";

/** One write per second, whose ID is that second. Each letter names the host that acknowledged it, in upper case if it was lost. */
const listWrites = (hosts) =>
  [...hosts].flatMap((host, id) =>
    host === " " ? [] : [{ id, host: host.toLowerCase(), sentAt: id * 1000, acknowledgedAt: id * 1000 + 5 }],
  );

function check(hosts, history = {}, more = {}) {
  const writes = listWrites(hosts);
  return listViolations({
    writes,
    canWrite: true,
    storedIds: new Set(writes.filter(({ id, host }) => hosts[id] === host).map(({ id }) => id)),
    announced: collectAnnouncements({ writes, surveys: [], plans: [], engineRisks: [], ...history }),
    verified: [],
    isGreen: false,
    ...more,
  }).map(({ invariant }) => invariant);
}

/** `servers` has the IDs on each server that answered. The name of a leader is in upper case. */
const survey = (second, servers, impaired = "") => ({
  atMs: second * 1000 + 500,
  servers: new Map(
    Object.entries(servers).map(([name, ids]) => [
      name.toLowerCase(),
      { ids: new Set(ids), isLeader: name !== name.toLowerCase() },
    ]),
  ),
  impaired: new Set(impaired),
});
const plan = (second, code, facts, more = {}) => ({
  atMs: second * 1000 + 600,
  endedAtMs: second * 1000 + 900,
  warnings: [{ code, facts }],
  isSwitchover: false,
  ...more,
});
const unsentLost = (second, primary) => plan(second, "postgresql/warning.unsent-lost", { primary });
const loss = ["no unannounced loss"];

it("distinguishes a leader that was promoted again from two leaders", () => {
  expect(check("aa  bb  aa")).toEqual([]);
  expect(check("aa  bbabb")).toEqual(["one leader"]);
});

it("requires writes after a verified failover and from a healthy cluster", () => {
  const claims = { verified: ["postgresql/failover"], isGreen: true };
  const down = { canWrite: false, storedIds: null };
  expect(check("aa", {}, down)).toEqual([]);
  expect(check("aa", {}, { ...down, ...claims })).toEqual(["verified means writable", "green means writable"]);
});

describe("a plan's warning", () => {
  it("excuses only the writes that no other running server holds", () => {
    const history = { surveys: [survey(3, { b: [0], c: [0, 1] })], plans: [unsentLost(3, "a")] };
    expect(check("aaA  bb", history)).toEqual([]);
    expect(check("aAA  bb", history)).toEqual(loss);
  });

  it("excuses only the writes of the server that it names", () => {
    const surveys = [survey(1, { A: [0, 1], b: [0, 1] }), survey(7, { c: [0, 1] })];
    expect(check("aa  BBB  cc", { surveys, plans: [unsentLost(7, "a")] })).toEqual(loss);
    expect(check("aa  BBB  cc", { surveys, plans: [unsentLost(7, "b")] })).toEqual([]);
  });

  it("excuses no write after the run", () => {
    expect(check("aa  bb  A  b", { plans: [unsentLost(2, "a")] })).toEqual(loss);
  });

  it("excuses the writes that the promoted Patroni member lacks, and no others", () => {
    const history = {
      surveys: [survey(3, { b: [0, 1] })],
      plans: [plan(3, "patroni/warning.unchecked", { member: "b" })],
    };
    expect(check("aaA  bb", history)).toEqual([]);
    expect(check("aAA  bb", history)).toEqual(loss);
  });

  it("excuses a second leader only on the named host, until that host is a replica", () => {
    const plans = [plan(2, "postgresql/warning.starts-when-switched-on", { primary: "a" })];
    expect(check("aa  bbAbb", { plans })).toEqual([]);
    expect(check("aa  bbcbb", { plans })).toEqual(["one leader"]);
    expect(check("aa  bbAbb", { plans, surveys: [survey(4, { a: [0, 1], B: [0, 1, 4] })] })).toEqual([
      "one leader",
      ...loss,
    ]);
  });
});

describe("MySQL's warning of unsent transactions", () => {
  const unsent = plan(3, "mysql/warning.unsent-lost", { primary: "a" });
  const and = (code, facts) => ({ ...unsent, warnings: [...unsent.warnings, { code, facts }] });

  it("does not excuse a row in a relay log, unless another warning names that replica", () => {
    const surveys = [survey(3, { b: [0], c: [0] })];
    Object.assign(surveys[0]!.servers.get("c")!, { relayedIds: new Set([0, 1]) });
    expect(check("aaA  cc", { surveys, plans: [unsent] })).toEqual([]);
    expect(check("aAA  cc", { surveys, plans: [unsent] })).toEqual(loss);
    expect(check("aAA  bb", { surveys, plans: [unsent] })).toEqual(loss);
    expect(check("aAA  bb", { surveys, plans: [and("mysql/warning.lacks", { other: "c" })] })).toEqual([]);
    expect(check("aAA  cc", { surveys, plans: [and("mysql/warning.lacks", { other: "a" })] })).toEqual(loss);
  });

  it("does not excuse a row on a replica that is down, unless another warning names that replica", () => {
    const surveys = [survey(1, { A: [0, 1], b: [0], c: [0, 1] }), survey(3, { b: [0] })];
    expect(check("aAA  bb", { surveys, plans: [unsent] })).toEqual(loss);
    expect(check("aAA  bb", { surveys, plans: [and("mysql/warning.copies-left-out", { members: "c" })] })).toEqual([]);
  });
});

it("counts the writes of an announced second leader from its replacement until it is a replica", () => {
  const writes = listWrites("aaaabbaab  aa");
  const plans = [plan(2, "mysql/warning.attested", { primary: "a" })];
  const announced = collectAnnouncements({ writes, plans, surveys: [survey(9, { a: [] })], engineRisks: [] });
  expect(countSecondLeaderWrites(announced, writes)).toBe(2);
});

it("reports a replica with a missing or an extra row, and not one that only lags or was read later", () => {
  const compare = (b) => listRowDifferences(survey(0, { A: [1, 2, 4], b }).servers).length;
  expect([[], [1, 2], [1, 2, 4, 5], [1, 4], [1, 2, 3, 4]].map(compare)).toEqual([0, 0, 0, 1, 1]);
});

describe("the engine's own failover", () => {
  const engineRisks = [{ host: "a", atMs: 2_100 }];

  it("may lose only what a replica lacked at the fault, and what the failed leader acknowledged afterwards", () => {
    const history = { engineRisks, surveys: [survey(2, { A: [0, 1, 2], b: [0, 1], c: [0, 1, 2], other: [] }, "a")] };
    expect(check("aaAAbAbb", history)).toEqual([]);
    expect(check("aAAAbAbb", history)).toEqual(loss);
    expect(check("aaAAbAB  c", history)).toEqual(loss);
  });

  it("explains nothing if the fault hit a replica", () => {
    const history = { engineRisks: [{ host: "b", atMs: 1_100 }], surveys: [survey(1, { A: [0, 1], b: [0] }, "b")] };
    expect(check("aAAA  cc", history)).toEqual(loss);
  });

  it("explains no loss in a switchover after the leader has recovered", () => {
    const all = [0, 1, 2];
    const surveys = [survey(2, { b: all }), survey(3, { A: all, b: all })];
    const plans = [plan(3, "redis-sentinel/warning.writes-held", { master: "a:6379" }, { isSwitchover: true })];
    expect(check("aaaaAA  bb", { engineRisks, surveys })).toEqual([]);
    expect(check("aaaaAA  bb", { engineRisks, surveys, plans })).toEqual(loss);
  });

  it("leaves a replaced leader, whose rows are not those of the cluster", () => {
    const isReplaced = (hosts) => {
      const writes = listWrites(hosts);
      return isReplacedLeader(collectAnnouncements({ writes, surveys: [], plans: [], engineRisks }), writes, "a");
    };
    expect([isReplaced("aaaaa"), isReplaced("aaaba")]).toEqual([false, true]);
  });
});

it.each(Object.keys(sequenceRules))(
  "draws one round from a seed, and every step and setting of %s from many",
  (name) => {
    const { choices } = sequenceRules[name].configurator;
    const rounds = Array.from({ length: 60 }, (_, seed) => drawRound(choices, seed));
    expect(drawRound(choices, 7)).toEqual(rounds[7]);
    expect(new Set(rounds.map(({ steps }) => steps.length))).toEqual(new Set([3, 4, 5, 6]));
    expect(new Set(rounds.flatMap(({ steps }) => steps.map((step) => step.name)))).toEqual(new Set(commonStepNames));
    for (const [setting, values] of Object.entries({ ...choices, ...commonChoices }))
      expect(new Set(rounds.map(({ configuration }) => configuration[setting]))).toEqual(new Set(values));
  },
);

it.each(["mariadb", "mysql"])("draws a failed leader and then a failover in every round of %s", (name) => {
  const { configurator, opening } = sequenceRules[name];
  const rounds = Array.from({ length: 200 }, (_, seed) =>
    drawRound(configurator.choices, seed, opening).steps.map((step) => step.name),
  );
  for (const steps of rounds)
    expect(steps.join(" ")).toMatch(/leader-(killed|killed-for-good|switched-off|hung) (restart-evenkeel )?fail-over/);
  const { choices } = sequenceRules["mariadb"].configurator;
  const failovers = Array.from({ length: 50 }, (_, seed) =>
    drawFailoverRound(choices, seed).steps.map(({ name }) => name),
  );
  for (const steps of failovers) expect(steps.join(" ")).toMatch(/^leader-\S+ fail-over$/);
  expect(new Set([...rounds, ...failovers].flat())).toEqual(new Set(stepNames));
});
