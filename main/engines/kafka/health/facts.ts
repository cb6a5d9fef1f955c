// The facts that decisions read from this engine's findings.
import type { DeclaredFacts } from "../../../../contract/i18n/facts";

/** Every finding about a consumer group. */
export type GroupFacts = DeclaredFacts<{ group: string }>;

/** `LogDirectoryFull` */
export type FullDirectoryFacts = DeclaredFacts<{ path: string }>;
