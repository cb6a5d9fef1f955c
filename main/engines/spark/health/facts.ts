// The facts that decisions read from this engine's findings.
import type { DeclaredFacts } from "../../../../contract/i18n/facts";

/** Every finding about an application. */
export type ApplicationFacts = DeclaredFacts<{ application: string }>;

/** `ExecutorsOutOfMemory` and `ExecutorsLost` */
export type LostExecutorFacts = DeclaredFacts<{ host: string; said: string }>;

/** The findings about one of a daemon's directories. */
export type DirectoryFacts = DeclaredFacts<{ directory: string }>;
