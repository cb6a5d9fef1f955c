import type { ImportProblem } from "../../../contract/model/hosts";
import { createImportProblem, type FilePosition } from "./parse-result";

/** One of the size limits. `most` is in the unit that its message `import/limit.*` names. */
export interface ImportLimit {
  readonly of:
    | "rows"
    | "columns"
    | "sheet"
    | "hosts"
    | "entries"
    | "groups"
    | "files"
    | "unpacked"
    | "yaml"
    | "inventory";
  readonly most: number;
}

export function describeExceededLimit(at: FilePosition, { of, most }: ImportLimit): ImportProblem {
  return createImportProblem(at, "import/too-much", { limit: `import/limit.${of}`, most });
}

/**
 * Thrown when an import exceeds its size limits. A file of a few lines can expand to more hosts, groups and variables
 * than fit in memory or can be processed in reasonable time.
 */
export class ImportLimitError extends Error {
  /** `at` is the file position at which the limit was exceeded, or null if no single position applies. */
  constructor(
    readonly limit: ImportLimit,
    readonly at: FilePosition | null = null,
  ) {
    super("import/too-much");
    this.name = "ImportLimitError";
  }
}

/**
 * Limits the time and memory that importing one file may use. Each host, group, variable and lookup costs a number of
 * abstract steps.
 */
export interface ImportWorkLimit {
  /**
   * Deducts steps from the import budget. Throws `ImportLimitError` with the given position if the budget is exhausted.
   */
  spend(steps: number, at?: FilePosition): void;
}

const maxSteps = 50_000_000;
/**
 * The cost of one host, deducted from the budget that limits the size of an import. The budget covers at most 100,000
 * hosts, or 50,000 groups at twice this cost.
 */
export const importCostPerHost = 500;
export const importCostPerGroup = 1_000;
/**
 * The cost of one variable, deducted from the budget that limits the size of an import (at most 2,500,000 variables).
 * Variables are limited because each use of a YAML alias copies all variables of a mapping.
 */
export const importCostPerVariable = 20;
/**
 * The cost of recording one parse problem, deducted from the budget that limits the size of an import (at most 500,000
 * problems).
 */
export const importCostPerProblem = 100;
/**
 * The cost of following one link from a group to its parent or child, deducted from the budget that limits the work of
 * an import.
 */
export const importCostPerGroupTraversal = 10;

export const inventoryLimit: ImportLimit = { of: "inventory", most: maxSteps / importCostPerHost };

export function createImportWorkLimit(): ImportWorkLimit {
  let left = maxSteps;
  return {
    spend: (steps, at) => {
      left -= steps;
      if (left < 0) throw new ImportLimitError(inventoryLimit, at);
    },
  };
}

/** Throws `ImportLimitError` if the global pattern matches too often. Counting takes a fraction of the time of parsing. */
export function limitMatches(text: string, pattern: RegExp, limit: ImportLimit, maxCount = limit.most): void {
  const matches = text.matchAll(pattern);
  for (let count = 1; matches.next().done !== true; count += 1) if (count > maxCount) throw new ImportLimitError(limit);
}

/** An inventory with more keys that open a host, a group or one of its three sections cannot fit the budget. */
export const maxInventoryKeys = (3 * maxSteps) / importCostPerGroup;
