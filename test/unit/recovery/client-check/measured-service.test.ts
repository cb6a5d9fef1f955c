import { expect, it } from "vitest";
import { judgeService } from "../../../../contract/logic/service";
import { listClientCheckFindings } from "../../../../main/monitor/assess/client-check";
import { findStatementFault } from "../../../../main/recovery/client-check/query/statement";
import { summarizePeriod } from "../../../../contract/logic/history/period";

const span = (from, until, told) => ({ fromMs: from * 1_000, untilMs: until * 1_000, end: "over", told });
const level = (from, until, name, service, more = { isMeasured: true }) =>
  span(from, until, { kind: "level", level: name, service, ...more });
const pause = (from, until) => span(from, until, { kind: "pause", service: "none" });

function summarize(episodes, runs = []) {
  const period = { fromMs: 0, untilMs: 300_000 };
  return summarizePeriod({ ...period, watched: [period], episodes, missingBeforeMs: null, problem: null }, runs);
}

it("an outage has the canary's length, although the polls saw it late and could not read a part of it", () => {
  const polled = [
    level(0, 104, "ok", "all"),
    level(104, 158, "critical", "none"),
    level(158, 199, "unknown", "unknown"),
  ];
  const period = summarize([...polled, level(199, 300, "ok", "all"), pause(100, 194)]);
  expect(period).toMatchObject({ unavailableMs: 94_000, blindMs: 0, measuredMs: 300_000 });
  expect(period.incidents).toMatchObject([{ fromMs: 100_000, downMs: 94_000, isMeasured: true }]);
});

it("a refusal that the canary cannot feel stays downtime, and is not called measured", () => {
  const period = summarize([level(0, 100, "ok", "all"), level(100, 300, "critical", "none", {})]);
  expect(period).toMatchObject({ unavailableMs: 200_000, measuredMs: 100_000 });
  expect(period.incidents[0].isMeasured).toBeUndefined();
});

it.each([
  ["an operator's run", { isAutomatic: undefined }, [0, 1]],
  ["an automatic run", { isAutomatic: true }, [1, 0]],
  ["a run that had ended", { endedAt: 99_000 }, [1, 0]],
])("a pause that no poll saw, with %s", (_name, differences, counts) => {
  const run = {
    approvedAt: 98_000,
    endedAt: 110_000,
    state: "done",
    operator: "ann",
    steps: [],
    traits: [],
    ...differences,
  };
  const { incidents, planned } = summarize([level(0, 300, "ok", "all"), pause(100, 104)], [run]);
  expect([incidents.length, planned.length]).toEqual(counts);
});

const connect = { open: [], closed: [], untried: [] };
const failFor = (seconds) => ({
  state: "failing",
  reason: null,
  failure: { fromMs: 0, untilMs: seconds * 1_000, service: "none" },
});
const writing = { state: "writing", reason: null, failure: null };
const outage = (traits) => ({ level: "critical", consequences: ["clients-refused now"], traits });

it.each([
  ["writes although the leader cannot be read", writing, [{ ...outage(["interruption"]), level: "unknown" }], "all"],
  ["writes while the application's logins are refused", writing, [outage([])], "none"],
  ["fails while the servers report nothing", failFor(3), [], "none"],
  ["cannot be sent", { ...writing, state: "unknown" }, [], "unknown"],
])("the service where the canary %s", (_name, canary, findings, service) => {
  expect(judgeService({ findings, setAside: [], members: [], takenAt: 0, clientCheck: { connect, canary } })).toBe(
    service,
  );
});

it.each([
  ["is as short as an election", failFor(6), {}, []],
  ["lasts", failFor(12), {}, ["access/CanaryFails"]],
  ["follows the loss of a server, which the cluster may yet replace", failFor(40), { isAnyServerAway: true }, []],
  ["has a finding of the engine", failFor(200), { findings: [outage(["interruption"])] }, []],
  ["is all that a single check sees", failFor(2), { isOneShot: true }, ["access/CanaryFails"]],
])("a pause that %s", (_name, canary, around, codes) => {
  const findings = listClientCheckFindings({ connect, canary }, { findings: [], clusterName: "c", ...around });
  expect(findings.map(({ code }) => code)).toEqual(codes);
});

it.each([
  ["select 'a;b' as \"into\" from t -- for update", null],
  ["/* shop */ (WITH q AS (SELECT 1) SELECT * FROM q)", null],
  ["delete from t", "access/query.not-a-select"],
  ["select 1; drop table t", "access/query.several"],
  ["select * from t for update", "access/query.changes"],
  ["select 1 /*! into outfile '/tmp/x' */", "access/query.changes"],
])("the query %s", (statement, code) => {
  expect(findStatementFault(statement)?.code ?? null).toBe(code);
});
