import type { PlanStep, RunRecord } from "../../contract/model/recovery";
import type { Report } from "../../contract/model/history/report";

export type ReportSchemaVersion = 1 | 2;

type Operation = Pick<PlanStep, "preconditions" | "postconditions">;

/**
 * Converts a JSON report to the requested schema version. In version 1, a step's conditions are under `stillSafe` and
 * `achieved`. Version 2 keeps those keys and adds the clearer `preconditions` and `postconditions`.
 */
export function convertReportToSchema(report: Report, version: ReportSchemaVersion): object {
  const addOldKeys = ({ preconditions, postconditions, ...rest }: Operation): object => ({
    ...rest,
    ...(version === 2 && { preconditions, postconditions }),
    stillSafe: preconditions,
    achieved: postconditions,
  });
  const convertStep = (step: PlanStep): object => ({
    ...addOldKeys(step),
    undo: step.undo.kind === "by" ? addOldKeys(step.undo) : step.undo,
  });
  const convertRuns = (owner: { readonly runs: readonly RunRecord[] }): object => ({
    ...owner,
    runs: owner.runs.map((run) => ({
      ...run,
      steps: run.steps.map((one) => ({ ...one, step: convertStep(one.step) })),
    })),
  });
  const { period } = report;
  return {
    ...convertRuns(report),
    schema: `evenkeel-report/${version}`,
    period: {
      ...period,
      incidents: period.incidents.map(convertRuns),
      ...(period.planned !== undefined && { planned: period.planned.map(convertRuns) }),
      between: convertRuns(period.between),
    },
  };
}
