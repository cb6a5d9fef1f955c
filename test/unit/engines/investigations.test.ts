import { describe, expect, it } from "vitest";
import { catalogues } from "../../../main/catalogue";
import { hostInvestigations, hostMonitoringEngine } from "../../../main/engines/registry";
import { findInvestigation } from "../../../main/monitor/investigate/find-investigation";
import { engines } from "../../../tools/setup/all-engines";
import { listCaseNames, readExpected, replayCase } from "../../../tools/record/case";

const isSerious = ({ level }) => level === "degraded" || level === "critical";

/** Lists the rules that are degraded or critical by default, or in a recording. */
function listSeriousRules(engine) {
  const recorded = listCaseNames(engine.id).flatMap((name) => readExpected(engine.id, name)?.findings ?? []);
  const raised = new Set(recorded.filter(isSerious).map(({ code }) => code));
  return engine.health.rules.filter((rule) => isSerious(rule) || raised.has(rule.code));
}

describe.each([hostMonitoringEngine, ...engines].map((one) => [one.id, one.open((engine) => engine)]))(
  "the investigations of %s",
  (id, engine) => {
    const table = id === hostMonitoringEngine.id ? { investigations: hostInvestigations } : engine.health.diagnostics;

    it("cover every finding that can be degraded or critical", () => {
      const rules = listSeriousRules(engine);
      expect(rules.length).toBeGreaterThan(1);
      expect(rules.filter((rule) => findInvestigation(table, rule) === undefined).map(({ code }) => code)).toEqual([]);
    });

    it("cover every symptom, which is a finding without a remedy", () => {
      const symptoms = engine.health.rules.filter(({ code }) => catalogues.en[`${code}.remedy`] === undefined);
      expect(symptoms.filter((rule) => !Array.isArray(findInvestigation(table, rule))).map(({ code }) => code)).toEqual(
        [],
      );
    });

    it("send nobody to a log from a finding that states its cause", () => {
      const stating = engine.health.rules.filter((rule) => findInvestigation(table, rule) === "states-its-cause");
      const sendsToLog =
        /\b(?:check|see|read|look (?:at|in)|search) [^.]{0,40}\b(?<!(?:binary|relay|edit|transaction) )logs?\b/i;
      expect(
        stating.map(({ code }) => `${code}.remedy`).filter((code) => sendsToLog.test(catalogues.en[code])),
      ).toEqual([]);
    });

    if (id === hostMonitoringEngine.id) return;

    it("include the engine's checks of an exit", () => {
      expect(findInvestigation(table, { code: `${id}/Any`, kind: "stopped" })).toBe(
        engine.health.diagnostics.exitChecks,
      );
    });

    it("have a name and a remedy for each content of a directory", () => {
      const members = replayCase(engine, "healthy");
      const snapshot = engine.reading.snapshot(members);
      const directories = members.flatMap(
        ({ memberConfig }) => engine.health.diagnostics.listFiles(memberConfig, snapshot).directories,
      );
      const contents = directories.flatMap(({ content, entries = [] }) => [
        content,
        ...entries.map((one) => one.content),
      ]);
      expect(contents.flatMap((code) => [code, `${code}.remedy`]).filter((code) => !catalogues.en[code])).toEqual([]);
    });
  },
);

it("a rule of no special kind has no investigation by default", () => {
  expect(findInvestigation({}, { code: "postgresql/NoPrimary", kind: "data" })).toBeUndefined();
});
