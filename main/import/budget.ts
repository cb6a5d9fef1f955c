import type { FilePosition } from "./parse-result";

/**
 * Thrown when an import exceeds its size limits. A file of a few lines can expand to more hosts, groups and variables
 * than fit in memory or can be processed in reasonable time.
 */
export class ImportLimitError extends Error {
  /** `at` is null if the limit applies to the whole file and not to one position. */
  constructor(readonly at: FilePosition | null = null) {
    super("import/too-much");
    this.name = "TooMuch";
  }
}

/** Limits the cost of importing one file. Lookups and memory use are both measured in steps. */
export interface ImportBudget {
  /** Deducts steps from the budget. Throws `TooMuch` with the given position if the budget is exhausted. */
  spend(steps: number, at?: FilePosition): void;
}

const maxSteps = 50_000_000;
/** These costs limit an import to 100,000 host entries and 50,000 group entries. */
export const budgetCostPerHost = 500;
export const budgetCostPerGroup = 1_000;
/**
 * Limits an import to 2,500,000 host or group variables. A YAML alias copies all variables of a mapping each time it is
 * used.
 */
export const budgetCostPerVariable = 20;
/** Limits an import to 500,000 problems. Only the first ones are shown to the user. */
export const budgetCostPerProblem = 100;
/** The cost of following one link between a parent group and a child group. */
export const budgetCostPerGroupLink = 10;

export function createImportBudget(): ImportBudget {
  let left = maxSteps;
  return {
    spend: (steps, at) => {
      left -= steps;
      if (left < 0) throw new ImportLimitError(at);
    },
  };
}
