import type { CheckResult, Inquiry } from "../../api/investigation";

/**
 * The investigation of a finding that states its cause, but can stand under a summary such as "no NameNode is active". Only
 * the summary is shown then, so the finding becomes its cause.
 */
export function stateUnderSummary({ finding: { code, facts, explainedBy } }: Inquiry<unknown>): Promise<CheckResult> {
  if (explainedBy === null) return Promise.resolve({});
  const repair = { code: `${code}.remedy`, facts };
  return Promise.resolve({ causes: [{ message: { code, facts }, repair, quotes: [], commands: [] }] });
}
