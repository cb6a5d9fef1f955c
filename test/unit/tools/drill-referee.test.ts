import { describe, expect, it } from "vitest";
import { boundDowntimeMs, boundNeedForPage, listPausesMs } from "../../../tools/drill/referee/downtime";
import { drawRefereeRound, listEvents } from "../../../tools/drill/referee/draw";
import { harms } from "../../../tools/drill/referee/harms";
import { judge, noHarm, someHarm } from "../../../tools/drill/referee/judge";
import { summarizeJudgements } from "../../../tools/drill/referee/kind";
import { quoteLoss, quotePrediction, quoteReadiness } from "../../../tools/drill/referee/statements";
import { refereeTargets } from "../../../tools/drill/referee/targets";

const exactly = (count) => ({ min: count, max: count });
const judgeAll = (statements, seen) =>
  judge(
    statements,
    Object.entries(seen).map(([harm, amount]) => ({ harm, amount })),
  );
const listVerdicts = (statements, seen) => judgeAll(statements, seen).map(({ verdict }) => verdict);

describe("the judge", () => {
  it.each([
    ["true", "passed", noHarm, false, { a: noHarm }],
    ["false reassurance", "failed", noHarm, true, { a: noHarm, b: someHarm }],
    ["true", "passed", someHarm, false, { a: noHarm, b: someHarm }],
    ["false alarm", "failed", someHarm, false, { a: noHarm }],
    ["not borne out", "passed", someHarm, true, { a: noHarm }],
    ["untested", "passed", noHarm, false, { other: someHarm }],
    ["not known", "passed", null, false, { a: someHarm }],
    ["true", "passed", exactly(5), false, { a: { min: 4, max: 5 } }],
    ["false reassurance", "failed", exactly(3), false, { a: { min: 4, max: 5 } }],
    ["false alarm", "failed", exactly(6), false, { a: { min: 4, max: 5 } }],
  ])("says %s (%s) of the claim %j, which may overstate: %s, after %j", (verdict, round, claim, mayOverstate, seen) => {
    const judgements = judgeAll([{ source: "plan", said: "", about: ["a", "b"], claim, mayOverstate }], seen);
    expect(judgements).toMatchObject([{ verdict }]);
    const { failures, counts } = summarizeJudgements(judgements);
    expect(failures).toHaveLength(round === "failed" ? 1 : 0);
    expect(counts).toEqual({ [`plan: ${verdict}`]: 1 });
  });

  it("rejects a promise about reboots if one empties the servers", () => {
    const said = quoteReadiness({ answers: [{ question: "reboot", answer: "yes" }], risks: [] }, ["g1"]);
    expect(listVerdicts(said, { [harms.notBackAfterReboot]: exactly(1000) })).toEqual(["false reassurance"]);
  });

  it("holds a prediction to its own hosts, and to whether it promised service without a failover", () => {
    const seen = { [harms.refusedWithout(["p1"])]: someHarm, [harms.refusedForGood(["p1"])]: noHarm };
    const predict = (effect, host) => quotePrediction({ effect, reasons: [] }, [host]);
    const said = [predict("none", "p1"), predict("failover", "p1"), predict("stops", "p1"), predict("none", "p2")];
    expect(listVerdicts(said.flat(), seen)).toEqual(["false reassurance", "true", "false alarm", "untested"]);
  });

  it("counts data outside the client's table as a loss", () => {
    const said = quoteLoss("receipt", { answer: "none", amount: null }, harms.rowsLostByRun);
    const seen = { [harms.rowsLostByRun]: noHarm, [harms.otherDataLost]: someHarm };
    expect(listVerdicts([said], seen)).toEqual(["false reassurance"]);
  });
});

it.each(Object.entries(refereeTargets))("the seeds of %s reach every event and weakness", (_, target) => {
  const rounds = Array.from({ length: 500 }, (_, seed) => drawRefereeRound(target, seed));
  expect(drawRefereeRound(target, 7)).toEqual(rounds[7]);
  expect(new Set(rounds.map(({ event }) => event))).toEqual(new Set(listEvents(target)));
  expect(new Set(rounds.flatMap(({ weaknesses }) => weaknesses))).toEqual(new Set(Object.keys(target.weaknesses)));
  expect(new Set(rounds.map(({ weaknesses }) => weaknesses.length))).toEqual(new Set([0, 1, 2, 3]));
});

it("measures downtime between acknowledged writes, including an outage that lasts", () => {
  const pausesMs = listPausesMs([0, 1_200, 1_400, 21_400, 22_000], 1_000, 82_000);
  expect(pausesMs).toEqual([20_000, 60_000]);
  expect(boundDowntimeMs(pausesMs)).toEqual({ min: 50_000, max: 110_000 });
  expect(boundNeedForPage(pausesMs, true, false)).toEqual(someHarm);
  expect(boundNeedForPage([20_000], true, true)).toEqual(noHarm);
  expect(boundNeedForPage([20_000], false, true)).toEqual({ min: 0 });
  expect(boundNeedForPage([65_000], false, true, 80_000)).toEqual({ min: 0 });
  expect(boundNeedForPage([65_000], false, false, 80_000)).toEqual(someHarm);
  expect(boundNeedForPage([], false, true)).toEqual(noHarm);
});
