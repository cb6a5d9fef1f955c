// The facts that decisions read from this engine's findings.
import type { DeclaredFacts } from "../../../../contract/i18n/facts";

/** Every finding about a NodeManager that the ResourceManager lists. */
export type NodeManagerFacts = DeclaredFacts<{ name: string }>;

/** `NodeManagerUnhealthy` */
export type HealthReportFacts = DeclaredFacts<{ said: string }>;
