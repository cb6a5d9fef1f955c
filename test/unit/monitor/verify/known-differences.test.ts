import { expect, it } from "vitest";
import { mayLoseData } from "../../../../contract/logic/plan-risk";
import { postgresql } from "../../../../main/engines/postgresql/replication";
import { attachKnownDifferences } from "../../../../main/engines/shared/verify/known-differences";
import { replayCase } from "../../../../tools/record/case";

/** Plans an action for each of its targets, and says what each plan makes of the odd copy. pg-1 is the primary. */
function describePlans(caseName: string, action: string, odd: string): readonly string[] {
  const peers = ["pg-1", "pg-2", "pg-3"].filter((member) => member !== odd);
  const data = [
    { unit: "shop.orders", member: odd, peers, wasLeader: odd === "pg-1", lacksMajority: false, foundAt: 0 },
  ];
  return postgresql.open((engine) => {
    const snapshot = attachKnownDifferences(engine.reading.snapshot(replayCase(engine, caseName)), { data });
    const recovery = engine.recovery.actions.find((one) => one.action === "postgresql/" + action)!;
    return recovery.targets(snapshot).map(({ target }) => {
      const plan = recovery.plan(snapshot, target, {});
      const code = /verify\/([\w.]+)/.exec(JSON.stringify(plan))?.[1];
      return code === undefined ? target : [target, code, mayLoseData(plan) ? "loss" : "safe"].join(" ");
    });
  });
}

it.each([
  ["healthy", "switchover", "pg-2", ["pg-3", "pg-2 shortfall loss"]],
  ["healthy", "switchover", "pg-1", ["pg-2 shortfall loss", "pg-3 shortfall loss"]],
  ["primary-killed", "failover", "pg-2", ["pg-3", "pg-2 shortfall loss"]],
  ["primary-killed", "failover", "pg-1", ["pg-2 shortfall loss", "pg-3 shortfall loss"]],
  ["healthy", "rebuild-from-primary", "pg-2", ["pg-2"]],
  ["healthy", "rebuild-from-primary", "pg-1", ["pg-2 warning.rebuild loss", "pg-3 warning.rebuild loss"]],
  ["healthy", "rewind-to-primary", "pg-2", []],
])("%s: %s with an odd copy on %s", (caseName, action, odd, expected) => {
  expect(describePlans(caseName, action, odd)).toEqual(expected);
});

it.each([
  [[], 2, "watch"],
  [["pg-2"], 1, "watch"],
  [["pg-2", "pg-3"], 0, "critical"],
  // The standbys hold the majority's copy.
  [["pg-1"], 2, "watch"],
])("with odd copies on %j, tolerates %i failures and rates the primary's loss %s", (odd, tolerates, level) => {
  const peers = ["pg-1", "pg-2", "pg-3"].filter((member) => !odd.includes(member));
  const data = odd.map((member) => ({
    unit: "shop.orders",
    member,
    peers,
    wasLeader: member === "pg-1",
    lacksMajority: false,
    foundAt: 0,
  }));
  postgresql.open((engine) => {
    const snapshot = attachKnownDifferences(engine.reading.snapshot(replayCase(engine, "healthy")), { data });
    expect(Math.min(...engine.model.tolerance(snapshot).map((one) => one.tolerates))).toBe(tolerates);
    expect(engine.model.failureImpact(snapshot, new Set()).find(({ member }) => member === "pg-1").level).toBe(level);
  });
});
