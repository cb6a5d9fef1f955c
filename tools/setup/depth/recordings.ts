import { casesOf, readExpected } from "../../record/case";
import type { Judged } from "../../record/judged";
import type { EngineRecordings } from "./depth-table";

/**
 * Returns the table rows that an engine's recorded cases cover: faults with a case of the same name, recoveries offered
 * in a case, and capabilities that appear in a case's expected assessment.
 */
export function recordingsOf(engine: string, actions: readonly string[]): EngineRecordings {
  const recorded = new Set<string>();
  for (const name of casesOf(engine)) {
    recorded.add(name);
    const judged = readExpected(engine, name) as Judged | null;
    if (judged === null) continue;
    for (const [action, targets] of Object.entries(judged.recoveries))
      if (targets["*"] === undefined && Object.values(targets).some((objections) => objections.length === 0))
        recorded.add(withoutEngine(action));
    if (judged.findings.length > 0) recorded.add("B");
    if (Object.keys(judged.balances).length > 0) recorded.add("C");
    if (Object.keys(judged.witnesses).length > 0) recorded.add("D");
    if (judged.tolerances.length > 0) recorded.add("E");
  }
  return { engine, recoveries: actions.map(withoutEngine), recorded };
}

function withoutEngine(action: string): string {
  return action.slice(action.indexOf("/") + 1);
}
