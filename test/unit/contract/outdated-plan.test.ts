import { expect, it } from "vitest";
import { findNewPlanBlockers } from "../../../contract/logic/suggested-actions";
import { postgresql } from "../../../main/engines/postgresql/replication";
import { assessCase } from "../../../tools/record/evaluate-case";

it("reports blockers for an open plan from newer readings and ignores older readings", () => {
  const plan = { action: "postgresql/failover", target: "pg-2", madeAt: 10, undoes: null };
  const summarize = (name: string, takenAt: number): readonly string[] =>
    findNewPlanBlockers(plan, { ...postgresql.open((opened) => assessCase(opened, name)), takenAt }).map(
      ({ code }) => code,
    );
  expect([summarize("healthy", 11), summarize("healthy", 9), summarize("primary-killed", 11)]).toEqual([
    ["postgresql/a-primary-is-there"],
    [],
    [],
  ]);
});
