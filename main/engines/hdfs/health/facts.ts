// The facts that decisions read from this engine's findings.
import type { DeclaredFacts } from "../../../../contract/i18n/facts";

/** `StandbyLacksDataNodes` */
export type UnknownDataNodeFacts = DeclaredFacts<{ count: number; example: string }>;
