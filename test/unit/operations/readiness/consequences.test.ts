import { describe, expect, it } from "vitest";
import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { hostMonitoringEngine } from "../../../../main/engines/registry";
import { engines } from "../../../../tools/setup/all-engines";
import { ask, assess } from "./facts";

const postgresql = "postgresql/healthy";

/** The code stays the same, so only the declaration can have an effect. */
const withFinding =
  (consequences, more = {}) =>
  ({ assessment }) => {
    const finding = {
      code: "postgresql/ServerStopped",
      level: "watch",
      subject: { kind: "member", member: "pg-3" },
      facts: { member: "pg-3", node: "pg-3" },
      evidence: [],
      explainedBy: null,
      consequences,
      ...more,
    };
    return { assessment: { ...assessment, findings: [finding] } };
  };

const withDryRun =
  (action, status, ...checks) =>
  ({ plans: { value } }) => {
    const complete = checks.map((one) => ({ target: "pg-2", scenario: null, blockers: [], warnings: [], ...one }));
    const recoveries = [{ action: `postgresql/${action}`, status, checks: complete, reasons: [] }];
    return { plans: { value: { ...value, preflight: { ...value.preflight, recoveries } } } };
  };

const warn = (consequence) => [createWarning("recovery/warning.restores", [consequence])];

it.each([hostMonitoringEngine, ...engines])("every rule of $id has a declaration", (engine) => {
  const undeclared = engine.open(({ health }) => health.rules.filter(({ code }) => !(code in health.consequences)));
  expect(undeclared.map(({ code }) => code)).toEqual([]);
});

describe("a finding", () => {
  it.each([
    ["data-lost on-restart", "reboot", "no: Loses data"],
    ["start-fails now", "reboot", "no: Start would fail"],
    ["replication-stops on-leader-change", "recovery", "no: Replication stops"],
    ["some-clients-refused on-leader-change", "recovery", "no: Some refused"],
    ["clients-refused now", "host-loss", "no: Refuses clients"],
    ["clients-refused eventually", "host-loss", "yes: If you fail over"],
  ])("with %s is a risk under %s, answered with %s", (consequence, question, said) => {
    expect(ask(question, postgresql)).toMatchObject({ said: expect.stringMatching(/^yes/), risks: [] });
    expect(ask(question, postgresql, withFinding([consequence]))).toMatchObject({
      said,
      reasons: ["PostgreSQL is not running on pg-3."],
    });
  });

  it("is one risk although it decides two answers", () => {
    const change = withFinding(["replication-stops on-leader-change", "replication-stops on-restart"]);
    expect(ask("recovery", postgresql, change).risks).toEqual([
      expect.stringContaining("Replication could stop at a change of leader"),
    ]);
    expect(ask("reboot", postgresql, change)).toMatchObject({
      said: "no: Replication stops",
      risks: [],
      details: ["PostgreSQL is not running on pg-3."],
    });
  });

  it("changes nothing if it does no harm", () => {
    expect(assess(postgresql, withFinding([])).risks).toEqual(assess(postgresql).risks);
  });
});

describe("a dry run", () => {
  const scenario = createMessage("discover/scenario.member-down");

  it.each([
    ["switchover", null, "data-lost now", "no: Loses data"],
    ["switchover", null, "clients-refused during-run", "yes: Yes"],
    ["switchover", null, "work-ended now", "yes: Yes"],
    ["failover", scenario, "clients-refused now", "no: Refuses clients"],
    ["failover", scenario, "data-lost now", "yes: Yes"],
    ["start-standby", scenario, "start-fails now", "no: Start would fail"],
  ])("of %s (%j) that warns of %s gives %s", (action, outage, consequence, said) => {
    const change = withDryRun(action, "would-work", { scenario: outage, warnings: warn(consequence) });
    expect(ask("recovery", postgresql, change).said).toBe(said);
  });

  it("names what it could not check", () => {
    const change = withDryRun("switchover", "would-work", { warnings: warn("start-fails unchecked") });
    expect(ask("recovery", postgresql, change).details.at(-1)).toMatch(/^The settings that this run changes/);
  });

  it("calls a failover blocked for one standby only if that standby is in service", () => {
    const partly = withDryRun(
      "failover",
      "partly",
      {},
      { target: "pg-3", blockers: [createMessage("postgresql/not-all-well")] },
    );
    expect(ask("recovery", postgresql, partly).reasons.at(-1)).toMatch(/^Blocked only for pg-3: /);
    const cutOff = (facts) => ({ ...partly(facts), ...withFinding(["replication-stops now"])(facts) });
    expect(ask("recovery", postgresql, cutOff).said).toBe("yes: Yes");
  });
});
