import type { RunRecord } from "../../contract/model/recovery";

/** Lists the servers whose steps waited only for the process to be running. */
export function listStartedInParallel({ steps }: RunRecord): readonly string[] {
  return steps
    .filter(({ step }) => step.postconditions.some(({ code }) => code.endsWith("holds.runs")))
    .map(({ step }) => step.node);
}
