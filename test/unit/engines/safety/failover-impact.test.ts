import { describe, expect, it } from "vitest";
import { assessFailoverImpact, predictManualFailover } from "../../../../main/engines/shared/safety/failover-impact";
import { say } from "./builders";

const shorten = ({ code }) => code.replace("mysql/gone.", "");

describe("the impact of losing a server", () => {
  const assess = (change, leaderImpact) =>
    assessFailoverImpact(
      "mysql",
      { leader: "p", copies: ["a", "b"], candidates: ["a", "b"], mayMiss: false, ...change },
      leaderImpact,
    );

  it.each([
    [["a", "b"], false, ["p ok one-of", "a ok others", "b ok others"]],
    [["a"], false, ["p ok heir", "a ok no-successor", "b ok others"]],
    [["a"], true, ["p ok heir", "b ok others"]],
    [[], false, ["p critical nobody", "a ok no-successor", "b ok no-successor"]],
    [[], true, []],
  ])("with the candidates %j, and unread ones: %s, is %j", (candidates, mayMiss, expected) => {
    const impacts = assess({ candidates, mayMiss });
    expect(impacts.map(({ member, level, outcome }) => `${member} ${level} ${shorten(outcome)}`)).toEqual(expected);
  });

  it.each([
    [{ a: 0, b: 0 }, say("mysql/gone.caught-up")],
    [{ a: 5, b: 9 }, say("mysql/gone.behind", { bytes: 9 })],
    [{ a: 0, b: null }, say("mysql/gone.loss-unknown")],
  ])("names the worst of the lags %j", (lags, note) => {
    expect(assess({ getCandidateLagBytes: (member) => lags[member] })[0].notes).toEqual([note]);
  });

  const known = { waitedMs: 30_000, getCandidateLagBytes: () => 0 };

  it.each([
    ["is automatic", known, null, ["after", "caught-up"]],
    ["loses nothing, after an unknown time", {}, null, []],
    ["needs an operator", known, { level: "watch" }, ["caught-up"]],
    ["would be refused", known, { level: "critical" }, []],
    ["has its own notes", known, { level: "watch", notes: [say("own")] }, ["own"]],
  ])("has the right notes if the failover %s", (_, change, leaderImpact, notes) => {
    const [impact] = assess(change, leaderImpact);
    expect([impact.level, impact.notes.map(shorten)]).toEqual([leaderImpact?.level ?? "ok", notes]);
  });
});

describe("the prediction of a manual failover", () => {
  function predict({ blockers = [], refused = [], successors = ["b", "a"], effects = [], lossBytes = 0 }) {
    const failover = {
      action: "mysql/failover",
      blockers: () => blockers,
      targets: () =>
        ["a", "b"].map((target) => ({ target, blockers: refused.includes(target) ? [say(target), say("more")] : [] })),
      plan: () => ({ effects }),
    };
    return predictManualFailover("mysql", { failover, successors, measureLossBytes: () => lossBytes });
  }

  it.each([
    [{}, "b"],
    [{ refused: ["b"] }, "a"],
    [{ successors: [] }, "a"],
  ])("with %j names %s", (given, heir) => {
    expect(predict(given)).toMatchObject({ level: "watch", action: "mysql/failover", outcome: { facts: { heir } } });
  });

  it.each([
    [{ blockers: [say("all")] }, ["all"]],
    [{ refused: ["a", "b"] }, ["a", "b"]],
  ])("with %j is a refusal for the reasons %j", (given, reasons) => {
    expect(predict(given)).toMatchObject({ level: "critical", notes: reasons.map((code) => say(code)) });
  });

  it.each([
    [{ lossBytes: 0 }, 0, ["caught-up"]],
    [{ lossBytes: 9 }, 9, ["safety/salvage.forecast"]],
    [{ lossBytes: null }, undefined, ["loss-unknown"]],
    [{ effects: [{ kind: "possible-loss" }] }, undefined, ["caught-up", "risky"]],
  ])("with %j promises a loss of %s bytes", (given, lossBytes, notes) => {
    const impact = predict(given);
    expect([impact.lossBytes, impact.notes.map(shorten)]).toEqual([lossBytes, notes]);
  });
});
