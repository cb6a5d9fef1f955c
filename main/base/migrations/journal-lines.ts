// The journal is a hash chain, so its old lines cannot be rewritten. They are upgraded each time that they are read.
import { upgradeRun } from "./format-4/run";

/** Returns the run of a line in the current format, for its schema to validate. */
export function upgradeJournalledRun(run: unknown, format: number): unknown {
  return format < 4 ? upgradeRun(run) : run;
}
