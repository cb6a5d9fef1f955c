import { listCaseNames, readExpected } from "../../record/case";
import type { CaseResult } from "../../record/evaluate-case";
import type { EngineRecordings } from "./coverage-table";

/**
 * Returns the table rows that an engine's recorded cases cover: faults with a case of the same name, recoveries offered
 * in a case, and capabilities that appear in a case's expected assessment.
 */
export function readRecordedCoverage(engine: string, actions: readonly string[]): EngineRecordings {
  const recorded = new Set<string>();
  for (const name of listCaseNames(engine)) {
    recorded.add(name);
    const expected = readExpected(engine, name) as CaseResult | null;
    if (expected === null) continue;
    for (const [action, targets] of Object.entries(expected.recoveries))
      if (targets["*"] === undefined && Object.values(targets).some((objections) => objections.length === 0))
        recorded.add(stripEnginePrefix(action));
    if (expected.findings.length > 0) recorded.add("B");
    if (Object.keys(expected.balances).length > 0) recorded.add("C");
    if (Object.keys(expected.witnesses).length > 0) recorded.add("D");
    if (expected.tolerances.length > 0) recorded.add("E");
  }
  return { engine, recoveries: actions.map(stripEnginePrefix), recorded };
}

function stripEnginePrefix(action: string): string {
  return action.slice(action.indexOf("/") + 1);
}
