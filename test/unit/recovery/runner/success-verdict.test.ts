import { expect, it } from "vitest";
import { concludeRun } from "../../../../main/recovery/runner/execute/partial-goal";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { findSuccessCaveat } from "../../../../contract/logic/run-caveat";
import { catalogues } from "../../../../main/catalogue";
import { engines } from "../../../../tools/setup/all-engines";
import { describeSuccessfulRun } from "../../../../main/recovery/runner/execute/success-verdict";
import { replayCase } from "../../../../tools/record/case";

const describeAfter = (engineId, name) =>
  engines
    .find(({ id }) => id === engineId)
    .open((engine) => describeSuccessfulRun(engine.health.rules, engine.reading.snapshot(replayCase(engine, name))));

it.each(engines.map(({ id }) => id))("a run that leaves %s healthy is verified", (id) => {
  const verdict = describeAfter(id, "healthy");
  expect([verdict.code, findSuccessCaveat({ verdict })]).toEqual(["recovery/verified", null]);
});

it.each([
  ["postgresql", "synchronous-standby-missing", "recovery/done-still-critical"],
  ["postgresql", "primary-host-gone", "recovery/done-maybe-critical"],
  ["patroni", "no-leader", "recovery/done-still-critical"],
  ["redis-replication", "leader-killed", "recovery/done-still-critical"],
  ["zookeeper", "quorum-lost", "recovery/done-still-critical"],
])("a run that leaves %s in the state %s names the finding", (id, name, code) => {
  const verdict = describeAfter(id, name);
  expect(findSuccessCaveat({ verdict })?.code).toBe(code);
  const finding = formatMessage(catalogues.en, "en", { code: verdict.facts.finding, facts: verdict.facts });
  expect(formatMessage(catalogues.en, "en", verdict)).toContain(finding);
  expect(finding).not.toContain(`${id}/`);
});

it("a brief outage counts although its level is below critical", () => {
  const describeWith = (problem) =>
    describeSuccessfulRun([{ code: "a/B", level: "critical", find: () => [{ facts: {}, ...problem }] }], null).code;
  expect(describeWith({ level: "watch" })).toBe("recovery/verified");
  expect(describeWith({ level: "watch", isBriefOutage: true })).toBe("recovery/done-still-critical");
});

it("does not call a failover verified whose plan found that the successor refuses clients", () => {
  const clientWarning = { code: "postgresql/successor.refuses-clients", facts: { member: "p2" } };
  const run = { traits: ["failover"], steps: [], clientWarning };
  expect(concludeRun(run, { code: "recovery/verified", facts: {} })).toEqual([
    "done",
    { code: "recovery/done-refuses-clients", facts: { member: "p2", warning: clientWarning.code } },
  ]);
});
