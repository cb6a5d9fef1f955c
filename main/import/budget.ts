import type { FilePosition } from "./parse-result";

/**
 * Thrown when an import exceeds its size limits. A file of a few lines can expand to more hosts, groups and variables
 * than fit in memory or can be processed in reasonable time.
 */
export class ImportLimitError extends Error {
  /** `at` is the file position at which the limit was exceeded, or null if no single position applies. */
  constructor(readonly at: FilePosition | null = null) {
    super("import/too-much");
    this.name = "TooMuch";
  }
}

/**
 * Limits the time and memory that importing one file may use. Each host, group, variable and lookup costs a number of
 * abstract steps.
 */
export interface ImportBudget {
  /**
   * Deducts steps from the import budget. Throws `ImportLimitError` with the given position if the budget is exhausted.
   */
  spend(steps: number, at?: FilePosition): void;
}

const maxSteps = 50_000_000;
/** The import budget used by each host and each group. These costs allow at most 100,000 hosts or 50,000 groups. */
export const budgetCostPerHost = 500;
export const budgetCostPerGroup = 1_000;
/**
 * The import budget used by each variable, which allows at most 2,500,000. The limit is needed because each use of a
 * YAML alias copies all variables of a mapping.
 */
export const budgetCostPerVariable = 20;
/** The import budget used by each recorded parse problem, which allows at most 500,000. */
export const budgetCostPerProblem = 100;
/** The import budget used by following one link between a parent group and a child group. */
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
