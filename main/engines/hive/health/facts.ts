// The facts that decisions read from this engine's findings.
import type { DeclaredFacts } from "../../../../contract/i18n/facts";

/** The findings about compactions. */
export type CompactionFacts = DeclaredFacts<{ oldestMs: number }>;
